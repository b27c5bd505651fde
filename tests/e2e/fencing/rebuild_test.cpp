// Rebuilding a diverged server: by CLONE on MySQL, and by a hook on MariaDB.
#include <fstream>
#include <future>
#include <sstream>

#include "catch.hpp"
#include "failover/recorded_recoveries.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;
using e2e::SupervisedCluster;

std::string rows_of(sandbox::Server& server) {
  return server.query("SELECT GROUP_CONCAT(number ORDER BY number) FROM app.written").scalar();
}

// Row 1 is everywhere, row 2 only on the old master, which is back and fenced, and row 3 only on its successor.
void diverge(SupervisedCluster& shop) {
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(shop[1], shop[0]); }, 30s));
  shop[0].kill();
  REQUIRE(shop.publishes(1));
  shop[1].execute("INSERT INTO app.written VALUES (3)");
  REQUIRE(shop.server().stop() == 0);
  shop.cluster().start(0);
  shop[0].execute("INSERT INTO app.written VALUES (2)");
  shop.server().start();
  REQUIRE(support::wait_until([&] { return !shop.is_writable(0); }, 30s));
  REQUIRE(shop.server().discover(shop[0], 2));
}

void check_rebuilt(SupervisedCluster& shop) {
  shop[1].execute("INSERT INTO app.written VALUES (4)");
  CHECK(support::wait_until([&] { return rows_of(shop[0]) == "1,3,4"; }, 30s));
  CHECK_FALSE(shop.is_writable(0));
}

TEST_CASE("a diverged MySQL master is cloned only after its transactions have been listed") {
  SupervisedCluster shop({.flavour = sandbox::Flavour::mysql, .servers = 2});
  shop[0].execute("GRANT CLONE_ADMIN, BACKUP_ADMIN ON *.* TO recovery");
  diverge(shop);
  CHECK_THAT(shop.order("rebuild", {0}), Contains("the clone plugin is not loaded"));
  shop[0].execute("SET GLOBAL super_read_only = 0");
  for (const std::size_t each : {0U, 1U}) shop[each].execute("INSTALL PLUGIN clone SONAME 'mysql_clone.so'");
  const auto uuid = shop[0].query("SELECT @@server_uuid").scalar();
  CHECK_THAT(shop.order("rebuild", {1}, "?accept-data-loss=true"), Contains("neither a replica nor an old master"));
  shop[1].execute("CREATE TABLE app.old (id INT PRIMARY KEY) ENGINE = MyISAM");
  const auto forced = [&] { return shop.order("rebuild", {0}, "?accept-data-loss=true&force=true&dry-run=true"); };
  CHECK_THAT(forced(), Contains("GRANT SHOW VIEW ON *.* TO 'recovery'@'%'"));
  shop[1].execute("GRANT SHOW VIEW ON *.* TO recovery");
  shop[1].execute("SET GLOBAL partial_revokes = ON");
  shop[1].execute("REVOKE SHOW VIEW ON app.* FROM recovery");
  CHECK_THAT(forced(), Contains("cannot list the tables"));
  shop[1].execute("GRANT SHOW VIEW ON *.* TO 'recovery'@'%'");
  CHECK_THAT(forced(), Contains("leaves out the rows of app.old (MyISAM);"));
  shop[1].execute("ALTER TABLE app.old ENGINE = InnoDB");
  shop[0].execute("SET GLOBAL character_set_filesystem = latin1");
  CHECK_THAT(forced(), Contains("CLONE needs the donor's character_set_filesystem"));
  shop[0].execute("SET GLOBAL character_set_filesystem = DEFAULT");
  CHECK_THAT(shop.order("rebuild", {0}), Contains("would destroy transactions") && Contains(uuid + ":"));
  CHECK_THAT(
      shop.order("rebuild", {0}, "?accept-data-loss=true&dry-run=true"),
      StartsWith(R"({"Code":"OK")") && Contains("CLONE INSTANCE") && !Contains(sandbox::recovery_account().password));
  REQUIRE(rows_of(shop[0]) == "1,2");

  auto rebuilt = std::async(std::launch::async, [&] {
    return e2e::run({.command = {e2e::program("orchestrator-client"), "-c", "rebuild", "-i", shop[0].endpoint(),
                                 "--accept-data-loss"},
                     .environment = {{"ORCHESTRATOR_API", shop.server().url() + "/api"}},
                     .limit = 120s});
  });
  // No process supervises it, so it shuts down.
  REQUIRE(support::wait_until([&] { return !shop[0].running(); }, 90s));
  shop.cluster().start(0);
  const auto run = rebuilt.get();
  INFO(run.errors << shop.server().log());
  REQUIRE(run.exit_status == 0);
  check_rebuilt(shop);
  CHECK(shop.server().logs("destroyed: " + uuid));
  CHECK_THAT(shop.server().log(), !Contains(sandbox::recovery_account().password));
}

