// Keys of failure detection, recovery and hooks.
#include <fmt/format.h>

#include <boost/json.hpp>

#include "configuration/field.hpp"

namespace orchestrator {

template <>
struct Codec<ClusterDurations> {
  using Milliseconds = Codec<std::chrono::milliseconds>;
  static constexpr std::string_view type = "object: regular expression → integer";
  static constexpr Limits limits = Milliseconds::limits;

  static std::string read(const boost::json::value& value, const Limits& allowed, ClusterDurations& target) {
    const auto* object = value.if_object();
    if (object == nullptr) return "expected an object of regular expression and integer";
    ClusterDurations durations;
    for (const auto& [text, number] : *object) {
      std::optional<Pattern> pattern;
      std::chrono::milliseconds duration{0};
      auto problem = Codec<std::optional<Pattern>>::read(boost::json::value(text), {}, pattern);
      if (!problem.empty()) return problem;
      if (!pattern) return "an empty regular expression";
      problem = Milliseconds::read(number, allowed, duration);
      if (!problem.empty()) return fmt::format("\"{}\": {}", pattern->text(), problem);
      durations.emplace_back(std::move(*pattern), duration);
    }
    target = std::move(durations);
    return {};
  }
  static void print(const ClusterDurations& values, std::string& json) {
    boost::json::object object;
    for (const auto& [pattern, duration] : values) object[pattern.text()] = duration.count();
    json += boost::json::serialize(object);
  }
};

namespace key_table {
namespace {

template <auto M>
constexpr Key recovery(std::string_view name, std::string_view meaning) {
  return Key{name, field<&Configuration::recovery, M>, meaning};
}
using R = RecoverySettings;
constexpr std::int64_t one_minute = 60'000;  // in milliseconds
constexpr std::int64_t one_hour = 60 * one_minute;
constexpr Key recovery_keys[] = {
    recovery<&R::master_ping_interval>("MasterPingIntervalMilliseconds", "Interval between the pings of a master.")
        .range(10, one_minute),
    recovery<&R::master_ping_timeout>("MasterPingTimeoutMilliseconds",
                                      "How long a master may take to answer before it is suspected.")
        .range(10, one_minute),
    recovery<&R::master_failover_patience>(
        "MasterFailoverPatienceMilliseconds",
        "How long a master must be down before it is replaced; 0 replaces it as soon as the failure is certain.")
        .range(0, one_hour),
    recovery<&R::cluster_master_failover_patience>("MasterFailoverPatienceMillisecondsByCluster",
                                                   "The same by cluster name or alias; the first match counts.")
        .range(0, one_hour),
    recovery<&R::max_lost_transactions>(
        "MaxLostTransactions",
        "How many of a dead master's known transactions the successor may lack in an automatic failover. "
        "If it is not set: 1,000, and none that a node saw more than a second before the failure, unless Durability is "
        "lose."),
    recovery<&R::reduce_analysis_count>("ReduceReplicationAnalysisCount", "Not needed: the analysis runs in memory.")
        .without_effect(),
    recovery<&R::detection_block>("FailureDetectionPeriodBlockMinutes",
                                  "How long a detected failure stays active. Meanwhile, another failure of the server "
                                  "is listed, but runs no OnFailureDetectionProcesses."),
    recovery<&R::recovery_block_minutes>("RecoveryPeriodBlockMinutes",
                                         "RecoveryPeriodBlockSeconds in minutes, used when that key is absent."),
    recovery<&R::recovery_block>("RecoveryPeriodBlockSeconds",
                                 "How long a recovery blocks the next automatic one in its cluster. Unless the key is "
                                 "set, a lossless recovery under wait or lose usually stops blocking earlier."),
    recovery<&R::ignore_hostname_filters>("RecoveryIgnoreHostnameFilters", "Hosts that are never analyzed."),
    recovery<&R::master_cluster_filters>("RecoverMasterClusterFilters",
                                         "Clusters whose master is recovered automatically. A filter is a name, a "
                                         "pattern, an alias, alias=TEXT, alias~=PATTERN or *."),
    recovery<&R::intermediate_master_cluster_filters>("RecoverIntermediateMasterClusterFilters",
                                                      "The same for intermediate masters and group members."),
    recovery<&R::prefer_consistency_cluster_filters>(
        "PreferConsistencyClusterFilters",
        "Clusters whose silent master is not replaced automatically while it may still commit. Without this key, "
        "those are the clusters without a Durability; [] accepts a second writer in all of them."),
    recovery<&R::rebuild_save_directory>(
        "RebuildSaveDirectory",
        "Where the leader saves the transactions that a rebuild destroys, as binary "
        "log files. A relative path starts at the working directory. If it is empty, they are not saved."),
    recovery<&R::stuck_master_cluster_filters>("RecoverStuckMasterClusterFilters",
                                               "Clusters, among those of RecoverMasterClusterFilters, whose master is "
                                               "fenced and replaced when it answers but cannot commit."),
    recovery<&R::stuck_master_timeout>("RecoverStuckMasterSeconds",
                                       "How long commits must have stalled before the master is replaced.")
        .range(3, 86'400),
    recovery<&R::repair_drift_cluster_filters>("RepairDriftClusterFilters",
                                               "Clusters in which writable replicas are made read-only, and receivers "
                                               "that have stopped retrying are started."),
    recovery<&R::observe_only>(
        "ObserveOnly",
        "For a trial beside another tool: change no server, run no hook and publish nothing. Each "
        "failure is audited with the successor that would have been chosen."),
    recovery<&R::stream_keep>("StreamKeepHours",
                              "How long a rebuilt server ranks last among equal successors, because readers may need "
                              "its deleted binary logs."),
    recovery<&R::restore_settings>("RestoreSettingsAfterRecovery",
                                   "Restore the semi-sync settings that a recovery or restart has lowered, and enable "
                                   "the old master's scheduled events on its successor."),
    recovery<&R::detection_hooks_can_veto>(
        "FailureDetectionHooksCanVeto",
        "A failing command of OnFailureDetectionProcesses prevents the recovery, and runs again at each attempt."),
    recovery<&R::recover_non_writeable_master>(
        "RecoverNonWriteableMaster", "Make a read-only master writable: at once after its restart, else after 3 s."),
    recovery<&R::co_master_must_promote_other_co_master>("CoMasterRecoveryMustPromoteOtherCoMaster",
                                                         "Replace a dead co-master only with its partner."),
    recovery<&R::detach_lost_replicas>("DetachLostSlavesAfterMasterFailover",
                                       "Another name of DetachLostReplicasAfterMasterFailover.")
        .same_as("DetachLostReplicasAfterMasterFailover"),
    recovery<&R::detach_lost_replicas>(
        "DetachLostReplicasAfterMasterFailover",
        "Set the source of lost replicas to //HOST, so that they do not follow the old master when it returns."),
    recovery<&R::apply_mysql_promotion>("ApplyMySQLPromotionAfterMasterFailover",
                                        "Reset replication and read_only of the promoted server."),
    recovery<&R::prevent_cross_data_center>("PreventCrossDataCenterMasterFailover",
                                            "Promote only in the data center of the lost master."),
    recovery<&R::prevent_cross_region>("PreventCrossRegionMasterFailover",
                                       "Promote only in the region of the lost master."),
    recovery<&R::lost_instances_downtime>("MasterFailoverLostInstancesDowntimeMinutes",
                                          "Downtime of instances that a recovery lost; 0 is a year."),
    recovery<&R::detach_replica_master_host>("MasterFailoverDetachSlaveMasterHost",
                                             "Another name of MasterFailoverDetachReplicaMasterHost.")
        .same_as("MasterFailoverDetachReplicaMasterHost"),
    recovery<&R::detach_replica_master_host>("MasterFailoverDetachReplicaMasterHost",
                                             "Detach the promoted server from its old master."),
    recovery<&R::fail_promotion_on_lag>("FailMasterPromotionOnLagMinutes",
                                        "Lag above which a replica is not promoted; needs ReplicationLagQuery."),
    recovery<&R::fail_promotion_if_sql_thread_behind>(
        "FailMasterPromotionIfSQLThreadNotUpToDate",
        "Do not promote a replica that needs more than five seconds to apply its relay log."),
    recovery<&R::delay_promotion_if_sql_thread_behind>(
        "DelayMasterPromotionIfSQLThreadNotUpToDate",
        "Wait an hour instead of a minute for an applier that makes no progress."),
    recovery<&R::postpone_replica_recovery_on_lag>("PostponeSlaveRecoveryOnLagMinutes",
                                                   "Another name of PostponeReplicaRecoveryOnLagMinutes.")
        .same_as("PostponeReplicaRecoveryOnLagMinutes")
        .without_effect(),
    recovery<&R::postpone_replica_recovery_on_lag>("PostponeReplicaRecoveryOnLagMinutes",
                                                   "Not needed: all replicas are moved once the new master takes "
                                                   "writes, and none holds up another.")
        .without_effect(),
    recovery<&R::promotion_ignore_hostname_filters>("PromotionIgnoreHostnameFilters", "Hosts never promoted."),
    recovery<&R::enforce_exact_semi_sync_replicas>("EnforceExactSemiSyncReplicas",
                                                   "Keep exactly as many semi-sync replicas as the master waits for."),
    recovery<&R::recover_locked_semi_sync_master>("RecoverLockedSemiSyncMaster",
                                                  "Enable semi-sync on more replicas when a master has too few."),
    recovery<&R::reasonable_locked_semi_sync_master>(
        "ReasonableLockedSemiSyncMasterSeconds",
        "Time a master may wait for acknowledgements; 0 is ReasonableReplicationLagSeconds."),
    recovery<&R::auto_rejoin_deposed_master>("AutoRejoinDeposedMaster",
                                             "Make an old master or a lost replica that comes back a replica of the "
                                             "new master, if it has no transactions of its own."),
    recovery<&R::max_automatic_recoveries>(
        "MaxAutomaticRecoveries",
        "How many automatic recoveries may start within MaxAutomaticRecoveriesSeconds; 0 is no limit. If not set, the "
        "limit is 20, and counts only failures whose sole evidence is one node's timeouts."),
    recovery<&R::max_automatic_recoveries_period>("MaxAutomaticRecoveriesSeconds",
                                                  "The period of MaxAutomaticRecoveries.")
        .range(1, 86'400),
    recovery<&R::expect_failure_analysis_consensus>(
        "ExpectFailureAnalysisConcensus",
        "Not needed: the Go program ignored it too, and the other voters are always asked.")
        .without_effect(),
};

template <auto M>
constexpr Key hook(std::string_view name, std::string_view meaning) {
  return Key{name, field<&Configuration::hooks, M>, meaning};
}
template <auto M>
constexpr Key limit(std::string_view name) {
  return hook<M>(name, "Timeout of each command of the named list; by default HookTimeoutSeconds.");
}
using H = HookSettings;
constexpr Key hook_section_keys[] = {
    hook<&H::shell>("ProcessesShellCommand", "POSIX shell that runs the commands, such as sh, bash or dash."),
    hook<&H::timeout>("HookTimeoutSeconds", "Default timeout of each hook command; 0 is no limit."),
    hook<&H::on_failure_detection>(
        "OnFailureDetectionProcesses",
        "Run when a failure was detected; a failing one ends the recovery only with FailureDetectionHooksCanVeto."),
    hook<&H::pre_graceful_takeover>("PreGracefulTakeoverProcesses", "Run before a switchover; a failing one ends it."),
    hook<&H::pre_failover>("PreFailoverProcesses", "Run before a recovery; a failing one ends it."),
    hook<&H::pre_takeover_window>("PreTakeoverWindowProcesses",
                                  "Run just before a switchover makes the master read-only; a failing one ends it."),
    hook<&H::post_takeover_window>("PostTakeoverWindowProcesses",
                                   "Run when the new master takes writes, or the old one does again."),
    hook<&H::post_master_failover>("PostMasterFailoverProcesses", "Run after a master was recovered."),
    hook<&H::post_intermediate_master_failover>("PostIntermediateMasterFailoverProcesses",
                                                "Run after an intermediate master or group member was recovered."),
    hook<&H::post_failover>("PostFailoverProcesses", "Run after any successful recovery."),
    hook<&H::post_unsuccessful_failover>("PostUnsuccessfulFailoverProcesses", "Run after a failed recovery."),
    hook<&H::post_graceful_takeover>("PostGracefulTakeoverProcesses", "Run after a switchover."),
    hook<&H::post_unsuccessful_takeover>("PostUnsuccessfulGracefulTakeoverProcesses",
                                         "Run when a switchover fails after its checks and before a promotion."),
    hook<&H::post_take_master>("PostTakeMasterProcesses", "Run after a replica and its master changed places."),
    hook<&H::rebuild>("RebuildProcesses",
                      "Run by rebuild instead of CLONE: replace the data of {failedHost} with a copy of "
                      "{successorHost}, and start it read-only."),
    limit<&H::on_failure_detection_timeout>("OnFailureDetectionProcessesTimeoutSeconds"),
    limit<&H::pre_graceful_takeover_timeout>("PreGracefulTakeoverProcessesTimeoutSeconds"),
    limit<&H::pre_failover_timeout>("PreFailoverProcessesTimeoutSeconds"),
    limit<&H::pre_takeover_window_timeout>("PreTakeoverWindowProcessesTimeoutSeconds"),
    limit<&H::post_takeover_window_timeout>("PostTakeoverWindowProcessesTimeoutSeconds"),
    limit<&H::post_master_failover_timeout>("PostMasterFailoverProcessesTimeoutSeconds"),
    limit<&H::post_intermediate_master_failover_timeout>("PostIntermediateMasterFailoverProcessesTimeoutSeconds"),
    limit<&H::post_failover_timeout>("PostFailoverProcessesTimeoutSeconds"),
    limit<&H::post_unsuccessful_failover_timeout>("PostUnsuccessfulFailoverProcessesTimeoutSeconds"),
    limit<&H::post_graceful_takeover_timeout>("PostGracefulTakeoverProcessesTimeoutSeconds"),
    limit<&H::post_unsuccessful_takeover_timeout>("PostUnsuccessfulGracefulTakeoverProcessesTimeoutSeconds"),
    limit<&H::post_take_master_timeout>("PostTakeMasterProcessesTimeoutSeconds"),
    hook<&H::rebuild_timeout>("RebuildProcessesTimeoutSeconds",
                              "How long each command of RebuildProcesses may take; 0 is no limit."),
    hook<&H::rebuild_check>("RebuildCheckProcesses",
                            "Run before a rebuild, in its dry run, and before health suggests one: fail if "
                            "RebuildProcesses would, and change nothing."),
    hook<&H::rebuild_check_timeout>("RebuildCheckProcessesTimeoutSeconds",
                                    "How long each command of RebuildCheckProcesses may take; 0 is no limit."),
    hook<&H::rescue>("RescueProcesses",
                     "Run before a promotion when the dead master's host is up: serve its binary logs from a donor, "
                     "and print the donor's host:port."),
    hook<&H::rescue_timeout>("RescueProcessesTimeoutSeconds",
                             "How long these commands and the replication from the donor may take together.")
        .range(1, 3600),
    hook<&H::publish_master>("PublishMasterProcesses",
                             "Run until they succeed when a cluster's master changes, after an election, and every "
                             "minute: move an address, update a name or tell a proxy."),
    hook<&H::publish_stream>("PublishStreamProcesses",
                             "Like PublishMasterProcesses, for the replica from which the binary log is to be read."),
    hook<&H::publish_master_timeout>("PublishMasterProcessesTimeoutSeconds",
                                     "How long each of these commands may take.")
        .range(1, 3600)
        .restart(),
    hook<&H::on_problem>("OnProblemProcesses",
                         "Run when a cluster's problems change and stay changed, and when it has recovered."),
    hook<&H::on_problem_timeout>("OnProblemProcessesTimeoutSeconds", "How long each of these commands may take.")
        .range(1, 3600),
    hook<&H::on_problem_after>("OnProblemAfterSeconds", "How long such a change must last before they run.")
        .range(0, 86'400),
};

}  // namespace

std::vector<Section> recovery_sections() {
  return {{"Detection and recovery", recovery_keys}, {"Hooks", hook_section_keys}};
}

}  // namespace key_table
}  // namespace orchestrator
