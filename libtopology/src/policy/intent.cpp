// A cluster's own setting overrides the general one.
#include "policy/intent.hpp"

#include "policy/restored_cluster.hpp"

namespace topology::supervisor {

Intent intent_of(const Cluster& cluster, const FleetView& view, const SupervisorPolicy& policy) {
  auto own = policy.analysis.settings_of(cluster);
  return {
      .view = view,
      .master = view.topology->node(view.topology->writable_master(cluster).value_or(cluster.root)).key(),
      .pause = std::move(own.pause),
      .rules = rules_of(policy.durability(cluster)),
      .write_alone_after = own.write_alone_after,
      .recovers_master = policy.analysis.recovers_master(cluster),
      .restores_settings = own.restores_settings.value_or(policy.restores_settings),
      .repairs_drift = policy.repairs_drift(cluster),
      .rejoins = own.auto_rejoin_deposed_master.value_or(policy.auto_rejoin_deposed_master),
      .rebuilds = !policy.operations.save_directory.empty() && (policy.rebuilds(cluster) || policy.rewinds(cluster)),
      .rewinds_only = !policy.rebuilds(cluster),
      .observes_only = policy.observes_only,
      .is_unconfirmed = unconfirmed_record(cluster.id, view) != nullptr};
}

Intent intent_at(const InstanceKey& server, const FleetView& view, const SupervisorPolicy& policy) {
  const auto* const node = view.find(server);
  return node == nullptr ? Intent{.view = view, .observes_only = policy.observes_only}
                         : intent_of(view.topology->cluster_of(*node), view, policy);
}

}  // namespace topology::supervisor
