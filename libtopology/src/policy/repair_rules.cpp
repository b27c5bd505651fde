// One member function for each rule.
#include "policy/repair_rules.hpp"

#include <functional>

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "detection/receiver_restart.hpp"
#include "recovery/assessment.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace {

using mysql::Changes;
using mysql::ReplicationThreads;
using Replicas = std::vector<const Node*>;

// Time for an operator to finish a change by hand.
constexpr std::chrono::seconds drift_delay{5};

bool acknowledges(const Node* replica) {
  return replica->instance()->semi_sync.replica_enabled && replica->instance()->semi_sync.replica_status;
}

Changes restart_idle_receiver(const ServerState& state, const ReplicationChannel& seen) {
  const auto* const channel = state.channel(seen.name);
  if (channel == nullptr || channel->source != seen.source || !channel->is_replicating() ||
      channel->read_coordinates != seen.read_coordinates) {
    return {};
  }
  return {mysql::StopThreads{seen.name, ReplicationThreads::receiver},
          mysql::StartThreads{seen.name, ReplicationThreads::receiver}};
}

// It has stopped on an error that a new connection may cure.
bool has_given_up(const ReplicationChannel& channel) {
  constexpr std::array<std::uint32_t, 5> incurable{0, 1236, 1593, 13114,
                                                   13117};  // none, source's log, fatal; MySQL 8's
  return !is_started(channel.io_thread) && channel.sql_thread == ThreadState::running &&
         std::ranges::count(incurable, channel.last_io_errno) == 0;
}

std::optional<NodeIndex> source_of(const Node& successor) {
  return successor.master ? successor.master : successor.former_source;
}

Repair unfinished_promotion(const Node& successor, const FleetView& view) {
  const auto& key = successor.key();
  const auto& seen = *successor.instance()->primary_channel();
  const auto forget_source = [seen, read_only = successor.instance()->read_only](const ServerState& state) {
    const auto* const channel = state.channel(seen.name);
    return state.read_only == read_only && channel != nullptr && channel->source == seen.source
               ? Changes{mysql::StopThreads{seen.name}, mysql::ForgetSource{seen.name}}
               : Changes();
  };
  auto problem = format("the promotion of {} is unfinished: it still has {} as its source", key,
                        view.topology->node(*source_of(successor)).key());
  return {.point = point_with_command(ReadinessPoint::Kind::lost_history, key, std::move(problem)),
          .activity = Activity::completion,
          .changes = forget_source};
}

class RepairRules {
 public:
  explicit RepairRules(const ClusterState& state) : state_(state) {}

  std::vector<Repair> run(const ClusterRecord& record) {
    if (!state_.is_in_service(master_)) {
      return {};
    }
    restore_source(record);
    if (!record.needs_proof()) {  // see repair_roles()
      restore_replicas(record);
      enforce_replicas();
    }
    reconnect_replicas(record);
    move_events(record);
    for (const auto index : state_.cluster.members) {
      const auto& node = topology_.node(index);
      if (&node != &master_ && node.master && state_.is_in_service(node)) {
        writable_replica(node);
        receiver_gave_up(node);
      }
    }
    return std::move(repairs_);
  }

 private:
  using Kind = ReadinessPoint::Kind;

  [[nodiscard]] bool restores(const ClusterRecord& record) const {
    return state_.intent.restores_settings || record.rules().manages_semi_sync;
  }

  Repair& add(Kind kind, const Node& node, std::string problem, bool is_automatic) {
    return repairs_.emplace_back(
        Repair{.point = point_with_command(kind, node.key(), std::move(problem)), .is_automatic = is_automatic});
  }

  // The direct replicas that may acknowledge, the most suitable first.
  [[nodiscard]] Replicas candidates() const {
    const bool has_priorities = !policy_.probe->of(master_.key()).queries.semi_sync_priority.empty();
    Replicas found;
    for (const auto index : master_.replicas) {
      const auto& node = topology_.node(index);
      if (state_.is_in_service(node) && (!state_.is_reserved(node) || state_.is_reserved(master_)) &&
          node.instance()->primary_channel()->is_replicating() && node.instance()->semi_sync.available &&
          (!has_priorities || node.instance()->semi_sync.priority > 0)) {
        found.push_back(&node);
      }
    }
    std::ranges::stable_sort(found, std::less(), [this](const Node* node) {
      return std::tuple(-std::int64_t{node->instance()->semi_sync.priority},
                        !recovery::why_cannot_pass_on(*node->instance(), *master_.instance()).empty(),
                        promotion_rule_of(*state_.view.annotations, node->key(), node->instance(), state_.view.now));
    });
    return found;
  }

