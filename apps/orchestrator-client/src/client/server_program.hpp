// Runs a command as `orchestrator -c COMMAND` of the Go release does.
#pragma once

#include "client/run.hpp"

namespace orchestrator::client {

// Like run(), with that program's defaults and output, and once for each instance in -i. It stops at the first
// failure, whose output is what the earlier instances printed.
Result<std::string> run_as_server_program(Options options, const Warn& warn);

// For a server without continuous discovery: has it probe the cluster of -alias or -i, or else all known instances.
// Failures are left for the command itself to report.
void probe_instances_for(const Options& options);

}  // namespace orchestrator::client
