// Sources: MySQL Reference Manual, "Performance Schema variables_info Table" and "persisted_variables Table"; MariaDB
// Knowledge Base, "Information Schema SYSTEM_VARIABLES Table". Tried on MySQL 9.7 and MariaDB 10.11: every account may
// read them, performance_schema need not be on, and a value that a statement has set hides where the one before it came
// from.
#include "control/failover_settings.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "control/privileges.hpp"
#include "core/message_text.hpp"
#include "mysql/decode.hpp"

namespace topology::mysql {
namespace {

// Rows of VARIABLE_NAME, SOURCE, VALUE, PERSISTED and, on MySQL, IS_OURS: this account has set it last. MySQL takes
// super_read_only for read_only, too. It ignores what is persisted unless persisted_globals_load is on.
std::string_view read_only_statement(const ServerVersion& version) noexcept {
  if (version.is_mariadb()) {
    return "SELECT VARIABLE_NAME, GLOBAL_VALUE_ORIGIN AS SOURCE, GLOBAL_VALUE AS VALUE, NULL AS PERSISTED "
           "FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = 'READ_ONLY'";
  }
  constexpr VersionNumber first_with_sources{8, 0, 0};
  if (version.number < first_with_sources) {
    return "";
  }
  return "SELECT info.VARIABLE_NAME, info.VARIABLE_SOURCE AS SOURCE, "
         "IF(info.VARIABLE_NAME = 'read_only', @@GLOBAL.read_only, @@GLOBAL.super_read_only) AS VALUE, "
         "info.SET_USER = LEFT(USER(), CHAR_LENGTH(USER()) - LOCATE('@', REVERSE(USER()))) AS IS_OURS, "
         "IF(@@GLOBAL.persisted_globals_load, persisted.VARIABLE_VALUE, NULL) AS PERSISTED, "
         "NOT EXISTS (SELECT 1 FROM performance_schema.variables_info WHERE VARIABLE_PATH <> '') AS READ_NO_FILE, "
         "@@GLOBAL.persisted_globals_load AS LOADS_PERSISTED FROM performance_schema.variables_info AS info "
         "LEFT JOIN performance_schema.persisted_variables AS persisted USING (VARIABLE_NAME) "
         "WHERE info.VARIABLE_NAME IN ('read_only', 'super_read_only')";
}

// The same row for another variable.
std::string origin_statement(const ServerVersion& version, std::string_view name) {
  return format(
      "SELECT @@GLOBAL.{} AS VALUE, {} WHERE VARIABLE_NAME = '{}'", name,
      version.is_mariadb()
          ? "GLOBAL_VALUE_ORIGIN AS SOURCE, NULL AS PERSISTED FROM information_schema.SYSTEM_VARIABLES"
          : "VARIABLE_SOURCE AS SOURCE, IF(@@GLOBAL.persisted_globals_load, VARIABLE_VALUE, NULL) AS PERSISTED "
            "FROM performance_schema.variables_info "
            "LEFT JOIN performance_schema.persisted_variables USING (VARIABLE_NAME)",
      name);
}

// Of one variable that is off unless something sets it.
std::optional<bool> after_restart(const Row& variable) {
  if (variable.get("PERSISTED")) {
    return variable.flag("PERSISTED");
  }
  const auto source = variable.text("SOURCE");
  if (source == "COMPILED" || source == "COMPILE-TIME") {
    return false;
  }
  if (source.empty() || source == "DYNAMIC" || source == "SQL") {
    return std::nullopt;
  }
  return is_read_only(variable.text("VALUE"));  // from an option file or the command line
}

// On when any of them will be, and off only when that is known of each.
std::optional<bool> any_after_restart(const ResultSet& variables) {
  bool is_known = !variables.empty();
  for (std::size_t i = 0; i < variables.size(); ++i) {
    const auto value = after_restart(variables.row(i));
    if (value == true) {
      return true;
    }
    is_known = is_known && value.has_value();
  }
  return is_known ? std::optional(false) : std::nullopt;
}

bool is_any_persisted(const ResultSet& variables) {
  for (std::size_t i = 0; i < variables.size(); ++i) {
    if (variables.row(i).get("PERSISTED")) {
      return true;
    }
  }
  return false;
}

bool is_read_only_by_command_line(const ResultSet& variables) {
  for (std::size_t i = 0; i < variables.size(); ++i) {
    if (variables.row(i).text("SOURCE") == "COMMAND_LINE" && variables.row(i).flag("VALUE")) {
      return true;
    }
  }
  return false;
}

bool starts_super_read_only(const ResultSet& variables) {
  for (std::size_t i = 0; i < variables.size(); ++i) {
    if (variables.row(i).text("VARIABLE_NAME") == "super_read_only") {
      return after_restart(variables.row(i)) == true;
    }
  }
  return false;
}

// The other needs make a failover better.
bool may_promote(const std::vector<std::string_view>& missing, const ServerVersion& version) {
  constexpr std::array indispensable{Need::replication_status, Need::replication_threads, Need::read_only};
  return std::ranges::none_of(indispensable,
                              [&](Need need) { return std::ranges::contains(missing, privilege_for(need, version)); });
}

bool may_move_events(const ResultSet& grants, const ServerVersion& version) {
  const auto privileges = privilege_for(Need::events, version);  // "EVENT, " and the one that keeps the definer
  const auto definer = privileges.substr(privileges.find(", ") + 2);
  return has_privilege(grants, "ALL PRIVILEGES") ||
         (has_privilege(grants, "EVENT") && (has_privilege(grants, definer) || has_privilege(grants, "SUPER")));
}

std::optional<bool> flag_if_known(const Row& row, std::string_view column) {
  return row.get(column) ? std::optional(row.flag(column)) : std::nullopt;
}

}  // namespace

ControlStatements failover_settings_statements(const ServerVersion& version, const VariableNames& variables) {
  std::string values =
      "SELECT @@GLOBAL.relay_log_recovery AS relay_log_recovery, @@GLOBAL.sync_binlog AS sync_binlog, "
      "@@GLOBAL.innodb_flush_log_at_trx_commit AS flush_log_at_commit, @@GLOBAL.event_scheduler AS event_scheduler, "
      "@@GLOBAL.max_binlog_size AS max_binlog_size";
  const bool is_mysql = !version.is_mariadb();
  values += is_mysql && version.number >= VersionNumber{8, 0, 26} ? ", @@GLOBAL.replica_net_timeout AS net_timeout"
                                                                  : ", @@GLOBAL.slave_net_timeout AS net_timeout";
  if (is_mysql && version.number < VersionNumber{8, 3, 0}) {  // which removed it
    values += ", @@GLOBAL.relay_log_info_repository AS position_repository";
  }
  for (const std::string_view name : {"rpl_semi_sync_master_wait_no_slave", "rpl_semi_sync_source_wait_no_replica"}) {
    if (variables.contains(name)) {
      values.append(", @@GLOBAL.").append(name).append(" AS waits_without_replicas");
    }
  }
  ControlStatements statements;
  statements.push_back({.text = "SHOW GRANTS"});
  statements.push_back({.text = std::move(values)});
  if (const auto read_only = read_only_statement(version); !read_only.empty()) {
    statements.push_back({.text = std::string(read_only)});
    for (const std::string_view name : {"rpl_semi_sync_slave_enabled", "rpl_semi_sync_replica_enabled"}) {
      if (variables.contains(name)) {
        statements.push_back({.text = origin_statement(version, name)});
      }
    }
  }
  return statements;
}

ControlStatements role_origin_statements(const ServerVersion& version) {
  const auto text = version.is_mariadb() ? "" : read_only_statement(version);
  ControlStatements statements;
  if (!text.empty()) {
    statements.push_back({.text = std::string(text)});
  }
  return statements;
}

// Persisting read_only = 0 lets a dead master come back writable, so it is done only where the operator persists roles.
bool are_roles_persisted(const ResultSet& origins) {
  for (std::size_t i = 0; i < origins.size(); ++i) {
    const auto row = origins.row(i);
    const bool is_fence =
        row.text("VARIABLE_NAME") == "super_read_only" && row.flag("PERSISTED") && row.flag("IS_OURS");
    if (row.get("PERSISTED") && !is_fence) {
      return true;
    }
  }
  return false;
}

// Setting super_read_only leaves the source of read_only as it was.
ControlStatements persist_fence_statements(const ResultSet& origins) {
  for (std::size_t i = 0; i < origins.size(); ++i) {
    const auto row = origins.row(i);
    if (row.text("VARIABLE_NAME") != "read_only") {
      continue;
    }
    if (!row.flag("VALUE") && is_any_persisted(origins)) {
      return {{.text = "RESET PERSIST IF EXISTS super_read_only", .need = Need::read_only}};
    }
    if (row.flag("VALUE") && row.text("SOURCE") == "COMPILED" && any_after_restart(origins) != true) {
      return {{.text = "SET PERSIST super_read_only = 1", .need = Need::read_only}};
    }
  }
  return {};
}

FailoverSettings decode_failover_settings(const std::vector<ResultSet>& answers, const ServerVersion& version,
                                          std::string_view account) {
  FailoverSettings settings;
  const auto missing = missing_privileges(answers.at(0), version);
  settings.may_promote = may_promote(missing, version);
  settings.grants_hash = hash_of_grants(answers.at(0));
  for (const auto privilege : missing) {
    settings.missing_grants.push_back(grant_text(privilege, account));
  }
  if (!answers.at(1).empty()) {
    const auto values = answers[1].row(0);
    settings.relay_log_recovery = flag_if_known(values, "relay_log_recovery");
    settings.sync_binlog = values.number<std::uint64_t>("sync_binlog");
    settings.semi_sync_waits_without_replicas = flag_if_known(values, "waits_without_replicas");
    settings.flush_log_at_commit = values.number<std::uint64_t>("flush_log_at_commit");
    settings.max_binlog_size = values.number<std::uint64_t>("max_binlog_size");
    settings.keeps_position_in_file = values.text("position_repository") == "FILE";
    settings.replica_net_timeout = std::chrono::seconds(values.number<std::int64_t>("net_timeout").value_or(0));
    if (values.text("event_scheduler") == "ON" && !may_move_events(answers[0], version)) {
      settings.optional_grants.push_back({grant_text(privilege_for(Need::events, version), account),
                                          "scheduled events, if there are any, follow the master"});
    }
  }
  if (answers.size() > 2) {
    settings.read_only_after_restart = any_after_restart(answers[2]);
    settings.is_read_only_persisted = is_any_persisted(answers[2]);
    settings.starts_super_read_only = starts_super_read_only(answers[2]);
    // SET PERSIST_ONLY needs both, and SUPER stands for neither (check_priv() in MySQL's set_var.cc).
    constexpr std::string_view to_persist = "SYSTEM_VARIABLES_ADMIN, PERSIST_RO_VARIABLES_ADMIN";
    const bool is_permitted =
        has_privilege(answers[0], "SYSTEM_VARIABLES_ADMIN") && has_privilege(answers[0], "PERSIST_RO_VARIABLES_ADMIN");
    const bool loads_persisted = !answers[2].empty() && answers[2].row(0).flag("LOADS_PERSISTED");
    settings.may_persist_fence = is_permitted && loads_persisted && !settings.is_read_only_persisted;
    // --no-defaults also skips the persisted values, while persisted_globals_load stays on (tried on MySQL 8.4.2).
    if (settings.is_read_only_persisted && answers[2].row(0).flag("READ_NO_FILE")) {
      settings.read_only_after_restart = is_read_only_by_command_line(answers[2]) ? std::optional(true) : std::nullopt;
      settings.is_read_only_persisted = false;
    }
    if (loads_persisted && !is_permitted && !settings.starts_super_read_only) {
      settings.optional_grants.push_back(
          {grant_text(to_persist, account), "it starts with super_read_only, so that an old master takes no writes"});
    }
  }
  settings.starts_as_semi_sync_replica = answers.size() > 3 && any_after_restart(answers[3]) == true;
  constexpr VersionNumber first_with_system_user{8, 0, 16};
  if (!version.is_mariadb() && version.number >= first_with_system_user && !has_privilege(answers[0], "SYSTEM_USER")) {
    settings.optional_grants.push_back(
        {grant_text("SYSTEM_USER", account),
         "a fence can end the sessions of administrators, and a half-received transaction is rolled back at once "
         "even without a second replica"});
  }
  return settings;
}

}  // namespace topology::mysql
