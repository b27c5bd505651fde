// What follows from whether a member starts read-only. All functions are pure.
#pragma once

#include "policy/cluster_record.hpp"
#include "topology/master_watch.hpp"
#include "topology/mysql/failover_settings.hpp"

namespace topology::supervisor {

// A master that was shut down cleanly, and would start writable, gets this long to come back before it is replaced.
inline constexpr std::chrono::seconds shutdown_grace{30};

// What the record should say of a member of a protected cluster, given its settings.
[[nodiscard]] MemberStart wanted_start(MemberStart known, const Instance& server,
                                       const mysql::FailoverSettings& settings);

// The writer has restarted, and is read-only for no other known reason than the super_read_only that orchestrator has
// persisted. `writer` is its last probe, and may be null.
[[nodiscard]] bool is_closed_by_guard(const ClusterRecord& record, const Instance* writer);

// Whether a routine restart of the master may be under way, after which it would take writes beside a successor.
[[nodiscard]] bool may_return_writable(const MemberStart& master, const MasterLastSeen& last_ping, SystemTime now);

}  // namespace topology::supervisor
