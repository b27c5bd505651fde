// What an operator learns before anything fails: which clusters could fail over, and what is missing.
#include <string>
#include <vector>

#include "catch.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::quoted;
using sandbox::Flavour;

// A master with two replicas and an orchestrator that is to recover them.
struct World {
  explicit World(sandbox::Layout layout, const sandbox::Account& account = sandbox::recovery_account())
      : topology(available(std::move(layout))),
        server({{"ClusterNameToAlias", R"({".*": "shop"})"},
                {"MySQLTopologyUser", quoted(account.name)},
                {"MySQLTopologyPassword", quoted(account.password)},
                {"ReplicationCredentialsQuery", quoted("SELECT '" + sandbox::replication_account().name + "', '" +
                                                       sandbox::replication_account().password + "'")},
                {"RecoverMasterClusterFilters", R"(["alias=shop"])"}}) {
    if (topology.master().query("SELECT @@GLOBAL.read_only").scalar() == "1") {
      topology.master().execute("SET GLOBAL read_only = 0");
    }
    server.start();
    REQUIRE(server.discover(topology.master(), topology.servers().size()));
  }

  static sandbox::Layout available(sandbox::Layout layout) {
    static_cast<void>(sandbox::found_or_skip(sandbox::find_database(layout.flavour)));
    return layout;
  }

  [[nodiscard]] e2e::ProgramRun readiness(const std::vector<std::string>& more = {}) const {
    std::vector<std::string> arguments{"-c", "failover-readiness"};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return server.client(arguments);
  }
  [[nodiscard]] e2e::ProgramRun doctor() const {
    return e2e::run(
        {.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string(), "doctor"},
         .environment = {}});
  }

  sandbox::Topology topology;
  e2e::RunningServer server;
};

sandbox::Layout star_of(Flavour flavour) {
  auto layout = sandbox::star(3);
  layout.flavour = flavour;
  return layout;
}

// As every server's option file should be.
sandbox::Layout well_kept(Flavour flavour) {
  auto layout = star_of(flavour);
  layout.settings = {"read-only=ON", "sync-binlog=1", "innodb-flush-log-at-trx-commit=1"};
  return layout;
}

std::vector<std::string> grants_in(const std::string& text) {
  std::vector<std::string> grants;
  for (auto at = text.find("GRANT "); at != std::string::npos; at = text.find("GRANT ", at + 1)) {
    grants.push_back(text.substr(at, text.find_first_of(";\n", at) - at));
  }
  return grants;
}

}  // namespace

TEST_CASE("A cluster whose servers are well kept is ready, and lacks only what setup adds") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  World world(well_kept(flavour));
  const auto master = world.topology.master().endpoint();
  const auto ready = world.readiness();
  INFO(ready.output << ready.errors);
  CHECK(ready.exit_status == 0);
  CHECK(contains(ready.output, "shop (" + master + "): ready, "));
  CHECK(contains(ready.output, "\n  health: notice; takes writes: yes; can fail over: yes; can switch over: yes; "));
  CHECK(contains(ready.output, "\n  weakens: " + master + ": no Durability is declared"));
  CHECK(contains(ready.output, "\n  unknown: " + master + ": it does not tell whether its option file has read_only"));
  CHECK(contains(ready.output, "\nThe check ends at the publication."));
  CHECK(e2e::occurrences(ready.output, "\n") == 5 + e2e::occurrences(ready.output, "\n  note: "));
  CHECK(world.readiness({"-alias", "shop"}).output == ready.output);
  CHECK(world.readiness({"-i", master}).output == ready.output);
  const auto examined = world.doctor();
  INFO(examined.output);
  CHECK(examined.exit_status == 0);
  CHECK(contains(examined.output, "ok      cluster shop: could fail over to "));
}

