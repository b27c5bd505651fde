// The planned operations of the topology library, as commands.
#pragma once

#include <vector>

#include "client/commands.hpp"

namespace orchestrator::client {

// One for each row of topology::operations::table, in its order. The texts live as long as the process.
std::vector<Command> operation_commands();

}  // namespace orchestrator::client