TEST_CASE("status names the rewind before the copy, and its statements work on the fenced server") {
  SupervisedCluster shop({.flavour = sandbox::Flavour::mysql,
                          .servers = 2,
                          .settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"}});
  diverge(shop);
  std::string status;
  const auto advises = [&](const std::string& text) {
    return support::wait_until([&] { return e2e::contains(status = shop.server().client({"status"}).output, text); },
                               30s, 200ms);
  };
  // Each list of statements is in double quotes.
  const auto follow_advice = [&](const std::string& lack) {
    auto session = shop[0].connect(sandbox::root_account());
    const auto begin = status.find('"', status.find(lack)) + 1;
    std::istringstream statements(status.substr(begin, status.find('"', begin) - begin));
    for (std::string each; std::getline(statements, each, ';');) session.execute(each);
  };
  REQUIRE(advises("the clone plugin is not loaded"));
  INFO(status);
  REQUIRE(status.find("cannot be rewound") < status.find("the clone plugin is not loaded"));
  const auto before = shop[0].query("SELECT @@gtid_executed").scalar();
  follow_advice("the clone plugin is not loaded");
  follow_advice("cannot be rewound");
  CHECK(shop[0].query("SELECT @@gtid_executed").scalar() == before);
  CHECK(shop[0].query("SELECT @@super_read_only").scalar() == "1");
  CHECK_THAT(shop.order("rebuild", {0}, "?accept-data-loss=true"), Contains("was rewound"));
  check_rebuilt(shop);
}

TEST_CASE("a rebuild lists and saves an errant transaction that the master has overtaken") {
  const sandbox::TemporaryDirectory directory;
  const auto saved = directory.path() / "saved";
  SupervisedCluster shop({.servers = 2},
                         {{"RebuildSaveDirectory", e2e::quoted(saved.string())}, {"RebuildProcesses", R"(["false"])"}});
  shop[1].execute("SET GLOBAL gtid_strict_mode = OFF");
  shop[1].execute("CREATE DATABASE only_here");
  for (const std::string row : {"1", "2", "3"}) shop[0].execute("INSERT INTO app.written VALUES (" + row + ")");
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(shop[1], shop[0]); }, 30s));
  REQUIRE_THAT(shop.order("rebuild", {1}), Contains("would destroy transactions"));
  CHECK_THAT(shop.order("rebuild", {1}, "?accept-data-loss=true"), Contains("RebuildProcesses 1: exit status 1"));
  CHECK(sandbox::replication_status(shop[1]).empty());  // the command may have changed the data
  REQUIRE_FALSE(std::filesystem::is_empty(saved));
  std::ifstream file(std::filesystem::directory_iterator(saved)->path());
  CHECK_THAT(std::string(std::istreambuf_iterator<char>(file), {}), Contains("only_here") && !Contains("written"));
}

