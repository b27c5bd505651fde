// The points of readiness that concern where the cluster's transactions are.
#pragma once

#include <optional>
#include <vector>

#include "policy/member_note.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/supervisor/readiness.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

// `failure` is the master's death as the latest probes show it, and `choice` its outcome apart from the proof of
// durability. Pure.
[[nodiscard]] std::vector<ReadinessPoint> judge_data(const Node& master, const recovery::MasterFailure& failure,
                                                     const recovery::Choice& choice, const MemberNotes& notes,
                                                     const std::optional<MasterLastSeen>& last_ping = std::nullopt);

// The point for commits that the master is known to have made, and that no replica has received. Each replica is
// compared with the master's pings from before its own probe. Pure.
[[nodiscard]] std::optional<ReadinessPoint> judge_known_commits(const recovery::LostMaster& lost,
                                                                std::span<const recovery::Contender> replicas,
                                                                const Topology& topology, std::uint64_t allowed_loss);

}  // namespace topology::supervisor
