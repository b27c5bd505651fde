// The command switch-site.
#pragma once

#include "client/typed_commands.hpp"

namespace orchestrator::client {

std::string change_site(const Invocation& in);

}  // namespace orchestrator::client
