// Follows the transactions of a binary log, event by event.
#include "binlog/tail.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/predicate.hpp>

#include "core/format.hpp"

namespace topology::binlog {
namespace {

bool changes_nothing(Type type) {
  constexpr std::array types{Type::stop,          Type::rotate,    Type::rows_query,        Type::previous_gtids,
                             Type::annotate_rows, Type::gtid_list, Type::binlog_checkpoint, Type::start_encryption};
  return std::ranges::count(types, type) > 0;
}

void count_image(Tail& tail, const TableName& table, const std::string& image, int weight) {
  if (image.empty()) {
    return;
  }
  const auto entry = tail.balance.try_emplace({table, image}).first;
  entry->second += weight;
  if (entry->second == 0) {
    tail.balance.erase(entry);
  }
}

void note_parent_change(TableChanges& changes, const RowChange& change) {
  if (change.before.empty() || !change.checks_foreign_keys || change.logs_cascades) {
    return;
  }
  if (change.after.empty()) {
    changes.has_deletes = true;
  } else {
    const auto columns = changed_columns(change);
    changes.updated_columns.insert(columns.begin(), columns.end());
  }
}

// These are transactions of their own. MariaDB's ANALYZE before another statement runs that statement, so the word
// TABLE is required.
bool changes_no_rows(std::string_view statement) {
  constexpr auto starts = std::to_array<std::string_view>({"FLUSH ", "ANALYZE TABLE ", "ANALYZE TABLES "});
  return std::ranges::any_of(starts, [&](std::string_view start) { return boost::istarts_with(statement, start); });
}

}  // namespace

void leave_out_of_balance(Tail& tail, const TableName& table, const std::set<std::size_t>& columns) {
  std::erase_if(tail.balance, [&](const auto& entry) { return entry.first.first == table; });
  for (const auto& change : tail.changes) {
    const auto count = [&](const std::string& image, int weight) {
      count_image(tail, table, image.empty() ? image : without_columns(*change.table, image, columns), weight);
    };
    if (change.table->name == table) {
      count(change.before, -1);
      count(change.after, +1);
    }
  }
}

bool SharedHistory::lacks(const Event& gtid) const {
  if (!gtid.begins_transaction() || transactions.contains(gtid_of(gtid))) {
    return false;
  }
  if (gtid.type() != Type::mariadb_gtid) {
    return true;
  }
  auto with_it = master_state;
  with_it.add(mariadb_gtid_of(gtid));
  return with_it != master_state;
}

TailReader::TailReader(SharedHistory shared, Decompress decompress, Content content)
    : shared_(std::move(shared)),
      room_(content == Content::with_undo ? 2 : 1),
      decompress_([expand = std::move(decompress), limit = room_ * most_tail_bytes](
                      LogCompression compression, std::string_view data, std::size_t size) {
        return expand && size <= limit ? expand(compression, data, size) : std::nullopt;
      }) {}

void TailReader::take(std::string_view bytes) {
  const Event event{bytes, has_checksums_};
  if (!refusal_.empty() || event.is_artificial()) {
    return;
  }
  is_file_open_ = is_file_open_ && !event.closes_file();
  if (event.type() == Type::format_description) {
    begin_file(event);
  } else if (tail_.transactions == 0 && !shared_.lacks(event)) {
    take_shared(event);
  } else if (event.type() != Type::start_encryption &&
             !event.is_intact()) {  // the server edits that one as it sends it
    refuse("an event has a wrong length or checksum");
  } else if (event.begins_transaction()) {
    begin_transaction(event);
  } else if (event.type() == Type::transaction_payload) {
    take_payload(event);
  } else {
    take_content(event);
  }
}

Result<Tail> TailReader::finish() && {
  check_finished();
  for (const auto& [domain, last] : last_shared_) {
    if (tail_.state_before.domain(domain) != last) {
      refuse(format("the GTIDs of domain {} are out of order", domain));
    }
  }
  if (!refusal_.empty()) {
    return make_error(Errc::unsupported, refusal_);
  }
  return std::move(tail_);
}

void TailReader::begin_file(const Event& description) {
  check_finished();
  tail_.has_crashed = tail_.has_crashed || is_file_open_;
  tail_.format_description = description.bytes;
  has_checksums_ = announces_checksums(description);
  is_file_open_ = true;
}

void TailReader::take_shared(const Event& event) {
  const auto note = [this](const MariadbGtid& gtid) {
    tail_.state_before.add(gtid);
    last_shared_[gtid.domain] = gtid;
  };
  tail_.has_crashed = tail_.has_crashed && !event.begins_transaction();
  if (event.type() == Type::gtid_list) {
    tail_.state_before = {};
    last_shared_.clear();
    std::ranges::for_each(listed_gtids(event), note);
  } else if (event.type() == Type::mariadb_gtid) {
    note(mariadb_gtid_of(event));
  }
}

void TailReader::begin_transaction(const Event& event) {
  check_finished();
  if (!shared_.lacks(event) && (!shared_.is_repeatable || gtid_of(event).empty())) {
    refuse(format("a {} transaction follows an extra one", gtid_of(event).empty() ? "tagged or anonymous" : "shared"));
  } else if (event.type() == Type::mariadb_gtid) {
    const auto gtid = mariadb_gtid_of(event);
    auto state = tail_.gtids.mariadb() == nullptr ? MariadbGtidPosition() : *tail_.gtids.mariadb();
    state.add(gtid);
    tail_.gtids = TransactionSet(std::move(state));
    tail_.first_sequences.try_emplace(gtid.domain, gtid.sequence);
  } else {
    tail_.gtids = tail_.gtids.united(gtid_of(event));
  }
  ++tail_.transactions;
  is_in_transaction_ = true;
  maps_.clear();
}

void TailReader::take_payload(const Event& event) {
  const auto events = expand_payload(event, decompress_);
  if (!events) {
    refuse("a compressed transaction cannot be expanded");
    return;
  }
  for (std::string_view rest = *events; !rest.empty() && refusal_.empty();) {
    take_content(Event{take_event(rest)});
  }
}

void TailReader::take_content(const Event& event) {
  if (changes_nothing(event.type())) {
    return;
  }
  if (!is_in_transaction_) {
    refuse(format("an event of type {} belongs to no transaction", static_cast<int>(event.type())));
  } else if (event.type() == Type::xid) {
    is_in_transaction_ = false;
  } else if (event.type() == Type::query) {
    take_statement(statement_of(event));
  } else if (event.type() == Type::table_map) {
    if (const auto table = parse_table_map(event)) {
      maps_[table->id] = std::make_shared<const TableMap>(*table);
    } else {
      refuse(table.error().context);
    }
  } else if (auto changes = parse_rows(event, maps_, decompress_)) {
    for (auto& change : *changes) {
      add(std::move(change));
    }
  } else {
    refuse(changes.error().context);
  }
}

// A refused statement is not quoted: it may hold a secret.
void TailReader::take_statement(std::string_view statement) {
  if (statement == "COMMIT" || changes_no_rows(statement)) {
    is_in_transaction_ = false;
  } else if (statement != "BEGIN" && !statement.starts_with("SAVEPOINT ")) {
    refuse("an extra transaction is logged as a statement, as with DDL, XA or a binlog_format other than ROW");
  }
}

void TailReader::add(RowChange change) {
  tail_.bytes += inverse_size(change);
  if (tail_.changes.size() >= room_ * most_rows || tail_.bytes > room_ * most_tail_bytes) {
    refuse(format("the extra transactions exceed {} rows or {} MB", most_rows, most_tail_bytes >> 20U));
    return;
  }
  auto& table = tail_.tables[change.table->name];
  table.column_count = change.table->columns.size();
  note_parent_change(table, change);
  count_image(tail_, change.table->name, change.before, -1);
  count_image(tail_, change.table->name, change.after, +1);
  tail_.changes.push_back(std::move(change));
}

void TailReader::check_finished() {
  if (is_in_transaction_) {
    refuse("an extra transaction is unfinished");
  }
}

void TailReader::refuse(std::string reason) {
  if (refusal_.empty()) {
    refusal_ = std::move(reason);
  }
}

}  // namespace topology::binlog
