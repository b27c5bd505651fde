// The table of the legacy interface's routes.
#include "api/legacy/api.hpp"

#include <utility>

#include "api/access_token.hpp"
#include "api/api_token.hpp"
#include "api/route_table.hpp"
#include "api/row_values.hpp"

namespace orchestrator::api {

namespace {

boost::asio::awaitable<Response> answer_in_envelope(const Command& command, const ApiServices& services,
                                                    RequestContext context) {
  auto reply = co_await execute(command, services, std::move(context));
  co_return Envelope(services.settings()->message_prefix).answer(std::move(reply));
}

}  // namespace

void RouteTable::alter(std::string_view pattern, const Command& command, http::Access access, http::Answers answers) {
  add_async(pattern, access, Effect::writes, std::bind_front(answer_in_envelope, command), answers);
}

void RouteTable::query(std::string_view pattern, const Command& command) {
  add_async(pattern, Access::anyone, Effect::reads, std::bind_front(answer_in_envelope, command));
}

http::Router make_router(const std::shared_ptr<const ApiServices>& services, const ApiPaths& paths) {
  constexpr std::string_view usual_status_endpoint = "/api/status";
  http::Router router;
  RouteTable routes(router, services, paths.url_prefix + "/api/");
  RouteTable pages(router, services, paths.url_prefix + "/web/");
  add_access_routes(routes, pages, paths);
  add_api_token_routes(routes);
  add_discovery_routes(routes);
  add_instance_routes(routes);
  add_acknowledgement_routes(routes);
  add_analysis_routes(routes);
  add_annotation_routes(routes);
  add_cluster_routes(routes, paths);
  add_group_routes(routes);
  add_health_routes(routes);
  add_metrics_routes(routes);
  add_pool_routes(routes);
  add_readiness_routes(routes);
  add_record_routes(routes, paths);
  add_recovery_routes(routes);
  add_recovery_record_routes(routes);
  add_operation_routes(routes);
  add_store_routes(routes);
  add_tag_routes(routes, paths);
  if (paths.status_endpoint == usual_status_endpoint) {
    add_status_route(routes, "status");
  } else {
    RouteTable outside(router, services, "");  // neither /api nor the prefix
    add_status_route(outside, paths.status_endpoint);
  }
  return router;
}

http::Router make_local_router(const std::shared_ptr<const ApiServices>& services) {
  http::Router router;
  RouteTable routes(router, services, "/");
  add_local_routes(routes);
  return router;
}

http::ApplicationHooks make_hooks(const std::shared_ptr<const ApiServices>& services) {
  http::ApplicationHooks hooks;
  hooks.unauthorized = [services](const std::string& text) {
    return Envelope(services->settings()->message_prefix).error(text);
  };
  hooks.failed = [services](const std::string& cause) {
    return Envelope(services->settings()->message_prefix).error(cause);
  };
  hooks.unavailable = [services](const http::LeaderTrouble& trouble) {
    auto response = Envelope(services->settings()->message_prefix).error(trouble.cause);
    response.status = trouble.status;
    return response;
  };
  hooks.for_reader = hide_row_values;
  hooks.token_owner = [services](http::AccessClaim claim) { return token_owner(services, std::move(claim)); };
  hooks.api_token_holder = [services](std::string token) { return api_token_holder(*services, std::move(token)); };
  return hooks;
}

}  // namespace orchestrator::api
