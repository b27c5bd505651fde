// The commands that list, show and abort operations by their ids.
#include <algorithm>

#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/control/operation_record.hpp"
#include "api/objects.hpp"
#include "api/request_values.hpp"
#include "orchestrator/operation_types.hpp"
#include "topology/text.hpp"
#include "wire/write.hpp"

namespace orchestrator::api::control {
namespace {

using Running = std::vector<topology::supervisor::RunningOperation>;

// An interrupted drain runs again when its request is repeated.
bool has_final_state(const state::Operation& operation, const ApiServices& services) {
  return operation.has_ended() && (operation.outcome != to_string(OperationState::unknown) ||
                                   !services.operation_ids->locked.contains(operation.id));
}

// Leaves the object open.
void write_operation(JsonWriter& out, const Call& call, const state::Operation& operation, const Running& running) {
  const auto clusters = call.topology->clusters();
  const auto cluster = std::ranges::find(clusters, operation.cluster_id, &topology::Cluster::id);
  out.begin_object().key("id").text(operation.id).key("name").text(operation.name);
  wire::write(out.key("key"), operation.key);
  out.key("clusterAlias").text(cluster == clusters.end() ? "" : cluster->alias);
  out.key("requestedBy").text(operation.requested_by).key("begunAt").text(topology::rfc3339(operation.begun_at));
  const auto live = std::ranges::find(running, operation.id, [](const auto& each) { return each.request.id; });
  const bool has_ended = has_final_state(operation, call.services);
  out.key("endedAt").text(has_ended ? topology::rfc3339(operation.ended_at) : "");
  out.key("state").text(has_ended ? operation.outcome : to_string(OperationState::running));
  out.key("message").text(has_ended ? operation.message : "");
  wire::write(out.key("steps"), live == running.end() ? std::vector<topology::recovery::StepReport>() : live->steps);
}

Reply unreadable_records(const topology::Error& error) {
  return error.code == state::Errc::group_too_old ? Reply::unconfirmed(error) : Reply::unavailable(error);
}

boost::asio::awaitable<std::variant<Reply, state::Operation>> named_operation(const ApiServices& services,
                                                                              const RequestContext& context) {
  const auto& id = context.parameters["operationId"];
  auto found = co_await services.operators.operations({.id = id});
  if (!found) co_return unreadable_records(found.error());
  if (found->empty() || !may_see_cluster(Call(services), context, found->front().cluster_id)) {
    co_return Reply::failure(ControlErrc::not_found, "There is no operation " + id);
  }
  co_return std::move(found->front());
}

}  // namespace

std::variant<Reply, std::optional<topology::ClusterId>> cluster_in_query(const Call& call,
                                                                         const RequestContext& context) {
  const auto& hint = query_value(context, "cluster");
  if (hint.empty()) return std::nullopt;
  http::PathParameters parameters;
  parameters.add("clusterHint", hint);
  const auto index = exact_cluster_index(parameters, call.services.fleet, *call.topology);
  if (!index) return Reply::rejected(index.error());
  return call.topology->cluster(*index).id;
}

boost::asio::awaitable<Reply> list_operations(const ApiServices& services, RequestContext context) {
  const auto cluster = cluster_in_query(Call(services), context);
  if (const auto* const failure = std::get_if<Reply>(&cluster)) co_return *failure;
  const auto found =
      co_await services.operators.operations({.cluster_id = std::get<1>(cluster), .page = page_of(context)});
  if (!found) co_return unreadable_records(found.error());
  const Call call(services);
  const auto running = services.operations.running();
  co_return Reply::data(list_json(*found, [&](JsonWriter& out, const state::Operation& each) {
    write_operation(out, call, each, running);
    out.end_object();
  }));
}

boost::asio::awaitable<Reply> show_operation(const ApiServices& services, RequestContext context) {
  const auto found = co_await named_operation(services, context);
  if (const auto* const failure = std::get_if<Reply>(&found)) co_return *failure;
  const auto& operation = std::get<state::Operation>(found);
  JsonWriter out;
  write_operation(out, Call(services), operation, services.operations.running());
  if (!operation.report.empty()) out.key("report").raw(operation.report);
  co_return Reply::data(out.end_object().take());
}

boost::asio::awaitable<Reply> abort_operation(const ApiServices& services, RequestContext context) {
  const auto found = co_await named_operation(services, context);
  if (const auto* const failure = std::get_if<Reply>(&found)) co_return *failure;
  const auto& operation = std::get<state::Operation>(found);
  if (has_final_state(operation, services))
    co_return Reply::done("The operation has ended already: " + operation.outcome);
  const auto reason = context.user.empty() ? "aborted by an operator" : "aborted by " + context.user;
  if (const auto aborted = services.operations.abort(operation.id, reason); !aborted) {
    co_return Reply::failure(ControlErrc::refused, "Cannot abort " + operation.name + ": " + aborted.error().context);
  }
  services.operation_ids->aborted.insert(operation.id);
  co_await record_audit(services, audit_line(Call(services, context.user), "abort-operation", operation.key,
                                             operation.name + " " + operation.id));
  co_return Reply::done("The operation is being aborted");
}

}  // namespace orchestrator::api::control
