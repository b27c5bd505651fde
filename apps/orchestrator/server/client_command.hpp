// orchestrator -c COMMAND: the client, pointed at the server that a configuration names.
#pragma once

#include <string>

#include "configuration/loader.hpp"
#include "server/command_line.hpp"

namespace orchestrator {

// Prints the result and returns the exit status. Blocks like client::run().
[[nodiscard]] int run_client_command(const ClientCommand& command, const ConfigurationFiles& files);

// What may follow -c, separated by spaces.
[[nodiscard]] std::string command_names();

}  // namespace orchestrator
