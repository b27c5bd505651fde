// The forms are read by web/src/timeline.ts.
#include "policy/step_remarks.hpp"

#include "core/message_text.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

std::string step_message(const InstanceKey& instance, const std::string& message) {
  const auto prefix = instance.hostname.empty() ? "" : instance.to_string() + ": ";
  return log_text(message.starts_with(prefix) ? message : prefix + message);  // errors name their server themselves
}

RecoveryStep outcome_remark(const std::string& uid, const recovery::StepReport& step, Time origin) {
  return {.recovery_uid = uid,
          .at = origin + step.begun_after,
          .phase = step.failed ? "failed" : "done",
          .message = format("{}: {} (after {} ms)", to_string(step.step), step_message(step.instance, step.message),
                            (step.begun_after + step.lasted).count() / 1000)};
}

}  // namespace topology::supervisor
