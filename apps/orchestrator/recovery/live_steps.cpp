// Gives progress the form of recorded steps.
#include "recovery/live_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "api/recoveries.hpp"
#include "recovery/step_remarks.hpp"

namespace orchestrator {

void LiveRecovery::hook_begins(const HookReport& earlier, std::size_t commands, state::Time now) {
  hooks_ = hook_remarks(uid_, earlier, now);
  hooks_.push_back({.recovery_uid = uid_,
                    .at = now,
                    .name = "hook",
                    .phase = api::running_phase,
                    .message = fmt::format("{} {} of {}", earlier.list, earlier.results.size() + 1, commands)});
}

std::vector<state::RecoveryStep> LiveRecovery::steps() const {
  std::vector<state::RecoveryStep> steps;
  for (const auto& step : progress_.outcomes()) {
    steps.push_back(outcome_remark(uid_, step, origin_));
  }
  for (const auto& step : progress_.running()) {
    steps.push_back({.recovery_uid = uid_,
                     .at = origin_ + step.begun_after,
                     .name = std::string(to_string(step.step)),
                     .phase = api::running_phase,
                     .message = step_message(step.instance, step.message)});
  }
  steps.insert(steps.end(), hooks_.begin(), hooks_.end());
  return steps;
}

std::shared_ptr<LiveRecovery> LiveSteps::add(std::string uid, state::Time origin) {
  std::erase_if(recoveries_, [](const auto& other) { return other.expired(); });
  auto recovery = std::make_shared<LiveRecovery>(std::move(uid), origin);
  recoveries_.push_back(recovery);
  return recovery;
}

std::vector<state::RecoveryStep> LiveSteps::all() const {
  std::vector<state::RecoveryStep> steps;
  for (const auto& listed : recoveries_) {
    if (const auto recovery = listed.lock()) {
      std::ranges::move(recovery->steps(), std::back_inserter(steps));
    }
  }
  return steps;
}

}  // namespace orchestrator
