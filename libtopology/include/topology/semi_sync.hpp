// A server's settings and state of semi-synchronous replication, as a source and as a replica.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace topology {

struct SemiSync {
  bool available = false;
  bool master_plugin_new_words = false;   // rpl_semi_sync_source_*
  bool replica_plugin_new_words = false;  // rpl_semi_sync_replica_*
  bool master_enabled = false;
  bool replica_enabled = false;
  std::chrono::milliseconds master_timeout{0};
  std::uint32_t master_wait_for_replica_count = 0;
  std::string wait_point;  // AFTER_SYNC or AFTER_COMMIT
  bool master_status = false;
  std::uint32_t master_clients = 0;
  bool replica_status = false;
  std::uint64_t master_no_transactions = 0;  // commits that were not acknowledged (Rpl_semi_sync_*_no_tx)
  std::uint32_t priority = 0;                // DetectSemiSyncEnforcedQuery
  std::uint64_t master_off_times = 0;        // Rpl_semi_sync_*_no_times

  // Rises whenever a master may have acknowledged a commit that no replica has, even if its status is ON before and
  // after: when semi-sync is turned off and on, and on MariaDB when a waiting commit is killed. A restart or FLUSH
  // STATUS resets it (all tried on MariaDB 10.11 and MySQL 8.4).
  [[nodiscard]] std::uint64_t bypass_count() const noexcept { return master_no_transactions + master_off_times; }

  friend bool operator==(const SemiSync&, const SemiSync&) = default;
};

}  // namespace topology
