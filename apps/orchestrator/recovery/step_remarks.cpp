// The forms are read by web/src/timeline.ts.
#include "recovery/step_remarks.hpp"

#include <fmt/format.h>

#include "logging/log_text.hpp"

namespace orchestrator {

std::string step_message(const topology::InstanceKey& instance, const std::string& message) {
  const auto prefix = instance.hostname.empty() ? "" : instance.to_string() + ": ";
  return log_text(message.starts_with(prefix) ? message : prefix + message);  // errors name their server themselves
}

state::RecoveryStep outcome_remark(const std::string& uid, const topology::recovery::StepReport& step,
                                   state::Time origin) {
  return {
      .recovery_uid = uid,
      .at = origin + step.begun_after,
      .phase = step.failed ? "failed" : "done",
      .message = fmt::format("{}: {} (after {} ms)", to_string(step.step), step_message(step.instance, step.message),
                             (step.begun_after + step.lasted).count() / 1000)};
}

std::vector<state::RecoveryStep> hook_remarks(const std::string& uid, const HookReport& hooks, state::Time ended_at) {
  auto at = ended_at;
  for (const auto& result : hooks.results) {
    at -= result.duration;
  }
  std::vector<state::RecoveryStep> remarks;
  for (const auto& result : hooks.results) {
    remarks.push_back({.recovery_uid = uid,
                       .at = at,
                       .name = "hook",
                       .phase = result.succeeded() ? "done" : "failed",
                       .message = fmt::format("{} {}: {}", hooks.list, remarks.size() + 1, result.to_string())});
    at += result.duration;
  }
  return remarks;
}

}  // namespace orchestrator
