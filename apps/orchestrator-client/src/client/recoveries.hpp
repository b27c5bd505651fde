// Tells people what was recovered, and what clients may have lost by it.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/control_types.hpp"

namespace orchestrator::client {

// Scripts read the analysis code as the cause. That code is DeadMaster even for a switchover.
enum class CauseAs { code, words };

// Two or three lines for each recovery, in the order of the list.
std::string recovery_lines(const std::vector<RecoverySummary>& recoveries, CauseAs cause = CauseAs::code);
std::string recovery_step_table(std::vector<RecoveryDetails::Step> steps);

}  // namespace orchestrator::client
