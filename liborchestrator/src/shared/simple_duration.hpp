// Prints durations as Go programs do.
#pragma once

#include <chrono>
#include <string>

#include "orchestrator/detail/text.hpp"

namespace orchestrator {

// "1.234567ms", "2.5s", "850ns"; below a minute only.
[[nodiscard]] std::string go_duration(std::chrono::nanoseconds duration);

}  // namespace orchestrator
