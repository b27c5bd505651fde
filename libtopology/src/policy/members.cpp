// A member gets the first state that applies, in the order of MemberStatus::State.
#include "policy/members.hpp"

#include <algorithm>

#include "core/error_numbers.hpp"
#include "core/message_text.hpp"
#include "mysql/server_error.hpp"
#include "policy/data_doubts.hpp"
#include "policy/destroyed_gtids.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/guests.hpp"
#include "policy/lost_downtime.hpp"
#include "recovery/assessment.hpp"
#include "recovery/destroyed.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/transactions.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

Remedy remedy_for_failed_probe(const InstanceKey& server, std::uint32_t error_number) {
  if (is_connection_limit(error_number)) {
    return {"end some of its connections, or raise their limit"};
  }
  if (is_connection_refusal(error_number)) {
    return {"it is running; let the topology account log in there"};
  }
  if (error_number == mysql::server_errno::client_tls) {
    return {"it is running; correct its TLS setup, or the MySQLTopologySSL settings"};
  }
  if (error_number == mysql::server_errno::statement_hangs) {
    return {"it is running; check its disk space, and find what blocks the statement with SHOW PROCESSLIST"};
  }
  return make_remedy("start it; if it is gone for good, use ", mention({"forget", server}));
}

// A lone server may report the alias of the cluster that it has left, so an alias counts only if it is another one.
bool belongs_elsewhere(const Node& node, const Cluster& cluster, const Topology& topology) {
  const auto& other = topology.cluster_of(node);
  const bool has_own_alias =
      other.alias != other.name && other.alias != cluster.alias && cluster.claimed_alias != other.alias;
  return &other != &cluster &&
         (other.is_guest || has_own_alias ||
          (other.members.size() > 1 && other.claimed_alias.empty() && serving_master(topology, other) != nullptr));
}

std::vector<NodeIndex> left_with(const Node& old_master, const Topology& topology) {
  auto servers = topology.cluster_of(old_master).members;
  for (const auto& other : topology.clusters()) {
    const auto& root = topology.node(other.root);
    const auto* const channel = root.is_detached ? root.instance()->primary_channel() : nullptr;
    if (channel != nullptr && channel->source.reattached() == old_master.key()) {
      servers.insert(servers.end(), other.members.begin(), other.members.end());
    }
  }
  return servers;
}

Remedy remedy_for_errant(const Node& replica) {
  const auto remedy = make_remedy("compare its data with the master's; if the transactions are harmless, use ",
                                  mention({"accept-data", replica.key()}));
  return replica.instance()->version.is_mariadb()
             ? remedy
             : make_remedy(remedy, " or ", mention({"gtid-errant-inject-empty", replica.key()}));
}

class MemberAssessment {
 public:
  MemberAssessment(const Cluster& cluster, const FleetView& view, const ViewPolicy& policy)
      : view_(view),
        topology_(*view.topology),
        policy_(policy),
        master_(topology_.node(topology_.writable_master(cluster).value_or(cluster.root))),
        errant_(errant_transactions(cluster, topology_, serving_master(topology_, cluster))) {}

  [[nodiscard]] MemberStatus status_of(const Node& node, bool is_old_master) const {
    const auto* const instance = node.instance();
    auto [state, problem, remedy] = judge(node);
    MemberStatus status{.key = node.key(), .state = state, .problem = std::move(problem)};
    status.set_remedy(std::move(remedy));
    if (instance != nullptr && instance->is_replica()) {
      status.source = node.master ? topology_.node(*node.master).key() : instance->master_key();
    }
    status.is_stream = view_.record_of(topology_.cluster_of(master_).id).stream.replica == node.key();
    status.role = &node == &master_                  ? Role::master
                  : is_old_master                    ? Role::old_master
                  : status.source || node.upstream() ? Role::replica
                                                     : Role::none;
    const auto& outside = view_.record_of(topology_.cluster_of(master_).id).source;
    if (outside && &node == &master_) {
      status.source = outside->server;
    }
    if (instance != nullptr && node.observation->check.last_check_valid) {
      using enum MemberStatus::SemiSync;
      status.lag = outside && &node == &master_ ? lag_behind_source(node, outside->stalled_since, view_.now)
                   : status.source              ? instance->lag
                                                : std::nullopt;
      status.semi_sync = recovery::is_acknowledging(node) && &node != &master_       ? replica
                         : instance->semi_sync.master_status && !instance->read_only ? source
                                                                                     : off;
    }
    return status;
  }

