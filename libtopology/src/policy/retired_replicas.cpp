// Compares CommitHolders::may_reconnect with the latest probes.
#include "policy/retired_replicas.hpp"

#include <algorithm>

#include "policy/readiness_action.hpp"

namespace topology::supervisor {

// A failover stops the receiver of one that answers.
std::vector<InstanceKey> replicas_that_may_reconnect(const ClusterRecord& record, const FleetView& view) {
  auto replicas = record.holders.may_reconnect;
  std::erase_if(replicas, [&](const InstanceKey& key) {
    const auto* const node = view.find(key);
    return node == nullptr || node->observation->check.last_check_valid;
  });
  return replicas.size() >= std::max(1U, record.holders.wait_count) ? replicas : std::vector<InstanceKey>();
}

bool is_shut_out(const InstanceKey& replica, const ClusterRecord& record, const FleetView& view) {
  const auto* const node = view.current_probe(replica);
  if (node == nullptr) {
    return view.find(replica) == nullptr;
  }
  const auto& role = node->instance()->semi_sync;
  const auto* const channel = node->instance()->primary_channel();
  return !(role.replica_enabled || role.replica_status) || channel == nullptr || !is_started(channel->io_thread) ||
         node->master != view.topology->find(record.last_writer());
}

std::vector<ReadinessPoint> retired_replica_points(const ClusterRecord& record, const FleetView& view) {
  std::vector<ReadinessPoint> points;
  for (const auto& replica : replicas_that_may_reconnect(record, view)) {
    points.push_back(
        with_action({ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::lost_host, replica,
                     "it may be running as a semi-sync replica, so a master that only stops answering would "
                     "not be replaced automatically",
                     "start it; if it is gone for good, run: "},
                    {"forget", replica}));
  }
  return points;
}

}  // namespace topology::supervisor
