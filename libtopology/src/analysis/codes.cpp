// The table of analysis codes: everything that is decided about one of them is in its row.
#include <algorithm>

#include "topology/analysis_codes.hpp"

namespace topology {
namespace {

using Code = AnalysisCode;
using Facts = AnalysisFacts;

// In a replication group failures of members are the group's own business; only replicas of a lost member need help.
bool master(const Facts& f) noexcept {
  return f.is_master && !f.is_group_member;
}
bool co_master(const Facts& f) noexcept {
  return f.is_co_master && !f.is_group_member;
}
// Co-masters too: what has no code of its own for them falls to the intermediate masters' codes.
bool replica(const Facts& f) noexcept {
  return !f.is_master && !f.is_group_member;
}

bool lost(const Facts& f) noexcept {
  return f.reachability == Reachability::lost;
}
bool answers(const Facts& f) noexcept {
  return f.reachability == Reachability::answers;
}
// A partial success is a server that answered some statements and not others: with replicas that receive from it, that
// is mostly a passing overload.
bool unreachable(const Facts& f) noexcept {
  return f.reachability == Reachability::unreachable &&
         (!f.last_check_partial_success || f.count_valid_receiving_replicas == 0);
}
bool unreachable_for_a_replica_too(const Facts& f) noexcept {
  return f.reachability == Reachability::unreachable && f.count_replicas_failing_to_connect_to_master > 0;
}
// Replicas that are late on purpose (SOURCE_DELAY) do not make a source look frozen.
bool unreachable_and_replicas_lag(const Facts& f) noexcept {
  return f.reachability == Reachability::unreachable && f.count_valid_receiving_replicas > 0 &&
         f.count_lagging_replicas == f.count_replicas && f.count_delayed_replicas < f.count_replicas;
}

bool all_reachable(const Facts& f) noexcept {
  return f.count_replicas > 0 && f.count_valid_replicas == f.count_replicas;
}
bool some_reachable(const Facts& f) noexcept {
  return f.count_valid_replicas > 0 && f.count_valid_replicas < f.count_replicas;
}
bool none_reachable(const Facts& f) noexcept {
  return f.count_replicas > 0 && f.count_valid_replicas == 0;
}
bool none_replicates(const Facts& f) noexcept {
  return f.count_replicas > 0 && f.count_valid_replicating_replicas == 0;
}
bool may_be_made_writable(const Facts& f) noexcept {
  return f.recover_non_writeable_master && master(f) && answers(f) && f.is_read_only &&
         (f.count_valid_replicating_replicas > 0 || f.is_successor);
}
// A read-only master has no commits that wait. Making it writable also restores the roles of its replicas.
bool waits_for_acknowledgements(const Facts& f) noexcept {
  return !may_be_made_writable(f) && f.semi_sync_master_enabled && f.semi_sync_master_status &&
         f.semi_sync_master_wait_for_replica_count > 0 &&
         f.semi_sync_master_clients < f.semi_sync_master_wait_for_replica_count;
}

constexpr AnalysisCodeInfo table[] = {
    {Code::dead_replication_group_member_with_replicas, "DeadReplicationGroupMemberWithReplicas",
     "Group member cannot be reached and none of its reachable replicas is replicating",
     "group member; lost; has replicas",
     [](const Facts& f) { return f.is_group_member && lost(f) && f.count_replicas > 0; }, RecoveryKind::group_member,
     Severity::critical},
    {Code::dead_master_without_replicas, "DeadMasterWithoutReplicas", "Master cannot be reached and has no replicas",
     "master; lost; no replicas", [](const Facts& f) { return master(f) && lost(f) && f.count_replicas == 0; },
     RecoveryKind::none, Severity::warning},
    {Code::dead_master, "DeadMaster", "Master cannot be reached and none of its replicas is replicating",
     "master; lost; all replicas reachable", [](const Facts& f) { return master(f) && lost(f) && all_reachable(f); },
     RecoveryKind::master, Severity::critical},
    {Code::dead_master_and_replicas, "DeadMasterAndReplicas",
     "Neither the master nor any of its replicas can be reached", "master; lost; no replica reachable",
     [](const Facts& f) { return master(f) && lost(f) && none_reachable(f); }, RecoveryKind::detection_only,
     Severity::critical},
    {Code::dead_master_and_some_replicas, "DeadMasterAndSomeReplicas",
     "Master and some of its replicas cannot be reached, and none of the others is replicating",
     "master; lost; some replicas reachable", [](const Facts& f) { return master(f) && lost(f) && some_reachable(f); },
     RecoveryKind::master, Severity::critical},
    // Before the unreachable ones: a full disk also holds up the probe's SHOW BINARY LOG STATUS.
    {Code::master_cannot_commit, "MasterCannotCommit", "Master answers but cannot commit transactions",
     "master; commits have waited for seconds, for its disk or for semi-sync replicas that are connected",
     [](const Facts& f) {
       const bool is_locked = f.is_blocked_by_semi_sync && waits_for_acknowledgements(f);
       return master(f) && f.cannot_commit && (!is_locked || f.is_replaced_as_stuck);
     },
     RecoveryKind::master, Severity::critical},
    {Code::unreachable_master_with_lagging_replicas, "UnreachableMasterWithLaggingReplicas",
     "Master cannot be reached and all of its replicas are lagging",
     "master; unreachable; a replica receives from it; all lag, and not all on purpose",
     [](const Facts& f) { return master(f) && unreachable_and_replicas_lag(f); }, RecoveryKind::detection_only,
     Severity::critical},
    {Code::unreachable_master, "UnreachableMaster",
     "Master cannot be reached by orchestrator but seems to be alive; possibly a network or access issue",
     "master; unreachable; if its last check succeeded partially, a replica cannot connect or none receives from it",
     [](const Facts& f) { return master(f) && (unreachable(f) || unreachable_for_a_replica_too(f)); },
     RecoveryKind::detection_only, Severity::warning},
    {Code::locked_semi_sync_master, "LockedSemiSyncMaster",
     "Semi-sync master is blocked because too few replicas acknowledge its transactions",
     "master; semi-sync is on, with fewer clients than its wait count; its binary log has stood still for "
     "ReasonableLockedSemiSyncMasterSeconds",
     [](const Facts& f) { return master(f) && waits_for_acknowledgements(f) && f.has_stale_coordinates; },
     RecoveryKind::locked_semi_sync_master, Severity::critical},
    {Code::locked_semi_sync_master_hypothesis, "LockedSemiSyncMasterHypothesis",
     "Semi-sync master may be blocked because too few replicas acknowledge its transactions",
     "master; semi-sync is on, with fewer clients than its wait count",
     [](const Facts& f) { return master(f) && waits_for_acknowledgements(f); }, RecoveryKind::none, Severity::notice},
    {Code::master_with_too_many_semi_sync_replicas, "MasterWithTooManySemiSyncReplicas",
     "Semi-sync master has more semi-sync replicas than it waits for",
     "EnforceExactSemiSyncReplicas; master; semi-sync is on, with more clients than its wait count",
     [](const Facts& f) {
       return f.enforce_exact_semi_sync_replicas && master(f) && f.semi_sync_master_enabled &&
              f.semi_sync_master_status && f.semi_sync_master_wait_for_replica_count > 0 &&
              f.semi_sync_master_clients > f.semi_sync_master_wait_for_replica_count;
     },
     RecoveryKind::too_many_semi_sync_replicas, Severity::warning},
    // A structure warning that is a code of its own when orchestrator may do something about it.
    {Code::non_writeable_master, "NoWriteableMasterStructureWarning", "Master with replicas is read_only",
     "RecoverNonWriteableMaster; master; answers; read_only; a replica is replicating, or a recovery has promoted it",
     may_be_made_writable, RecoveryKind::non_writeable_master, Severity::critical},
    // Excused like its neighbour below, which the legacy program forgot here.
    {Code::master_single_replica_not_replicating, "MasterSingleReplicaNotReplicating",
     "Master is reachable but its single replica is not replicating",
     "master; answers; one replica, reachable, not replicating",
     [](const Facts& f) {
       return master(f) && answers(f) && f.count_replicas == 1 && all_reachable(f) && none_replicates(f);
     },
     RecoveryKind::none, Severity::warning, true},
    {Code::master_single_replica_dead, "MasterSingleReplicaDead", "Master is reachable but its single replica is not",
     "master; answers; one replica, not reachable",
     [](const Facts& f) { return master(f) && answers(f) && f.count_replicas == 1 && none_reachable(f); },
     RecoveryKind::none, Severity::warning, true},
    {Code::all_master_replicas_not_replicating, "AllMasterReplicasNotReplicating",
     "Master is reachable but none of its replicas is replicating",
     "master; answers; several replicas, all reachable, none replicating",
     [](const Facts& f) { return master(f) && answers(f) && all_reachable(f) && none_replicates(f); },
     RecoveryKind::detection_only, Severity::warning, true},
    // The legacy program has no code for a living master with several replicas that are all dead, and says NoProblem.
    {Code::all_master_replicas_not_replicating_or_dead, "AllMasterReplicasNotReplicatingOrDead",
     "Master is reachable but its replicas are either not reachable or not replicating",
     "master; answers; several replicas, some or all not reachable, none replicating",
     [](const Facts& f) { return master(f) && answers(f) && none_replicates(f); }, RecoveryKind::detection_only,
     Severity::warning, true},
    {Code::dead_co_master, "DeadCoMaster", "Co-master cannot be reached and none of its replicas is replicating",
     "co-master; lost; all replicas reachable",
     [](const Facts& f) { return co_master(f) && lost(f) && all_reachable(f); }, RecoveryKind::co_master,
     Severity::critical},
    {Code::dead_co_master_and_some_replicas, "DeadCoMasterAndSomeReplicas",
     "Co-master and some of its replicas cannot be reached, and none of the others is replicating",
     "co-master; lost; some replicas reachable",
     [](const Facts& f) { return co_master(f) && lost(f) && some_reachable(f); }, RecoveryKind::co_master,
     Severity::critical},
    {Code::unreachable_co_master, "UnreachableCoMaster",
     "Co-master cannot be reached by orchestrator but seems to be alive; possibly a network or access issue",
     "co-master; unreachable; if its last check succeeded partially, no replica receives from it",
     [](const Facts& f) { return co_master(f) && unreachable(f); }, RecoveryKind::none, Severity::warning},
    {Code::all_co_master_replicas_not_replicating, "AllCoMasterReplicasNotReplicating",
     "Co-master is reachable but none of its replicas is replicating", "co-master; answers; no replica replicating",
     [](const Facts& f) { return co_master(f) && answers(f) && none_replicates(f); }, RecoveryKind::none,
     Severity::warning, true},
    {Code::dead_intermediate_master_with_single_replica_failing_to_connect,
     "DeadIntermediateMasterWithSingleReplicaFailingToConnect",
     "Intermediate master cannot be reached and its single replica fails to connect to it",
     "replica; lost; one replica, reachable, failing to connect",
     [](const Facts& f) {
       return replica(f) && lost(f) && f.count_replicas == 1 && all_reachable(f) &&
              f.count_replicas_failing_to_connect_to_master == 1;
     },
     RecoveryKind::intermediate_master, Severity::critical, true},
    {Code::dead_intermediate_master_with_single_replica, "DeadIntermediateMasterWithSingleReplica",
     "Intermediate master cannot be reached and its single replica is not replicating",
     "replica; lost; one replica, reachable",
     [](const Facts& f) { return replica(f) && lost(f) && f.count_replicas == 1 && all_reachable(f); },
     RecoveryKind::none, Severity::critical, true},
    {Code::dead_intermediate_master, "DeadIntermediateMaster",
     "Intermediate master cannot be reached and none of its replicas is replicating",
     "replica; lost; several replicas, all reachable",
     [](const Facts& f) { return replica(f) && lost(f) && all_reachable(f); }, RecoveryKind::intermediate_master,
     Severity::critical},
    {Code::dead_intermediate_master_and_some_replicas, "DeadIntermediateMasterAndSomeReplicas",
     "Intermediate master and some of its replicas cannot be reached, and none of the others is replicating",
     "replica; lost; some replicas reachable",
     [](const Facts& f) { return replica(f) && lost(f) && some_reachable(f); }, RecoveryKind::intermediate_master,
     Severity::critical, true},
    {Code::dead_intermediate_master_and_replicas, "DeadIntermediateMasterAndReplicas",
     "Neither the intermediate master nor any of its replicas can be reached",
     "replica or co-master; lost; no replica reachable",
     [](const Facts& f) { return replica(f) && lost(f) && none_reachable(f); }, RecoveryKind::detection_only,
     Severity::critical, true},
    {Code::unreachable_intermediate_master_with_lagging_replicas, "UnreachableIntermediateMasterWithLaggingReplicas",
     "Intermediate master cannot be reached and all of its replicas are lagging",
     "replica; unreachable; a replica receives from it; all lag, and not all on purpose",
     [](const Facts& f) { return replica(f) && unreachable_and_replicas_lag(f); }, RecoveryKind::detection_only,
     Severity::critical},
    {Code::unreachable_intermediate_master, "UnreachableIntermediateMaster",
     "Intermediate master cannot be reached by orchestrator but seems to be alive; possibly a network or access issue",
     "replica with replicas; unreachable; if its last check succeeded partially, no replica receives from it",
     [](const Facts& f) { return replica(f) && f.count_replicas > 0 && unreachable(f); }, RecoveryKind::none,
     Severity::warning},
    // Replicas that the source refuses would not do better after a recovery: the source lives.
    {Code::all_intermediate_master_replicas_failing_to_connect_or_dead,
     "AllIntermediateMasterReplicasFailingToConnectOrDead",
     "Intermediate master is reachable but its replicas are either failing to connect or not reachable",
     "replica; answers; several replicas, at least one reachable; all reachable ones fail to connect, none by a "
     "refusal",
     [](const Facts& f) {
       return replica(f) && answers(f) && f.count_replicas > 1 && f.count_valid_replicas > 0 &&
              f.count_replicas_failing_to_connect_to_master == f.count_valid_replicas &&
              f.count_replicas_refused_by_master == 0;
     },
     RecoveryKind::intermediate_master, Severity::critical, true},
    {Code::all_intermediate_master_replicas_not_replicating, "AllIntermediateMasterReplicasNotReplicating",
     "Intermediate master is reachable but none of its reachable replicas is replicating",
     "replica; answers; at least one replica reachable, none replicating",
     [](const Facts& f) { return replica(f) && answers(f) && f.count_valid_replicas > 0 && none_replicates(f); },
     RecoveryKind::none, Severity::warning, true},
    {Code::binlog_server_failing_to_connect_to_master, "BinlogServerFailingToConnectToMaster",
     "Binlog server fails to connect to its master", "binlog server; fails to connect to its master",
     [](const Facts& f) { return !f.is_group_member && f.is_binlog_server && f.is_failing_to_connect_to_master; },
     RecoveryKind::none, Severity::warning},
    {Code::first_tier_replica_failing_to_connect_to_master, "FirstTierReplicaFailingToConnectToMaster",
     "Direct replica of the cluster's master fails to connect to it",
     "replicates from the cluster's master; fails to connect to it",
     [](const Facts& f) { return !f.is_group_member && f.replication_depth == 1 && f.is_failing_to_connect_to_master; },
     RecoveryKind::none, Severity::warning},
    {Code::no_problem, "NoProblem", "", "nothing of the above", [](const Facts&) { return true; }, RecoveryKind::none,
     Severity::none},
};

}  // namespace

std::span<const AnalysisCodeInfo> analysis_codes() noexcept {
  return table;
}

const AnalysisCodeInfo& info(AnalysisCode code) noexcept {
  const auto* found = std::ranges::find(table, code, &AnalysisCodeInfo::code);
  return found == std::end(table) ? std::end(table)[-1] : *found;
}

std::string_view to_string(AnalysisCode code) noexcept {
  return info(code).name;
}

std::optional<AnalysisCode> parse_analysis_code(std::string_view name) noexcept {
  const auto* found = std::ranges::find(table, name, &AnalysisCodeInfo::name);
  return found == std::end(table) ? std::nullopt : std::optional(found->code);
}

}  // namespace topology
