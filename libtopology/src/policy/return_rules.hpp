// Brings the members back that a failover has left outside their cluster. All functions are pure.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// Where a stranded replica belongs; null if it is there, or is not to be moved automatically.
[[nodiscard]] const Node* new_source_of(const InstanceKey& replica, const FleetView& view,
                                        const SupervisorPolicy& policy);
[[nodiscard]] std::vector<Repair> move_stranded_replicas(const ClusterState& state);
// Under a write term they must not acknowledge for their old master meanwhile, whether or not they can be moved.
[[nodiscard]] std::vector<Repair> stop_stranded_replicas(const ClusterState& state);

// Whether OldMaster::divergence is wanted.
[[nodiscard]] bool may_be_rebuilt(const DeposedMaster& old_master, const ClusterState& state);
// A rejoin or, if no client was told of the transactions that prevent that, a rebuild.
[[nodiscard]] std::vector<Repair> return_old_masters(const ClusterState& state);

}  // namespace topology::supervisor
