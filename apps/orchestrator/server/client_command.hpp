// orchestrator -c COMMAND: the client, pointed at the server that a configuration names.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "configuration/loader.hpp"
#include "server/command_line.hpp"

namespace orchestrator {

// Prints the result and returns the exit status. Blocks like client::run(). If no server runs and Raft is off,
// a TemporaryServer answers, so call it before any thread is started.
[[nodiscard]] int run_client_command(const ClientCommand& command, const ConfigurationFiles& files);

// What may follow -c, separated by spaces.
[[nodiscard]] std::string command_names();

// For -c continuous: replaces the listener by a socket beside the log, where run_client_command() looks for it. Throws
// std::runtime_error with RaftEnabled, and when the server has no directory.
void listen_privately(Configuration& configuration);
// The keys that it sets.
inline constexpr std::array<std::string_view, 3> private_listener_keys{"ListenSocket", "UseSSL", "UseMutualTLS"};

}  // namespace orchestrator
