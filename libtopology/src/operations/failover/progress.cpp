// Keeps the steps of a recovery while it runs.
#include "topology/recovery/progress.hpp"

#include <utility>

namespace topology::recovery {

Progress::Running Progress::begin(StepReport step) {
  std::erase_if(begun_, [](const auto& other) { return other.expired(); });
  auto held = std::make_shared<const StepReport>(std::move(step));
  begun_.push_back(held);
  return held;
}

void Progress::add_outcome(StepReport step) {
  outcomes_.push_back(std::move(step));
  if (on_outcome) {
    on_outcome(outcomes_.back());
  }
}

std::vector<StepReport> Progress::running() const {
  std::vector<StepReport> steps;
  for (const auto& begun : begun_) {
    if (const auto step = begun.lock()) {
      steps.push_back(*step);
    }
  }
  return steps;
}

}  // namespace topology::recovery
