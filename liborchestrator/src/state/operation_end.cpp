// Translates the ends of libtopology into those of Control.
#include "state/operation_end.hpp"

#include "orchestrator/operation_types.hpp"
#include "wire/write.hpp"

namespace orchestrator::state {

std::optional<ControlErrc> failure_of(const topology::operations::Report& report) {
  using enum topology::operations::End;
  if (report.end == done || (report.is_promoted && (report.end == partial || !report.error.code))) {
    return std::nullopt;
  }
  if (report.end != refused) {
    return report.end == unfinished ? ControlErrc::outcome_unknown : ControlErrc::failed;
  }
  return report.refusal_kind == topology::operations::RefusalKind::argument ? ControlErrc::invalid_argument
                                                                            : ControlErrc::refused;
}

std::string with_details(std::string message, const topology::operations::Report& report) {
  for (const auto* const details : {&report.errors, &report.lines}) {
    for (const auto& detail : *details) {
      if (!message.contains(detail)) {
        message += "\n" + detail;
      }
    }
  }
  return message;
}

Operation ended_operation(std::string id, std::optional<ControlErrc> error, std::string message) {
  const auto outcome = !error                                  ? OperationState::done
                       : error == ControlErrc::failed          ? OperationState::failed
                       : error == ControlErrc::outcome_unknown ? OperationState::unknown
                                                               : OperationState::refused;
  return {.id = std::move(id),
          .ended_at = topology::supervisor::stored_now(),
          .outcome = std::string(to_string(outcome)),
          .error = std::string(error ? name_of(*error) : ""),
          .message = std::move(message)};
}

Operation ended_operation(const topology::operations::Request& request, topology::operations::Report report) {
  const auto error = failure_of(report);
  auto operation = ended_operation(request.id, error, error ? with_details(report.message, report) : report.message);
  operation.has_errors = report.has_errors();
  report.instance = request.instance;
  operation.report = wire::json_of(report);
  return operation;
}

}  // namespace orchestrator::state
