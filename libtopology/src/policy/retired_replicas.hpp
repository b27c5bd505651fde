// The semi-sync replicas that the write term has retired without reading them. All functions are pure.
//
// Such a replica needs no reading for the proof of a failover, because it has acknowledged nothing since. But it may
// be only cut off, and reach an isolated master later, which then commits beside its successor.
#pragma once

#include "policy/failure_scope.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Those that still do not answer; none unless they are enough to acknowledge a commit.
[[nodiscard]] std::vector<InstanceKey> replicas_that_may_reconnect(const ClusterRecord& record, const FleetView& view);

// Whether the latest probe shows that the replica cannot acknowledge for the writer, or it has been forgotten.
[[nodiscard]] bool is_shut_out(const InstanceKey& replica, const ClusterRecord& record, const FleetView& view);

// Announces the wait while the master lives.
[[nodiscard]] std::vector<ReadinessPoint> retired_replica_points(const ClusterRecord& record, const FleetView& view);

}  // namespace topology::supervisor
