// Runs the steps of a plan in order, and stops at the first error.
#include "setup/work.hpp"

#include <algorithm>

#include "topology/text.hpp"

namespace orchestrator::setup {

std::vector<std::string> Plan::Work::shown_steps() const {
  std::vector<std::string> lines;
  std::ranges::transform(steps, std::back_inserter(lines),
                         [](const Step& step) { return topology::log_text(step.shown); });
  return lines;
}

Result<void> Plan::Work::carry_out(const Steps& some) const {
  for (const auto& step : some) {
    print("  " + topology::log_text(step.shown) + "\n");
    if (const auto done = step.run(); !done) {
      return failure_from(done.error(), "{}: {}; then run {} again, which continues here",
                          topology::log_text(step.shown), topology::log_text(done.error().context), command);
    }
  }
  return {};
}

Result<void> apply(const Plan& plan, const Print& print) {
  if (!plan.work || plan.work->print) {
    return failure("this plan has been applied, or does not come from plan()");
  }
  plan.work->print = print ? print : [](const std::string&) {};
  const auto done = plan.work->carry_out(plan.work->steps);
  return done ? plan.work->finish() : done;
}

}  // namespace orchestrator::setup
