// Checks that a text is UTF-8.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "topology/text.hpp"

namespace orchestrator {

using topology::find_invalid_utf8;

}  // namespace orchestrator
