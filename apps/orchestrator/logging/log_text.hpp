// Makes a text that others wrote fit for one line of a log.
#pragma once

#include <string>
#include <string_view>

#include "topology/text.hpp"

namespace orchestrator {

using topology::log_text;

}  // namespace orchestrator
