// Says in short lines which clusters could fail over, and what is missing.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/control_types.hpp"

namespace orchestrator::client {

// One line for each cluster with its points below it. When a cluster is
// not ready, stops (client/json_access.hpp) with these lines as the failure's output: scripts go by the exit status.
std::string readiness_lines(const std::vector<ReadinessSummary>& clusters);

// "  SEVERITY: SERVER: PROBLEM -> REMEDY"
std::string problem_line(const ClusterHealth::Problem& problem);

}  // namespace orchestrator::client
