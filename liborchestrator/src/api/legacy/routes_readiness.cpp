// Routes about whether clusters could fail over.

#include "api/control/commands.hpp"

namespace orchestrator::api {

void add_readiness_routes(RouteTable& routes) {
  for (const auto* pattern : {"failover-readiness", "failover-readiness/:clusterHint"}) {
    routes.query(pattern, control::readiness);
  }
  routes.alter("ack-lost-protection/:clusterHint", control::ack_lost_protection);
  routes.alter("ack-errant-transactions/:host/:port", control::ack_errant_transactions);
  routes.query("what-if", control::what_if);
}

}  // namespace orchestrator::api
