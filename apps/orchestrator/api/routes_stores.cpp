// Routes that say what the key-value stores tell clients.
#include "api/addressing.hpp"
#include "api/route_table.hpp"
#include "api/timestamps.hpp"

namespace orchestrator::api {
namespace {

std::string stores_json(const std::vector<StoreStatus>& stores) {
  JsonWriter out;
  out.begin_array();
  for (const auto& store : stores) {
    out.begin_object().key("Store").text(store.store).key("Error").text(store.error);
    out.key("LastError").text(store.last_error);
    out.key("LastErrorTimestamp").text(store.last_error.empty() ? "" : timestamp(store.last_error_at));
    out.key("Clusters").begin_array();
    for (const auto& cluster : store.clusters) {
      out.begin_object().key("ClusterAlias").text(cluster.alias).key("Value").text(cluster.value);
      out.key("Master").text(cluster.master).key("Epoch").number(cluster.epoch);
      out.key("IsInStep").boolean(cluster.is_in_step).end_object();
    }
    out.end_array().end_object();
  }
  return out.end_array().take();
}

// A store that fails is no error of the request.
boost::asio::awaitable<http::Response> kv_status(const ApiServices& services, http::RequestContext context) {
  const Call call(services);
  const auto only = optional_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!only) {
    co_return call.envelope.error(only.error().context);
  }
  const auto stores = co_await services.masters.status(call.topology, *only);
  if (!stores) {
    co_return call.envelope.error(stores.error().message());
  }
  co_return call.envelope.ok("Key-value stores: " + std::to_string(stores->size()), stores_json(*stores));
}

}  // namespace

void add_store_routes(RouteTable& routes) {
  for (const auto* pattern : {"kv-status", "kv-status/:clusterHint"}) {
    routes.add_async(pattern, http::Access::anyone, http::Effect::reads, kv_status);
  }
}

}  // namespace orchestrator::api
