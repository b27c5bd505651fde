// Routes that show clusters and publish their masters.
#include <vector>

#include "api/api_token.hpp"
#include "api/cluster_health.hpp"
#include "api/control/commands.hpp"
#include "api/owning_cluster.hpp"
#include "api/request_values.hpp"
#include "topology/cluster_info.hpp"
#include "topology/topology_text.hpp"

namespace orchestrator::api {
namespace {

using topology::ClusterIndex;
using topology::NodeIndex;
using topology::TopologyFormat;

Response clusters(const Call& call, const RequestContext&) {
  std::vector<std::string> names;
  for (const auto& cluster : call.topology->clusters()) {
    names.push_back(cluster.name);
  }
  return json_response(names.empty() ? "null" : texts_json(names));
}

Response clusters_info(const Call& call, const RequestContext&) {
  const auto write = [&](JsonWriter& out, const auto& each) { write_cluster_info(out, described_cluster(call, each)); };
  return json_response(list_json(call.topology->clusters(), write));
}

Response cluster(const Call& call, const RequestContext&, ClusterIndex index) {
  return json_response(instances_json(*call.topology, call.topology->cluster(index).members, call.view));
}

Response cluster_info(const Call& call, const RequestContext& context, ClusterIndex index) {
  if (query_value(context, "owning") == "true") {
    const auto owner = owning_cluster(call, index);
    if (context.clusters.empty() || is_among_clusters(call.topology->cluster(owner), context.clusters)) index = owner;
  }
  JsonWriter out;
  write_cluster_info(out, described_cluster(call, call.topology->cluster(index)));
  return json_response(out.take());
}

// The writable master of every cluster; null when there are none.
Response masters(const Call& call, const RequestContext&) {
  std::vector<NodeIndex> indexes;
  for (const auto& each : call.topology->clusters()) {
    if (const auto master = call.topology->writable_master(each)) {
      indexes.push_back(*master);
    }
  }
  return json_response(indexes.empty() ? "null" : instances_json(*call.topology, indexes, call.view));
}

// The writable master, else the one that the cluster hangs on, if it was ever measured.
Response master(const Call& call, const RequestContext&, ClusterIndex cluster) {
  const auto& found = call.topology->cluster(cluster);
  auto index = call.topology->writable_master(found).value_or(found.root);
  // The probes show a takeover only when it has ended.
  for (const auto& each : call.services.operations.running()) {
    const auto published =
        std::ranges::find(each.steps, topology::recovery::Step::publish, &topology::recovery::StepReport::step);
    if (published != each.steps.end() && each.request.instance == call.topology->node(index).key()) {
      index = call.topology->find(published->instance).value_or(index);
    }
  }
  if (call.topology->node(index).instance() == nullptr) {
    return call.envelope.error("No masters found for " + found.name);
  }
  return json_response(instance_json(*call.topology, index, call.view));
}

auto topology_as(TopologyFormat format) {
  return for_cluster([format](const Call& call, const RequestContext&, ClusterIndex index) {
    const auto& found = call.topology->cluster(index);
    topology::TopologyTextOptions options;
    options.format = format;
    options.now = call.view.now;
    options.policy = call.view.policy;
    const auto& annotations = *call.view.annotations;
    options.is_downtimed = [&](const topology::InstanceKey& key) {
      return downtime_of(annotations, key, call.view.now) != nullptr;
    };
    options.tags = [&](const topology::InstanceKey& key) { return displayed_tags(annotations, key); };
    const auto text = topology::topology_text(*call.topology, found, options);
    return call.envelope.ok("Topology for cluster " + found.name, json_text(text));
  });
}

}  // namespace

void add_cluster_routes(RouteTable& routes, const ApiPaths& paths) {
  routes.read("clusters", clusters);
  routes.read("clusters-info", clusters_info);
  routes.read("cluster/:clusterHint", for_cluster(cluster));
  routes.read("cluster/alias/:clusterAlias", for_cluster(cluster));
  routes.read("cluster/instance/:host/:port", for_cluster(cluster));
  routes.read("cluster-info/:clusterHint", for_cluster(cluster_info));
  routes.read("cluster-info/alias/:clusterAlias", for_cluster(cluster_info));
  routes.read("masters", masters);
  routes.read("master/:clusterHint", for_cluster(master));
  routes.read("topology/:clusterHint", topology_as(TopologyFormat::plain));
  routes.read("topology/:host/:port", topology_as(TopologyFormat::plain));
  routes.read("topology-tabulated/:clusterHint", topology_as(TopologyFormat::tabulated));
  routes.read("topology-tabulated/:host/:port", topology_as(TopologyFormat::tabulated));
  routes.read("topology-tags/:clusterHint", topology_as(TopologyFormat::tags));
  routes.read("topology-tags/:host/:port", topology_as(TopologyFormat::tags));
  for (const auto* pattern : {"submit-masters-to-kv-stores", "submit-masters-to-kv-stores/:clusterHint"}) {
    routes.alter(pattern, control::submit_masters, paths.submission);
  }
}

}  // namespace orchestrator::api
