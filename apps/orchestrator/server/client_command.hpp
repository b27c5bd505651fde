// orchestrator -c COMMAND: the client, pointed at the server that a configuration names.
#pragma once

#include <string>

#include "server/command_line.hpp"

namespace orchestrator {

// Prints the result and returns the exit status. Blocks like client::run(). If no server runs and Raft is off,
// a TemporaryServer answers, so call it before any thread is started.
[[nodiscard]] int run_client_command(const ClientCommand& command);

// What may follow -c, separated by spaces.
[[nodiscard]] std::string command_names();

}  // namespace orchestrator