  // Commits would wait until a receiver that is far behind has caught up.
  [[nodiscard]] bool is_current(const Node& replica) const {
    const auto& channel = *replica.instance()->primary_channel();
    const auto& end = master_.instance()->self_coordinates;
    return channel.read_coordinates >= end ||
           (channel.read_coordinates.file == end.file && channel.behind_source && channel.behind_source->count() <= 1);
  }

  // The wait count rises step by step, as replicas come.
  void restore_source(const ClusterRecord& record) {
    auto problem = describe_lowered_semi_sync(record);
    if (problem.empty()) {
      return;
    }
    // The master still counts a replica that has fallen silent, and commits would wait for it again.
    const auto ready = std::ranges::count_if(candidates(), [this](const Node* each) {
      return acknowledges(each) && is_current(*each) && !state_.is_silent(*each);
    });
    const auto count =
        std::max(record.wait_count.actual, std::min(record.wait_count.wanted, static_cast<std::uint64_t>(ready)));
    const bool sets_timeout = record.timeout_ms.is_lowered() || record.waits_too_long();
    const bool is_possible = master_.instance()->semi_sync.available && count > 0 &&
                             (count > record.wait_count.actual || sets_timeout || record.waits_after_sync.is_lowered());
    auto& repair = add(Kind::semi_sync_lowered, master_, std::move(problem), restores(record));
    if (!is_possible) {
      repair.point.action.reset();
      repair.point.remedy = master_.instance()->semi_sync.available
                                ? format(
                                      "attach or start semi-sync replicas ({} of {} are ready), or keep the present "
                                      "state with enable- or disable-semi-sync-master",
                                      ready, record.wait_count.wanted)
                                : "load the semi-sync plugins on it";
      return;
    }
    const mysql::SemiSyncSource role{true, static_cast<std::uint32_t>(count),
                                     std::chrono::milliseconds(sets_timeout ? record.timeout_ms.wanted : 0),
                                     record.waits_after_sync.is_lowered() ? "AFTER_SYNC" : ""};
    repair.changes = [role](const ServerState& state) {
      return !state.read_only && state.semi_sync.master_clients >= role.wait_for_replica_count ? Changes{role}
                                                                                               : Changes();
    };
  }

  Repair& add_replica_role(Kind kind, const Node& replica, std::string problem, bool enabled) {
    auto& repair = add(kind, replica, std::move(problem), true);
    repair.changes = [seen = *replica.instance()->primary_channel(), enabled](const ServerState& state) {
      return set_replica_role(state, seen, {enabled});
    };
    return repair;
  }

  void restore_replicas(const ClusterRecord& record) {
    if (record.replicas.empty() ||
        (policy_.analysis.enforce_exact_semi_sync_replicas && !record.wait_count.is_lowered())) {
      return;
    }
    for (const auto* replica : candidates()) {
      const auto kept = std::ranges::find(record.replicas, replica->key(), &KeptReplica::key);
      const bool is_lowered = kept != record.replicas.end() && kept->acknowledges.is_lowered();
      const bool is_needed = record.wait_count.is_lowered() && replica->instance()->semi_sync.replica_enabled;
      if ((is_lowered || is_needed) && !acknowledges(replica)) {
        add_replica_role(Kind::semi_sync_lowered, *replica,
                         "since a recovery or restart, it does not acknowledge transactions", true)
            .is_automatic = restores(record);
      }
    }
  }

