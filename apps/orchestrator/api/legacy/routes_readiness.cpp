// Routes that say, while all is well, which clusters could fail over.
#include <algorithm>
#include <optional>
#include <utility>

#include "api/addressing.hpp"
#include "api/readiness_json.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;
using http::RequestContext;
using http::Response;
using Settings = FailoverReadiness::Settings;

// A cluster that is not ready is no error of the request.
asio::awaitable<Response> readiness(const ApiServices& services, RequestContext context) {
  const Call call(services);
  std::optional<topology::ClusterId> wanted;
  if (context.parameters.has("clusterHint")) {
    const auto index = cluster_index(context.parameters, services.fleet, *call.topology);
    if (!index) {
      co_return call.envelope.error(index.error().context);
    }
    wanted = call.topology->cluster(*index).id;
  }
  const auto settings = query_value(context, "fresh") == "true" ? Settings::fresh : Settings::recent;
  const auto clusters = co_await services.readiness.readiness(std::move(wanted), settings);
  if (!clusters) {
    co_return call.envelope.error(clusters.error().message());
  }
  const auto ready =
      std::count_if(clusters->begin(), clusters->end(), [](const auto& each) { return each.is_ready(); });
  co_return call.envelope.ok(
      std::to_string(ready) + " of " + std::to_string(clusters->size()) + " clusters could fail over",
      readiness_json(*clusters));
}

}  // namespace

void add_readiness_routes(RouteTable& routes) {
  for (const auto* pattern : {"failover-readiness", "failover-readiness/:clusterHint"}) {
    routes.add_async(pattern, http::Access::anyone, http::Effect::reads, readiness);
  }
}

}  // namespace orchestrator::api
