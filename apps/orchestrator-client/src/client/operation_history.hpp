// The commands that list, follow and abort operations.
#pragma once

#include <string>

#include "client/typed_commands.hpp"

namespace orchestrator::client {

std::string list_operations(const Invocation& in);
// The steps go to Invocation::warn. These stop unless the operation ends as the caller wants.
std::string follow_operation(const Invocation& in);
std::string abort_operation(const Invocation& in);

}  // namespace orchestrator::client
