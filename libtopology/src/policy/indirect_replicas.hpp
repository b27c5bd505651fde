// The rule that gives a waiting master a replica from further down.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// Where a proof is needed, if commits have waited for seconds and too few direct replicas receive. It needs the
// permission to recover intermediate masters. Pure.
[[nodiscard]] std::vector<Repair> move_up_indirect_replica(const ClusterState& state);

}  // namespace topology::supervisor
