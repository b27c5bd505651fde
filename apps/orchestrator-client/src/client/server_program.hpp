// Runs a command as `orchestrator -c COMMAND` of the Go release does.
#pragma once

#include "client/run.hpp"

namespace orchestrator::client {

// Like run(), with that program's defaults and output, and once for each instance in -i. It stops at the first
// failure, whose output is what the earlier instances printed.
Result<std::string> run_as_server_program(Options options, const Warn& warn);

}  // namespace orchestrator::client
