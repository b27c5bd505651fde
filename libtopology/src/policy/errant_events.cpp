// Reads the column Info of SHOW BINLOG EVENTS, as MariaDB 10.11 and MySQL 8.4 write it.
#include "policy/errant_events.hpp"

#include <algorithm>
#include <array>
#include <regex>

#include "recovery/doubt.hpp"
#include "recovery/transactions.hpp"

namespace topology::supervisor {

namespace {

using mysql::LogEvent;

bool is_gtid(const LogEvent& event) {
  return (event.type.starts_with("Gtid") && event.type != "Gtid_list") || event.type == "Anonymous_Gtid";
}

// "SET @@SESSION.GTID_NEXT= 'uuid:7'", or "BEGIN GTID 0-1-7 cid=52".
TransactionSet gtid_of(const LogEvent& event, Flavour flavour) {
  const std::string_view label = flavour == Flavour::mariadb ? "GTID " : "GTID_NEXT= '";
  const auto at = event.info.find(label);
  const auto text =
      std::string_view(event.info).substr(at == std::string::npos ? event.info.size() : at + label.size());
  auto gtid = TransactionSet::parse(flavour, text.substr(0, text.find_first_of("' ")));
  return gtid ? std::move(*gtid) : TransactionSet();
}

// Nothing if the statement changes no row, and "" if it does not name exactly one table.
std::optional<std::string> table_of_statement(const std::string& statement) {
  constexpr std::size_t longest_head = 400;  // std::regex recurses for each character
  static const std::regex without_rows(
      R"(^(?:use `[^`]*`; )?\s*(?:BEGIN\s*$|COMMIT\b|ROLLBACK\b|FLUSH\s|(?:ANALYZE|OPTIMIZE)\s+TABLES?\b))",
      std::regex::icase);
  static const std::regex one_table(
      R"(^(?:use `([^`]*)`; )?\s*(?:(?:INSERT|REPLACE)\s+INTO|UPDATE|DELETE\s+FROM)\s+(?:`?(\w+)`?\.)?`?(\w+)`?)"
      R"((?:\s*\(|\s+(?:SET|VALUES|WHERE)\b))",
      std::regex::icase);
  const auto head = statement.substr(0, longest_head);
  if (std::regex_search(head, without_rows)) {
    return std::nullopt;
  }
  std::smatch names;
  return std::regex_search(head, names, one_table) ? names.str(names[2].matched ? 2 : 1) + "." + names.str(3) : "";
}

}  // namespace

ErrantEvents::ErrantEvents(Flavour flavour, TransactionSet errant, TransactionSet known,
                           std::set<std::string> local_tables)
    : flavour_(flavour), errant_(std::move(errant)), known_(std::move(known)), local_tables_(std::move(local_tables)) {}

// A MariaDB GTID stands for all transactions of its server up to that one.
bool ErrantEvents::includes_wanted(const TransactionSet& logged) const {
  if (const auto* const gtids = logged.mysql()) {
    return !gtids->intersected(recovery::mysql_set(errant_)).subtracted(recovery::mysql_set(known_)).empty();
  }
  return std::ranges::any_of(gtids_of(recovery::mariadb_position(logged)), [&](const MariadbGtid& gtid) {
    const auto last_in = [&](const TransactionSet& set) {
      return recovery::sequence_of(recovery::mariadb_position(set), gtid.domain, gtid.server_id);
    };
    return std::min(gtid.sequence, last_in(errant_)) > last_in(known_);
  });
}

bool ErrantEvents::begin_after(std::span<const LogEvent> first_events) const {
  return std::ranges::any_of(first_events, [&](const LogEvent& event) {
    auto text = event.info;
    std::erase_if(text, [](char letter) { return letter == '[' || letter == ']' || letter == '\n'; });
    const auto logged = TransactionSet::parse(flavour_, text);
    return (event.type == "Gtid_list" || event.type == "Previous_gtids") && logged && !includes_wanted(*logged);
  });
}

bool ErrantEvents::has_seen_all() const {
  return recovery::has_each(recovery::with_each(known_, seen_), errant_);
}

std::string ErrantEvents::change_by(const LogEvent& event) const {
  static constexpr auto without_own_effect = std::to_array<std::string_view>(
      {"Xid", "Rows_query", "Annotate_rows", "Intvar", "RAND", "User var", "Transaction_payload", "Rotate", "Stop",
       "Format_desc", "Binlog_checkpoint", "Gtid_list", "Previous_gtids", "Start_encryption"});
  std::optional<std::string> table = "";
  if (const auto name = event.info.find('(') + 1; event.type == "Table_map") {  // "table_id: 18 (app.orders)"
    table = event.info.substr(name, event.info.rfind(')') - name);
  } else if (event.type.starts_with("Query")) {
    table = table_of_statement(event.info);
  } else if (event.type.contains("_rows") || std::ranges::count(without_own_effect, event.type) > 0) {
    table.reset();
  }
  return !table || local_tables_.contains(*table) ? "" : table->empty() ? "its data" : "the table " + *table;
}

bool ErrantEvents::take(const LogEvent& event) {
  if (!is_gtid(event)) {
    changed_ = is_wanted_ ? change_by(event) : "";
    return changed_.empty();
  }
  position_ = event.position;
  if (std::exchange(is_wanted_, false) && has_seen_all()) {
    return false;
  }
  const auto gtid = gtid_of(event, flavour_);
  is_wanted_ = includes_wanted(gtid);
  seen_ = is_wanted_ ? recovery::with_each(seen_, gtid) : seen_;
  return true;
}

}  // namespace topology::supervisor
