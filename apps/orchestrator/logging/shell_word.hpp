// Writes text into commands that people copy into a shell.
#pragma once

#include <string>
#include <string_view>

#include "topology/text.hpp"

namespace orchestrator {

using topology::shell_word;

}  // namespace orchestrator
