// Prints what would happen to each cluster if some servers failed.
#pragma once

#include <string>
#include <vector>

#include "topology/supervisor/order.hpp"

namespace orchestrator::client {

// Stops (client/json_access.hpp) with the same lines as its output when a cluster would have no master.
std::string what_if_lines(const std::vector<topology::supervisor::WhatIf>& outcomes);

}  // namespace orchestrator::client
