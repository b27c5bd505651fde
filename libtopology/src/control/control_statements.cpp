// SQL texts by vendor and version. Sources: MySQL Reference Manual 5.7 to 9.x, "SQL Statements for Controlling Replica
// Servers"; MariaDB Knowledge Base, "CHANGE MASTER TO", "START SLAVE", "STOP SLAVE", "RESET SLAVE", "MASTER_GTID_WAIT".
#include "control/control_statements.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>

#include "control/change_source.hpp"
#include "control/channel_filters.hpp"
#include "mysql/dialect.hpp"
#include "mysql/server_error.hpp"

namespace topology::mysql {
namespace {

// What servers say of a channel that they do not have: MariaDB and MySQL.
const std::vector<unsigned> no_such_channel{1617, 3074};

std::string_view thread_word(ReplicationThreads threads) noexcept {
  switch (threads) {
    case ReplicationThreads::receiver:
      return " IO_THREAD";
    case ReplicationThreads::applier:
      return " SQL_THREAD";
    case ReplicationThreads::both:
      return "";
  }
  return "";
}

ControlStatement thread_statement(std::string_view verb, const ServerVersion& version, std::string_view channel,
                                  ReplicationThreads threads) {
  std::string text(verb);
  text.append(replica_word(version));
  if (version.is_mariadb()) {
    text.append(mariadb_connection(channel)).append(thread_word(threads));
  } else {
    text.append(thread_word(threads)).append(mysql_channel(channel));
  }
  return {.text = std::move(text), .need = Need::replication_threads};
}

std::string set_global(std::string_view variable, std::string_view value) {
  return "SET GLOBAL " + std::string(variable) + " = " + std::string(value);
}

// The first of the names that the server has; "" for none.
std::string_view existing(const VariableNames& variables, std::initializer_list<std::string_view> names) noexcept {
  const auto* const found = std::ranges::find_if(names, [&](auto name) { return variables.contains(name); });
  return found == names.end() ? std::string_view() : *found;
}

}  // namespace

// MySQL took the new words in between 8.0.22 and 8.0.26, and dropped the old ones in 8.4.
std::string_view replica_word(const ServerVersion& version) noexcept {
  return version.has_replica_words() ? " REPLICA" : " SLAVE";
}

std::string seconds_text(std::chrono::milliseconds time) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%lld.%03d", static_cast<long long>(time.count() / 1000),
                static_cast<int>(time.count() % 1000));
  return text.data();
}

std::string string_literal(std::string_view text) {
  std::string result = "'";
  for (const char letter : text) {
    if (letter == '\0') {
      result += "\\0";
      continue;
    }
    if (letter == '\'' || letter == '\\') {
      result += '\\';
    }
    result += letter;
  }
  return result + "'";
}

std::string identifier(std::string_view name) {
  std::string text = "`";
  for (const char letter : name) {
    text.append(letter == '`' ? 2 : 1, letter);
  }
  return text + "`";
}

std::string account_name(std::string_view account) {
  const auto at = std::min(account.rfind('@'), account.size());
  const auto host = account.substr(std::min(at + 1, account.size()));
  return identifier(account.substr(0, at)) + (host.empty() ? "" : "@" + identifier(host));
}

std::string mariadb_connection(std::string_view channel) {
  return channel.empty() ? "" : " " + quoted(channel);
}

std::string mysql_channel(std::string_view channel) {
  return " FOR CHANNEL " + quoted(channel);
}

std::string_view control_session_settings(const ServerVersion& version) noexcept {
  // wait_timeout: a hook between two changes may take hours. A global sql_select_limit also cuts SHOW VARIABLES short.
  return version.is_mariadb() ? "SET NAMES utf8mb4, SESSION autocommit = 1, sql_mode = '', wait_timeout = 28800, "
                                "sql_select_limit = 18446744073709551615, sql_big_selects = 1, "
                                "SESSION max_statement_time = 0"
                              : "SET NAMES utf8mb4, SESSION autocommit = 1, sql_mode = '', wait_timeout = 28800, "
                                "sql_select_limit = 18446744073709551615, sql_big_selects = 1, "
                                "SESSION max_execution_time = 0";
}

