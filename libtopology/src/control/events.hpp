// The statements that enable or disable a scheduled event, and change nothing else.
#pragma once

#include "control/control_backend.hpp"

namespace topology::mysql {

[[nodiscard]] ControlBackend::Answer<ControlStatements> event_statements(ControlBackend& backend, SetEvent set,
                                                                         Deadline deadline);
// Gives a row if the scheduler has an event to run.
[[nodiscard]] ControlStatement busy_scheduler_statement();

}  // namespace topology::mysql
