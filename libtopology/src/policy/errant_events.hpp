// Finds out from the events of a binary log whether errant transactions have changed rows.
#pragma once

#include <set>
#include <span>
#include <string>

#include "topology/detail/log_event.hpp"
#include "topology/server_version.hpp"
#include "topology/transaction_set.hpp"

namespace topology::supervisor {

// Pure. An event that it does not know counts as a change.
class ErrantEvents {
 public:
  // `errant` is as recovery::errant_in() has it. What is `known`, as harmless or as the master's, is skipped.
  ErrantEvents(Flavour flavour, TransactionSet errant, TransactionSet known, std::set<std::string> local_tables);

  // Whether all the transactions to examine come after the beginning of a file that has these events first.
  [[nodiscard]] bool begin_after(std::span<const mysql::LogEvent> first_events) const;
  // Returns whether further events are needed.
  bool take(const mysql::LogEvent& event);

  // "the table app.orders"; "" if no change was found.
  [[nodiscard]] const std::string& changed() const noexcept { return changed_; }
  [[nodiscard]] bool has_seen_all() const;
  // Of the last GTID event, from which a later examination can continue.
  [[nodiscard]] std::uint64_t position() const noexcept { return position_; }

 private:
  [[nodiscard]] bool includes_wanted(const TransactionSet& logged) const;
  [[nodiscard]] std::string change_by(const mysql::LogEvent& event) const;

  Flavour flavour_;
  TransactionSet errant_;
  TransactionSet known_;
  std::set<std::string> local_tables_;
  TransactionSet seen_;
  bool is_wanted_ = false;  // the present transaction
  std::string changed_;
  std::uint64_t position_ = 0;
};

}  // namespace topology::supervisor