ControlStatements start_statements(const ServerVersion& version, std::string_view channel, ReplicationThreads threads) {
  return {thread_statement("START", version, channel, threads)};
}

ControlStatements stop_statements(const ServerVersion& version, std::string_view channel, ReplicationThreads threads) {
  auto stop = thread_statement("STOP", version, channel, threads);
  stop.fulfilled_by = no_such_channel;
  if (!version.is_mariadb() || threads == ReplicationThreads::applier) {
    return {std::move(stop)};
  }
  // A semi-synchronous receiver takes leave of its source on a new connection, and waits so many seconds for a source
  // that does not answer.
  constexpr std::string_view timeout = "rpl_semi_sync_slave_kill_conn_timeout";
  ControlStatements statements;
  statements.push_back(
      {.text = "SET @kill_conn_timeout = @@GLOBAL." + std::string(timeout), .purpose = Purpose::prepare});
  statements.push_back(
      {.text = set_global(timeout, "1"), .need = Need::semi_sync_replica, .purpose = Purpose::prepare});
  statements.push_back(std::move(stop));
  statements.push_back({.text = set_global(timeout, "@kill_conn_timeout"),
                        .need = Need::semi_sync_replica,
                        .purpose = Purpose::restore});
  return statements;
}

ControlStatements change_source_statements(const ServerVersion& version, const SourceChange& change,
                                           const ReplicationChannel* before, std::string_view heartbeat) {
  ControlStatements statements;
  if (before != nullptr) {
    const auto threads =
        keeps_applier(version, *before, change) ? ReplicationThreads::receiver : ReplicationThreads::both;
    statements = stop_statements(version, change.channel, threads);
  }
  statements.push_back(change_source_statement(version, change, before, heartbeat));
  std::ranges::move(filter_statements(version, change.channel, change.options.filters), std::back_inserter(statements));
  switch (change.threads) {
    case ThreadsAfterChange::both:
      statements.push_back(thread_statement("START", version, change.channel, ReplicationThreads::both));
      break;
    case ThreadsAfterChange::receiver:
      statements.push_back(thread_statement("START", version, change.channel, ReplicationThreads::receiver));
      break;
    case ThreadsAfterChange::applier:
      statements.push_back(thread_statement("START", version, change.channel, ReplicationThreads::applier));
      break;
    case ThreadsAfterChange::none:
      break;
  }
  return statements;
}

ControlStatements heartbeat_statements(const ServerVersion& version) {
  if (version.is_mariadb()) {
    return {{.text = std::string(dialect_for(version).channels)}};
  }
  return {{.text = "SELECT CHANNEL_NAME AS Connection_name, HEARTBEAT_INTERVAL AS Slave_heartbeat_period "
                   "FROM performance_schema.replication_connection_configuration"},
          {.text = "SELECT Channel_name AS Connection_name, ROUND(Heartbeat, 3) AS Slave_heartbeat_period "
                   "FROM mysql.slave_master_info"}};
}

ControlStatements forget_source_statements(const ServerVersion& version, std::string_view channel) {
  auto statements = stop_statements(version, channel, ReplicationThreads::both);
  // MySQL without FOR CHANNEL forgets every channel.
  statements.push_back({.text = version.is_mariadb()
                                    ? "RESET SLAVE" + mariadb_connection(channel) + " ALL"
                                    : "RESET" + std::string(replica_word(version)) + " ALL" + mysql_channel(channel),
                        .need = Need::replication_reset,
                        .fulfilled_by = no_such_channel});
  return statements;
}

ControlStatements writable_statements(const ServerVersion& /*version*/) {
  // On MySQL this ends super_read_only too.
  return {{.text = "SET GLOBAL read_only = 0", .need = Need::read_only}};
}

ControlStatements read_only_statements(const ServerVersion& version, std::chrono::milliseconds limit) {
  if (version.is_mariadb()) {
    return {{.text = "SET STATEMENT max_statement_time = " + seconds_text(limit) + " FOR SET GLOBAL read_only = 1",
             .need = Need::read_only}};
  }
  const auto seconds = std::max<std::int64_t>(std::chrono::floor<std::chrono::seconds>(limit).count(), 1);
  return {{.text = "SET SESSION lock_wait_timeout = " + std::to_string(seconds), .purpose = Purpose::prepare},
          {.text = "SET GLOBAL super_read_only = 1", .need = Need::read_only}};
}

