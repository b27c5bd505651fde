// Puts the steps of a recovery into the lines that people read: audit-recovery-steps, the timeline.
#pragma once

#include <string>
#include <vector>

#include "topology/recovery/report.hpp"
#include "topology/supervisor/ports.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// "db2:3306: takes writes", fit for one line of a log; the instance may be default-made.
[[nodiscard]] std::string step_message(const InstanceKey& instance, const std::string& message);

// `origin` is when this node began the recovery, or took it over.
[[nodiscard]] RecoveryStep outcome_remark(const std::string& uid, const recovery::StepReport& step, Time origin);

}  // namespace topology::supervisor
