// The admin interface runs SQLite without transactions, so each statement carries its own condition. Source of the
// columns: ProxySQL_Admin_Tables_Definitions.h of ProxySQL 2.
#include "routing/proxysql_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "orchestrator/detail/text.hpp"

namespace orchestrator::proxysql {
namespace {

constexpr std::string_view mark_start = "[orchestrator epoch=";
constexpr std::string_view pause_start = " paused=";

std::string comment_with(std::string_view comment, const Mark& mark) {
  const auto own = without_blanks_around(comment.substr(0, comment.rfind(mark_start)));
  const auto pause = mark.paused_weight ? fmt::format("{}{}", pause_start, *mark.paused_weight) : "";
  return fmt::format("{}{}{}{}{}]", own, own.empty() ? "" : " ", mark_start, mark.epoch, pause);
}

Rows rows_in(Rows table, int hostgroup) {
  std::erase_if(table, [hostgroup](const Row& row) { return row.hostgroup != hostgroup; });
  return table;
}

std::string is_row(int hostgroup, const topology::InstanceKey& key) {
  return fmt::format("hostgroup_id = {} AND hostname = {} AND port = {}", hostgroup, literal(key.hostname), key.port);
}

// Each leader writes a new epoch, and so a comment that was not there before.
std::string has_no_new_comment(const Rows& rows, int hostgroup) {
  std::vector<std::string> comments{"''"};
  for (const auto& row : rows) {
    comments.push_back(literal(row.comment));
  }
  return fmt::format("NOT EXISTS (SELECT 1 FROM mysql_servers WHERE hostgroup_id = {} AND comment NOT IN ({}))",
                     hostgroup, fmt::join(comments, ", "));
}

// Copies the settings of the server's own row in the cluster's other hostgroup, or else of a sibling.
std::string insertion(const Rows& memory, const Hostgroups& groups, const Row& row, const std::string& condition) {
  const auto values = fmt::format("{}, {}, {}, 'ONLINE', {}", row.hostgroup, literal(row.key.hostname), row.key.port,
                                  literal(row.comment));
  auto models = rows_in(memory, row.hostgroup);
  if (const auto other = row.hostgroup == groups.writer ? groups.reader : groups.writer; models.empty() && other) {
    models = rows_in(memory, *other);
  }
  constexpr std::string_view insert = "INSERT INTO mysql_servers (hostgroup_id, hostname, port, status, comment";
  if (models.empty()) {
    return fmt::format("{}) SELECT {} WHERE {}", insert, values, condition);
  }
  const auto own = std::ranges::find(models, row.key, &Row::key);
  const auto& model = own == models.end() ? models.front() : *own;
  constexpr std::string_view copied = "gtid_port, compression, max_connections, use_ssl, max_latency_ms";
  return fmt::format("{}, weight, max_replication_lag, {}) SELECT {}, {}, {}, {} FROM mysql_servers WHERE {} AND {}",
                     insert, copied, values, std::max(1, mark_of(model).paused_weight.value_or(model.weight)),
                     row.hostgroup == groups.writer ? "0" : "max_replication_lag", copied,
                     is_row(model.hostgroup, model.key), condition);
}

std::string update_unless_changed(const Row& row, const std::string& changes, const Mark& mark) {
  return fmt::format("UPDATE mysql_servers SET {}, comment = {} WHERE {} AND comment = {}", changes,
                     literal(comment_with(row.comment, mark)), is_row(row.hostgroup, row.key), literal(row.comment));
}

}  // namespace

Mark mark_of(const Row& row) {
  const auto start = row.comment.rfind(mark_start);
  if (start == std::string::npos) {
    return {};
  }
  auto text = std::string_view(row.comment).substr(start + mark_start.size());
  text = text.substr(0, text.find(']'));
  const auto pause = text.find(pause_start);
  return {parse_number<std::uint64_t>(text.substr(0, pause)).value_or(0),
          pause == std::string_view::npos ? std::nullopt : parse_number<int>(text.substr(pause + pause_start.size()))};
}

std::string literal(std::string_view text) {
  std::string quoted = "'";
  for (const char letter : text) {
    quoted.append(letter == '\'' ? 2 : letter == '\0' ? 0 : 1, letter);
  }
  return quoted + "'";
}

bool is_online(const Row& row) {
  return row.status == "ONLINE" || row.status.starts_with("SHUNNED");
}

Rows active_rows(const Rows& table, int hostgroup) {
  auto rows = rows_in(table, hostgroup);
  std::erase_if(rows, [](const Row& row) { return row.status == "OFFLINE_HARD"; });
  std::ranges::stable_sort(rows, std::greater(),
                           [](const Row& row) { return std::pair(is_online(row), mark_of(row).epoch); });
  return rows;
}

std::uint64_t epoch_of(const Tables& tables, int hostgroup) {
  std::uint64_t epoch = 0;
  for (const auto* table : {&tables.runtime, &tables.memory}) {
    for (const auto& row : rows_in(*table, hostgroup)) {
      epoch = std::max(epoch, mark_of(row).epoch);
    }
  }
  return epoch;
}

Statements set_writer(const Rows& memory, const Hostgroups& groups, const topology::InstanceKey& master,
                      std::uint64_t epoch) {
  const auto rows = rows_in(memory, groups.writer);
  const auto condition = has_no_new_comment(rows, groups.writer);
  if (rows.empty()) {
    const Row row{.hostgroup = groups.writer, .key = master, .comment = comment_with("", {epoch})};
    return {insertion(memory, groups, row, condition)};
  }
  const auto own = std::ranges::find(rows, master, &Row::key);
  const auto active = active_rows(rows, groups.writer);
  const auto& kept = own != rows.end() ? *own : active.empty() ? rows.front() : active.front();
  const auto comment = literal(comment_with(kept.comment, {epoch}));
  // A new master has a stopped channel for a moment, which a lag limit would shun.
  Statements statements{fmt::format(
      "UPDATE mysql_servers SET hostname = {}, port = {}, status = 'ONLINE', weight = {}, max_replication_lag = 0, "
      "comment = {} WHERE {} AND {}",
      literal(master.hostname), master.port, std::max(1, mark_of(kept).paused_weight.value_or(kept.weight)), comment,
      is_row(groups.writer, kept.key), condition)};
  if (rows.size() > 1) {
    statements.push_back(
        fmt::format("DELETE FROM mysql_servers WHERE hostgroup_id = {0} AND NOT ({1}) AND EXISTS (SELECT 1 FROM "
                    "mysql_servers WHERE {1} AND comment = {2})",
                    groups.writer, is_row(groups.writer, master), comment));
  }
  return statements;
}

Statements pause_writers(const Rows& memory, int hostgroup, ProxySqlDrain how) {
  Statements statements;
  for (const auto& row : rows_in(memory, hostgroup)) {
    if (is_online(row) && !mark_of(row).paused_weight) {
      const std::string change = how == ProxySqlDrain::weight_zero ? "weight = 0" : "status = 'OFFLINE_SOFT'";
      statements.push_back(update_unless_changed(row, change, {mark_of(row).epoch, row.weight}));
    }
  }
  return statements;
}

Statements resume_writers(const Rows& memory, int hostgroup) {
  Statements statements;
  for (const auto& row : rows_in(memory, hostgroup)) {
    if (const auto mark = mark_of(row); mark.paused_weight) {
      const auto change = fmt::format("status = 'ONLINE', weight = {}", *mark.paused_weight);
      statements.push_back(update_unless_changed(row, change, {mark.epoch}));
    }
  }
  return statements;
}

Statements set_readers(const Rows& memory, const Hostgroups& groups,
                       const std::vector<topology::InstanceKey>& readers) {
  const int hostgroup = groups.reader.value_or(-1);
  const auto rows = rows_in(memory, hostgroup);
  Statements statements;
  for (const auto& reader : readers) {
    if (std::ranges::count(rows, reader, &Row::key) == 0) {
      statements.push_back(insertion(memory, groups, {.hostgroup = hostgroup, .key = reader}, "1"));
    }
  }
  for (const auto& row : rows) {
    if (const bool is_wanted = std::ranges::count(readers, row.key) > 0; is_wanted != is_online(row)) {
      statements.push_back(fmt::format("UPDATE mysql_servers SET status = '{}' WHERE {}",
                                       is_wanted ? "ONLINE" : "OFFLINE_SOFT", is_row(hostgroup, row.key)));
    }
  }
  return statements;
}

}  // namespace orchestrator::proxysql
