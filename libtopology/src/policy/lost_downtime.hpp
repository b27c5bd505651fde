// The downtime by which earlier releases and scripts know a server that a recovery has lost. All functions are pure.
#pragma once

#include "policy/failure_scope.hpp"
#include "topology/supervisor/commands.hpp"

namespace topology::supervisor {

inline constexpr const char* lost_in_recovery = "lost-in-recovery";

// Null unless an operator has downtimed the server.
[[nodiscard]] const Downtime* operators_downtime(const FleetView& view, const InstanceKey& server);

// A length of zero is a year.
[[nodiscard]] Command lost_downtime(const InstanceKey& server, SystemTime now, std::chrono::minutes length);

// Removes the loss from the note. The command ends the downtime, if that is the recovery's.
[[nodiscard]] std::optional<Command> end_loss(MemberNotes& notes, const InstanceKey& server, const FleetView& view);

// Notes a loss for each such downtime that has none, and downtimes the lost servers whose operator's downtime has
// ended.
[[nodiscard]] std::vector<Command> follow_lost_downtimes(MemberNotes& notes, const FleetView& view,
                                                         std::chrono::minutes length);

// Notes the lost servers that a leader of release 0.5 has not noted, or has dropped from the record. The recoveries
// are the newest first, and `masters` is old_masters_of() of them.
void derive_losses(MemberNotes& notes, const FleetView& view, std::span<const Recovery> recoveries,
                   std::span<const DeposedMaster> masters);

}  // namespace topology::supervisor
