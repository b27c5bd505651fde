// What the conditions of the analysis table ask about one instance and its direct replicas.
#pragma once

#include <cstdint>
#include <optional>

namespace topology {

// Whether an instance can be reached, by everything that is known.
enum class Reachability {
  answers,      // its last check is valid, or the failure detector has just reached it
  unreachable,  // not for us, but something speaks for its being alive: a replica receives from it, it refused with an
                // error number of its own, or the failure detector has not judged it dead
  lost,         // nobody seems to reach it, or the failure detector has judged it dead
};

// Computed once for an instance. The counts are those of the legacy interface: of direct replicas on any
// channel; "valid" replicas are those whose own last check is valid.
struct AnalysisFacts {
  Reachability reachability = Reachability::answers;
  // Lost, and somebody else has said so: a reachable replica that tries to connect, or the failure detector. Replicas
  // whose IO thread is stopped say nothing.
  bool is_loss_confirmed = false;
  bool last_check_partial_success = false;
  bool was_measured = true;  // false: known by name only, so its role is a guess
  bool is_master = false;    // has no source, or is writable and has no known one; in a group: is the primary
  bool is_co_master = false;
  bool is_cluster_master = false;  // the one that the cluster is named after
  bool is_group_member = false;    // of a replication group that it has joined
  bool is_binlog_server = false;
  bool is_read_only = false;
  bool is_failing_to_connect_to_master = false;
  std::uint32_t replication_depth = 0;

  std::uint32_t count_replicas = 0;
  std::uint32_t count_valid_replicas = 0;
  std::uint32_t count_valid_replicating_replicas = 0;  // both threads run
  std::uint32_t count_valid_receiving_replicas = 0;    // the IO thread runs, whatever the SQL thread does
  std::uint32_t count_replicas_failing_to_connect_to_master = 0;
  std::uint32_t count_replicas_refused_by_master = 0;  // of those: the master answered, with an error number
  std::uint32_t count_lagging_replicas = 0;
  std::uint32_t count_delayed_replicas = 0;
  std::uint32_t count_downtimed_replicas = 0;

  // All valid replicas can be moved by this means, and there is one.
  bool mysql_gtid_immediate_topology = false;
  bool mariadb_gtid_immediate_topology = false;
  bool binlog_server_immediate_topology = false;
  bool pseudo_gtid_immediate_topology = false;  // the instance itself has Pseudo-GTID

  // Replicas with log_bin and log_replica_updates, by binlog_format.
  std::uint32_t count_logging_replicas = 0;
  std::uint32_t count_statement_logging_replicas = 0;
  std::uint32_t count_mixed_logging_replicas = 0;
  std::uint32_t count_row_logging_replicas = 0;
  std::uint32_t count_major_versions_of_logging_replicas = 0;
  bool gtid_modes_differ = false;         // the instance's from a replica's
  bool has_errant_gtid_replicas = false;  // without the downtimed ones

  bool semi_sync_master_enabled = false;
  bool semi_sync_master_status = false;  // false: fallen back to asynchronous replication
  std::uint32_t semi_sync_master_wait_for_replica_count = 0;
  std::uint32_t semi_sync_master_clients = 0;
  std::uint32_t count_semi_sync_replicas = 0;
  bool has_rival_master = false;       // another server takes writes and could be taken for the master
  bool has_stale_coordinates = false;  // its binary log has not moved for the policy's time

  // The policy's, as far as codes depend on it.
  bool enforce_exact_semi_sync_replicas = false;
  bool recover_non_writeable_master = false;

  bool cannot_commit = false;            // see CommitStall
  bool is_blocked_by_semi_sync = false;  // that is the cause
  bool is_replaced_as_stuck = false;     // it has lasted so long that the policy replaces the master
  bool is_successor = false;             // of an old master that has not rejoined
  bool is_semi_sync_lowered = false;
  bool is_stuck_on_acknowledgements = false;     // see CommitStall::is_stuck
  std::optional<std::uint64_t> bytes_to_send{};  // see CommitStall
  bool is_reached_by_no_node = false;            // see Judgement

  // It is to be replaced, and might commit again at any moment.
  [[nodiscard]] bool must_be_fenced_first() const noexcept {
    return is_replaced_as_stuck && !is_stuck_on_acknowledgements;
  }

  // The legacy LastCheckValid, corrected by the failure detector.
  [[nodiscard]] bool last_check_valid() const noexcept { return reachability == Reachability::answers; }

  friend bool operator==(const AnalysisFacts&, const AnalysisFacts&) = default;
};

}  // namespace topology
