// Carries out one command.
#pragma once

#include <functional>
#include <string>

#include "client/failure.hpp"
#include "client/options.hpp"

namespace orchestrator::client {

// Returns what goes to standard output. Blocks for the timeout of the options at most; nothing is sent when an option
// is missing or malformed. Failures name the endpoint without its password. `warn` gets what went wrong in a command
// that succeeded.
Result<std::string> run(const Options& options, const std::function<void(const std::string&)>& warn = {});

}  // namespace orchestrator::client
