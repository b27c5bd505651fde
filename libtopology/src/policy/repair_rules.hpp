// Finds what has left a cluster less safe than its operators want, and the changes that undo it.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// Enables or disables the semi-sync role of a replica that still replicates as it was seen to.
[[nodiscard]] mysql::Changes set_replica_role(const ServerState& state, const ReplicationChannel& seen,
                                              mysql::SemiSyncReplica role);

// Semi-sync, events, read_only and receivers. The state has a master. Pure.
[[nodiscard]] std::vector<Repair> repair_settings(const ClusterState& state);

// A successor that crashed before its channel was removed returns as a replica of the old master. Without that channel
// it is a restarted master like any other. While it is down, there is only a finding. Pure.
[[nodiscard]] std::vector<Repair> finish_promotion(const ClusterState& state);

}  // namespace topology::supervisor
