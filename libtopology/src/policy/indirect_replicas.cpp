// An intermediate master that answers, but is cut off from its master, starts no recovery.
#include "policy/indirect_replicas.hpp"

#include "core/message_text.hpp"
#include "policy/commit_watch.hpp"
#include "recovery/ackers.hpp"
#include "topology/problems.hpp"

namespace topology::supervisor {

namespace {

bool waits_for_replicas(const Node& master, const ClusterState& state) {
  constexpr std::chrono::seconds time_for_direct_replicas{6};
  if (master.replicas.empty()) {  // the detector does not ping it
    return state.record.holders.wait_count > 0 && master.instance() != nullptr && !master.instance()->read_only;
  }
  const auto& ping = state.readings.ping;
  return ping && !ping->read_only && ping->unacknowledged_for >= time_for_direct_replicas &&
         unacknowledged_commits(*ping, state.view.now, state.policy.detection.ping_interval);
}

// With the replicas of an intermediate master that a failover has lost, and of an old master that went silent during
// its switchover.
std::vector<NodeIndex> members_and_orphans(const ClusterState& state) {
  auto members = state.cluster.members;
  for (const auto& key : state.record.members) {
    const auto* const node = state.view.find(key);
    if (node != nullptr && (state.view.note_on(key).lost || state.view.note_on(key).deposed) &&
        state.view.topology->cluster_of(*node).id != state.cluster.id) {
      std::ranges::copy(node->replicas, std::back_inserter(members));
    }
  }
  return members;
}

}  // namespace

std::vector<Repair> move_up_indirect_replica(const ClusterState& state) {
  const auto& record = state.record;
  // Not state.master: MariaDB answers no probe while its commits wait.
  const auto& master = *state.view.find(state.intent.master);
  if (record.last_writer() != master.key() || !waits_for_replicas(master, state) ||
      !state.policy.analysis.recovers_intermediate_master(state.cluster)) {
    return {};
  }
  std::size_t receiving = 0;
  std::vector<recovery::PossibleAcker> indirect;
  for (const auto index : members_and_orphans(state)) {
    const auto& node = state.view.topology->node(index);
    if (&node == &master || !node.master || !state.is_in_service(node) || record.excludes(node.key()) ||
        state.view.note_on(node.key()).drain) {
      continue;
    }
    if (std::ranges::count(master.replicas, index) > 0) {
      receiving += is_replicating(*node.instance()) ? 1 : 0;
    } else if (const auto& channel = *node.instance()->primary_channel();
               is_started(channel.io_thread) && is_started(channel.sql_thread)) {
      indirect.push_back(
          {node.observation->instance, node.instance()->semi_sync.replica_enabled, state.is_reserved(node)});
    }
  }
  const auto chosen = recovery::choose_semi_sync_replicas(std::move(indirect), *master.instance(), 1);
  if (receiving >= record.holders.wait_count || chosen.empty()) {
    return {};
  }
  auto move = operations::relocate(chosen.front(), master.key());
  move.is_lost_replica = true;
  return {{.point = {.kind = ReadinessPoint::Kind::semi_sync_replicas,
                     .instance = chosen.front(),
                     .problem = format("cannot move {} to {}, whose commits wait for a replica", chosen.front(),
                                       master.key())},
           .activity = Activity::replica_move,
           .operation = std::move(move),
           .backoff = {.longest = std::chrono::seconds(30)}}};
}

}  // namespace topology::supervisor
