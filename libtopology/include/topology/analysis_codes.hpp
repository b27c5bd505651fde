// The table of everything that can be wrong with a topology, in the codes of the legacy interface.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "topology/analysis_facts.hpp"

namespace topology {

// What is wrong with one instance. "Dead" means that the orchestrator cannot reach it and nobody else seems to either;
// "unreachable", that something speaks for its being alive.
enum class AnalysisCode {
  no_problem,
  dead_master_without_replicas,
  dead_master,
  dead_master_and_replicas,
  dead_master_and_some_replicas,
  unreachable_master_with_lagging_replicas,
  unreachable_master,
  locked_semi_sync_master,
  locked_semi_sync_master_hypothesis,
  master_with_too_many_semi_sync_replicas,
  non_writeable_master,
  master_single_replica_not_replicating,
  master_single_replica_dead,
  all_master_replicas_not_replicating,
  all_master_replicas_not_replicating_or_dead,
  dead_co_master,
  dead_co_master_and_some_replicas,
  unreachable_co_master,
  all_co_master_replicas_not_replicating,
  dead_intermediate_master_with_single_replica_failing_to_connect,
  dead_intermediate_master_with_single_replica,
  dead_intermediate_master,
  dead_intermediate_master_and_some_replicas,
  dead_intermediate_master_and_replicas,
  unreachable_intermediate_master_with_lagging_replicas,
  unreachable_intermediate_master,
  all_intermediate_master_replicas_failing_to_connect_or_dead,
  all_intermediate_master_replicas_not_replicating,
  binlog_server_failing_to_connect_to_master,
  first_tier_replica_failing_to_connect_to_master,
  dead_replication_group_member_with_replicas,
  master_cannot_commit,
};

// What would make a failover of a well topology difficult. An instance may have several, beside its code.
enum class StructureWarning {
  no_logging_replicas,
  no_failover_support,
  statement_and_mixed_logging_replicas,
  statement_and_row_logging_replicas,
  mixed_and_row_logging_replicas,
  multiple_major_versions_logging_replicas,
  different_gtid_modes,
  errant_gtid,
  no_writeable_master,
  not_enough_valid_semi_sync_replicas,
  rival_master,
  semi_sync_lowered,
};

// What a finding starts.
enum class RecoveryKind {
  none,            // neither registered as a detection nor announced to hooks
  detection_only,  // registered and announced; nothing is changed
  master,
  co_master,
  intermediate_master,
  group_member,
  locked_semi_sync_master,
  too_many_semi_sync_replicas,
  non_writeable_master,
};

enum class Severity {
  none,
  notice,    // worth knowing
  warning,   // replication or redundancy suffers
  critical,  // a source is lost, or writes are blocked
};

// One row of the table.
struct AnalysisCodeInfo {
  AnalysisCode code;
  std::string_view name;         // the legacy text, "DeadMaster"
  std::string_view description;  // for people and hooks ({failureDescription})
  std::string_view condition;    // what matches() asks, in words
  bool (*matches)(const AnalysisFacts&);
  RecoveryKind recovery;
  Severity severity;
  bool is_excused_by_replicas = false;  // nothing is done when all replicas are downtimed
};

struct StructureWarningInfo {
  StructureWarning warning;
  std::string_view name;  // the legacy text, "NoLoggingReplicasStructureWarning"
  std::string_view description;
  std::string_view condition;
  bool (*matches)(const AnalysisFacts&);
};

// In the order in which conditions are tried: the first match is the code. The last row is NoProblem, which always
// matches.
[[nodiscard]] std::span<const AnalysisCodeInfo> analysis_codes() noexcept;
// All that match are reported, in this order.
[[nodiscard]] std::span<const StructureWarningInfo> structure_warnings() noexcept;

[[nodiscard]] const AnalysisCodeInfo& info(AnalysisCode code) noexcept;
[[nodiscard]] const StructureWarningInfo& info(StructureWarning warning) noexcept;
// The legacy texts.
[[nodiscard]] std::string_view to_string(AnalysisCode code) noexcept;
[[nodiscard]] std::string_view to_string(StructureWarning warning) noexcept;
[[nodiscard]] std::optional<AnalysisCode> parse_analysis_code(std::string_view name) noexcept;

// True when a recovery of this kind changes servers.
[[nodiscard]] bool is_actionable(RecoveryKind kind) noexcept;
// "dead master recovery", "none" …, for people.
[[nodiscard]] std::string_view to_string(RecoveryKind kind) noexcept;
[[nodiscard]] std::string_view to_string(Severity severity) noexcept;

}  // namespace topology
