// What the end of an operation means for its caller, and for its record.
#pragma once

#include <optional>
#include <string>

#include "orchestrator/control_error.hpp"
#include "state/command.hpp"
#include "state/records.hpp"
#include "topology/operations/request.hpp"

namespace orchestrator::state {

// Nothing for a success, which includes a takeover that has promoted with errors.
[[nodiscard]] std::optional<ControlErrc> failure_of(const topology::operations::Report& report);

// The message, followed by the report's errors and lines that it lacks.
[[nodiscard]] std::string with_details(std::string message, const topology::operations::Report& report);

// For state::RecordOperation.
[[nodiscard]] Operation ended_operation(std::string id, std::optional<ControlErrc> error, std::string message);
[[nodiscard]] Operation ended_operation(const topology::operations::Request& request,
                                        topology::operations::Report report);

// Ends the record, and deletes the outcome that was kept for a later leader.
[[nodiscard]] std::vector<Command> commands_to_end(Operation ended);

// That outcome is a row of the key-value table, which earlier releases replicate and ignore.
[[nodiscard]] std::string outcome_key(std::string_view id);
[[nodiscard]] KeyValue outcome_row(const topology::supervisor::SaveOutcome& outcome);
[[nodiscard]] Operation ended_operation(std::string id, const std::string& outcome_value);

}  // namespace orchestrator::state
