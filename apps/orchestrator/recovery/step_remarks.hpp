// Puts the steps of a recovery into the lines that people read: audit-recovery-steps, the timeline.
#pragma once

#include <string>
#include <vector>

#include "hooks/hook_report.hpp"
#include "state/records.hpp"
#include "topology/recovery/report.hpp"

namespace orchestrator {

// "db2:3306: takes writes", fit for one line of a log; the instance may be default-made.
[[nodiscard]] std::string step_message(const topology::InstanceKey& instance, const std::string& message);

// `origin` is when this node began the recovery, or took it over.
[[nodiscard]] state::RecoveryStep outcome_remark(const std::string& uid, const topology::recovery::StepReport& step,
                                                 state::Time origin);

// One for each command, dated when it began, with its exit status and the end of its output. The commands themselves,
// which may hold secrets, are only numbered.
[[nodiscard]] std::vector<state::RecoveryStep> hook_remarks(const std::string& uid, const HookReport& hooks,
                                                            state::Time ended_at);

}  // namespace orchestrator
