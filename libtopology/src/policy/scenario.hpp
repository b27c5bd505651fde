// Gives the analysis a cluster in which some servers are assumed to be dead.
#pragma once

#include <set>

#include "policy/failure_scope.hpp"

namespace topology::supervisor {

struct Scenario {
  FleetView view;  // its topology has only this cluster
  std::vector<Finding> findings;

  // Null if the analysis leaves the server out.
  [[nodiscard]] const Finding* finding_of(const InstanceKey& server) const;
};

// Servers that do not answer count as dead too. Pure.
[[nodiscard]] Scenario assume_deaths(const Cluster& cluster, const std::set<InstanceKey>& dead, const FleetView& view,
                                     const AnalysisPolicy& policy);

}  // namespace topology::supervisor
