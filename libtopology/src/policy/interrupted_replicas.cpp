// The replica status does not show who stopped a thread, so these rules use the cluster record.
#include "policy/interrupted_replicas.hpp"

#include "core/server_start.hpp"
#include "policy/fleet_evidence.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace {

// For an Instance or a ServerState.
bool is_still_interrupted(const auto& server, const ReplicaProcess& process) {
  const auto* const channel = server.channels.size() == 1 ? &server.channels.front() : nullptr;
  return channel != nullptr && is_same_start(process.started, server.started) && server.read_only &&
         channel->last_sql_errno == 0 && !channel->source.is_detached() &&
         !(is_started(channel->io_thread) && is_started(channel->sql_thread));
}

}  // namespace

void follow_interrupted_replicas(ClusterRecord& record, const FleetView& view) {
  std::erase_if(record.interrupted, [&](const ReplicaProcess& each) {
    const auto* const node = view.current_probe(each.key);
    return node == nullptr ? !view.topology->find(each.key) : !is_still_interrupted(*node->instance(), each);
  });
}

std::vector<Repair> start_interrupted_replicas(const ClusterState& cluster) {
  const auto& record = cluster.record;
  const auto& view = cluster.view;
  std::vector<Repair> repairs;
  for (const auto& process : record.interrupted) {
    const auto* const node = view.current_probe(process.key);
    if (cluster.readings.is_in_flux || node == nullptr || !is_still_interrupted(*node->instance(), process)) {
      continue;
    }
    const auto& seen = node->instance()->channels.front();
    const bool follows = view.topology->find(record.last_writer()) == view.topology->cluster_of(*node).root;
    if (!follows && is_started(seen.sql_thread)) {
      continue;
    }
    const auto changes = [process, seen, follows](const ServerState& state) {
      const mysql::StartThreads start{seen.name,
                                      follows ? mysql::ReplicationThreads::both : mysql::ReplicationThreads::applier};
      if (!is_still_interrupted(state, process) || state.channels.front().source != seen.source) {
        return mysql::Changes();
      }
      // A failed promotion may have left the source role, with which the applier would wait.
      const bool would_wait = state.semi_sync.master_enabled && state.semi_sync.master_clients == 0;
      return would_wait ? mysql::Changes{mysql::SemiSyncSource(), start} : mysql::Changes{start};
    };
    repairs.push_back({point_with_command(ReadinessPoint::Kind::receiver_gave_up, process.key,
                                          "an interrupted recovery or operation has left its replication stopped"),
                       Activity::completion, changes});
  }
  return repairs;
}

}  // namespace topology::supervisor
