// Reads this node's figures off the parts that have them.
#pragma once

#include "api/legacy/probe_routes.hpp"
#include "configuration/configuration.hpp"
#include "group/group.hpp"
#include "metrics/node_figures.hpp"
#include "node/backend_watch.hpp"
#include "node/credential_watch.hpp"
#include "node/leadership_controller.hpp"
#include "node/load.hpp"
#include "node/node_health.hpp"
#include "node/recovery_watch.hpp"

namespace orchestrator {

// Confined to one executor; what it refers to outlives it.
struct NodeMetrics {
  const Configuration& configuration;
  const group::Group& group;
  const LeadershipController& controller;
  const NodeHealth& health;
  const BackendWatch& backend;
  const RecoveryWatch& recoveries;
  const Load& load;
  const CredentialWatch& credentials;

  // Neither blocks.
  [[nodiscard]] NodeFigures figures() const;
  // A node that stops is still ready while it finishes what it has taken on: the caller says when it is not.
  [[nodiscard]] api::NodeReadiness readiness() const;
};

}  // namespace orchestrator
