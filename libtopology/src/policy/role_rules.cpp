// One member function for each rule. The engine changes the write term before it changes a role.
#include "policy/role_rules.hpp"

#include <utility>

#include "core/error_numbers.hpp"
#include "core/message_text.hpp"
#include "policy/data_doubts.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/read_only_masters.hpp"
#include "recovery/ackers.hpp"
#include "recovery/assessment.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {
namespace {

class RoleRules {
 public:
  explicit RoleRules(const ClusterState& state) : state_(state) {
    for (const auto index : master_.replicas) {
      const auto& node = view_.topology->node(index);
      connected_ += recovery::is_acknowledging(node) ? 1 : 0;
      if (node.observation->check.last_check_valid && node.instance()->primary_channel()->is_replicating() &&
          !node.matches(policy_.analysis.ignore)) {
        replicas_.push_back(&node);
      }
    }
  }

  std::vector<Repair> run(const std::optional<MasterLastSeen>& ping) && {
    if (record_.wait_count.wanted == 0) {  // an operator has turned semi-sync off
      return {};
    }
    if (ping && ping->unacknowledged_for >= std::chrono::seconds(2)) {
      leave_out_stalled_replicas();
    }
    const auto chosen = choose();
    const auto is_chosen = [&](const Node* each) { return std::ranges::count(chosen, each->key()) > 0; };
    const bool are_ready =
        chosen.size() >= record_.wait_count.wanted && std::ranges::all_of(replicas_, [&](const Node* each) {
          return !is_chosen(each) || (has_role(*each) && !state_.is_silent(*each));
        });
    for (const auto* replica : replicas_) {
      if (is_chosen(replica) && !has_role(*replica)) {
        enable_role(*replica);
      } else if (!is_chosen(replica) && has_role(*replica) && are_ready && !is_set_aside(*replica) &&
                 is_dispensable(*replica, chosen)) {
        disable_role(*replica);
      } else {
        end_source_role(*replica);
      }
    }
    if (ping && chosen.size() < record_.wait_count.actual) {
      write_alone(*ping);
    }
    if (record_.wait_count.is_lowered() && chosen.size() < record_.wait_count.wanted) {
      for (const auto index : master_.replicas) {
        reconnect(view_.topology->node(index));
      }
    }
    return std::move(repairs_);
  }

 private:
  using Kind = ReadinessPoint::Kind;

  static BinlogCoordinates received(const Node* replica) {
    return replica->instance()->primary_channel()->read_coordinates;
  }

  static bool has_role(const Node& replica) {
    return replica.instance()->semi_sync.replica_enabled && replica.instance()->semi_sync.replica_status;
  }

  [[nodiscard]] bool is_set_aside(const Node& node) const {
    return state_.is_reserved(node) || !state_.is_in_service(node);
  }

  // A role that a restart has reset is restored despite a hold, as an option file would do.
  [[nodiscard]] bool is_essential(const Node& replica) const {
    const auto* const kept = record_.find_replica(replica.key());
    return connected_ - stalled_ < record_.wait_count.actual || (kept != nullptr && kept->acknowledges.is_lowered());
  }

  // A receiver that is cut off shows no error until its net timeout expires. It lacks the commits that wait.
  // One whose applier is stopped cannot be restarted, which would show that.
  void leave_out_stalled_replicas() {
    const auto count_connected = [this] {
      return static_cast<std::uint32_t>(
          std::ranges::count_if(replicas_, [](const Node* each) { return recovery::is_acknowledging(*each); }));
    };
    std::erase_if(replicas_, [this](const Node* each) { return state_.is_silent(*each); });
    connected_ = count_connected();
    const auto farthest = replicas_.empty() ? BinlogCoordinates() : received(std::ranges::max(replicas_, {}, received));
    std::erase_if(replicas_, [&](const Node* each) { return received(each) < farthest; });
    stalled_ = connected_ - count_connected();
  }

  [[nodiscard]] std::vector<InstanceKey> choose() const {
    const bool has_priorities = !policy_.probe->of(master_.key()).queries.semi_sync_priority.empty();
    std::vector<recovery::PossibleAcker> possible;
    for (const auto* each : replicas_) {
      const bool is_last_resort = is_set_aside(*each) || !doubt_about(*each, view_).empty();
      const bool may_enlist = !record_.excludes(each->key()) && (!is_last_resort || is_essential(*each));
      if ((has_role(*each) || may_enlist) && !view_.note_on(each->key()).drain &&
          (!has_priorities || each->instance()->semi_sync.priority > 0)) {
        possible.push_back({each->observation->instance, has_role(*each), is_last_resort,
                            !is_last_resort && each->key() == record_.stream.replica});
      }
    }
    const std::size_t spares = policy_.analysis.enforce_exact_semi_sync_replicas ? 0 : 1;
    return recovery::choose_semi_sync_replicas(std::move(possible), *master_.instance(),
                                               record_.wait_count.wanted + spares);
  }

  // Enough of the chosen replicas are listed and receive. The probes differ in age, so this may take a few rounds.
  // The write term must list it first: without its role, nothing else shows that it has acknowledged commits.
  [[nodiscard]] bool is_dispensable(const Node& replica, const std::vector<InstanceKey>& chosen) const {
    const auto recent = std::min(received(&replica), master_.instance()->self_coordinates);
    const auto term = record_.term();
    const auto is_current = [&](const Node* each) {
      return std::ranges::count(chosen, each->key()) > 0 && term.find(each->key()) != nullptr &&
             received(each) >= recent;
    };
    return term.find(replica.key()) != nullptr &&
           std::cmp_greater_equal(std::ranges::count_if(replicas_, is_current), record_.wait_count.wanted);
  }

