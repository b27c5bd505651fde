// The options that a command takes, read from the placeholders of its endpoint.
#pragma once

#include <string>
#include <vector>

#include "client/commands.hpp"

namespace orchestrator::client {

// "-i [-d]"
std::string argument_text(const Command& command);

// Arguments of a typical call, with every required option: "-c", "relocate", "-i", "db2:3306", "-d", "db3:3306".
std::vector<std::string> example_arguments(const Command& command);

// That call as a shell command line.
std::string example_line(const Command& command);

}  // namespace orchestrator::client
