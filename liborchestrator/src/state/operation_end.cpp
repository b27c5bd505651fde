// Translates the ends of libtopology into those of Control.
#include "state/operation_end.hpp"

#include <boost/json/serialize.hpp>

#include "net/json.hpp"
#include "orchestrator/operation_types.hpp"
#include "wire/write.hpp"

namespace orchestrator::state {

std::optional<ControlErrc> failure_of(const topology::operations::Report& report) {
  using enum topology::operations::End;
  if (report.has_succeeded()) {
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

std::vector<Command> commands_to_end(Operation ended) {
  return {DeleteKeyValue{outcome_key(ended.id)}, RecordOperation{std::move(ended)}};
}

std::string outcome_key(std::string_view id) {
  return "operation-outcome/" + std::string(id);
}

KeyValue outcome_row(const topology::supervisor::SaveOutcome& outcome) {
  using enum topology::operations::End;
  using Kind = topology::supervisor::SaveOutcome::Kind;
  const topology::operations::Report report{.end = outcome.kind == Kind::refused                       ? refused
                                                   : outcome.kind == Kind::done && !outcome.has_errors ? done
                                                                                                       : partial,
                                            .successor = outcome.promoted,
                                            .is_promoted = outcome.promoted.has_value()};
  return {outcome_key(outcome.id),
          boost::json::serialize(boost::json::object{{"kind", topology::enum_name(outcome.kind)},
                                                     {"message", outcome.message},
                                                     {"hasErrors", outcome.has_errors},
                                                     {"report", wire::json_of(report)}})};
}

Operation ended_operation(std::string id, const std::string& outcome_value) {
  const auto outcome = net::parse_json_or_null(outcome_value);
  const auto& kind = outcome.at("kind");
  auto operation = ended_operation(std::move(id),
                                   kind == "done"      ? std::nullopt
                                   : kind == "refused" ? std::optional(ControlErrc::refused)
                                                       : ControlErrc::failed,
                                   outcome.at("message").as_string().c_str());
  operation.has_errors = outcome.at("hasErrors").as_bool();
  operation.report = outcome.at("report").as_string();
  return operation;
}

}  // namespace orchestrator::state
