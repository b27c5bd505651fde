// The commands `drain` and `undrain`.
#pragma once

#include <string>

#include "client/run.hpp"

namespace orchestrator::client {

// Asks the leader, and gives its steps and warnings to `warn`. Returns a line for each server, which ends with
// `outcome`, or the steps of a dry run. Stops (client/json_access.hpp) after a failure.
std::string ask_to_drain(const Options& options, const std::string& path, const std::string& outcome, const Warn& warn);

}  // namespace orchestrator::client
