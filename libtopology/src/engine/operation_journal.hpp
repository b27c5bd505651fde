// What must be done if an operation is interrupted now.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "recovery/write_term.hpp"
#include "topology/mysql/change.hpp"
#include "topology/operations/request.hpp"

namespace topology::operations {

struct JournaledServer {
  InstanceKey key{};
  std::optional<ServerIdentity> identity{};
  std::vector<std::uint64_t> sessions{};
  std::chrono::sys_seconds started{};  // the server; after a restart the session numbers belong to others
  // In order. Before a commit these are the inverses of its changes; after it, the changes that are left.
  mysql::Changes pending{};
  // The sources and delays that its channels had or were given. Any other value is an operator's.
  mysql::Changes expected{};
};

// A replica that an operator might make the master while the operation is interrupted.
struct JournaledPeer {
  InstanceKey key{};
  bool was_read_only = false;
  std::chrono::sys_seconds seen_at{};
};

// Journaled when the candidate is about to be made writable.
struct TakeoverPlan {
  InstanceKey candidate{};
  std::string channel{};  // on which the candidate replicated
  std::optional<ReplicationTls> tls{};
  bool by_gtid = true;
  std::vector<InstanceKey> siblings{};
  TransactionSet final_transactions{};  // of the old master
  BinlogCoordinates final_position{};
  BinlogCoordinates start_position{};  // of the candidate
  std::vector<mysql::ScheduledEvent> events{};
  // Semi-sync replicas that the candidate must have before its first write; 0 without semi-sync.
  std::uint32_t wait_count = 0;
  bool moves_scheduler = false;
  bool starts_old_master = false;
  bool keeps_ring = false;  // the two are co-masters, and stay so
  bool is_open = false;     // the candidate has been seen writable
  // What the old master can send of final_transactions: MariaDB's position may have a domain that is in no binary log.
  std::optional<TransactionSet> logged_transactions{};
  bool restores_semi_sync = false;  // the old master commits alone, and does so again after an undo
};

struct OperationJournal {
  Request request{};
  std::vector<JournaledServer> servers{};
  std::optional<TakeoverPlan> takeover{};
  std::vector<JournaledPeer> peers{};
  std::optional<recovery::WriteTerm> term{};  // of a call without a Supervisor
  bool has_committed = false;                 // a change remains even if the pending ones are made
};

// Passwords are left out.
[[nodiscard]] std::string encode(const OperationJournal& journal);
[[nodiscard]] Result<OperationJournal> decode_journal(std::string_view text);

}  // namespace topology::operations
