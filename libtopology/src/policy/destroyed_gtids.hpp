// Keeps track of the members that may hold GTIDs that a rebuild has destroyed. All functions are pure.
#pragma once

#include "policy/failure_scope.hpp"

namespace topology::supervisor {

// The members of the master's cluster whose latest probes do not rule out that they have, or will get, these GTIDs.
[[nodiscard]] std::vector<InstanceKey> possible_holders(const DestroyedGtids& destroyed, const InstanceKey& master,
                                                        const FleetView& view);

// Removes the entries of MemberNote::may_hold that the member's latest probe rules out.
void examine_semi_sync_replica(MemberNote& note, const FleetView& view);

// By the member's latest probe; null if it has none of the GTIDs in its note.
[[nodiscard]] const DestroyedGtids* destroyed_gtids_on(const Node& member, const FleetView& view);

// The cluster's master has these GTIDs, so no comparison of GTIDs shows which transactions a member has.
[[nodiscard]] bool is_issued_again(const DestroyedGtids& destroyed, const Node& master);

// The warning against making this server the master; "" if no member may hold GTIDs that it would issue again.
[[nodiscard]] std::string describe_reuse(const InstanceKey& successor, const FleetView& view);

}  // namespace topology::supervisor
