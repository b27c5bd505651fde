// The command `status`: whether everything is all right, on one screen.
#pragma once

#include <string>

#include "client/typed_commands.hpp"

namespace orchestrator::client {

// The exit statuses are those of a monitoring plugin: 0 for no problem or notices, 1 for a warning, 2 for a critical
// problem, and this one if no node can tell.
inline constexpr int status_is_unknown = 3;

// With a warning or worse, it stops with the screen as its output.
std::string show_status(const Invocation& in);

}  // namespace orchestrator::client