  // EnforceExactSemiSyncReplicas and RecoverLockedSemiSyncMaster. No replica is disabled before the chosen ones
  // acknowledge.
  void enforce_replicas() {
    const auto& role = master_.instance()->semi_sync;
    const auto& analysis = policy_.analysis;
    const auto count = std::max(1U, role.master_wait_for_replica_count);
    const bool is_exact = analysis.enforce_exact_semi_sync_replicas;
    const bool is_short = role.master_clients < count && (is_exact || policy_.recovers_locked_semi_sync_master);
    if (!role.master_enabled || !(is_short || (is_exact && role.master_clients > count))) {
      return;
    }
    auto chosen = candidates();
    if (!is_exact) {
      std::ranges::stable_partition(chosen, acknowledges);
    }
    chosen.resize(std::min<std::size_t>(chosen.size(), count));
    const auto problem = format("its master waits for {} semi-sync replicas and has {}", count, role.master_clients);
    const auto wait = analysis.reasonable_locked_semi_sync.count() > 0 ? analysis.reasonable_locked_semi_sync
                                                                       : analysis.view.reasonable_lag;
    for (const auto* replica : chosen) {
      if (!acknowledges(replica)) {
        add_replica_role(Kind::semi_sync_replicas, *replica, problem, true).delay =
            is_short ? wait : std::chrono::seconds(0);
      }
    }
    const bool may_disable = !is_short && chosen.size() == count && std::ranges::all_of(chosen, acknowledges);
    for (const auto index : master_.replicas) {
      const auto& node = topology_.node(index);
      if (may_disable && state_.is_in_service(node) && acknowledges(&node) && std::ranges::count(chosen, &node) == 0) {
        add_replica_role(Kind::semi_sync_replicas, node, problem, false);
      }
    }
  }

  // A replica that was cut off while its master restarted or ended its session shows a running receiver and no lag
  // until its net timeout expires. The master does not count it, and it falls behind the others.
  void reconnect_replicas(const ClusterRecord& record) {
    const auto& master = *master_.instance();
    auto replicas = master.semi_sync.master_enabled ? candidates() : Replicas();
    std::erase_if(replicas, std::not_fn(acknowledges));
    if (replicas.size() <= master.semi_sync.master_clients) {
      return;
    }
    std::ranges::sort(replicas, std::less(),
                      [](const Node* each) { return each->instance()->primary_channel()->read_coordinates; });
    replicas.resize(replicas.size() - master.semi_sync.master_clients);
    for (const auto* replica : replicas) {
      const auto& seen = *replica->instance()->primary_channel();
      const auto& read = seen.read_coordinates;
      const bool is_catching_up =
          read.file == master.self_coordinates.file && seen.behind_source > std::chrono::seconds(0);
      if (read.file.empty() || is_catching_up || read >= master.self_coordinates) {
        continue;
      }
      auto& repair =
          add(Kind::semi_sync_replicas, *replica, "its receiver is running, but the master has no connection from it",
              record.rules().manages_semi_sync || state_.intent.repairs_drift);
      repair.delay = std::chrono::seconds(2);
      repair.changes = [seen](const ServerState& state) { return restart_idle_receiver(state, seen); };
    }
  }

  void move_events(const ClusterRecord& record) {
    if (record.missing_events.empty()) {
      return;
    }
    Changes changes;
    std::vector<std::string> names;
    for (const auto& event : record.missing_events) {
      changes.emplace_back(mysql::SetEvent{event, true});
      names.push_back(event.schema + "." + event.name);
    }
    changes.emplace_back(mysql::SetEventScheduler{true});
    auto& repair =
        add(Kind::events, master_, "scheduled events of the old master do not run here: " + join(names, ", "),
            state_.intent.restores_settings);
    // A hook may have enabled the events, which the first inspection of the new master shows.
    if (!master_.replicas.empty() && !state_.readings.are_events_read) {
      repair.delay = drift_delay;
    }
    repair.changes = [changes](const ServerState& state) { return state.read_only ? Changes() : changes; };
  }

  void writable_replica(const Node& node) {
    const auto& instance = *node.instance();
    const bool has_restarted = state_.intent.recovers_master && instance.uptime < std::chrono::minutes(1) &&
                               instance.started > state_.record.since + start_tolerance;
    if (instance.read_only || !instance.group.name.empty() || instance.is_galera_node ||
        instance.version.is_binlog_server() || (node.is_co_master ? !has_restarted : node.in_cycle)) {
      return;
    }
    const bool is_allowed = std::ranges::count(state_.record.second_writers, node.key()) > 0;
    const auto access =
        policy_.operations.use_super_read_only ? mysql::WriteAccess::super_read_only : mysql::WriteAccess::read_only;
    auto& repair = add(Kind::writable_replica, node,
                       "it is a replica and read_only is off, so a client could write errant transactions",
                       (state_.intent.repairs_drift || state_.intent.recovers_master) && !is_allowed);
    repair.delay = has_restarted ? std::chrono::seconds(0) : drift_delay;
    repair.activity = has_restarted && !is_allowed ? Activity::fence : Activity::repair;
    // Unless it has restarted, one whose replication is stopped may be being promoted by hand.
    repair.changes = [seen = *instance.primary_channel(), access, has_restarted](const ServerState& state) {
      const auto* const channel = state.channel(seen.name);
      const bool is_replica =
          channel != nullptr && channel->source == seen.source && (channel->is_replicating() || has_restarted);
      return is_replica && !state.read_only ? Changes{mysql::SetWriteAccess{access}} : Changes();
    };
    if (!instance.primary_channel()->is_replicating() && !has_restarted) {
      repair.changes = nullptr;
      repair.point = point_with_command(repair.point.kind, node.key(), repair.point.problem, "set-read-only");
    }
  }

