// Compares the servers of a cluster with its record. All functions are pure.
#pragma once

#include <span>
#include <vector>

#include "policy/failure_scope.hpp"
#include "topology/supervisor/members.hpp"

namespace topology::supervisor {

// Adds the servers that are in the cluster now, and drops those whose membership has ended; see MemberStatus.
void follow_members(std::vector<InstanceKey>& members, const Cluster& cluster, const Topology& topology);
// Refuses a server that has a source or a replica, or that another cluster has on record.
[[nodiscard]] Result<void> check_can_join(const Node& server, const ClusterId& cluster, const FleetView& view);
// Brings the notes on the servers that are in the cluster up to date.
void follow_notes(MemberNotes& notes, const Cluster& cluster, const FleetView& view);

// The reason of a drain's downtime. It is the only record of a drain by the client of release 0.4.
[[nodiscard]] std::string drain_reason(const DrainedState& state);
// From its note, or from a downtime with exactly such a reason.
[[nodiscard]] std::optional<DrainedState> drain_of(const InstanceKey& server, const FleetView& view);
[[nodiscard]] std::optional<DrainedState> parse_drain_reason(std::string_view reason);

// recovery::errant_in() of each replica that has any, at any depth, by the latest probes. If `master` is null, only
// those of MySQL are found.
[[nodiscard]] std::map<InstanceKey, TransactionSet> errant_transactions(const Cluster& cluster,
                                                                        const Topology& topology, const Node* master);

// The remedies have no commands yet; see supervisor/health/advisor.hpp. `old_masters` are those on the fence list.
[[nodiscard]] std::vector<MemberStatus> members_of(const Cluster& cluster, std::span<const InstanceKey> old_masters,
                                                   const FleetView& view, const ViewPolicy& policy);

}  // namespace topology::supervisor
