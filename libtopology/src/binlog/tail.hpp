// The tail of a server's binary logs: all that it has logged from its first extra transaction on.
#pragma once

#include <set>

#include "binlog/rows.hpp"

namespace topology::binlog {

// What a server has in common with its master.
struct SharedHistory {
  TransactionSet transactions{};
  MariadbGtidPosition master_state{};  // gtid_binlog_state
  // A shared transaction that follows an extra one is undone too, and comes from the master again. That happens when
  // the channel from an outside source starts with an old master.
  bool is_repeatable = false;

  // False also for a tagged or anonymous transaction, which is not identified.
  [[nodiscard]] bool lacks(const Event& gtid) const;
};

struct TableChanges {
  std::size_t column_count = 0;
  // Changes that may have caused foreign key actions, which are not logged.
  bool has_deletes = false;
  std::set<std::size_t> updated_columns{};
};

struct Tail {
  std::uint64_t transactions = 0;
  TransactionSet gtids{};  // MariaDB: the last one of each server in each domain
  std::vector<RowChange> changes{};
  std::map<TableName, TableChanges> tables{};
  std::size_t bytes = 0;  // the sum of inverse_size()
  // After images count +1 and before images -1; zeros are left out. Empty if the changes cancel each other.
  std::map<std::pair<TableName, std::string>, std::int64_t> balance{};
  std::string format_description{};  // of the newest file
  bool has_crashed = false;          // since the last shared transaction that was read
  // MariaDB.
  MariadbGtidPosition state_before{};
  std::map<std::uint32_t, std::uint64_t> first_sequences{};  // by domain
};

// Computes the table's part of Tail::balance again, without these columns.
void leave_out_of_balance(Tail& tail, const TableName& table, const std::set<std::size_t>& columns);

inline constexpr std::size_t most_tail_bytes = std::size_t{64} << 20U;

// Collects the tail from the events of consecutive files. It accepts only complete transactions of row changes, up to
// most_rows and most_tail_bytes, and stops at anything else.
class TailReader {
 public:
  enum class Content { extra_transactions, with_undo };  // the undo needs as much room again

  TailReader(SharedHistory shared, Decompress decompress, Content content = Content::extra_transactions);

  void take(std::string_view bytes);
  // Errors: Errc::unsupported, with the reason why the tail cannot be undone.
  [[nodiscard]] Result<Tail> finish() &&;

 private:
  void begin_file(const Event& description);
  void take_shared(const Event& event);
  void begin_transaction(const Event& event);
  void take_payload(const Event& event);
  void take_content(const Event& event);
  void take_statement(std::string_view statement);
  void add(RowChange change);
  void check_finished();
  void refuse(std::string reason);

  SharedHistory shared_;
  std::size_t room_;  // in multiples of the limits
  Decompress decompress_;
  Tail tail_;
  TableMaps maps_;                                    // of the open transaction
  std::map<std::uint32_t, MariadbGtid> last_shared_;  // by domain
  std::string refusal_;
  bool has_checksums_ = false;
  bool is_file_open_ = false;
  bool is_in_transaction_ = false;
};

// Whether a server has logged this itself, at the first use of a MEMORY table after its start (MySQL Reference Manual,
// "Replication and MEMORY Tables").
[[nodiscard]] bool empties_memory_table(std::string_view statement);

}  // namespace topology::binlog
