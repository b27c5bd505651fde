// What a shell on this machine would put in for variables and for the commands that settings files use.
#pragma once

#include "client/shell_reader.hpp"

namespace orchestrator::client {

// Variables are those of the environment, and HOSTNAME. Commands are hostname, uname -n, whoami and id -un; none is
// run. Only `hostname -f` may wait, for the system's name look-up.
ShellValues values_of_this_machine();

}  // namespace orchestrator::client
