// Makes the remedy of a readiness point from its action.
#pragma once

#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Appends the command to the remedy. Words before it are a condition.
[[nodiscard]] inline ReadinessPoint with_action(ReadinessPoint point, Action action) {
  action.is_conditional = action.is_conditional || !point.remedy.empty();
  point.remedy += client_command(action);
  point.action = std::move(action);
  return point;
}

[[nodiscard]] inline ReadinessPoint with_hold(ReadinessPoint point, Hold::Kind kind, Action release) {
  point.hold = Hold{kind, point.problem, release};
  return with_action(std::move(point), std::move(release));
}

}  // namespace topology::supervisor
