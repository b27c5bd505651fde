// Finds out from the events of a binary log whether errant transactions have changed rows.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "topology/detail/log_event.hpp"
#include "topology/server_version.hpp"
#include "topology/transaction_set.hpp"

namespace topology::recovery {

// The GTID of an event that begins a transaction, which is empty for an anonymous one; nothing for any other event.
[[nodiscard]] std::optional<TransactionSet> gtid_of(const mysql::LogEvent& event, Flavour flavour);
// The set in a Gtid_list or Previous_gtids event; nothing for any other event.
[[nodiscard]] std::optional<TransactionSet> logged_before(const mysql::LogEvent& event, Flavour flavour);

// Pure. An event that it does not know counts as a change.
class ErrantEvents {
 public:
  // `errant` is as recovery::errant_in() has it. What is `known`, as harmless or as the master's, is skipped.
  ErrantEvents(Flavour flavour, TransactionSet errant, TransactionSet known, std::set<std::string> local_tables);

  // Whether all the transactions to examine come after the beginning of a file that has these events first.
  [[nodiscard]] bool begin_after(std::span<const mysql::LogEvent> first_events) const;
  // Returns whether further events are needed.
  bool take(const mysql::LogEvent& event);

  [[nodiscard]] bool has_changed_data() const noexcept { return !changed_.empty(); }
  // "have changed the table app.orders (2 transactions, GTIDs up to 0-2-9; first: DELETE FROM orders WHERE id = ...)".
  // A statement is cut before its first value.
  [[nodiscard]] std::string describe_changes() const;
  [[nodiscard]] bool has_seen_all() const;
  // Whether all were found, and each is the statement with which a restarted server empties a MEMORY table.
  [[nodiscard]] bool only_empty_memory_tables() const;
  // The position of the last GTID event, from which a later examination can continue.
  [[nodiscard]] std::uint64_t position() const noexcept { return position_; }

 private:
  [[nodiscard]] bool includes_wanted(const TransactionSet& logged) const;
  void examine(const mysql::LogEvent& event);

  Flavour flavour_;
  TransactionSet errant_;
  TransactionSet known_;
  std::set<std::string> local_tables_;
  TransactionSet seen_;
  bool is_wanted_ = false;               // the present transaction
  std::set<std::string> changed_;        // tables; "" stands for any that a statement does not name
  std::vector<std::string> statements_;  // the first that have changed data
  std::string annotation_;               // the statement of the following row events
  std::uint64_t transactions_ = 0;
  std::uint64_t emptied_tables_ = 0;
  std::size_t events_since_change_ = 0;
  std::uint64_t position_ = 0;
};

}  // namespace topology::recovery
