// Prints what would happen to each cluster if some servers failed.
#pragma once

#include <boost/json/value.hpp>
#include <string>

namespace orchestrator::client {

// Stops (client/json_access.hpp) with the same lines as its output when a cluster would have no master.
std::string what_if_lines(const boost::json::value& outcomes);

}  // namespace orchestrator::client
