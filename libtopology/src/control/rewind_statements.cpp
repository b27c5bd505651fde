// The statements of a rewind for each vendor. rewind_test.cpp runs them with exactly the privileges named here.
#include "control/rewind_statements.hpp"

#include <algorithm>

#include "core/gtid_list.hpp"
#include "core/message_text.hpp"
#include "net/base64.hpp"

namespace topology {
namespace {

// MySQL Reference Manual, "Privileges Provided by MySQL": it is needed to put a tagged GTID into gtid_purged.
constexpr std::string_view tag_privilege = "TRANSACTION_GTID_TAG";

}  // namespace

// REFERENCES shows all tables and foreign keys, but no rows. On MySQL, a failover needs REPLICATION SLAVE too.
std::vector<std::string> rewind_privileges(const ServerVersion& version) {
  if (version.number < (version.is_mariadb() ? VersionNumber{10, 5, 2} : VersionNumber{8, 0, 0})) {
    return {};
  }
  if (version.is_mariadb()) {
    return {"BINLOG REPLAY", "REFERENCES", "REPLICATION SLAVE"};
  }
  std::vector<std::string> privileges{"BINLOG_ADMIN", "REFERENCES", "XA_RECOVER_ADMIN"};
  if (version.number >= VersionNumber{8, 3, 0}) {
    privileges.emplace_back(tag_privilege);
  }
  return privileges;
}

}  // namespace topology

