// The problems of a cluster, as `status` prints them.
#pragma once

#include <string>

#include "orchestrator/health.hpp"

namespace orchestrator::client {

// One entry for each cause, the worst first; then the work that belongs to no problem.
[[nodiscard]] std::string problem_report(const ClusterHealth& cluster);

}  // namespace orchestrator::client
