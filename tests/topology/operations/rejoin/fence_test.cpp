// Real servers that are closed while clients write to them.
#include "topology/recovery/fence.hpp"

#include "control_fixture.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;
using test::Controlled;
using test::is_mysql;
using test::WriteLoad;
using topology::recovery::fence;
using topology::recovery::refuses_writes;

namespace {

// The word for a semi-synchronous source in the names of variables.
const std::string source_word = is_mysql ? "source" : "master";

void execute_as_application(const sandbox::Server& server) {
  server.connect(sandbox::application_account()).execute("INSERT INTO app.t (text) VALUES ('too late')");
}

}  // namespace

TEST_CASE("fencing ends the clients' sessions and leaves the server read-only") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(1)));
  test::prepare_for_load(servers[0]);
  WriteLoad load(servers[0]);
  REQUIRE(support::wait_until([&] { return load.acknowledged() > 50; }, 20s));
  auto idle = servers[0].connect(sandbox::application_account());
  const auto account = sandbox::recovery_account();
  Controlled control(servers[0], account);
  const auto report = control.run(fence(*control, test::control_options(servers[0], account)));
  INFO(report);
  REQUIRE(report);
  load.wait_until_refused();
  CHECK_FALSE(idle.alive());
  // That of root came first, and on MySQL 8 an account without SYSTEM_USER may not end it.
  CHECK(report->trouble.empty() == !test::is_mysql_since({8, 0, 16}));
  CHECK(refuses_writes(report->state));
  const auto rows = test::rows_of(servers[0]);
  CHECK(rows >= load.acknowledged());
  CHECK(rows <= load.acknowledged() + 1);  // the last one's client was cut off before it was told
  CHECK_THROWS_AS(execute_as_application(servers[0]), sandbox::SqlError);
}

TEST_CASE("a commit that waits for a semi-synchronous replica neither holds fencing up nor becomes a success") {
  auto layout = test::of_flavour(sandbox::star(1));
  layout.semi_sync = sandbox::SemiSync::on;
  layout.settings = {"rpl-semi-sync-" + source_word + "-enabled=OFF",
                     "rpl-semi-sync-" + source_word + "-timeout=600000"};
  sandbox::Topology servers(layout);
  test::prepare_for_load(servers[0]);
  servers[0].execute("SET GLOBAL rpl_semi_sync_" + source_word + "_enabled = 1");
  WriteLoad load(servers[0]);
  const auto waiting = "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_" + source_word + "_wait_sessions'";
  REQUIRE(support::wait_until([&] { return servers[0].query(waiting).text("Value") == "1"; }, 20s));
  // On MySQL the recovery account cannot end the idle session of root.
  const auto account = GENERATE(sandbox::root_account(), sandbox::recovery_account());
  CAPTURE(account.name);
  Controlled control(servers[0], account);
  const auto report = control.run(fence(*control, test::control_options(servers[0], account)));
  INFO(report);
  REQUIRE(report);
  load.wait_until_refused();
  CHECK(load.acknowledged() == 0);
  CHECK(refuses_writes(report->state));
  CHECK(control.state().semi_sync.master_enabled);
}

TEST_CASE("an account that cannot end sessions makes the server read-only all the same, and says so") {
  if (is_mysql && !test::is_mysql_since({8, 0, 0})) {
    return;  // SUPER allows both
  }
  sandbox::Topology servers(test::of_flavour(sandbox::star(1)));
  test::prepare_for_load(servers[0]);
  servers[0].execute("CREATE USER small@'%' IDENTIFIED BY 'small password'");
  servers[0].execute(is_mysql ? "GRANT SYSTEM_VARIABLES_ADMIN, REPLICATION CLIENT, PROCESS ON *.* TO small@'%'"
                              : "GRANT READ_ONLY ADMIN, SLAVE MONITOR, PROCESS ON *.* TO small@'%'");
  const sandbox::Account small{"small", "small password"};
  auto client = servers[0].connect(sandbox::application_account());
  Controlled control(servers[0], small);
  const auto report = control.run(fence(*control, test::control_options(servers[0], small)));
  INFO(report);
  REQUIRE(report);
  CHECK_THAT(report->trouble, Catch::Contains("KILL"));
  CHECK(refuses_writes(report->state));
  CHECK_THROWS_AS(client.execute("INSERT INTO app.t (text) VALUES ('too late')"), sandbox::SqlError);
}
