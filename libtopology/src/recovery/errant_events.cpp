// Reads the column Info of SHOW BINLOG EVENTS, as MariaDB 10.11 and MySQL 8.4 write it.
#include "recovery/errant_events.hpp"

#include <algorithm>
#include <array>
#include <regex>

#include "binlog/tail.hpp"
#include "core/message_text.hpp"
#include "recovery/doubt.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {

namespace {

using mysql::LogEvent;

constexpr std::size_t longest_head = 400;  // std::regex recurses for each character

// The beginning of a statement, without its default database, and without any value or comment.
std::string without_values(const std::string& statement) {
  static const std::regex words(
      R"(^(?:# )?(?:use `[^`]*`; )?(?:\s|/\*[^*]*\*/)*((?:`[\w$ ]*`|[A-Za-z_][\w$]*|[\s.,@=<>*(])*))");
  constexpr std::size_t longest = 100;
  const auto head = statement.substr(0, longest_head);
  std::smatch found;
  std::regex_search(head, found, words);
  auto text = std::regex_replace(found.str(1), std::regex(R"(\s+)"), " ");
  return found.suffix().length() == 0 && text.size() <= longest ? text : text.substr(0, longest) + "...";
}

// Nothing if the statement changes no row of the application, and "" if it does not name exactly one table. The
// master's crash would empty a MEMORY table too. Accounts are compared by safety/admission.hpp.
std::optional<std::string> table_of_statement(const std::string& statement) {
  static const std::regex without_rows(
      R"(^(?:use `[^`]*`; )?\s*(?:BEGIN\s*$|COMMIT\b|ROLLBACK\b|FLUSH\s|(?:ANALYZE|OPTIMIZE)\s+TABLES?\b|)"
      R"((?:CREATE(?:\s+OR\s+REPLACE)?|ALTER|DROP|RENAME)\s+(?:USER|ROLE)\b|GRANT\s|REVOKE\s|)"
      R"(SET\s+(?:PASSWORD|DEFAULT\s+ROLE)\b))",
      std::regex::icase);
  static const std::regex one_table(
      R"(^(?:use `([^`]*)`; )?\s*(?:(?:INSERT|REPLACE)\s+INTO|UPDATE|DELETE\s+FROM)\s+(?:`?(\w+)`?\.)?`?(\w+)`?)"
      R"((?:\s*\(|\s+(?:SET|VALUES|WHERE)\b))",
      std::regex::icase);
  const auto head = statement.substr(0, longest_head);
  if (std::regex_search(head, without_rows) || binlog::empties_memory_table(statement)) {
    return std::nullopt;
  }
  std::smatch names;
  return std::regex_search(head, names, one_table) ? names.str(names[2].matched ? 2 : 1) + "." + names.str(3) : "";
}

}  // namespace

// "SET @@SESSION.GTID_NEXT= 'uuid:7'", or "BEGIN GTID 0-1-7 cid=52".
std::optional<TransactionSet> gtid_of(const LogEvent& event, Flavour flavour) {
  if ((!event.type.starts_with("Gtid") || event.type == "Gtid_list") && event.type != "Anonymous_Gtid") {
    return std::nullopt;
  }
  const std::string_view label = flavour == Flavour::mariadb ? "GTID " : "GTID_NEXT= '";
  const auto at = event.info.find(label);
  const auto text =
      std::string_view(event.info).substr(at == std::string::npos ? event.info.size() : at + label.size());
  auto gtid = TransactionSet::parse(flavour, text.substr(0, text.find_first_of("' ")));
  return gtid ? std::move(*gtid) : TransactionSet();
}

std::optional<TransactionSet> logged_before(const LogEvent& event, Flavour flavour) {
  if (event.type != "Gtid_list" && event.type != "Previous_gtids") {
    return std::nullopt;
  }
  auto text = event.info;
  std::erase_if(text, [](char letter) { return letter == '[' || letter == ']' || letter == '\n'; });
  auto logged = TransactionSet::parse(flavour, text);
  return logged ? std::optional(std::move(*logged)) : std::nullopt;
}

ErrantEvents::ErrantEvents(Flavour flavour, TransactionSet errant, TransactionSet known,
                           std::set<std::string> local_tables)
    : flavour_(flavour), errant_(std::move(errant)), known_(std::move(known)), local_tables_(std::move(local_tables)) {}