 private:
  using Role = MemberStatus::Role;
  using State = MemberStatus::State;

  struct Judged {
    State state = State::ok;
    std::string problem{};
    Remedy remedy{};
  };

  [[nodiscard]] Judged judge(const Node& node) const {
    const auto& key = node.key();
    const auto* const downtime = downtime_of(*view_.annotations, key, view_.now);
    if (view_.note_on(key).copies > 0) {
      return {State::incomplete,
              "may have incomplete data, because its rebuild has not ended",
              {node.observation->check.last_check_valid ? "" : "start it with read_only"}};
    }
    if (operators_downtime(view_, key) != nullptr) {
      return !drain_of(key, view_) ? Judged{State::downtimed}
             : needs_repair(node)  ? judge_running(node)
                                   : Judged{State::drained};
    }
    if (view_.note_on(key).drain && downtime == nullptr) {
      return {State::drained, "is still drained, and its downtime has ended",
              node.observation->check.last_check_valid
                  ? make_remedy(Action{"undrain", key})
                  : make_remedy("start it and use ", mention({"undrain", key}), ", or repeat the drain")};
    }
    if (!node.observation->check.last_check_valid && node.observation->check.last_checked == SystemTime()) {
      return {State::unknown, "has not been probed yet"};
    }
    if (const auto& check = node.observation->check; !check.last_check_valid) {
      return {State::unreachable, describe(Problem::last_check_invalid, node, topology_),
              &node == &master_ ? Remedy() : remedy_for_failed_probe(key, check.error_number)};
    }
    return judge_running(node);
  }

  // A drain excuses a server that is down or stopped, but undrain cannot correct these.
  [[nodiscard]] bool needs_repair(const Node& node) const {
    const auto has_failed = [](const ReplicationChannel& each) {
      return each.last_sql_errno != 0 || is_position_refusal(each.last_io_errno);
    };
    return node.observation->check.last_check_valid &&
           (view_.note_on(node.key()).doubt || std::ranges::any_of(node.instance()->channels, has_failed));
  }

  [[nodiscard]] Judged judge_running(const Node& node) const {
    const auto& key = node.key();
    if (const auto* const destroyed = destroyed_gtids_on(node, view_); destroyed != nullptr && &node != &master_) {
      return judge_semi_sync_replica(node, *destroyed);
    }
    // Errant transactions that are still there are reported with the state of its replication.
    if (auto doubt = doubt_about(node, view_); !doubt.empty() && &node != &master_ && !has_only_errant_doubt(node)) {
      return judge_doubt(node, std::move(doubt));
    }
    if (node.cluster == master_.cluster) {
      return judge_replication(node);
    }
    if (view_.note_on(key).is_joining) {
      return {State::joining, "is being added, and does not replicate yet",
              make_remedy("if add-replica has ended, repeat it, or use ", mention({"forget", key}))};
    }
    return {State::outside,
            node.instance()->read_only ? "does not replicate from the cluster"
                                       : "is writable, and does not replicate from the cluster",
            node.instance()->read_only ? Remedy()
                                       : make_remedy("use ", mention({"set-read-only", key}),
                                                     "; if it has left on purpose, use ", mention({"forget", key}))};
  }

