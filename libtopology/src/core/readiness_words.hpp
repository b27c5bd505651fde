// Describes each kind of readiness point for the manual.
#pragma once

#include <string_view>

#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// A row of docs/reference/health.md, in Markdown. The message of an actual problem is more specific.
struct ProblemWords {
  std::string_view name{};
  std::string_view meaning{};
  std::string_view remedy{};
};

// The name is empty for a value beyond the last enumerator.
[[nodiscard]] ProblemWords words_of(ReadinessPoint::Kind kind) noexcept;

}  // namespace topology::supervisor
