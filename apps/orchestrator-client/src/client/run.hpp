// Carries out one command.
#pragma once

#include <functional>
#include <string>

#include "client/failure.hpp"
#include "client/options.hpp"

namespace orchestrator::client {

using Warn = std::function<void(const std::string&)>;

// Returns what goes to standard output. Blocks for the timeout of the options at most; nothing is sent when an option
// is missing or malformed. Failures name the endpoint without its password. `warn` gets warnings and progress, one
// line a call; the calls may come from another thread, but never at the same time.
Result<std::string> run(const Options& options, const Warn& warn = {});

}  // namespace orchestrator::client
