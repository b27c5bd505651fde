// Routes for pools: lists of instances that another system submits under a name.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "api/addressing.hpp"
#include "api/control/commands.hpp"
#include "api/record_json.hpp"
#include "api/request_values.hpp"
#include "api/route_table.hpp"

namespace orchestrator::api {
namespace {

using topology::InstanceKey;
using topology::NodeIndex;

// The instances of a cluster in its pools, or only in one, by pool.
std::map<std::string, std::vector<NodeIndex>> pools_of(const Call& call, const std::string& only,
                                                       topology::ClusterIndex cluster) {
  std::map<std::string, std::vector<NodeIndex>> pools;
  for (const auto& [pool, instances] : call.view.annotations->pools) {
    if (!only.empty() && only != pool) {
      continue;
    }
    for (const auto& [key, registered_at] : instances) {
      const auto node = call.topology->find(call.services.fleet.resolved(key));
      if (node && call.topology->node(*node).cluster == cluster &&
          registered_at + call.settings->pool_lifetime > call.view.now) {
        pools[pool].push_back(*node);
      }
    }
  }
  return pools;
}

Response cluster_pool_instances(const Call& call, const RequestContext& context) {
  const auto cluster = cluster_index(context.parameters, call.services.fleet, *call.topology);
  JsonWriter out;
  out.begin_object();
  if (cluster) {
    for (const auto& [pool, nodes] : pools_of(call, context.parameters["pool"], *cluster)) {
      std::vector<InstanceKey> keys;
      for (const auto node : nodes) {
        keys.push_back(call.topology->node(node).key());
      }
      out.key(pool);
      write_keys(out, keys);
    }
  }
  return call.envelope.ok("Read pool instances for cluster " + context.parameters["clusterName"],
                          out.end_object().take());
}

void write_pool_instances(JsonWriter& out, const Call& call, const std::string& pool, topology::ClusterIndex index) {
  const auto& cluster = call.topology->cluster(index);
  for (const auto& [name, nodes] : pools_of(call, pool, index)) {
    for (const auto node : nodes) {
      const auto& key = call.topology->node(node).key();
      out.begin_object().key("ClusterName").text(cluster.name).key("ClusterAlias").text(cluster.alias);
      out.key("Pool").text(name).key("Hostname").text(key.hostname).key("Port").number(key.port).end_object();
    }
  }
}

// All pools, or those of the cluster and of the name that the query gives: the legacy program's ClusterPoolInstance,
// which it showed on the command line only.
Response all_pool_instances(const Call& call, const RequestContext& context) {
  const auto& pool = query_value(context, "pool");
  std::optional<topology::ClusterIndex> only;
  if (const auto& hint = query_value(context, "cluster"); !hint.empty()) {
    http::PathParameters meant;
    meant.add("clusterHint", hint);
    const auto found = cluster_index(meant, call.services.fleet, *call.topology);
    if (!found) {
      return call.envelope.error(found.error().context);
    }
    only = *found;
  }
  JsonWriter out;
  out.begin_array();
  for (topology::ClusterIndex index = 0; index < call.topology->clusters().size(); ++index) {
    if (!only || *only == index) {
      write_pool_instances(out, call, pool, index);
    }
  }
  return json_response(out.end_array().take());
}

// Replicas of the cluster that are in a pool and answer, by key.
std::vector<NodeIndex> working_pool_members(const Call& call, const RequestContext& context,
                                            topology::ClusterIndex cluster) {
  std::vector<NodeIndex> members;
  for (const auto& [pool, nodes] : pools_of(call, context.parameters["pool"], cluster)) {
    for (const auto index : nodes) {
      const auto& node = call.topology->node(index);
      if (node.instance() != nullptr && node.instance()->is_replica() && node.observation->check.last_check_valid) {
        members.push_back(index);
      }
    }
  }
  std::sort(members.begin(), members.end());
  members.erase(std::unique(members.begin(), members.end()), members.end());
  return members;
}

Response heuristic_pool_instances(const Call& call, const RequestContext& context, topology::ClusterIndex cluster) {
  const auto members = working_pool_members(call, context, cluster);
  return call.envelope.ok("Heuristic pool instances for cluster " + call.topology->cluster(cluster).name,
                          instances_json(*call.topology, members, call.view));
}

Response heuristic_pool_lag(const Call& call, const RequestContext& context, topology::ClusterIndex cluster) {
  const auto members = working_pool_members(call, context, cluster);
  if (members.empty()) {
    return call.envelope.error("No instances found in GetInstancesMaxLag");
  }
  std::chrono::seconds largest{0};
  for (const auto index : members) {
    const auto* channel = call.topology->node(index).instance()->primary_channel();
    largest = std::max(largest, channel->behind_source.value_or(std::chrono::seconds(0)));
  }
  return call.envelope.ok("Heuristic pool lag for cluster " + call.topology->cluster(cluster).name,
                          std::to_string(largest.count()));
}

}  // namespace

void add_pool_routes(RouteTable& routes) {
  routes.alter("submit-pool-instances/:pool", control::submit_pool_instances);
  routes.read_authorized("cluster-pool-instances", all_pool_instances);
  for (const auto* tail : {"/:clusterName", "/:clusterName/:pool"}) {
    const std::string rest(tail);
    routes.read_authorized("cluster-pool-instances" + rest, cluster_pool_instances);
    routes.read_authorized("heuristic-cluster-pool-instances" + rest, for_cluster(heuristic_pool_instances));
    routes.read_authorized("heuristic-cluster-pool-lag" + rest, for_cluster(heuristic_pool_lag));
  }
}

}  // namespace orchestrator::api
