// Routes that make the fleet known and forget it.
#include <map>
#include <utility>

#include "api/addressing.hpp"
#include "api/control/commands.hpp"
#include "api/reachability.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;

constexpr std::chrono::milliseconds resolve_timeout{2000};

asio::awaitable<Response> resolve(const ApiServices& services, RequestContext context) {
  const Call call(services);
  auto raw = raw_key(context.parameters);
  if (!raw) {
    co_return call.envelope.error(raw.error().context);
  }
  auto wanted = *raw;
  const auto resolved = co_await services.fleet.resolve(std::move(wanted));
  if (!resolved) {
    co_return call.envelope.error(resolved.error().message());
  }
  auto target = *resolved;
  const auto reached = co_await check_reachable(std::move(target), resolve_timeout);
  if (!reached) {
    co_return call.envelope.error(reached.error().message());
  }
  co_return call.envelope.ok("Instance resolved", key_json(*resolved));
}

// The host names of instances and of their sources, each with the name that the fleet uses.
Response resolved_names(const Call& call, const RequestContext& /*context*/) {
  std::map<std::string, std::string> names;
  for (const auto& node : call.topology->nodes()) {
    names.emplace(node.key().hostname, node.key().hostname);
    if (node.master && node.instance() != nullptr && node.instance()->is_replica()) {
      names.emplace(node.instance()->master_key().hostname, call.topology->node(*node.master).key().hostname);
    }
  }
  JsonWriter out;
  out.begin_object();
  for (const auto& [name, resolved] : names) {
    out.key(name).begin_object().key("Object").text(resolved).key("Expiration").number(0).end_object();
  }
  return call.envelope.ok("Cache retrieved", out.end_object().take());
}

}  // namespace

void add_discovery_routes(RouteTable& routes) {
  routes.alter("discover/:host/:port", control::discover);
  routes.alter("async-discover/:host/:port", control::async_discover);
  routes.alter("refresh/:host/:port", control::refresh);
  routes.alter("forget/:host/:port", control::forget);
  routes.alter("forget-cluster/:clusterHint", control::forget_cluster);
  routes.add_async("resolve/:host/:port", Access::anyone, Effect::reads, resolve);
  routes.read("hostname-resolve-cache", resolved_names);
  routes.alter("reset-hostname-resolve-cache", control::reset_resolve_cache);
}

}  // namespace orchestrator::api
