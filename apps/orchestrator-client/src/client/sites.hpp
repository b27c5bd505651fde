// The commands pair-sites and switch-site.
#pragma once

#include "client/typed_commands.hpp"

namespace orchestrator::client {

std::string pair_with_standby(const Invocation& in);
std::string change_site(const Invocation& in);

}  // namespace orchestrator::client