  // A STOP during the retries keeps the error too, so it is automatic only where the server says that it used them all.
  void receiver_gave_up(const Node& node) {
    const auto& seen = *node.instance()->primary_channel();
    if (!has_given_up(seen)) {
      return;
    }
    const bool is_automatic = can_restart_receiver(node.instance()->version, seen) &&
                              topology_.node(*node.master).observation->check.last_check_valid &&
                              state_.intent.repairs_drift;
    add(Kind::receiver_gave_up, node,
        format("its receiver has stopped trying to connect to {} after error {}", seen.source, seen.last_io_errno),
        is_automatic)
        .changes = [seen](const ServerState& state) {
      const auto* const channel = state.channel(seen.name);
      const bool is_unchanged =
          channel != nullptr && has_given_up(*channel) && channel->last_io_error == seen.last_io_error;
      return is_unchanged ? Changes{mysql::StartThreads{seen.name, ReplicationThreads::receiver}} : Changes();
    };
  }

  const ClusterState& state_;
  const Node& master_ = *state_.master;
  const Topology& topology_ = *state_.view.topology;
  const SupervisorPolicy& policy_ = state_.policy;
  std::vector<Repair> repairs_;
};

}  // namespace

// The role takes effect when the receiver connects. A replica that is a semi-sync source would stall its own applier.
Changes set_replica_role(const ServerState& state, const ReplicationChannel& seen, mysql::SemiSyncReplica role) {
  const auto* const channel = state.channel(seen.name);
  const auto& now = state.semi_sync;
  if (channel == nullptr || channel->source != seen.source || !channel->is_replicating() ||
      state.lacks_semi_sync_replica || (now.replica_enabled == role.enabled && now.replica_status == role.enabled)) {
    return {};
  }
  Changes changes{role, mysql::StopThreads{seen.name, ReplicationThreads::receiver},
                  mysql::StartThreads{seen.name, ReplicationThreads::receiver}};
  if (now.master_enabled && now.master_clients == 0) {
    changes.insert(changes.begin(), mysql::SemiSyncSource());
  }
  return changes;
}

std::vector<Repair> repair_settings(const ClusterState& state) {
  return RepairRules(state).run(state.record);
}

std::vector<Repair> finish_promotion(const ClusterState& state) {
  const auto& view = state.view;
  const auto& record = state.record;
  const auto* const writer = record.has_former_source || record.successor ? view.find(record.last_writer()) : nullptr;
  if (writer == nullptr) {
    return {};
  }
  const auto& node = *writer;
  // The record names the master, wherever the channel has put that in the topology.
  if (record.has_former_source && node.observation->check.last_check_valid && source_of(node) &&
      std::ranges::binary_search(record.members, view.topology->node(*source_of(node)).key())) {
    return {unfinished_promotion(node, view)};
  }
  const auto& root = view.topology->node(state.cluster.root);
  const auto& old_master = view.note_on(root.key()).deposed;
  if (!old_master || !old_master->is_replaced || record.successor != old_master->successor ||
      serving_master(*view.topology, state.cluster) != nullptr ||
      state.policy.recovery.promotion != recovery::Promotion::writable) {
    return {};
  }
  if (!node.observation->check.last_check_valid && root.observation->check.last_check_valid && !root.master) {
    return {{{ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::lost_history, node.key(),
              format("its successor {} is unreachable and may have newer commits", node.key()),
              format("start the successor; only if it is gone for good, use set-writeable on {} with --force and "
                     "--accept-data-loss",
                     root.key())}}};
  }
  if (node.master != state.cluster.root || root.master || !node.observation->check.last_check_valid ||
      !node.instance()->read_only) {
    return {};
  }
  return {unfinished_promotion(node, view)};
}

}  // namespace topology::supervisor
