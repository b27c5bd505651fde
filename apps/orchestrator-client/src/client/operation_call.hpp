// Runs a planned operation through Control.
#pragma once

#include <string>

#include "client/typed_commands.hpp"

namespace orchestrator::client {

// For an operation that takes neither a value nor a pattern.
std::string run_operation(const Invocation& in);

}  // namespace orchestrator::client
