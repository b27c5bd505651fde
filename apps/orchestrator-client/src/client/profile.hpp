// The client's settings file, /etc/profile.d/orchestrator-client.sh, read without running a shell.
#pragma once

#include <string_view>

#include "client/options.hpp"
#include "client/shell_reader.hpp"

namespace orchestrator::client {

struct Profile {
  Variables variables;
  Variables not_taken;  // what could not be understood: name to where it is
  std::string error;    // why the file is no text
};

// Takes what a shell would set of the variables whose name begins with ORCHESTRATOR_: `NAME=value`, `export
// NAME=value`, declare, typeset and readonly, `${NAME:=value}`; several on a line, values over several lines. The
// values given here are put in for other variables and for commands. Everything else in the file is passed over, but a
// command that names such a variable and may set it is told in not_taken, and so is a value that needs more of a shell.
// What stands in an `if` is taken whatever the condition is; what follows `&&` or `||` only if the command before is
// about that variable.
Profile parse_profile(std::string_view text, const ShellValues& values = {});

}  // namespace orchestrator::client
