// The servers that replicate from a cluster without being its members. All functions are pure.
#pragma once

#include "policy/cluster_record.hpp"
#include "policy/failure_scope.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// What an operator has decided with the tag `guest` or `not-guest`.
[[nodiscard]] std::optional<bool> guest_tag(const Annotations& annotations, const InstanceKey& server);

// How far the server is behind the source of its outside channel. While the channel does not replicate, that is the
// time since it was last current.
[[nodiscard]] std::optional<std::chrono::seconds> lag_behind_source(const Node& server,
                                                                    std::chrono::sys_seconds stalled_since,
                                                                    SystemTime now);
// The next value of `stalled_since`.
[[nodiscard]] std::chrono::sys_seconds follow_stall(const Node& server, std::chrono::sys_seconds stalled_since,
                                                    SystemTime now);

// A guest stays on record without its channel, because its own group may be replacing or promoting it.
void follow_guests(ClusterRecord& record, const Cluster& cluster, const FleetView& view);
// The top server of each tree of guests.
[[nodiscard]] std::vector<GuestStatus> guests_of(const ClusterRecord& record, const FleetView& view);

// A server of another site that takes writes, although it was a standby or was taken for lost. Null if there is none,
// or if this cluster is a standby. Only probes after `since` count.
[[nodiscard]] const Node* writer_at_other_site(const ClusterRecord& record, const FleetView& view, SystemTime since);
[[nodiscard]] ReadinessPoint other_writer_point(const Node& other, const Cluster& cluster, const FleetView& view);

// Why the recorded writer, which is dead or read-only, must not be replaced or made writable. `was_observed`: a node
// has seen it fail. A standby that took writes while the master still did may be a drill, and delays no failover.
[[nodiscard]] std::optional<ReadinessPoint> other_site_blocker(const Node& master, const ClusterRecord& record,
                                                               bool was_observed, const FleetView& view);
// The servers of a standby that answered, but not in the last second.
[[nodiscard]] std::vector<InstanceKey> outdated_standby_probes(const ClusterRecord& record, const FleetView& view);

}  // namespace topology::supervisor