namespace topology::mysql {
namespace {

ControlStatement binlog_statement(const std::string& events, Purpose purpose) {
  return {.text = "BINLOG '" + net::base64_encode(events) + "'", .purpose = purpose, .shown = "BINLOG <events>"};
}

std::string table_condition(std::string_view schema, std::string_view table) {
  return format("TABLE_SCHEMA = {} AND TABLE_NAME = {}", mysql::quoted(schema), mysql::quoted(table));
}

bool is_granted_everywhere(const ResultSet& grants, std::string_view privilege) {
  return has_unrestricted_privilege(grants, privilege) || has_unrestricted_privilege(grants, "ALL PRIVILEGES");
}

}  // namespace

// The undo must be logged: after a crash, nothing else would show whether it was committed.
ControlStatements replay_statements(const ServerVersion& version, const ReplayEvents& replay) {
  ControlStatements statements;
  if (!replay.format_description.empty()) {
    statements.push_back(
        {.text = "SET SESSION innodb_lock_wait_timeout = 5, lock_wait_timeout = 5", .purpose = Purpose::prepare});
    statements.push_back(binlog_statement(replay.format_description, Purpose::prepare));
    if (!version.is_mariadb()) {  // after a format description, the session expects a GTID event
      statements.push_back({"SET SESSION gtid_next = AUTOMATIC", Need::variables, Purpose::prepare});
      statements.push_back({"SET SESSION binlog_row_value_options = ''", Need::variables, Purpose::prepare});
    }
    statements.push_back({.text = "BEGIN"});
  }
  // Only one: MariaDB does not answer what follows it in the same request (seen on 10.11).
  if (!replay.statements.empty()) {
    statements.push_back(binlog_statement(join(replay.statements, ""), Purpose::change));
  }
  if (replay.commits) {
    statements.push_back({.text = "COMMIT"});
  }
  return statements;
}

ControlStatements reset_statements(const ServerVersion& version, const ResetGtids& reset) {
  const ControlStatement delete_logs{version.has_binary_log_status() ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER",
                                     Need::replication_reset};
  if (!version.is_mariadb()) {
    return {delete_logs, {"SET GLOBAL gtid_purged = " + mysql::quoted(reset.executed.to_string()), Need::variables}};
  }
  // The server takes the last GTID that is listed for a domain as its latest.
  auto state = gtids_of(reset.executed.mariadb() == nullptr ? MariadbGtidPosition() : *reset.executed.mariadb());
  std::ranges::sort(state, {}, &MariadbGtid::sequence);
  // Each of the two resets would otherwise wait for InnoDB's next periodic flush.
  const ControlStatement flush{"FLUSH LOCAL ENGINE LOGS", Need::replication_reset, Purpose::prepare};
  return {
      flush,
      delete_logs,
      flush,
      {"SET GLOBAL gtid_binlog_state = " + mysql::quoted(join(state, ",")), Need::semi_sync_source},
      {.text = "UNLOCK TABLES", .purpose = Purpose::prepare},  // the next statement writes to a table
      {"SET GLOBAL gtid_slave_pos = " + mysql::quoted(reset.slave_position.to_string()), Need::replication_threads}};
}

std::string grants_query() {
  return "SHOW GRANTS";
}

bool may_stream_logs(const ResultSet& grants) {
  return is_granted_everywhere(grants, "REPLICATION SLAVE");
}

std::string missing_reset_privilege(const ResultSet& grants, const TransactionSet& executed) {
  const auto* const gtids = executed.mysql();
  const bool has_tags = gtids != nullptr &&
                        std::ranges::any_of(gtids->sources(), [](const auto& each) { return !each.first.tag.empty(); });
  return std::string(has_tags && !is_granted_everywhere(grants, tag_privilege) ? tag_privilege : "");
}

std::vector<std::string> missing_rewind_privileges(const ResultSet& grants, const ServerState& server) {
  auto missing = rewind_privileges(server.version);
  std::erase_if(missing, [&](const std::string& each) {
    return each == tag_privilege ? missing_reset_privilege(grants, server.executed).empty()
                                 : is_granted_everywhere(grants, each);
  });
  const auto of_failover = missing_privileges(grants, server.version);
  missing.insert(missing.end(), of_failover.begin(), of_failover.end());
  return missing;
}

// super_read_only refuses even GRANT and INSTALL PLUGIN, with error 1290 (tried on MySQL 8.4).
std::string operators_statements(const ServerState& server, const std::string& statements) {
  const auto unlogged = server.read_only ? "SET sql_log_bin = 0; " + statements : statements;
  return server.super_read_only
             ? format("SET GLOBAL super_read_only = OFF; {}; SET GLOBAL super_read_only = ON", unlogged)
             : unlogged;
}

std::string rewind_settings_query(const ServerVersion& version) {
  return format(
      "SELECT CURRENT_USER() AS account, @@GLOBAL.binlog_row_image = 'FULL' AS has_full_images, "
      "@@sync_binlog = 1 AND @@innodb_flush_log_at_trx_commit IN (1, 3) AS is_durable, "
      "@@max_allowed_packet AS max_packet, {} AS slave_position",
      version.is_mariadb() ? "@@gtid_slave_pos" : "''");
}

std::string prepared_transactions_query() {
  return "XA RECOVER";
}

std::string dump_threads_query() {
  return "SELECT ID FROM information_schema.PROCESSLIST WHERE COMMAND = 'Binlog Dump'";
}

std::string table_kind_query(const binlog::TableName& name) {
  const auto condition = table_condition(name.schema, name.table);
  return format(
      "SELECT (SELECT MIN(ENGINE <=> 'InnoDB' AND TABLE_TYPE = 'BASE TABLE') FROM information_schema.TABLES WHERE {}) "
      "AS is_plain, (SELECT COUNT(*) FROM information_schema.COLUMNS WHERE {}) AS column_count",
      condition, condition);
}

std::string virtual_columns_query(const binlog::TableName& name) {
  const auto condition = table_condition(name.schema, name.table);
  return format(
      "SELECT ORDINAL_POSITION - 1 AS place, (SELECT COUNT(*) FROM information_schema.COLUMNS WHERE {}) AS "
      "column_count "
      "FROM information_schema.COLUMNS c WHERE {} AND EXTRA LIKE '%VIRTUAL GENERATED%' AND NOT EXISTS "
      "(SELECT 1 FROM information_schema.STATISTICS s WHERE {} AND s.COLUMN_NAME = c.COLUMN_NAME)",
      condition, condition, condition);
}

std::string foreign_key_actions_query() {
  return "SELECT CONSTRAINT_NAME AS name, UNIQUE_CONSTRAINT_SCHEMA AS parent_schema, REFERENCED_TABLE_NAME AS "
         "parent_table, CONSTRAINT_SCHEMA AS child_schema, TABLE_NAME AS child_table, "
         "DELETE_RULE NOT IN ('RESTRICT', 'NO ACTION') AS acts_on_delete, "
         "UPDATE_RULE NOT IN ('RESTRICT', 'NO ACTION') AS acts_on_update "
         "FROM information_schema.REFERENTIAL_CONSTRAINTS HAVING acts_on_delete OR acts_on_update";
}

std::string referenced_columns_query(const Row& foreign_key) {
  return format(
      "SELECT (SELECT ORDINAL_POSITION - 1 FROM information_schema.COLUMNS WHERE {} AND COLUMN_NAME = "
      "k.REFERENCED_COLUMN_NAME) AS place FROM information_schema.KEY_COLUMN_USAGE k "
      "WHERE {} AND CONSTRAINT_NAME = {} AND REFERENCED_COLUMN_NAME IS NOT NULL",
      table_condition(foreign_key.text("parent_schema"), foreign_key.text("parent_table")),
      table_condition(foreign_key.text("child_schema"), foreign_key.text("child_table")),
      mysql::quoted(foreign_key.text("name")));
}

}  // namespace topology::mysql
