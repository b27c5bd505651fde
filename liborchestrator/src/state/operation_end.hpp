// What the end of an operation means for its caller, and for its record.
#pragma once

#include <optional>
#include <string>

#include "orchestrator/control_error.hpp"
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

}  // namespace orchestrator::state