  // The advisor adds the rebuild. Only a server that replicates can be compared with its master.
  [[nodiscard]] Judged judge_doubt(const Node& node, std::string problem) const {
    const auto& stored = view_.note_on(node.key()).doubt;
    const auto accept = mention({"accept-data", node.key()});
    const auto is_refused = [](const ReplicationChannel& each) { return is_position_refusal(each.last_io_errno); };
    if (!stored || std::ranges::any_of(node.instance()->channels, is_refused)) {
      return {State::diverged, std::move(problem)};
    }
    if (node.cluster == master_.cluster) {
      return {State::diverged, std::move(problem),
              make_remedy("compare its data with the master's; if it is equal, use ", accept)};
    }
    if (const auto missing = master_.instance() == nullptr ? TransactionSet()
                                                           : recovery::own_missing(observed_state(*node.instance()),
                                                                                   observed_state(*master_.instance()));
        !missing.empty()) {
      return {State::diverged,
              format("{}; it has lost its own transactions up to {}, which replication would not return", problem,
                     recovery::brief(missing))};
    }
    return {State::diverged, std::move(problem),
            make_remedy(stored->cause == recovery::DataDoubt::Cause::crash
                            ? "if its host kept running, and innodb_flush_log_at_trx_commit was not 0, use "
                            : "if you know that its data is right, use ",
                        accept)};
  }

  [[nodiscard]] bool has_only_errant_doubt(const Node& node) const {
    const auto& doubt = view_.note_on(node.key()).doubt;
    return doubt && doubt->cause == recovery::DataDoubt::Cause::errant_transactions && errant_.contains(node.key());
  }

  // The advisor adds the rebuild to the remedy.
  [[nodiscard]] Judged judge_semi_sync_replica(const Node& node, const DestroyedGtids& destroyed) const {
    return {State::diverged, recovery::describe(destroyed),
            is_issued_again(destroyed, master_)
                ? make_remedy("the master has the same GTIDs, so compare their data; if it is equal, use ",
                              mention({"accept-data", node.key()}))
                : Remedy()};
  }

  [[nodiscard]] Judged judge_replication(const Node& node) const {
    const auto& server = *node.instance();
    const auto& note = view_.note_on(node.key());
    auto found = problems(node, view_.now, policy_);
    std::erase(found, Problem::errant_gtid);
    auto text = found.empty() ? "" : describe(found.front(), node, topology_);
    const auto has = [&](Problem problem) { return !found.empty() && found.front() == problem; };
    // An unreachable source is reported in place of its replicas, unless it is downtimed.
    const auto& source = node.master ? topology_.node(*node.master) : master_;
    const bool is_stranded = has(Problem::not_replicating) && text.empty() && &source != &master_ &&
                             downtime_of(*view_.annotations, source.key(), view_.now) != nullptr;
    text = is_stranded ? format("does not replicate: its source {} is unreachable", source.key()) : text;
    const bool is_writable = !server.read_only && node.master && !node.is_co_master && !node.in_cycle &&
                             server.group.name.empty() && !server.is_galera_node &&
                             !server.version.is_binlog_server() && &node != &master_;
    const auto with_rest = [&](const std::string& first) { return first + (text.empty() ? "" : "; it also " + text); };
    if (has(Problem::not_recently_checked)) {
      return {State::unknown, text};
    }
    if (node.former_source) {
      return {State::stopped,
              format("still has a channel from its old master {}", topology_.node(*node.former_source).key()),
              make_remedy("an applier needs up to a minute to stop; if the channel stays, use ",
                          mention({"reset-replica", node.key()}))};
    }
    if (const auto errant = errant_.find(node.key());
        errant != errant_.end() && (note.doubt || !are_harmless(errant->second, node, view_))) {
      return {State::diverged,
              with_rest((is_writable ? "is writable and " : "") +
                        (note.doubt ? note.doubt->reason : format("has errant transactions: {}", errant->second))),
              remedy_for_errant(node)};
    }
    if (is_stranded && !is_writable) {
      return {State::broken, text,
              make_remedy("start that server, or use ", mention({"relocate", node.key(), master_.key()}),
                          " or begin-downtime for this one")};
    }
    // A receiver that was stopped while its source was down keeps the client library's error, from 2000 to 2999.
    const auto has_failed = [&](const ReplicationChannel& each) {
      const bool is_outdated = !is_started(each.io_thread) && !is_started(each.sql_thread) &&
                               each.last_io_errno / 1000 == 2 && source.observation->check.last_check_valid;
      return each.last_sql_errno != 0 || (each.last_io_errno != 0 && !is_outdated);
    };
    const bool shows_error = std::ranges::any_of(server.channels, has_failed);
    if (!is_stranded && has(Problem::not_replicating) && (shows_error || note.applier_error != 0)) {
      return {State::broken,
              shows_error ? text
                          : format("does not replicate: its SQL thread has stopped with error {}", note.applier_error),
              make_remedy("correct the cause, and use ", mention({"start-replica", node.key()}))};
    }
    if (is_writable) {
      return {State::writable, with_rest("is a replica and read_only is off")};
    }
    return {found.empty() ? State::ok : has(Problem::replication_lag) ? State::lagging : State::stopped, text};
  }

