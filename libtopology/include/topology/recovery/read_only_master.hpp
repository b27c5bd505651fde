// Lets a master take writes that answers and is read-only.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <concepts>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "topology/mysql/change.hpp"
#include "topology/recovery/master_recovery.hpp"

namespace topology::recovery {

struct ReadOnlyMaster {
  std::string uid;  // of this recovery, made by the caller; unique
  InstanceKey key;
  std::vector<InstanceKey> replicas;       // of whom one may have been promoted since the master was looked at
  std::string evidence;                    // for the journal
  std::vector<JournalEntry> journal = {};  // see MasterFailure::journal
  // The most that it was seen to have, on MariaDB its @@gtid_binlog_state. It is not opened with less.
  TransactionSet last_seen = {};
  std::optional<ServerIdentity> identity = std::nullopt;  // no other server at its address is opened
  // It has been watched since it took writes, so last_seen has its whole history and the replicas' extras are errant.
  bool was_seen_writable = false;
  // The role that it had before its restart, which is restored before it takes writes. Without rules.needs_proof,
  // that needs enough replicas that can acknowledge.
  std::optional<mysql::SemiSyncSource> semi_sync = std::nullopt;
  DurabilityRules rules = {};
  CommitHolders holders = {};  // as on record, with rules.needs_proof
  std::string doubt = {};      // why another server may have replaced it unseen; "" if nothing suggests that
};

// For a master that has restarted with read_only in its option file, as it should have: nobody else opens it then. The
// master is its own successor in the report. Nothing is changed when it takes writes already, when it replicates, or
// when one of its replicas takes writes and replicates from nobody any more. A replica that does not answer is no
// obstacle. Terms as recover_master(); the witness is not asked.
[[nodiscard]] boost::asio::awaitable<RecoveryReport> open_master(ReadOnlyMaster master, RecoveryOptions options,
                                                                 Ports ports);

}  // namespace topology::recovery
