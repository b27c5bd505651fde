// Finds out from a replica's binary log whether it has logged the transactions that follow a position.
#pragma once

#include <optional>
#include <set>

#include "topology/detail/log_event.hpp"
#include "topology/server_state.hpp"

namespace topology::supervisor {

// Pure. It reads only the first replicated transaction of each domain, which is the one that a skip or a crash removes.
class LogContinuity {
 public:
  // `applied` is the position of the applier, read before the log. `before` is an earlier position; without one, the
  // log is compared with the Gtid_list event that it begins with.
  LogContinuity(const ServerState& replica, TransactionSet applied, std::optional<TransactionSet> before);

  // Returns whether further events are needed.
  bool take(const mysql::LogEvent& event);
  // The position after which the log is complete; empty if it has neither a gap nor a repetition.
  [[nodiscard]] TransactionSet gap() const;

 private:
  void begin_after(const TransactionSet& position);
  void take_mariadb(const MariadbGtid& gtid);
  [[nodiscard]] std::uint64_t logged_before_start(const MariadbGtid& gtid) const;

  Flavour flavour_;
  std::uint32_t server_id_;
  TransactionSet applied_;
  std::optional<TransactionSet> before_;
  bool begins_with_file_;
  std::set<std::uint32_t> open_domains_;  // MariaDB: those whose first transaction is still to be read
  TransactionSet gap_;
};

}  // namespace topology::supervisor
