// What a watch on a master is told, and what it keeps of the master while it answers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "topology/check_status.hpp"
#include "topology/instance_key.hpp"
#include "topology/semi_sync.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

// A master or intermediate master, and the replicas that can say whether they still receive from it.
struct WatchedMaster {
  InstanceKey key;
  std::vector<InstanceKey> replicas{};  // direct ones
  // @@server_id. Replicas may know their source by another name than this key; the number tells that it is the same
  // server. 0: learned from the master itself when it answers.
  std::uint32_t server_id = 0;
  std::chrono::milliseconds patience{0};  // MasterFailoverPatienceMilliseconds of its cluster
  bool is_intermediate = false;
  // PreferConsistencyClusterFilters: silence is no proof of death while it may still acknowledge commits.
  bool prefers_consistency = false;
  std::vector<InstanceKey> semi_sync_replicas{};  // those of the replicas that have semi-sync enabled
  // Its cluster has Durability::wait, so other voters are told that it is lost while no replica acknowledges.
  bool needs_acknowledgements = false;
  // Further names by which replicas know it. A replica that has not connected to it yet does not show its server_id.
  std::vector<InstanceKey> other_names{};

  friend bool operator==(const WatchedMaster&, const WatchedMaster&) = default;
};

// What the latest answered ping read. A recovery compares its candidates with it.
struct MasterLastSeen {
  SystemTime at{};
  std::uint32_t server_id = 0;
  bool read_only = false;
  std::string gtid{};               // MySQL: @@gtid_executed; MariaDB: @@gtid_current_pos
  std::string gtid_binlog_state{};  // MariaDB: @@gtid_binlog_state
  SemiSync semi_sync{};

  // What a recovery's certificate needs beyond that. Sessions and acknowledgements were read before the transactions.
  // It waits also while it has fewer semi-sync replicas than it waits for (rpl_semi_sync_*_wait_no_*).
  bool waits_without_replicas = false;
  bool orders_commits = false;  // commits in the order of the binary log: MariaDB, or @@binlog_order_commits
  // Sessions that wait for an acknowledgement (Rpl_semi_sync_*_wait_sessions); nothing while semi-sync is off.
  std::optional<std::uint32_t> waiting_sessions{};
  std::uint64_t acknowledged = 0;  // commits that semi-sync replicas have acknowledged (Rpl_semi_sync_*_yes_tx)
  std::chrono::milliseconds unacknowledged_for{0};  // how long commits have waited without any acknowledgement
  bool precedes_shutdown = false;                   // the next ping failed with ER_SERVER_SHUTDOWN
  std::uint64_t flushed_lsn = 0;                    // MariaDB with semi-sync: Innodb_lsn_flushed

  friend bool operator==(const MasterLastSeen&, const MasterLastSeen&) = default;
};

// How a master was during its last seconds.
struct MasterPings {
  std::vector<MasterLastSeen> answered{};  // of about ten seconds, the oldest first
  // Direct replicas that were connected to it when they were last looked at before it was lost.
  std::vector<InstanceKey> receivers{};
  // What it had at one ping and no longer had at a later one, as after a power failure. It may have used these GTIDs
  // again since.
  TransactionSet lost_commits{};
  // Direct replicas that have not answered the detector during the present suspicion.
  std::vector<InstanceKey> silent_replicas{};
  // Since the last ping, this program has been suspended, or cut off from the master and all its replicas, for long
  // enough that the master may have restarted and taken writes.
  bool has_missed_failure = false;
};

}  // namespace topology
