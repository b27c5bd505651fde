// Routes about whether clusters could fail over.

#include "api/control/commands.hpp"

namespace orchestrator::api {

void add_readiness_routes(RouteTable& routes) {
  for (const auto* pattern : {"failover-readiness", "failover-readiness/:clusterHint"}) {
    routes.query(pattern, control::readiness);
  }
  routes.alter("ack-lost-protection/:clusterHint", control::ack_lost_protection);
  routes.alter("protect/:clusterHint", control::protect_cluster);
  routes.alter("unprotect/:clusterHint", control::unprotect_cluster);
  routes.alter("pause/:clusterHint", control::pause_cluster);
  routes.alter("resume/:clusterHint", control::resume_cluster);
  routes.alter("reload-nodes", control::reload_nodes);
  routes.alter("accept-data/:host/:port", control::accept_data);
  routes.alter("ack-errant-transactions/:host/:port", control::accept_data);
  routes.query("what-if", control::what_if);
}

}  // namespace orchestrator::api
