// Keeps the channel from a cluster's outside source on its master, and on no other member. All functions are pure.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// Rules of plan().
[[nodiscard]] std::vector<Repair> move_outside_channel(const ClusterState& state);

// Notes the settings of the declared channel, and the channels that are not declared. `master` is the record's last
// writer, with a current probe.
void follow_outside_sources(ClusterRecord& record, const Node& master, const FleetView& view,
                            const SupervisorPolicy& policy);

// What the master of a standby has written itself since it was last examined, in the form of errant transactions.
[[nodiscard]] TransactionSet new_writes_on_standby(const ClusterRecord& record, const Instance& master);

// Adds the cluster's source and guests, and the points about them.
void add_boundary(ClusterReadiness& readiness, const Node& master, const FleetView& view,
                  const SupervisorPolicy& policy);

// Replaces or ends the declaration. `durability` is what the cluster declares for its writes.
[[nodiscard]] ClusterRecord with_source(ClusterRecord record, std::optional<OutsideSource> source,
                                        Durability durability);

}  // namespace topology::supervisor
