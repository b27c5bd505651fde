// Chooses among the server's variables those that a recovery will ask for.
#include "detection/master_ping.hpp"

#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"

namespace topology {
namespace {

// Beside the probe's.
constexpr std::array<std::string_view, 3> own_variables{"binlog_order_commits", "rpl_semi_sync_master_wait_no_slave",
                                                        "rpl_semi_sync_source_wait_no_replica"};

constexpr std::string_view semi_sync_status =
    "SHOW GLOBAL STATUS WHERE Variable_name IN ('Rpl_semi_sync_master_no_times', 'Rpl_semi_sync_source_no_times', "
    "'Rpl_semi_sync_master_status', 'Rpl_semi_sync_master_clients', 'Rpl_semi_sync_master_no_tx', "
    "'Rpl_semi_sync_master_yes_tx', 'Rpl_semi_sync_master_wait_sessions', 'Rpl_semi_sync_slave_status', "
    "'Rpl_semi_sync_source_status', 'Rpl_semi_sync_source_clients', 'Rpl_semi_sync_source_no_tx', "
    "'Rpl_semi_sync_source_yes_tx', 'Rpl_semi_sync_source_wait_sessions', 'Rpl_semi_sync_replica_status', "
    "'Innodb_lsn_flushed')";

bool is_wanted(std::string_view variable) noexcept {
  return variable == "server_id" || variable == "read_only" || variable == "gtid_executed" ||
         variable == "gtid_current_pos" || variable == "gtid_binlog_state" ||
         variable.starts_with("rpl_semi_sync_master_") || variable.starts_with("rpl_semi_sync_source_");
}

std::string without_newlines(std::string_view text) {
  std::string result(text);
  std::erase(result, '\n');
  return result;
}

// Of the row whose name ends so: the rest of it differs between servers.
template <class Number>
std::optional<Number> status_number(const mysql::ResultSet& status, std::string_view ending) {
  for (std::size_t i = 0; i < status.size(); ++i) {
    const auto row = status.row(i);
    if (row.text("Variable_name").ends_with(ending)) {
      return row.number<Number>("Value");
    }
  }
  return std::nullopt;
}

}  // namespace

std::string MasterPing::first_statement() {
  std::string statement(mysql::variable_names_statement());
  std::string_view separator = " OR Variable_name IN ('";
  for (const auto name : own_variables) {
    statement.append(separator).append(name);
    separator = "', '";
  }
  return statement + "')";
}

void MasterPing::learn(const mysql::ResultSet& variable_names) {
  const auto existing = mysql::decode_names(variable_names);
  auto names = existing;
  std::erase_if(names, [](const std::string& name) { return !is_wanted(name); });
  without_status_ = mysql::variables_statement(names);
  for (const auto name : own_variables) {
    if (existing.contains(name)) {
      without_status_.append(", @@GLOBAL.").append(name).append(" AS ").append(name);
    }
  }
  // Its status comes first: what is acknowledged between the two is then among the transactions that are read, and
  // what is acknowledged later falls under the status.
  with_status_ = std::string(semi_sync_status) + "; " + without_status_;
  semi_sync_enabled_.reset();
}

std::optional<MasterLastSeen> MasterPing::decode(const mysql::StatementResults& answer, SystemTime at) {
  MasterLastSeen seen{.at = at};
  if (answer.results.empty() || answer.results.back().empty()) {
    return seen;
  }
  const auto& variables = answer.results.back();
  const auto row = variables.row(0);
  seen.server_id = row.number<std::uint32_t>("server_id").value_or(0);
  const auto read_only = row.text("read_only");
  seen.read_only = read_only != "0" && read_only != "OFF";
  const auto executed = row.get("gtid_executed");
  seen.gtid = without_newlines(executed ? *executed : row.text("gtid_current_pos"));
  seen.gtid_binlog_state = row.text("gtid_binlog_state");
  static const mysql::ResultSet not_asked;
  const auto& status = answer.results.size() > 1 ? answer.results.front() : not_asked;
  seen.semi_sync = mysql::decode_semi_sync(variables, status);
  seen.waits_without_replicas =
      row.flag("rpl_semi_sync_master_wait_no_slave") || row.flag("rpl_semi_sync_source_wait_no_replica");
  seen.orders_commits = row.flag("binlog_order_commits") || !row.get("binlog_order_commits");
  seen.waiting_sessions = status_number<std::uint32_t>(status, "_wait_sessions");
  seen.acknowledged = status_number<std::uint64_t>(status, "_yes_tx").value_or(0);
  seen.flushed_lsn = status_number<std::uint64_t>(status, "_lsn_flushed").value_or(0);
  const bool was_enabled = std::exchange(semi_sync_enabled_, seen.semi_sync.master_enabled).value_or(false);
  if (!was_enabled && seen.semi_sync.master_enabled && !seen.semi_sync.master_status) {
    return std::nullopt;
  }
  return seen;
}

}  // namespace topology
