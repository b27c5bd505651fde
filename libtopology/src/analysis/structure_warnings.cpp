// The table of structure warnings, and the names of what findings start.
#include <algorithm>

#include "topology/analysis_codes.hpp"

namespace topology {
namespace {

using Warning = StructureWarning;
using Facts = AnalysisFacts;

constexpr StructureWarningInfo warning_table[] = {
    {Warning::no_logging_replicas, "NoLoggingReplicasStructureWarning",
     "No replica could take the master's place: none writes what it replicates to its own binary log",
     "master; several replicas; none has log_bin and log_replica_updates",
     [](const Facts& f) { return f.is_master && f.count_replicas > 1 && f.count_logging_replicas == 0; }},
    {Warning::no_failover_support, "NoFailoverSupportStructureWarning",
     "Replicas could not be moved to another source: no GTID, Pseudo-GTID or binlog servers",
     "master; several replicas; reachable ones do not all use GTID or relay logs, and there is no Pseudo-GTID",
     [](const Facts& f) {
       return f.is_master && f.count_replicas > 1 && !f.mysql_gtid_immediate_topology &&
              !f.mariadb_gtid_immediate_topology && !f.binlog_server_immediate_topology &&
              !f.pseudo_gtid_immediate_topology;
     }},
    {Warning::statement_and_mixed_logging_replicas, "StatementAndMixedLoggingReplicasStructureWarning",
     "Replicas log in the formats STATEMENT and MIXED", "master; replicas of both formats write binary logs",
     [](const Facts& f) {
       return f.is_master && f.count_statement_logging_replicas > 0 && f.count_mixed_logging_replicas > 0;
     }},
    {Warning::statement_and_row_logging_replicas, "StatementAndRowLoggingReplicasStructureWarning",
     "Replicas log in the formats STATEMENT and ROW", "master; replicas of both formats write binary logs",
     [](const Facts& f) {
       return f.is_master && f.count_statement_logging_replicas > 0 && f.count_row_logging_replicas > 0;
     }},
    {Warning::mixed_and_row_logging_replicas, "MixedAndRowLoggingReplicasStructureWarning",
     "Replicas log in the formats MIXED and ROW", "master; replicas of both formats write binary logs",
     [](const Facts& f) {
       return f.is_master && f.count_mixed_logging_replicas > 0 && f.count_row_logging_replicas > 0;
     }},
    {Warning::multiple_major_versions_logging_replicas, "MultipleMajorVersionsLoggingReplicasStructureWarning",
     "Replicas that could take the master's place are of different major versions",
     "master; replicas that write binary logs are of several major versions",
     [](const Facts& f) { return f.is_master && f.count_major_versions_of_logging_replicas > 1; }},
    {Warning::different_gtid_modes, "DifferentGTIDModesStructureWarning",
     "Instance and replicas have different settings of gtid_mode", "gtid_mode differs from that of a replica",
     [](const Facts& f) { return f.gtid_modes_differ; }},
    {Warning::errant_gtid, "ErrantGTIDStructureWarning", "Replicas have transactions that their master never had",
     "a replica has errant transactions and is not downtimed",
     [](const Facts& f) { return f.has_errant_gtid_replicas; }},
    {Warning::no_writeable_master, "NoWriteableMasterStructureWarning", "Master is read_only", "master; read_only",
     [](const Facts& f) { return f.is_master && f.is_read_only; }},
    {Warning::not_enough_valid_semi_sync_replicas, "NotEnoughValidSemiSyncReplicasStructureWarning",
     "Semi-sync master has fallen back to asynchronous replication for lack of semi-sync replicas",
     "master; semi-sync is enabled and off, with fewer clients than its wait count",
     [](const Facts& f) {
       return f.is_master && f.semi_sync_master_enabled && !f.semi_sync_master_status &&
              f.semi_sync_master_clients < f.semi_sync_master_wait_for_replica_count;
     }},
    {Warning::rival_master, "RivalMasterStructureWarning",
     "Another server takes writes and could be taken for the master",
     "master; a writable co-master, or a writable master of another cluster with a claim to the same alias",
     [](const Facts& f) { return f.has_rival_master; }},
    {Warning::semi_sync_lowered, "SemiSyncLoweredStructureWarning",
     "Semi-sync is weaker than before a recovery or restart",
     "master; its wait count, timeout or wait point is below the cluster's, and no operator has lowered it",
     [](const Facts& f) { return f.is_semi_sync_lowered; }},
};

}  // namespace

std::span<const StructureWarningInfo> structure_warnings() noexcept {
  return warning_table;
}

const StructureWarningInfo& info(StructureWarning warning) noexcept {
  const auto* found = std::ranges::find(warning_table, warning, &StructureWarningInfo::warning);
  return found == std::end(warning_table) ? *warning_table : *found;
}

std::string_view to_string(StructureWarning warning) noexcept {
  return info(warning).name;
}

bool is_actionable(RecoveryKind kind) noexcept {
  return kind != RecoveryKind::none && kind != RecoveryKind::detection_only;
}

std::string_view to_string(RecoveryKind kind) noexcept {
  switch (kind) {
    case RecoveryKind::none:
      return "nothing";
    case RecoveryKind::detection_only:
      return "detection only";
    case RecoveryKind::master:
      return "master recovery";
    case RecoveryKind::co_master:
      return "co-master recovery";
    case RecoveryKind::intermediate_master:
      return "intermediate master recovery";
    case RecoveryKind::group_member:
      return "group member recovery";
    case RecoveryKind::locked_semi_sync_master:
      return "enabling semi-sync replicas";
    case RecoveryKind::too_many_semi_sync_replicas:
      return "disabling semi-sync replicas";
    case RecoveryKind::non_writeable_master:
      return "making the master writeable";
  }
  return "";
}

std::string_view to_string(Severity severity) noexcept {
  switch (severity) {
    case Severity::none:
      return "none";
    case Severity::notice:
      return "notice";
    case Severity::warning:
      return "warning";
    case Severity::critical:
      return "critical";
  }
  return "";
}

}  // namespace topology
