// An operation is one line of fields, or one JSON object.
#include "client/operation_history.hpp"

#include <boost/json/serialize.hpp>

#include "client/report.hpp"
#include "topology/text.hpp"

namespace orchestrator::client {
namespace {

boost::json::object operation_fields(const OperationSummary& each) {
  return {{"Id", each.id},          {"BegunAt", topology::rfc3339(each.begun_at)}, {"State", to_string(each.state)},
          {"Operation", each.name}, {"Server", each.instance.to_string()},         {"RequestedBy", each.requested_by},
          {"Message", each.message}};
}

std::string operation_line(const OperationSummary& operation) {
  std::string line;
  for (const auto& each : operation_fields(operation)) line += escaped(std::string(each.value().as_string())) + "\t";
  line.back() = '\n';
  return line;
}

std::string operation_result(const Invocation& in, const OperationSummary& operation, OperationState wanted) {
  auto output = in.options.json ? serialize(operation_fields(operation)) + "\n" : operation_line(operation);
  if (operation.state == wanted) return output;
  throw Stop{Failure{"the operation has ended as " + std::string(to_string(operation.state)), std::move(output)}};
}

}  // namespace

std::string list_operations(const Invocation& in) {
  std::string lines;
  boost::json::array objects;
  for (const auto& each : in.api.wait(in.api->operations(in.cluster()))) {
    lines += operation_line(each);
    objects.push_back(operation_fields(each));
  }
  return in.options.json ? serialize(objects) + "\n" : lines;
}

std::string follow_operation(const Invocation& in) {
  const auto show = [&](const topology::recovery::StepReport& step) {
    if (in.warn) in.warn(step_line(step));
  };
  return operation_result(in, in.api.wait(in.api->follow(in.options.uid, show)), OperationState::done);
}

std::string abort_operation(const Invocation& in) {
  return operation_result(in, in.api.wait(in.api->abort(in.options.uid)), OperationState::aborted);
}

}  // namespace orchestrator::client