TEST_CASE("Who is named takes the master's place, and the next failure waits for an acknowledgement") {
  World world(well_kept(Flavour::mariadb));
  const auto before = world.readiness();
  INFO(before.output);
  REQUIRE(before.exit_status == 0);
  world.topology.master().kill();
  const auto master = [&] { return world.server.answer({"-c", "which-cluster-master", "-alias", "shop"}); };
  auto& named =
      contains(before.output, "ready, " + world.topology[1].endpoint()) ? world.topology[1] : world.topology[2];
  CHECK(support::wait_until([&] { return named.query("SELECT @@GLOBAL.read_only").scalar() == "0"; }, 20s));
  REQUIRE(support::wait_until([&] { return master() == named.endpoint() + "\n"; }, 20s));
  const auto is_blocked = [&] {
    const auto after = world.readiness({"-alias", "shop"});
    return after.exit_status == 1 && contains(after.output, "ack-cluster-recoveries shop");
  };
  CHECK(support::wait_until(is_blocked, 20s));
  static_cast<void>(world.server.answer({"-c", "ack-cluster-recoveries", "-alias", "shop", "-r", "seen"}));
  CHECK(support::wait_until([&] { return world.readiness().exit_status == 0; }, 20s));
  INFO(world.readiness().output);
}

TEST_CASE("An account that may only look is found out, and the named GRANTs are enough") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  World world(well_kept(flavour), sandbox::topology_account());
  const auto refused = world.readiness();
  INFO(refused.output << refused.errors);
  CHECK(refused.exit_status == 1);
  CHECK(refused.errors.empty());
  CHECK(contains(refused.output, "): not ready\n"));
  CHECK(contains(refused.output, "prevents: " + world.topology[1].endpoint() +
                                     ": the orchestrator's account lacks privileges -> GRANT "));
  const auto ill = world.doctor();
  INFO(ill.output);
  CHECK(ill.exit_status == 1);
  CHECK(contains(ill.output, "error   cluster shop: "));
  CHECK(contains(ill.output, "        -> GRANT "));
  CHECK(support::wait_until(
      [&] { return contains(world.server.log(), "cluster shop could not fail over: " + world.topology[1].endpoint()); },
      20s));

  const auto grants = grants_in(ill.output);
  REQUIRE_FALSE(grants.empty());
  for (const auto& grant : grants) {
    world.topology.master().execute(grant);
  }
  REQUIRE(world.topology.wait_caught_up(world.topology.master(), 20s));
  // The server's picture of the replicas is a second old.
  CHECK(support::wait_until([&] { return world.readiness().exit_status == 0; }, 20s));
  const auto allowed = world.readiness();
  INFO(allowed.output);
  CHECK_FALSE(contains(allowed.output, "GRANT"));
  const auto cured = world.doctor();
  INFO(cured.output << cured.errors << world.server.log());
  CHECK(cured.exit_status == 0);
}

TEST_CASE("Replicas without a binary log cannot take the master's place") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  auto layout = well_kept(flavour);
  layout.nodes[1].settings = layout.nodes[2].settings = {"skip-log-bin"};
  World world(layout);
  const auto run = world.readiness();
  INFO(run.output << run.errors);
  CHECK(run.exit_status == 1);
  CHECK(contains(run.output, "prevents: " + world.topology.master().endpoint() + ": no replica can take its place"));
  for (const std::size_t replica : {1U, 2U}) {
    CHECK(contains(run.output, "prevents: " + world.topology[replica].endpoint() + ": log_bin is off"));
  }
  CHECK(world.doctor().exit_status == 1);
}

TEST_CASE("What weakens a failover is said of a cluster that is ready, and the switch of recoveries counts at once") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  World world(star_of(flavour));  // the replicas' option files have read_only, the master's has not
  const auto weak = world.readiness();
  INFO(weak.output);
  CHECK(weak.exit_status == 0);
  CHECK(contains(weak.output, "): ready, "));
  CHECK(contains(weak.output,
                 "weakens: " + world.topology.master().endpoint() + ": read_only was not in its option file"));
  const auto examined = world.doctor();
  INFO(examined.output);
  CHECK(examined.exit_status == 0);
  CHECK(
      contains(examined.output, "warning cluster shop: " + world.topology.master().endpoint() + ": read_only was not"));

  static_cast<void>(world.server.answer({"-c", "disable-global-recoveries"}));
  CHECK(contains(world.server.get("failover-readiness").body, R"("Kind":"global-switch")"));
  CHECK(world.readiness().exit_status == 1);
  CHECK(world.doctor().exit_status == 0);  // people have decided so
}
