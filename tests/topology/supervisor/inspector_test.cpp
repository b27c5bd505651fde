// The blocking inspector, and the example that uses it, on real servers.
#include "topology/inspector.hpp"

#include "catch.hpp"
#include "sandbox/process.hpp"
#include "sandbox_server.hpp"
#include "topology/stored_observation.hpp"
#include "wait_until.hpp"

namespace topology {

using namespace std::chrono_literals;

TEST_CASE("An inspector reads the whole topology from any seed, and predicts without changing it") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(3)));
  const auto key = [&](std::size_t index) { return test::key_of(servers[index]); };
  const auto fleet = Inspector::scan(key(2), test::credentials_of(sandbox::recovery_account())).value();
  REQUIRE(fleet.topology()->nodes().size() == 3);
  CHECK(fleet.topology()->clusters().size() == 1);

  CHECK(fleet.what_if({key(0), key(1)}).value().at(0).successor == key(2));
  CHECK(fleet.what_if({}).error().code == Errc::invalid_argument);
  CHECK(fleet.what_if({{"unknown", 3306}}).error().code == Errc::invalid_argument);

  const auto delayed = fleet.dry_run(operations::delay(key(1), 1h));
  CHECK(delayed.end == operations::End::done);
  CHECK(std::ranges::any_of(delayed.statements, [](const auto& each) { return each.text.ends_with("DELAY = 3600"); }));
  CHECK(servers[1].query("SHOW SLAVE STATUS").text("SQL_Delay") == "0");
  CHECK(fleet.dry_run({"delay", key(1)}).refusal_kind == operations::RefusalKind::argument);

  CHECK(Inspector::scan(key(0), {"nobody", "wrong"}).error().code == Errc::access_denied);
  CHECK(Inspector::scan(key(0), mysql::Credentials()).error().code == Errc::invalid_argument);
  CHECK(Inspector::scan({}, {"nobody", "wrong"}).error().code == Errc::invalid_argument);

#ifdef LAG_EXAMPLE
  servers[1].execute("STOP SLAVE");
  servers[1].execute("CHANGE MASTER TO MASTER_DELAY = 7200");
  servers[1].execute("START SLAVE");
  auto session = servers[0].connect(sandbox::root_account());
  session.execute("SET timestamp = UNIX_TIMESTAMP() - 3600");
  session.execute("CREATE DATABASE late");
  const auto lag = [&](std::size_t index) {
    return std::strtol(servers[index].query("SHOW SLAVE STATUS").text("Seconds_Behind_Master").c_str(), nullptr, 10);
  };
  const auto has_applied = [&] { return !servers[2].query("SHOW DATABASES LIKE 'late'").empty() && lag(2) == 0; };
  REQUIRE(support::wait_until([&] { return lag(1) >= 3600 && has_applied(); }, 20s));
  const auto account = sandbox::topology_account();
  const auto log = servers.directory() / "example.log";
  sandbox::run_program({.command = {LAG_EXAMPLE, servers[0].endpoint(), account.name, "60"},
                        .log = log,
                        .working_directory = servers.directory(),
                        .environment = {{"ORCHESTRATOR_PASSWORD", account.password}}},
                       30s);
  CHECK_THAT(sandbox::last_lines(log, 10), Catch::Matches(servers[1].endpoint() + " 36\\d\\d\\n?"));
#endif
}

TEST_CASE("A saved topology gives the same prediction without its servers") {
  sandbox::Topology servers(test::of_flavour(sandbox::star(3)));
  const auto key = [&](std::size_t index) { return test::key_of(servers[index]); };
  auto settings = std::make_shared<mysql::ProbeSettings>();
  settings->credentials = test::credentials_of(sandbox::recovery_account());
  const supervisor::SupervisorPolicy policy(settings);
  const auto live = Inspector::scan(key(0), policy).value();
  const auto successor = live.what_if({key(0)}).value().at(0).successor.value();
  const auto saved = memory_to_stored(live.memory());
  for (auto& each : servers.servers()) each.kill();

  auto memory = memory_from_stored(saved).value();
  const auto outcome = Inspector::from(memory, policy).what_if({key(0)}).value().at(0);
  CAPTURE(outcome.obstacles);
  CHECK(outcome.successor == successor);
  CHECK(outcome.survives());
  memory.unreachable = {successor};
  memory = memory_from_stored(memory_to_stored(memory)).value();
  CHECK(Inspector::from(memory, policy).what_if({key(0)}).value().at(0).successor == key(successor == key(1) ? 2 : 1));
}

}  // namespace topology
