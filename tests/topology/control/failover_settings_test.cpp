// Tests of what the rows about a server's settings mean for its next restart.
#include "control/failover_settings.hpp"

#include <optional>
#include <string>

#include "catch.hpp"

using namespace topology::mysql;
using topology::parse_server_version;
using topology::ServerVersion;
using Known = std::optional<bool>;

namespace {

const ServerVersion mariadb = parse_server_version("10.11.19-MariaDB", "");
const ServerVersion mysql_5_7 = parse_server_version("5.7.44", "MySQL Community Server (GPL)");
const ServerVersion mysql = parse_server_version("9.7.4", "MySQL Community Server (GPL)");

struct Variable {
  std::string_view source;
  std::string_view value;
  ResultSet::Cell persisted = std::nullopt;
};

Known read_only_after_restart(std::initializer_list<Variable> variables) {
  ResultSet rows{"VARIABLE_NAME", "SOURCE", "VALUE", "PERSISTED"};
  for (const auto& variable : variables) {
    rows.add_row({"read_only", variable.source, variable.value, variable.persisted});
  }
  return decode_failover_settings({ResultSet(), ResultSet(), rows}, mysql, "orc@%").read_only_after_restart;
}

}  // namespace

TEST_CASE("read_only lasts when an option file, the command line or SET PERSIST says so") {
  CHECK(read_only_after_restart({{"CONFIG", "ON"}}) == true);
  CHECK(read_only_after_restart({{"COMMAND_LINE", "1"}}) == true);
  CHECK(read_only_after_restart({{"EXPLICIT", "0"}}) == false);
  CHECK(read_only_after_restart({{"COMPILE-TIME", "OFF"}}) == false);
  CHECK(read_only_after_restart({{"DYNAMIC", "0", "ON"}}) == true);
  CHECK(read_only_after_restart({{"EXPLICIT", "1", "OFF"}}) == false);
}

TEST_CASE("what a statement has set says nothing of the option file") {
  CHECK(read_only_after_restart({{"SQL", "ON"}}) == Known());
  CHECK(read_only_after_restart({{"DYNAMIC", "0"}}) == Known());
  CHECK(read_only_after_restart({}) == Known());
}

TEST_CASE("super_read_only in the option file makes a server read-only, too") {
  CHECK(read_only_after_restart({{"COMPILED", "1"}, {"EXPLICIT", "1"}}) == true);
  CHECK(read_only_after_restart({{"DYNAMIC", "1"}, {"EXPLICIT", "1"}}) == true);
  CHECK(read_only_after_restart({{"COMPILED", "0"}, {"COMPILED", "0"}}) == false);
  CHECK(read_only_after_restart({{"COMPILED", "1"}, {"DYNAMIC", "1"}}) == Known());
}

TEST_CASE("a persisted value proves nothing on a server that may have been started with --no-defaults") {
  ResultSet rows{"VARIABLE_NAME", "SOURCE", "VALUE", "PERSISTED", "READ_NO_FILE"};
  rows.add_row({"super_read_only", "COMPILED", "0", "ON", "1"});
  CHECK(decode_failover_settings({ResultSet(), ResultSet(), rows}, mysql, "orc@%").read_only_after_restart == Known());
}

TEST_CASE("a server is asked only for what it has, and the rest is unknown") {
  const auto old = failover_settings_statements(mysql_5_7, {});
  CHECK(old.size() == 2);
  CHECK(old.at(1).text.find("wait_no") == std::string::npos);
  const auto settings = decode_failover_settings({ResultSet(), ResultSet()}, mysql_5_7, "orc@%");
  CHECK(settings.read_only_after_restart == Known());
  CHECK(settings.relay_log_recovery == Known());
  CHECK(settings.semi_sync_waits_without_replicas == Known());
  CHECK(settings.missing_grants.size() == 4);
  CHECK(settings.missing_grants.front() == "GRANT REPLICATION CLIENT ON *.* TO 'orc'@'%'");
  const auto semi_sync = failover_settings_statements(mariadb, {"rpl_semi_sync_master_wait_no_slave"});
  CHECK(semi_sync.at(1).text.find("@@GLOBAL.rpl_semi_sync_master_wait_no_slave") != std::string::npos);
}

TEST_CASE("an account that may not end sessions may still promote") {
  const auto settings_with = [](std::string_view privileges) {
    ResultSet grants{"Grants for orc"};
    grants.add_row({"GRANT " + std::string(privileges) + " ON *.* TO `orc`@`%`"});
    return decode_failover_settings({grants, ResultSet()}, mariadb, "orc@%");
  };
  const auto enough = settings_with("SLAVE MONITOR, REPLICATION SLAVE ADMIN, READ_ONLY ADMIN, RELOAD, PROCESS");
  CHECK(enough.may_promote);
  CHECK(enough.missing_grants.size() == 2);
  CHECK_FALSE(settings_with("SLAVE MONITOR, REPLICATION SLAVE ADMIN").may_promote);
  CHECK(settings_with("ALL PRIVILEGES").missing_grants.empty());
}

TEST_CASE("A persisted fence is removed at a promotion, and never overrides an option file") {
  const auto statement_for = [](const Variable& read_only, const Variable& super, std::string_view is_ours) {
    ResultSet rows{"VARIABLE_NAME", "SOURCE", "VALUE", "PERSISTED", "IS_OURS"};
    rows.add_row({"read_only", read_only.source, read_only.value, read_only.persisted, is_ours});
    rows.add_row({"super_read_only", super.source, super.value, super.persisted, is_ours});
    const auto statements = persist_fence_statements(rows);
    return are_roles_persisted(rows) ? "the role" : statements.empty() ? "" : statements.front().text;
  };
  CHECK(statement_for({"COMPILED", "1"}, {"EXPLICIT", "1"}, "0").empty());
  CHECK(statement_for({"COMPILED", "1"}, {"DYNAMIC", "1"}, "1") == "SET PERSIST super_read_only = 1");
  CHECK(statement_for({"DYNAMIC", "0"}, {"DYNAMIC", "0", "ON"}, "1") == "RESET PERSIST IF EXISTS super_read_only");
  CHECK(statement_for({"DYNAMIC", "0"}, {"DYNAMIC", "0", "ON"}, "0") == "the role");
  CHECK(statement_for({"DYNAMIC", "0", "ON"}, {"DYNAMIC", "0", "ON"}, "1") == "the role");
}
