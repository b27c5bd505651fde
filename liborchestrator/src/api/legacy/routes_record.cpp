// Routes that show or keep what belongs to no single instance: audit, the switch of recoveries, aliases, bulk lists.
#include <utility>

#include "api/addressing.hpp"
#include "api/control/commands.hpp"
#include "api/record_json.hpp"
#include "api/request_values.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;

asio::awaitable<Response> audit(const ApiServices& services, RequestContext context) {
  const Call call(services);
  state::AuditQuery query;
  query.page = page_of(context);
  if (context.parameters.has("host")) {
    const auto key = instance_key(context.parameters, services.fleet, *call.topology);
    if (key) {
      query.instance = *key;
    }
  }
  const auto lines = co_await services.operators.audit(std::move(query));
  if (!lines) {
    co_return call.envelope.error(lines.error().message());
  }
  co_return json_response(audits_json(*lines));
}

Response bulk_instances(const Call& call, const RequestContext&) {
  std::vector<topology::InstanceKey> keys;
  for (const auto& node : call.topology->nodes()) {
    keys.push_back(node.key());
  }
  return json_response(keys_json(keys));
}

Response bulk_promotion_rules(const Call& call, const RequestContext&) {
  std::vector<state::Candidate> candidates;
  for (const auto& [key, candidate] : call.view.annotations->candidates) {
    if (candidate.expires_at > call.view.now) {
      candidates.push_back(candidate);
    }
  }
  return json_response(candidates_json(candidates));
}

}  // namespace

void add_record_routes(RouteTable& routes, const ApiPaths& paths) {
  for (const auto* pattern :
       {"audit", "audit/:page", "audit/instance/:host/:port", "audit/instance/:host/:port/:page"}) {
    routes.add_async(pattern, Access::anyone, Effect::reads, audit);
  }
  routes.alter("disable-global-recoveries", control::disable_recoveries);
  routes.alter("enable-global-recoveries", control::enable_recoveries);
  routes.query("check-global-recoveries", control::check_recoveries);
  routes.alter("set-cluster-alias/:clusterName", control::set_cluster_alias);
  routes.alter("snapshot-topologies", control::snapshot_topologies, paths.submission);
  routes.read_authorized("bulk-instances", bulk_instances);
  routes.read_authorized("bulk-promotion-rules", bulk_promotion_rules);
}

}  // namespace orchestrator::api