  const FleetView& view_;
  const Topology& topology_;
  const ViewPolicy& policy_;
  const Node& master_;
  std::map<InstanceKey, TransactionSet> errant_;
};

// Nearly every replica has logged nothing that its master lacks, apart from the master's own latest transactions.
bool may_have_errant(const Instance& replica, const Instance& master) {
  if (replica.gtid_binlog_state == master.gtid_binlog_state) {
    return false;
  }
  const auto own = MariadbGtidPosition::parse(replica.gtid_binlog_state);
  const auto known = MariadbGtidPosition::parse(master.gtid_binlog_state);
  return own && known && std::ranges::any_of(recovery::gtids_of(*own), [&](const MariadbGtid& gtid) {
           return gtid.server_id != master.server_id &&
                  recovery::sequence_of(*known, gtid.domain, gtid.server_id) < gtid.sequence;
         });
}

}  // namespace

void follow_members(std::vector<InstanceKey>& members, const Cluster& cluster, const Topology& topology) {
  std::erase_if(members, [&](const InstanceKey& key) {
    const auto index = topology.find(key);
    return !index || belongs_elsewhere(topology.node(*index), cluster, topology);
  });
  for (const auto index : cluster.members) {
    const auto& key = topology.node(index).key();
    if (const auto place = std::ranges::lower_bound(members, key); place == members.end() || *place != key) {
      members.insert(place, key);
    }
  }
}

Result<void> check_can_join(const Node& server, const ClusterId& cluster, const FleetView& view) {
  const auto& own = view.topology->cluster_of(server);
  const auto claims_it = [&](const ClusterRecords::value_type& each) {
    const auto& [id, record] = each;
    return id != cluster && std::ranges::binary_search(record.members, server.key()) &&
           (id != own.id || record.members.size() > 1);
  };
  const bool is_member = std::ranges::binary_search(view.record_of(cluster).members, server.key());
  if (own.members.size() > 1 || (!is_member && view.records && std::ranges::any_of(*view.records, claims_it))) {
    return make_error(Errc::unsafe, format("{} belongs to another cluster; retire or forget it first", server.key()));
  }
  return {};
}

void follow_notes(MemberNotes& notes, const Cluster& cluster, const FleetView& view) {
  for (const auto index : cluster.members) {
    const auto& node = view.topology->node(index);
    const auto& check = node.observation->check;
    if (const auto found = notes.find(node.key()); found != notes.end() && !found->second.may_hold.empty()) {
      examine_semi_sync_replica(found->second, view);
    }
    const auto* const channel = check.last_check_valid ? node.instance()->primary_channel() : nullptr;
    if (channel == nullptr || (channel->last_sql_errno == 0 && !notes.contains(node.key())) ||
        view.current_probe(node.key()) == nullptr) {
      continue;
    }
    auto& note = notes[node.key()];
    note.key = node.key();
    note.cluster = cluster.id;
    note.applier_error = is_started(channel->sql_thread) ? 0
                         : channel->last_sql_errno != 0  ? channel->last_sql_errno
                                                         : note.applier_error;
    // A rebuild removes the source first, so either the copy has brought one, or an operator has attached it.
    note.copies = channel->is_replicating() ? 0 : note.copies;
    note.is_joining = note.is_joining && !channel->is_replicating();
    note.rewind = note.copies == 0 ? std::nullopt : note.rewind;
  }
}

