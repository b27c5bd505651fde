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

struct Unflushed {
  CrashRisk risk = CrashRisk::rows;
  std::string setting{};  // see UnflushedProcess
};
// Nothing if the member survives any crash whole.
[[nodiscard]] std::optional<Unflushed> find_unflushed(const Node& member, bool is_or_was_master);

// The position of a replica's applier, without the replica's own writes.
[[nodiscard]] TransactionSet applied_by(const Instance& replica);
// Whether the applier has moved on since MemberNote::applier_stop.
[[nodiscard]] bool has_passed_stop(const MemberNote& note, const Instance& replica);

// Notes the replication filters on the path from the master. Returns a doubt once they are gone, or if the replica
// skips errors.
[[nodiscard]] std::optional<recovery::DataDoubt> follow_omissions(MemberNote& note, const Node& replica,
                                                                  const Node& master, const Topology& topology);
// Whether follow_omissions() could find anything.
[[nodiscard]] bool may_omit(const Node& replica, const FleetView& view);

// Why the replica lacks transactions that its source can no longer send, although it replicates; "" if it does not.
[[nodiscard]] std::string describe_unsent(const Node& replica, const Topology& topology);

// An operator has compared the data, and takes it for the master's.
void accept_data(MemberNote& note, const Instance& server, const TransactionSet& errant);

}  // namespace topology::supervisor
