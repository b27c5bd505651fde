// The servers are named in the path, where the limits of a token apply; the options are in the body.
#include "api/v3/operation_routes.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "api/control/confirmation.hpp"
#include "api/control/operation_order.hpp"
#include "api/plan_json.hpp"
#include "api/reply_json.hpp"
#include "api/v3/action.hpp"
#include "http/problem.hpp"
#include "net/json.hpp"

namespace orchestrator::web {

namespace {

// The options as read_order() takes them.
topology::Result<http::Query> operation_options(const std::string& body) {
  constexpr std::array<std::string_view, 3> flags{"dryRun", "force", "acceptDataLoss"};
  constexpr std::array<std::string_view, 8> texts{"allow", "value", "channel",          "pattern",
                                                  "tag",   "id",    "expectedTopology", "expectedMaster"};
  const auto value = net::parse_json_or_null(body);
  if (!value.is_object()) {
    return topology::make_error(topology::Errc::parse_error, "The body must be a JSON object");
  }
  http::Query options;
  for (const auto& field : value.get_object()) {
    const std::string name(field.key());
    if (field.value().is_bool() && std::ranges::count(flags, name) > 0) {
      options[name] = boost::json::serialize(field.value());
    } else if (field.value().is_string() && std::ranges::count(texts, name) > 0) {
      options[name == "expectedMaster" ? "expected-master" : name] = field.value().get_string();
    } else {
      return topology::make_error(topology::Errc::parse_error,
                                  "Unknown field or wrong type: " + name + "; nothing was done");
    }
  }
  return options;
}

std::vector<topology::InstanceKey> named_servers(const topology::operations::Request& request) {
  return request.destination ? std::vector{request.instance, *request.destination} : std::vector{request.instance};
}

// The best candidate of a switchover depends on the lag, so the version of its dry run is "SHAPE/SUCCESSOR".
std::string take_confirmed_successor(const std::string& expected, topology::operations::Request& request) {
  const auto slash = expected.find('/');
  if (slash == std::string::npos) {
    return expected;
  }
  const auto successor = topology::parse_instance_key(expected.substr(slash + 1));
  if (!successor || request.destination.value_or(*successor) != *successor) {
    return {};
  }
  request.destination = *successor;
  return expected.substr(0, slash);
}

http::Response operation_response(const api::Reply& reply) {
  if (reply.error) {
    return api::problem_of(422, reply);
  }
  api::JsonWriter out;
  out.begin_object().key("message").text(reply.message.value_or("")).key("hasErrors").boolean(reply.has_errors);
  out.key("report").raw(reply.report.empty() ? R"({"End":"done"})" : reply.report);  // one that was too long to store
  if (!reply.topology_version.empty()) {
    out.key("topology").text(reply.topology_version);
  }
  return api::json_response(out.end_object().take());
}

boost::asio::awaitable<http::Response> run_operation(const api::ApiServices& services, http::RequestContext context) {
  if (auto refused = refusal_of_action(context.request)) {
    co_return std::move(*refused);
  }
  const auto* const row = topology::operations::find_operation(context.parameters["operation"]);
  if (row == nullptr) {
    co_return http::problem(404, "There is no operation " + context.parameters["operation"]);
  }
  auto options = operation_options(context.request.body);
  if (!options) {
    co_return http::problem(400, options.error().context);
  }
  for (auto& [name, text] : *options) {
    context.request.query[name] = std::move(text);
  }
  api::OperationRecord record(services, context);
  if (const auto earlier = co_await record.join()) {
    co_return operation_response(*earlier);
  }
  auto own = context;
  const auto expected = own.request.query["expectedTopology"];
  std::erase_if(own.request.query,
                [](const auto& each) { return each.first == "id" || each.first == "expectedTopology"; });
  auto order = read_order(api::Call(services), *row, own);
  if (!order) {
    co_return api::problem_of(422, api::Reply::rejected(order.error()));
  }
  const bool is_takeover = row->kind == topology::operations::Kind::takeover;
  const auto servers = named_servers(order->request);  // as in the dry run, which may name no successor
  const auto shape = is_takeover ? take_confirmed_successor(expected, order->request) : expected;
  if (order->mode == api::RunMode::dry_run || !expected.empty()) {
    co_await api::refresh_servers(services, servers);
  }
  const api::Call before(services);
  if (const auto outdated = expected.empty() ? "" : reason_for_new_dry_run(before, servers, shape); !outdated.empty()) {
    co_return api::problem_of(409, api::Reply::failure(ControlErrc::refused, outdated));
  }
  const auto answer = co_await perform(services, *order, record);
  if (!answer) {
    co_return api::problem_of(503, api::Reply::unavailable(answer.error()));
  }
  auto reply = answer->full_reply();
  if (reply.error == ControlErrc::outcome_unknown && !services.operations.leads()) {
    reply.report.clear();  // the next leader has the answer; see client::must_repeat()
  }
  if (order->mode == api::RunMode::dry_run && !reply.error) {
    const auto& successor = answer->result.report.successor;
    reply.topology_version =
        topology_version(before, servers) + (is_takeover && successor ? "/" + successor->to_string() : "");
  }
  co_return operation_response(reply);
}

boost::asio::awaitable<http::Response> run_switchover(const api::ApiServices& services, http::RequestContext context) {
  context.parameters.add("operation", "graceful-master-takeover-auto");
  return run_operation(services, std::move(context));
}

boost::asio::awaitable<http::Response> run_cluster_operation(const api::ApiServices& services,
                                                             http::RequestContext context) {
  const auto* const row = topology::operations::find_operation(context.parameters["operation"]);
  if (row == nullptr || !row->is_for_cluster()) {
    co_return http::problem(404, "There is no operation " + context.parameters["operation"] + " for a cluster");
  }
  co_return co_await run_operation(services, std::move(context));
}

}  // namespace

void add_operation_actions(api::RouteTable& routes) {
  for (const std::string destination : {"", "/:designatedHost/:designatedPort"}) {
    routes.add_async("operations/:operation/:host/:port" + destination, http::Access::authorized, http::Effect::writes,
                     run_operation);
    routes.add_async("switchover/:clusterHint" + destination, http::Access::authorized, http::Effect::writes,
                     run_switchover);
  }
  routes.add_async("cluster-operations/:operation/:clusterHint", http::Access::authorized, http::Effect::writes,
                   run_cluster_operation);
  routes.read("operations", [](const api::Call& call, const http::RequestContext&) {
    return api::json_response(api::running_json(call.services.operations.running()));
  });
}

}  // namespace orchestrator::web
