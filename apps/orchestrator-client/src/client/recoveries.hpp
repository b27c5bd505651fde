// Tells people what was recovered, and what clients may have lost by it.
#pragma once

#include <boost/json/value.hpp>
#include <string>

namespace orchestrator::client {

// Two or three lines for each TopologyRecovery, in the order of the list.
std::string recovery_lines(const boost::json::value& recoveries);

// The steps of one recovery, as /api/v3 gives them.
std::string recovery_step_table(const boost::json::value& steps);

}  // namespace orchestrator::client
