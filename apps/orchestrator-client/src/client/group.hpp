// Prints the members of the Raft group and what is wrong with it.
#pragma once

#include <boost/json/value.hpp>
#include <string>

namespace orchestrator::client {

// Of the answer of raft-status. Throws Stop, with the same lines as its output, when a finding is an error.
[[nodiscard]] std::string group_lines(const boost::json::value& status);

}  // namespace orchestrator::client
