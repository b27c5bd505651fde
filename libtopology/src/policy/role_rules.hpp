// Finds the semi-sync roles that differ from the leader's choice, in a cluster with a write term.
#pragma once

#include "policy/repair_rules.hpp"

namespace topology::supervisor {

// The cluster has a serving master, whose latest ping is given. Pure.
[[nodiscard]] std::vector<Repair> role_repairs_of(const Cluster& cluster, const FleetView& view,
                                                  const SupervisorPolicy& policy,
                                                  const std::optional<MasterLastSeen>& ping);

}  // namespace topology::supervisor