ControlStatements semi_sync_source_statements(const VariableNames& variables, const SemiSyncSource& source) {
  const auto enabled = existing(variables, {"rpl_semi_sync_source_enabled", "rpl_semi_sync_master_enabled"});
  const auto count =
      existing(variables, {"rpl_semi_sync_source_wait_for_replica_count", "rpl_semi_sync_master_wait_for_slave_count"});
  ControlStatements statements;
  if (!count.empty() && source.wait_for_replica_count > 0) {
    statements.push_back(
        {.text = set_global(count, std::to_string(source.wait_for_replica_count)), .need = Need::semi_sync_source});
  }
  const auto timeout = existing(variables, {"rpl_semi_sync_source_timeout", "rpl_semi_sync_master_timeout"});
  if (!timeout.empty() && source.timeout.count() > 0) {
    statements.push_back(
        {.text = set_global(timeout, std::to_string(source.timeout.count())), .need = Need::semi_sync_source});
  }
  const auto point = existing(variables, {"rpl_semi_sync_source_wait_point", "rpl_semi_sync_master_wait_point"});
  if (!point.empty() && !source.wait_point.empty()) {
    statements.push_back({.text = set_global(point, mysql::quoted(source.wait_point)), .need = Need::semi_sync_source});
  }
  if (!enabled.empty()) {
    statements.push_back({.text = set_global(enabled, source.enabled ? "1" : "0"), .need = Need::semi_sync_source});
  }
  return statements;
}

ControlStatements semi_sync_replica_statements(const VariableNames& variables, bool enabled) {
  const auto name = existing(variables, {"rpl_semi_sync_replica_enabled", "rpl_semi_sync_slave_enabled"});
  if (name.empty()) {
    return {};
  }
  return {{.text = set_global(name, enabled ? "1" : "0"), .need = Need::semi_sync_replica}};
}

ControlStatement end_session_statement(std::uint64_t connection_id, Need need) {
  return {
      .text = "KILL " + std::to_string(connection_id), .need = need, .fulfilled_by = {server_errno::no_such_thread}};
}

ControlStatement client_sessions_statement(const ServerVersion& version, SessionList list) {
  // Names of the form mysql.… are MySQL's own accounts.
  const std::string table = list == SessionList::performance_schema ? "performance_schema" : "information_schema";
  // Ending a session of MariaDB that waits for a replica acknowledges its whole commit group, so that clients are told
  // of a success that no replica knows of: by then the others of the group should have no connection any more.
  const std::string order = version.is_mariadb() ? " ORDER BY STATE LIKE 'Waiting for semi-sync ACK%', " : " ORDER BY ";
  return {.text = "SELECT ID, USER, HOST, COMMAND, TIME FROM " + table +
                  ".processlist WHERE USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user') "
                  "AND USER NOT LIKE 'mysql.%' AND COMMAND NOT LIKE 'Binlog Dump%' "
                  "AND USER <> LEFT(USER(), CHAR_LENGTH(USER()) - LOCATE('@', REVERSE(USER())))" +
                  order + "ID DESC",  // sessions of equal length end oldest first
          .need = Need::see_sessions};
}

ControlStatement applier_sessions_statement(const ServerVersion& version) {
  const std::string condition = version.is_mariadb() ? "COMMAND = 'Slave_SQL'" : "USER = 'system user'";
  return {.text = "SELECT ID FROM information_schema.processlist WHERE " + condition, .need = Need::see_sessions};
}

ControlStatement blocked_applier_statement() {
  return {.text =
              "SELECT ID FROM information_schema.processlist WHERE USER = 'system user' AND (STATE LIKE 'Waiting for % "
              "lock' OR ID IN "
              "(SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'))"};
}

ControlStatement blocked_writers_statement() {
  return {.text =
              "SELECT ID FROM information_schema.processlist WHERE USER <> 'system user' AND STATE IN "
              "('Waiting for backup lock', 'Waiting for global read lock', 'Waiting for commit lock')"};
}

ControlStatement full_server_statement() {
  return {.text = "SHOW GLOBAL STATUS WHERE Variable_name = 'Threads_connected' AND Value > @@GLOBAL.max_connections"};
}