  Repair& add(Kind kind, const Node& node, std::string problem, const std::string& command) {
    return repairs_.emplace_back(Repair{point_with_command(kind, node.key(), std::move(problem), command)});
  }

  static void make_essential(Repair& repair) {
    repair.activity = Activity::essential_repair;
    repair.backoff.longest = 2 * repair.backoff.first;
  }

  void enable_role(const Node& replica) {
    auto& repair = add(Kind::semi_sync_lowered, replica,
                       "it is needed as a semi-sync replica, and does not acknowledge transactions", "repair");
    if (is_essential(replica)) {
      make_essential(repair);
    }
    repair.changes = [seen = *replica.instance()->primary_channel()](const ServerState& state) {
      return set_replica_role(state, seen, {.enabled = true});
    };
  }

  void disable_role(const Node& replica) {
    auto& repair = add(Kind::semi_sync_replicas, replica,
                       "it is not needed as a semi-sync replica, and a failover might have to wait for it",
                       "disable-semi-sync-replica");
    repair.lowers_role = true;
    repair.changes = [seen = *replica.instance()->primary_channel()](const ServerState& state) {
      return set_replica_role(state, seen, {.enabled = false});
    };
  }

  void end_source_role(const Node& replica) {
    const auto stalls = [](const auto& server) {
      return server.read_only && server.semi_sync.master_enabled && server.semi_sync.master_clients == 0;
    };
    if (!stalls(*replica.instance()) || !replica.replicas.empty()) {
      return;
    }
    const auto* const word = replica.instance()->semi_sync.master_plugin_new_words ? "source" : "master";
    auto& repair =
        add(Kind::semi_sync_lowered, replica,
            format("it is a semi-sync source without replicas, so its applier waits; its option file must not "
                   "set rpl_semi_sync_{}_enabled",
                   word),
            "disable-semi-sync-master");
    repair.is_automatic = state_.is_in_service(replica);
    repair.changes = [stalls](const ServerState& state) {
      return stalls(state) ? mysql::Changes{mysql::SemiSyncSource()} : mysql::Changes();
    };
  }

  // After a failed attempt to connect, a receiver sleeps, by default for a minute. Commits lack its copy meanwhile.
  void reconnect(const Node& replica) {
    const auto sleeps = [](const ReplicationChannel& channel) {
      return channel.io_thread == ThreadState::other && channel.sql_thread == ThreadState::running &&
             channel.last_io_errno != 0 && !proves_alive(channel.last_io_errno);
    };
    const auto& seen = *replica.instance()->primary_channel();
    if (!replica.observation->check.last_check_valid || !sleeps(seen) || record_.excludes(replica.key()) ||
        replica.matches(policy_.analysis.ignore)) {
      return;
    }
    auto& repair = add(Kind::not_receiving, replica, "it is needed as a semi-sync replica, and waits to reconnect",
                       "restart-replica");
    repair.activity = Activity::reconnection;
    repair.delay = std::chrono::seconds(2);
    repair.backoff.first = std::chrono::seconds(10);
    repair.changes = [seen, sleeps](const ServerState& state) {
      constexpr auto receiver = mysql::ReplicationThreads::receiver;
      const auto* const channel = state.channel(seen.name);
      return channel != nullptr && channel->source == seen.source && sleeps(*channel)
                 ? mysql::Changes{mysql::StopThreads{seen.name, receiver}, mysql::StartThreads{seen.name, receiver}}
                 : mysql::Changes();
    };
  }

  // A replica that only the leader has lost still acknowledges, so the master's own view counts too.
  void write_alone(const MasterLastSeen& ping) {
    const auto needed = record_.wait_count.actual;
    if (connected_ >= needed || (ping.semi_sync.master_clients >= needed && ping.unacknowledged_for.count() == 0)) {
      return;
    }
    const auto delay = state_.intent.write_alone_after;
    if (delay.count() == 0) {
      return;
    }
    auto& repair = add(Kind::semi_sync_replicas, master_,
                       format("it has {} of {} semi-sync replicas, and commits without the others after {} s "
                              "(WriteAloneAfterSeconds)",
                              connected_, needed, delay.count()),
                       "repair");
    repair.point.remedy = "start or attach a replica";
    repair.point.action.reset();
    // The time counts from when commits began to wait, however late the loss of the replica was noticed.
    repair.delay = ping.unacknowledged_for >= delay ? std::chrono::seconds(1) : delay;
    make_essential(repair);
    repair.lowers_role = true;
    repair.changes = [count = connected_, clients = ping.semi_sync.master_clients](const ServerState& state) {
      const bool has_replica_returned = state.semi_sync.master_clients > clients;
      return state.read_only || has_replica_returned ? mysql::Changes()
                                                     : mysql::Changes{mysql::SemiSyncSource{count > 0, count}};
    };
  }

  const ClusterState& state_;
  const FleetView& view_ = state_.view;
  const SupervisorPolicy& policy_ = state_.policy;
  const ClusterRecord& record_ = state_.record;
  const Node& master_ = *state_.master;
  std::vector<const Node*> replicas_;  // that answer and replicate
  std::uint32_t connected_ = 0;        // with the semi-sync role
  std::uint32_t stalled_ = 0;          // of those
  std::vector<Repair> repairs_;
};

}  // namespace

std::vector<Repair> repair_roles(const ClusterState& state) {
  if (!state.record.needs_proof() || unseen_successor_of(*state.master, state.record, *state.view.topology)) {
    return {};
  }
  return RoleRules(state).run(state.readings.ping);
}

}  // namespace topology::supervisor
