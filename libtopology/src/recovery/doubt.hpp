// Whether a server's rows can be taken for those that its GTIDs stand for. All functions are pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// The stored mark of a member. Only a rebuild or an operator removes it.
struct DataDoubt {
  // The numbers are stored.
  enum class Cause {
    crash,
    errant_transactions,
    restore,
    not_applied,  // it has the GTID of a transaction that it has skipped, filtered, or taken for another one
  };
  Cause cause = Cause::crash;
  std::string reason{};  // follows the server's name
  // The errant ones if they are known, its own in the old logs of a restore, or those that the master has reset.
  TransactionSet transactions{};

  [[nodiscard]] bool is_from_restart() const noexcept { return cause == Cause::crash || cause == Cause::restore; }
  // The master has lost GTIDs of the member while it was running, and has kept their rows.
  [[nodiscard]] bool is_from_reset() const { return cause == Cause::not_applied && !transactions.empty(); }
  friend bool operator==(const DataDoubt&, const DataDoubt&) = default;
};

// A process that does not flush each commit.
struct UnflushedProcess {
  std::chrono::sys_seconds started{};
  std::string first_log{};  // the binary log file in which it was first seen to write; "" if that is not known
  std::string setting{};    // "sync_binlog was not 1"; "" if that is not known
  bool keeps_rows = false;  // a crash can damage only its binary log
};

// What every operation asks before the server becomes a successor, a source or a donor. Follows the server's name; ""
// if there is no doubt.
[[nodiscard]] std::string doubt_about_data(const Contender& server);

// Whether each of the transactions is in the set. On MariaDB, GTIDs are compared for each server id.
[[nodiscard]] bool has_each(const TransactionSet& set, const TransactionSet& transactions);
// The union, with the last MariaDB GTID of each server id.
[[nodiscard]] TransactionSet with_each(const TransactionSet& set, const TransactionSet& transactions);

// The transactions of the server's own that the master has, and that the server lacks. Replication would not return
// them, because a replica skips events with its own server_id.
[[nodiscard]] TransactionSet own_missing(const ServerState& server, const ServerState& master);

// The transactions of a master. MariaDB does not know who wrote those that it has applied without logging them, so they
// count as those of `writer`, which may have been its master.
[[nodiscard]] TransactionSet history_of(const Instance& master, std::uint32_t writer);

// The latest writes to local tables count as harmless until they have been examined.
[[nodiscard]] bool are_harmless(const TransactionSet& errant, const Contender& server);

// Like doubt_about_data(), and also for its errant transactions. `replicas` are all those of the master.
[[nodiscard]] std::string doubt_about_successor(const Contender& server, const LostMaster& master,
                                                std::span<const Contender> replicas);

}  // namespace topology::recovery