// The fence kills the client whose commit waits.
TEST_CASE("an old master is rebuilt automatically only with proof, and at most three times") {
  const bool was_acknowledged = GENERATE(false, true);
  const sandbox::TemporaryDirectory directory;
  const auto saved = directory.path() / "saved";
  const auto attempts = directory.path() / "attempts";
  SupervisedCluster shop(
      {.servers = 2, .semi_sync = sandbox::SemiSync::on},
      {{"Clusters", R"([{"Match": "*", "Durability": "wait", "AutoRebuild": true}])"},
       {"AutoRejoinDeposedMaster", "true"},
       {"RebuildSaveDirectory", e2e::quoted(saved.string())},
       {"RebuildProcesses", "[" + e2e::quoted("printf x >>" + attempts.string() + "; false") + "]"}});
  const auto status_says = [&](const std::string& text) {
    std::string last;
    const bool has_said = support::wait_until(
        [&] { return (last = shop.server().client({"status"}).output).find(text) != std::string::npos; }, 60s, 100ms);
    UNSCOPED_INFO(last << shop.server().log());
    return has_said;
  };
  REQUIRE(status_says("commits would wait if"));
  REQUIRE(support::wait_until(
      [&] { return std::stoi(shop[1].query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")) > 3; }, 30s));
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  shop[0].freeze();
  REQUIRE(shop.publishes(1));
  REQUIRE(status_says("is not acknowledged"));
  REQUIRE(shop.server().stop() == 0);
  shop[0].thaw();
  if (was_acknowledged) shop[0].execute("SET GLOBAL rpl_semi_sync_master_enabled = OFF");
  const auto before = shop[0].query("SELECT @@gtid_binlog_pos").scalar();
  auto commit = std::async(std::launch::async, [client = shop[0].connect(sandbox::application_account())]() mutable {
    client.execute("INSERT INTO app.written VALUES (4711)");
  });
  REQUIRE(support::wait_until([&] { return shop[0].query("SELECT @@gtid_binlog_pos").scalar() != before; }, 30s));
  shop.server().start();

  if (was_acknowledged) {
    CHECK_NOTHROW(commit.get());
    CHECK(status_says("no final LOSSLESS"));
    CHECK_FALSE(std::filesystem::exists(attempts));
    return;
  }
  CHECK_THROWS(commit.get());
  REQUIRE(status_says("3 copies have failed"));
  REQUIRE(shop.server().stop() == 0);
  shop.server().start();
  CHECK(status_says("3 copies have failed"));
  CHECK(std::filesystem::file_size(attempts) == 3);
  CHECK_THAT(shop.order("rejoin", {0}), Contains("the rebuild of"));

  // The server reads the file as one of its own.
  const auto file = std::filesystem::directory_iterator(saved)->path();
  CHECK(std::filesystem::status(file).permissions() ==
        (std::filesystem::perms::owner_read | std::filesystem::perms::owner_write));
  const auto recoveries = e2e::recorded_recoveries(shop.server());
  CHECK_THAT(shop.server().get("audit-recovery-steps/" + recoveries.at(0).uid).body,
             Contains(file.filename().string()));
  shop[0].execute("FLUSH LOCAL BINARY LOGS");
  const auto oldest = shop[0].query("SHOW BINARY LOGS").text("Log_name");
  std::filesystem::copy_file(file, shop[0].directory() / "data" / oldest,
                             std::filesystem::copy_options::overwrite_existing);
  const auto event = [&](int number) {
    return shop[0].query("SHOW BINLOG EVENTS IN '" + oldest + "' LIMIT " + std::to_string(number) + ", 1");
  };
  CHECK(event(1).text("Info") == "BEGIN GTID " + shop[0].query("SELECT @@gtid_binlog_pos").scalar());
  CHECK_THAT(event(3).text("Event_type"), StartsWith("Write_rows"));
  CHECK(event(4).text("Event_type") == "Xid");
  CHECK(event(5).empty());
}

TEST_CASE("a diverged MariaDB master is rebuilt by a hook, whose result is verified") {
  const sandbox::TemporaryDirectory directory;
  const auto script = directory.path() / "restore";
  std::ofstream(script) << "true\n";
  SupervisedCluster shop(
      {.servers = 2},
      {{"RebuildProcesses",
        "[" + e2e::quoted("sh " + script.string() + " {failedHost} {failedPort} {successorHost} {successorPort}") +
            "]"}});
  diverge(shop);
  CHECK_THAT(shop.order("rebuild", {1}, "?force=true"), Contains("run switchover first") && !Contains("--force"));
  CHECK_THAT(shop.order("rebuild", {0}), Contains("would destroy transactions"));
  CHECK_THAT(shop.order("rebuild", {0}, "?accept-data-loss=true"), StartsWith(R"({"Code":"ERROR")"));
  CHECK(sandbox::replication_status(shop[0]).empty());

  shop[0].execute("RESET MASTER");
  CHECK_THAT(shop.order("rebuild", {0}), Contains("no GTIDs to compare"));
  CHECK_THAT(shop.order("rebuild", {0}, "?accept-data-loss=true"), Contains("is not known: a restored copy"));

  // As after a restore from mariadb-backup: the donor's rows, an empty binary log, and gtid_slave_pos.
  std::ofstream(script) << "export MYSQL_PWD='" << sandbox::root_account().password << "'\n"
                        << "mariadb --no-defaults -N -uroot -h$3 -P$4 -e \"SELECT CONCAT("
                           "'SET sql_log_bin = 0; TRUNCATE app.written; INSERT app.written VALUES (', "
                           "GROUP_CONCAT(number SEPARATOR '), ('), '); SET GLOBAL gtid_slave_pos = ', "
                           "QUOTE(@@gtid_binlog_pos)) FROM app.written\" | mariadb --no-defaults -uroot -h$1 -P$2\n";
  REQUIRE_THAT(shop.order("rebuild", {0}, "?accept-data-loss=true"), StartsWith(R"({"Code":"OK")"));
  check_rebuilt(shop);
}

}  // namespace
