// Converts the progress of a recovery to the form of recorded steps.
#include "supervisor/state/live_steps.hpp"

#include <algorithm>
#include <iterator>

#include "core/message_text.hpp"
#include "policy/step_remarks.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

std::vector<RecoveryStep> LiveRecovery::steps() const {
  std::vector<RecoveryStep> steps;
  for (const auto& step : progress_.outcomes()) {
    steps.push_back(outcome_remark(uid_, step, origin_));
  }
  for (const auto& step : progress_.running()) {
    steps.push_back({.recovery_uid = uid_,
                     .at = origin_ + step.begun_after,
                     .name = std::string(to_string(step.step)),
                     .phase = running_phase,
                     .message = step_message(step.instance, step.message)});
  }
  steps.insert(steps.end(), hooks_.begin(), hooks_.end());
  return steps;
}

std::shared_ptr<LiveRecovery> LiveSteps::add(std::string uid, Time origin) {
  std::erase_if(recoveries_, [](const auto& other) { return other.expired(); });
  auto recovery = std::make_shared<LiveRecovery>(std::move(uid), origin);
  recoveries_.push_back(recovery);
  return recovery;
}

std::vector<RecoveryStep> LiveSteps::all() const {
  std::vector<RecoveryStep> steps;
  for (const auto& listed : recoveries_) {
    if (const auto recovery = listed.lock()) {
      std::ranges::move(recovery->steps(), std::back_inserter(steps));
    }
  }
  return steps;
}

}  // namespace topology::supervisor
