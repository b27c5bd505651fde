// What the notes and the probes say about the data of a member. All functions are pure.
#pragma once

#include <set>

#include "policy/failure_scope.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// The tables, as "database.table", that the tag `local-tables` allows a replica to write.
[[nodiscard]] std::set<std::string> local_tables_of(const Annotations& annotations, const InstanceKey& server);

// Gives the contender what is on record about its data.
void add_data_notes(recovery::Contender& contender, const FleetView& view);
// recovery::doubt_about_data() and recovery::are_harmless() by the member's last probe.
[[nodiscard]] std::string doubt_about(const Node& member, const FleetView& view);
[[nodiscard]] bool are_harmless(const TransactionSet& errant, const Node& member, const FleetView& view);

// A point for each replica with errant transactions that are not harmless.
[[nodiscard]] std::vector<ReadinessPoint> judge_errant(const recovery::MasterFailure& failure);
[[nodiscard]] std::optional<ReadinessPoint> judge_master_data(const Node& master, const FleetView& view);

// Whether a crash may leave the member with other rows than its GTIDs stand for.
[[nodiscard]] bool is_unsafe_in_crash(const Node& member, bool is_or_was_master);

// An operator has compared the data, and takes it for the master's.
void accept_data(MemberNote& note, const Instance& server, const TransactionSet& errant);

}  // namespace topology::supervisor
