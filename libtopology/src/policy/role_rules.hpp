// Finds the semi-sync roles that differ from the leader's choice, in a cluster with a write term.
#pragma once

#include "policy/repair_rules.hpp"

namespace topology::supervisor {

// Empty unless the cluster has a write term. The state has a master. Pure.
[[nodiscard]] std::vector<Repair> repair_roles(const ClusterState& state);

}  // namespace topology::supervisor
