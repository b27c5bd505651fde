// What operators want of one cluster, from the configuration and their commands.
#pragma once

#include "policy/failure_scope.hpp"

namespace topology::supervisor {

// Refers to the view, which has the downtimes, maintenance, drains and the global switch.
struct Intent {
  const FleetView& view;
  InstanceKey master{};
  std::string pause{};  // describes it; "" without one
  DurabilityRules rules{};
  std::chrono::seconds write_alone_after{0};
  bool recovers_master = false;
  bool restores_settings = false;
  bool repairs_drift = false;
  bool rejoins = false;  // old masters and lost replicas
  bool rebuilds = false;
  bool rewinds_only = false;  // an automatic rebuild makes no copy
  bool observes_only = false;
  bool is_unconfirmed = false;  // see policy/restored_cluster.hpp
};

// Both are pure. The policy includes `protect` and `pause`; see follow_operators().
[[nodiscard]] Intent intent_of(const Cluster& cluster, const FleetView& view, const SupervisorPolicy& policy);
// Of the server's cluster. Nothing is enabled for an unknown server.
[[nodiscard]] Intent intent_at(const InstanceKey& server, const FleetView& view, const SupervisorPolicy& policy);

}  // namespace topology::supervisor