std::string drain_reason(const DrainedState& state) {
  return format("drain{}{}",
                state.was_stopped             ? " of a stopped replica"
                : state.was_semi_sync_replica ? " of a semi-sync replica"
                                              : "",
                state.was_writable ? ", writable" : "");
}

std::optional<DrainedState> parse_drain_reason(std::string_view reason) {
  const DrainedState state{.was_writable = reason.ends_with("writable"),
                           .was_stopped = reason.starts_with("drain of a stopped"),
                           .was_semi_sync_replica = reason.starts_with("drain of a semi-sync")};
  return drain_reason(state) == reason ? std::optional(state) : std::nullopt;
}

bool is_drain_reason(std::string_view reason) {
  return parse_drain_reason(reason).has_value();
}

std::optional<DrainedState> drain_of(const InstanceKey& server, const FleetView& view) {
  const auto& stored = view.note_on(server).drain;
  const auto* const downtime = downtime_of(*view.annotations, server, view.now);
  return stored || downtime == nullptr ? stored : parse_drain_reason(downtime->reason);
}

std::map<InstanceKey, TransactionSet> errant_transactions(const Cluster& cluster, const Topology& topology,
                                                          const Node* master) {
  std::map<InstanceKey, TransactionSet> found;
  std::vector<const Node*> replicas;
  bool has_suspect = false;
  for (const auto index : cluster.members) {
    const auto& node = topology.node(index);
    if (!node.errant_gtid_set.empty()) {  // the topology has those of MySQL
      found.emplace(node.key(), TransactionSet::parse(Flavour::mysql, node.errant_gtid_set).value());
    } else if (master != nullptr && &node != master && node.observation->check.last_check_valid) {
      replicas.push_back(&node);
      has_suspect = has_suspect || may_have_errant(*node.instance(), *master->instance());
    }
  }
  if (!has_suspect) {
    return found;
  }
  std::vector<recovery::Contender> contenders(replicas.size());
  for (std::size_t at = 0; at < replicas.size(); ++at) {
    contenders[at].instance = replicas[at]->observation->instance;
    contenders[at].state = observed_state(*replicas[at]->instance());
  }
  const recovery::LostMaster origin{master->key(), master->observation->instance, {}};
  const auto servers = recovery::readable_among(contenders);
  const auto history = recovery::MasterHistory::make(origin, servers);
  for (const auto& each : contenders) {
    if (auto errant = history->errant(each).transactions; !errant.empty()) {
      found.emplace(each.state.key, std::move(errant));
    }
  }
  return found;
}

std::vector<MemberStatus> members_of(const Cluster& cluster, std::span<const InstanceKey> old_masters,
                                     const FleetView& view, const ViewPolicy& policy) {
  auto keys = view.record_of(cluster.id).members;
  follow_members(keys, cluster, *view.topology);
  // The replicas that a recovery has left with an old master, or has detached from it, may be newer than the record.
  for (const auto& key : old_masters) {
    const auto old_master = view.topology->find(key);
    if (!old_master) {
      continue;
    }
    for (const auto index : left_with(view.topology->node(*old_master), *view.topology)) {
      const auto& node = view.topology->node(index);
      if ((index == *old_master || !belongs_elsewhere(node, cluster, *view.topology)) &&
          std::ranges::count(keys, node.key()) == 0) {
        keys.push_back(node.key());
      }
    }
  }
  const MemberAssessment assessment(cluster, view, policy);
  std::vector<MemberStatus> members;
  members.reserve(keys.size());
  for (const auto& key : keys) {
    members.push_back(
        assessment.status_of(view.topology->node(*view.topology->find(key)), std::ranges::count(old_masters, key) > 0));
  }
  std::ranges::stable_partition(members, [](const auto& each) { return each.role == MemberStatus::Role::master; });
  return members;
}

}  // namespace topology::supervisor