// A MariaDB GTID stands for all transactions of its server up to that one.
bool ErrantEvents::includes_wanted(const TransactionSet& logged) const {
  if (const auto* const gtids = logged.mysql()) {
    return !gtids->intersected(mysql_set(errant_)).subtracted(mysql_set(known_)).empty();
  }
  return std::ranges::any_of(gtids_of(mariadb_position(logged)), [&](const MariadbGtid& gtid) {
    const auto last_in = [&](const TransactionSet& set) {
      return sequence_of(mariadb_position(set), gtid.domain, gtid.server_id);
    };
    return std::min(gtid.sequence, last_in(errant_)) > last_in(known_);
  });
}

bool ErrantEvents::begin_after(std::span<const LogEvent> first_events) const {
  return std::ranges::any_of(first_events, [&](const LogEvent& event) {
    const auto logged = logged_before(event, flavour_);
    return logged && !includes_wanted(*logged);
  });
}

bool ErrantEvents::has_seen_all() const {
  return has_each(with_each(known_, seen_), errant_);
}

bool ErrantEvents::only_empty_memory_tables() const {
  return has_seen_all() && !has_changed_data() && emptied_tables_ == transactions_;
}

void ErrantEvents::examine(const LogEvent& event) {
  constexpr std::size_t most_statements = 3;
  constexpr std::size_t most_tables = 6;
  static constexpr auto without_own_effect = std::to_array<std::string_view>(
      {"Xid", "Rows_query", "Annotate_rows", "Intvar", "RAND", "User var", "Transaction_payload", "Rotate", "Stop",
       "Format_desc", "Binlog_checkpoint", "Gtid_list", "Previous_gtids", "Start_encryption"});
  std::optional<std::string> table = "";
  if (const auto name = event.info.find('(') + 1; event.type == "Table_map") {  // "table_id: 18 (app.orders)"
    table = event.info.substr(name, event.info.rfind(')') - name);
  } else if (event.type.starts_with("Query")) {
    table = table_of_statement(event.info);
    emptied_tables_ += binlog::empties_memory_table(event.info) ? 1U : 0U;
  } else if (event.type.contains("_rows") || std::ranges::count(without_own_effect, event.type) > 0) {
    table.reset();
  }
  if (event.type == "Rows_query" || event.type == "Annotate_rows" || event.type.starts_with("Query")) {
    annotation_ = event.info == "BEGIN" ? "" : event.info.substr(0, longest_head + 1);
  }
  if (!table || local_tables_.contains(*table)) {
    return;
  }
  if (changed_.size() < most_tables) {
    changed_.insert(*table);
  }
  if (const auto statement = std::exchange(annotation_, {});
      !statement.empty() && statements_.size() < most_statements) {
    statements_.push_back(without_values(statement));
  }
}

// After the first change, further events only complete the evidence, and must not delay the mark.
bool ErrantEvents::take(const LogEvent& event) {
  constexpr std::size_t most_further_events = 20'000;
  if (const auto gtid = gtid_of(event, flavour_)) {
    position_ = event.position;
    annotation_.clear();
    if (std::exchange(is_wanted_, false) && has_seen_all()) {
      return false;
    }
    is_wanted_ = includes_wanted(*gtid);
    transactions_ += is_wanted_ ? 1U : 0U;
    seen_ = is_wanted_ ? with_each(seen_, *gtid) : seen_;
  } else if (is_wanted_) {
    examine(event);
  }
  return changed_.empty() || ++events_since_change_ < most_further_events;
}

std::string ErrantEvents::describe_changes() const {
  auto tables = changed_;
  const bool has_unnamed = tables.erase("") > 0;
  return format("have changed {}{} ({}{}, GTIDs {}{}{})",
                tables.empty() ? "its data" : (tables.size() == 1 ? "the table " : "the tables ") + join(tables, ", "),
                has_unnamed && !tables.empty() ? " and more" : "", has_seen_all() ? "" : "at least ",
                count_of(transactions_, "transaction"), (flavour_ == Flavour::mariadb ? "up to " : "") + brief(errant_),
                statements_.empty() ? "" : "; first: ", join(statements_, "; "));
}

}  // namespace topology::recovery