ControlStatement no_free_connection_statement() {
  return {.text = "SHOW GLOBAL STATUS WHERE Variable_name = 'Threads_connected' AND Value >= @@GLOBAL.max_connections"};
}

ControlStatement connection_limit_statement() {
  return {.text = "SELECT @@GLOBAL.max_connections AS Value"};
}

ControlStatement set_connection_limit_statement(std::uint64_t limit) {
  return {.text = set_global("max_connections", std::to_string(limit))};
}

// XA ROLLBACK takes the lock that every commit takes, needs no privilege, and logs nothing of an empty transaction
// (tried under FLUSH TABLES WITH READ LOCK on MariaDB 10.11, MySQL 5.7.20 and 8.4.2). MySQL waits at least a second.
ControlStatements commit_probe_statements(const ServerVersion& version) {
  const std::string xid = " 'orchestrator-commit-probe'";
  return {{.text = "SET SESSION lock_wait_timeout = " + std::string(version.is_mariadb() ? "0" : "1")},
          {.text = "XA START" + xid},
          {.text = "XA END" + xid},
          {.text = "XA ROLLBACK" + xid},
          {.text = "SET SESSION lock_wait_timeout = DEFAULT"}};
}

ControlStatement binary_logs_statement() {
  return {.text = "SHOW BINARY LOGS"};
}

ControlStatement log_start_statement(std::string_view file) {
  return {.text = "SELECT BINLOG_GTID_POS(" + quoted(file) + ", 4)"};
}

// A fenced server must not come back as a semi-sync source: its applier would wait for replicas that it does not have.
ControlStatements persist_role_statements(const VariableNames& variables, const ServerState& state) {
  const std::string value = state.read_only ? "1" : "0";
  ControlStatements statements;
  statements.push_back({.text = "SET PERSIST read_only = " + value, .need = Need::read_only});
  statements.push_back({.text = "SET PERSIST super_read_only = " + value, .need = Need::read_only});
  const std::string source(existing(variables, {"rpl_semi_sync_source_enabled", "rpl_semi_sync_master_enabled"}));
  if (!source.empty() && (state.read_only || state.semi_sync.master_enabled)) {
    statements.push_back(
        {.text = state.read_only ? "RESET PERSIST IF EXISTS " + source : "SET PERSIST " + source + " = 1",
         .need = Need::semi_sync_source});
  }
  return statements;
}

std::string wait_statement(const ServerVersion& version, const TransactionSet& transactions,
                           std::chrono::milliseconds limit) {
  return std::string("SELECT ") + (version.is_mariadb() ? "MASTER_GTID_WAIT(" : "WAIT_FOR_EXECUTED_GTID_SET(") +
         quoted(transactions.to_string()) + ", " + seconds_text(limit) + ")";
}

std::string position_wait_statement(const ServerVersion& version, std::string_view channel,
                                    const BinlogCoordinates& coordinates, std::chrono::milliseconds limit) {
  return std::string("SELECT ") + (version.has_replica_words() ? "SOURCE_POS_WAIT(" : "MASTER_POS_WAIT(") +
         quoted(coordinates.file) + ", " + std::to_string(coordinates.position) + ", " + seconds_text(limit) + ", " +
         quoted(channel) + ")";
}

std::string state_variable_names_statement() {
  return std::string(variable_names_statement()) +
         " OR Variable_name IN ('gtid_slave_pos', 'gtid_binlog_pos', 'gtid_owned', 'event_scheduler', "
         "'rpl_semi_sync_master_wait_no_slave', "
         "'rpl_semi_sync_source_wait_no_replica')";
}

std::string state_variables_statement(const VariableNames& existing) {
  auto statement = variables_statement(existing).append(clock_column);
  for (const std::string_view name : {"gtid_slave_pos", "gtid_binlog_pos", "gtid_owned", "event_scheduler",
                                      "rpl_semi_sync_master_wait_no_slave", "rpl_semi_sync_source_wait_no_replica"}) {
    if (existing.contains(name)) {
      statement.append(", @@GLOBAL.").append(name).append(" AS ").append(name);
    }
  }
  return statement;
}

}  // namespace topology::mysql
