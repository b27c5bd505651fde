// Routes about what proxies and load balancers are told.
#include "api/addressing.hpp"
#include "api/control/commands.hpp"

namespace orchestrator::api {
namespace {

// The status is the answer. The instance is never guessed from a part of its name.
http::Response check_instance(const Call& call, const http::RequestContext& context, ServingRole role) {
  const auto name = raw_key(context.parameters);
  const auto key = name ? named_key(*name, call.services.fleet, *call.topology) : std::nullopt;
  const auto problem = key ? call.services.masters.problem_as(role, *key) : "it is not known";
  auto response = problem.empty() ? call.envelope.ok("OK") : call.envelope.error(problem);
  response.status = problem.empty() ? 200 : 503;
  response.headers.add("Cache-Control", "no-store");
  return response;
}

}  // namespace

void add_store_routes(RouteTable& routes) {
  routes.health_check("master-check/:host/:port", [](const Call& call, const http::RequestContext& context) {
    return check_instance(call, context, ServingRole::master);
  });
  routes.health_check("replica-check/:host/:port", [](const Call& call, const http::RequestContext& context) {
    return check_instance(call, context, ServingRole::replica);
  });
  for (const auto* pattern : {"kv-status", "kv-status/:clusterHint"}) {
    routes.query(pattern, control::kv_status);
  }
  routes.query("proxysql-servers", control::proxysql_servers);
  const auto add_retirement = [&routes](std::string_view pattern, Retirement::Kind kind) {
    routes.alter(pattern, [kind](const ApiServices& services, http::RequestContext context) {
      return control::retire(services, std::move(context), kind);
    });
  };
  add_retirement("retire-kv-key", Retirement::Kind::key);
  add_retirement("retire-kv-store", Retirement::Kind::store);
}

}  // namespace orchestrator::api
