// The servers are named in the path, where the limits of a token apply; the options are in the body.
#include "api/v3/operation_routes.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <functional>
#include <set>

#include "api/cluster_health.hpp"
#include "api/control/operation_order.hpp"
#include "api/plan_json.hpp"
#include "api/reply_json.hpp"
#include "api/v3/action.hpp"
#include "http/problem.hpp"

namespace orchestrator::web {

namespace {

// The options as read_order() takes them.
topology::Result<http::Query> operation_options(const std::string& body) {
  constexpr std::array<std::string_view, 3> flags{"dryRun", "force", "acceptDataLoss"};
  constexpr std::array<std::string_view, 7> texts{
      "allow", "value", "channel", "pattern", "tag", "expectedTopology", "expectedMaster"};
  boost::system::error_code error;
  const auto value = boost::json::parse(body, error);
  if (error || !value.is_object()) {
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

// With the cluster that a former master would rejoin.
std::set<topology::ClusterIndex> affected_clusters(const api::Call& call,
                                                   const topology::operations::Request& request) {
  const auto former = api::former_masters(call);
  std::set<topology::ClusterIndex> clusters;
  for (const auto& key : named_servers(request)) {
    if (const auto index = call.topology->find(key)) {
      const auto own = call.topology->node(*index).cluster;
      clusters.insert({own, api::home_cluster(call, former, own)});
    }
  }
  return clusters;
}

// Changes when a member joins, leaves, moves, fails, stops replicating or changes read_only; not with positions or lag.
std::string topology_version(const api::Call& call, const topology::operations::Request& request) {
  std::string shape;
  for (const auto cluster : affected_clusters(call, request)) {
    for (const auto index : call.topology->cluster(cluster).members) {
      const auto& node = call.topology->node(index);
      shape += "\n" + node.key().to_string() + (node.observation->check.last_check_valid ? " up " : " down ");
      if (const auto* const instance = node.instance()) {
        shape += instance->server_uuid + (instance->read_only ? " ro" : " rw");
        for (const auto& channel : instance->channels) {
          shape += " " + channel.source.to_string() + (channel.is_replicating() ? "+" : "-");
        }
      }
    }
  }
  return std::to_string(std::hash<std::string>()(shape));
}

// The last poll may be seconds old. A server that is known to be down is not waited for.
boost::asio::awaitable<void> probe_named_servers(api::Fleet& fleet, std::vector<topology::InstanceKey> keys) {
  for (const auto& key : keys) {
    const auto known = fleet.topology();
    if (const auto index = known->find(key); index && known->node(*index).observation->check.last_check_valid) {
      [[maybe_unused]] const auto probed = co_await fleet.refresh(key);
    }
  }
}

// The leader keeps trying to rejoin an old master, also one that needs a rebuild. An attempt is short.
boost::asio::awaitable<void> await_rejoin(const api::Operations& operations, topology::InstanceKey server) {
  const auto is_rejoin = [&](const topology::supervisor::RunningOperation& each) {
    return each.request.operation == "rejoin" && each.request.instance == server;
  };
  const auto executor = co_await boost::asio::this_coro::executor;
  boost::asio::steady_timer timer(executor);
  for (int checks = 100; checks > 0 && std::ranges::any_of(operations.running(), is_rejoin); --checks) {
    timer.expires_after(std::chrono::milliseconds(50));
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

// Empty when the dry run that the caller has seen still applies.
std::string reason_for_new_dry_run(const api::Call& call, const topology::operations::Request& request,
                                   const std::string& expected) {
  if (topology_version(call, request) != expected) {
    return "The topology has changed since the dry run; nothing was done";
  }
  // This operation would wait for the other one, and then run on a topology that the caller has not seen.
  const auto clusters = affected_clusters(call, request);
  for (const auto& other : call.services.operations.running()) {
    const auto index = call.topology->find(other.request.instance);
    if (index && clusters.contains(call.topology->node(*index).cluster)) {
      return other.request.operation + " is running on " + other.request.instance.to_string() + "; nothing was done";
    }
  }
  return {};
}

std::string failure_text(const api::OperationAnswer& answer) {
  auto text = answer.message;
  const auto& report = answer.result.report;
  for (const auto* const details : {&report.errors, &report.lines}) {
    for (const auto& detail : *details) {
      if (!text.contains(detail)) {
        text += "\n" + detail;
      }
    }
  }
  return text;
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
  const auto expected = (*options)["expectedTopology"];
  options->erase("expectedTopology");
  for (auto& [name, text] : *options) {
    context.request.query[name] = std::move(text);
  }
  const auto order = read_order(api::Call(services), *row, context);
  if (!order) {
    co_return api::problem_of(422, api::Reply::rejected(order.error()));
  }
  if (order->mode == api::RunMode::dry_run || !expected.empty()) {
    co_await await_rejoin(services.operations, order->request.instance);
    auto keys = named_servers(order->request);
    co_await probe_named_servers(services.fleet, std::move(keys));
  }
  const api::Call before(services);
  const auto outdated = expected.empty() ? "" : reason_for_new_dry_run(before, order->request, expected);
  if (!outdated.empty()) {
    co_return http::problem(409, outdated);
  }
  const auto answer = co_await perform(services, *order, context.user);
  if (!answer) {
    co_return api::problem_of(503, api::Reply::unavailable(answer.error()));
  }
  auto reply = answer->reply();
  reply.report = answer_json(api::Call(services), *order, *answer);
  if (reply.error) {
    reply.message = failure_text(*answer);
    co_return api::problem_of(422, reply);
  }
  api::JsonWriter out;
  out.begin_object().key("message").text(answer->message);
  out.key("hasErrors").raw(answer->result.report.has_errors() ? "true" : "false");
  out.key("report").raw(reply.report);
  if (order->mode == api::RunMode::dry_run) {
    out.key("topology").text(topology_version(before, order->request));
  }
  co_return api::json_response(out.end_object().take());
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
  auto response = co_await run_operation(services, std::move(context));
  co_return response;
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
