// Routes by which operators say something of one instance: downtime, maintenance, promotion rule, its other name.
#include <algorithm>

#include "api/addressing.hpp"
#include "api/control/commands.hpp"
#include "api/owning_cluster.hpp"
#include "api/record_json.hpp"

namespace orchestrator::api {
namespace {

// Downtimed instances, of one cluster or of all.
Response downtimed(const Call& call, const RequestContext& context) {
  const auto only = optional_cluster_index(context.parameters, call.services.fleet, *call.topology);
  if (!only) {
    return call.envelope.error(only.error().context);
  }
  std::vector<topology::NodeIndex> indexes;
  const auto nodes = call.topology->nodes();
  for (topology::NodeIndex index = 0; index < nodes.size(); ++index) {
    const auto& node = nodes[index];
    if (downtime_of(*call.view.annotations, node.key(), call.view.now) &&
        (!*only || **only == node.cluster || **only == owning_cluster(call, node.cluster))) {
      indexes.push_back(index);
    }
  }
  auto view = call.view;
  view.is_lost = [&call](const topology::InstanceKey& key) { return call.services.recoveries.is_lost(key); };
  return json_response(instances_json(*call.topology, indexes, view));
}

Response in_maintenance(const Call& call, const RequestContext&, const topology::InstanceKey& key) {
  const bool is_so = maintenance_of(*call.view.annotations, key, call.view.now) != nullptr;
  return call.envelope.ok(is_so ? "true" : "false", json_text(is_so ? key.to_string() : ""));
}

Response maintenance_list(const Call& call, const RequestContext&) {
  std::vector<state::Maintenance> active;
  for (const auto& [key, maintenance] : call.view.annotations->maintenances) {
    if (maintenance_of(*call.view.annotations, key, call.view.now)) {
      active.push_back(maintenance);
    }
  }
  std::ranges::sort(active, {}, &state::Maintenance::id);
  return json_response(maintenances_json(active, call.view.now));
}

}  // namespace

void add_annotation_routes(RouteTable& routes) {
  routes.alter("begin-downtime/:host/:port/:owner/:reason", control::begin_downtime);
  routes.alter("begin-downtime/:host/:port/:owner/:reason/:duration", control::begin_downtime);
  routes.alter("end-downtime/:host/:port", control::end_downtime);
  routes.read("downtimed", downtimed);
  routes.read("downtimed/:clusterHint", downtimed);
  routes.alter("begin-maintenance/:host/:port/:owner/:reason", control::begin_maintenance);
  routes.alter("end-maintenance/:host/:port", control::end_maintenance_of_instance);
  routes.alter("end-maintenance/:maintenanceKey", control::end_maintenance);
  routes.read("in-maintenance/:host/:port", for_instance(in_maintenance));
  routes.read("maintenance", maintenance_list);
  routes.alter("register-candidate/:host/:port/:promotionRule", control::register_candidate);
  routes.alter("register-hostname-unresolve/:host/:port/:virtualname", control::register_hostname_unresolve);
  routes.alter("deregister-hostname-unresolve/:host/:port", control::deregister_hostname_unresolve);
}

}  // namespace orchestrator::api
