// status, drain and undrain, and the commands of the manual's pages.
#include <regex>

#include "failover/watched_cluster.hpp"
#include "group_of_servers.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::patience;

void check_rolling_restart(sandbox::Flavour flavour) {
  e2e::WatchedCluster cluster({.flavour = flavour, .semi_sync = sandbox::SemiSync::on});
  const auto name = [&](std::size_t number) { return cluster.servers[number].endpoint(); };
  const auto published = (cluster.directory.path() / "master").string();
  cluster.start({{"PublishMasterProcesses", e2e::one_command("printf %s:%s {masterHost} {masterPort} >" + published)}});
  e2e::Client client([&] { return e2e::file_text(published); });
  for (std::size_t number = 0; number < cluster.servers.size(); ++number) {
    REQUIRE(client.makes_progress(5, patience));
    CHECK(cluster.node.answer({"drain", name(number)}) == name(number) + " can be stopped\n");
    const auto master = cluster.master();
    REQUIRE(master != number);
    cluster.servers[number].stop();
    REQUIRE(client.makes_progress(5, patience));
    CHECK(cluster.node.client({"drain", name(number)}).exit_status == 0);

    for (const auto other : {master, 3 - master - number}) {
      const auto refused = cluster.node.client({"drain", name(other)});
      CHECK(refused.exit_status == 1);
      CHECK_THAT(refused.errors, Contains("waits for 1 semi-sync replica(s), and 0 would remain"));
    }
    CHECK(cluster.node.answer({"downtimed"}) == name(number) + "\n");
    CHECK_THAT(cluster.node.client({"undrain", name(number), "--timeout", "2"}).errors, Contains("does not answer"));

    cluster.servers.set_role_at_start(number, e2e::DatabaseCluster::Role::replica);
    cluster.servers.start(number);
    const auto rows = client.acknowledged().size();
    CHECK(cluster.node.answer({"undrain", name(number)}) == name(number) + " is in service\n");
    CHECK(std::stoul(cluster.servers[number].query("SELECT COUNT(*) FROM app.written").scalar()) >= rows);
  }
  client.stop();
  CHECK(cluster.has_rows_of(client, cluster.master()));
  CHECK_FALSE(e2e::contains(cluster.node.log(), "has taken the place of"));
  CHECK(cluster.shows({"status"}, 0, "semi-sync"));
  WARN("longest gap between writes: " << client.longest_pause().count() << " ms");
}

// The lines of the page's sh blocks that run the client.
std::vector<std::string> commands_of(const std::string& page) {
  std::istringstream lines(e2e::file_text(std::string(MANUAL) + "/" + page));
  std::vector<std::string> commands;
  bool is_shell = false;
  for (std::string line; std::getline(lines, line);) {
    is_shell = line.starts_with("```") ? line == "```sh" : is_shell;
    if (is_shell && line.starts_with("orchestrator-client ")) commands.push_back(line);
  }
  return commands;
}

}  // namespace

TEST_CASE("Every server of a semi-sync cluster is restarted in turn under writes") {
  check_rolling_restart(sandbox::Flavour::mariadb);
}

TEST_CASE("Every MySQL server is restarted in turn under writes", "[.][mysql]") {
  check_rolling_restart(sandbox::Flavour::mysql);
}

TEST_CASE("Both servers of a pair that may write alone are restarted without waiting for WriteAloneAfterSeconds") {
  e2e::WatchedCluster cluster({.servers = 2, .semi_sync = sandbox::SemiSync::on});
  const auto published = (cluster.directory.path() / "master").string();
  cluster.start({{"Clusters", R"([{"Match": "*", "Durability": "wait", "WriteAloneAfterSeconds": 600}])"},
                 {"PublishMasterProcesses", e2e::one_command("printf %s:%s {masterHost} {masterPort} >" + published)}});
  cluster.servers[0].execute("SET GLOBAL rpl_semi_sync_master_timeout = 4294967295");
  e2e::Client client([&] { return e2e::file_text(published); });
  for (const std::size_t number : {1U, 0U}) {
    const auto name = cluster.servers[number].endpoint();
    REQUIRE(cluster.shows({"failover-readiness", "shop"}, 0, "while semi-sync holds"));
    const auto drained = cluster.node.client({"drain", name});
    INFO(drained.output << drained.errors);
    REQUIRE(drained.exit_status == 0);
    CHECK_THAT(drained.output + drained.errors, Contains("semi-sync is lowered until undrain"));
    CHECK_FALSE(cluster.servers.waits_for_replicas(1 - number));
    cluster.servers[number].stop();
    REQUIRE(client.makes_progress(5, patience));

    cluster.servers.set_role_at_start(number, e2e::DatabaseCluster::Role::replica);
    cluster.servers.start(number);
    CHECK(cluster.node.answer({"undrain", name}) == name + " is in service\n");
    CHECK(cluster.servers.waits_for_replicas(1 - number));
  }
  client.stop();
  CHECK(cluster.has_rows_of(client, 1));
}

TEST_CASE("A drained replica that has missed a failover is undrained below the new master") {
  e2e::WatchedCluster cluster({.servers = 3});
  const auto name = [&](std::size_t number) { return cluster.servers[number].endpoint(); };
  cluster.start({{"AutoRejoinDeposedMaster", "true"}});
  REQUIRE(cluster.node.client({"drain", name(1)}).exit_status == 0);
  cluster.servers[1].stop();
  cluster.servers[0].kill();
  REQUIRE(cluster.shows({"which-lost-in-recovery"}, 0, name(0)));
  REQUIRE(cluster.master() == 2);
  cluster.servers[2].execute("INSERT INTO app.written VALUES (1)");
  CHECK_THAT(cluster.node.client({"undrain", name(0)}).errors, Contains("has another reason"));
  CHECK_THAT(cluster.node.client({"undrain", name(1), "--timeout", "1"}).errors, Contains("does not answer"));

  cluster.servers.start(1);
  CHECK(cluster.node.answer({"undrain", name(1)}) == name(1) + " is in service\n");
  CHECK(cluster.node.answer({"which-master", name(1)}) == name(2) + "\n");
  CHECK(cluster.servers[1].query("SELECT COUNT(*) FROM app.written").scalar() == "1");
  CHECK(cluster.node.answer({"downtimed"}) == name(0) + "\n");
}

TEST_CASE("A data center with the master and an intermediate master is drained") {
  e2e::WatchedCluster cluster({.servers = 3});
  const auto name = [&](std::size_t number) { return cluster.servers[number].endpoint(); };
  const auto far_port = std::to_string(cluster.servers[2].port());
  cluster.start({{"DetectDataCenterQuery", e2e::quoted("SELECT IF(@@port = " + far_port + ", 'west', 'east')")}});
  REQUIRE(cluster.node.client({"relocate", name(2), name(1)}).exit_status == 0);
  CHECK_THAT(cluster.node.client({"drain", "--dc", "north"}).errors, Contains("No server is in data center north"));
  CHECK_THAT(cluster.node.client({"drain", name(0), name(1), name(2)}).errors, Contains("no replica that stays"));
  CHECK_THAT(cluster.node.answer({"drain", "--dc", "east", "--dry-run"}),
             Catch::StartsWith("would move " + name(2) + " below " + name(0) + "\nwould make " + name(2)));
  CHECK(cluster.node.answer({"which-master", name(2)}) == name(1) + "\n");
  CHECK(cluster.node.answer({"downtimed"}).empty());

  CHECK_THAT(cluster.node.answer({"drain", "--dc", "east", "--json"}), Contains(R"("IsDryRun":false)"));
  CHECK(cluster.master() == 2);
  cluster.servers[1].execute("STOP SLAVE");
  cluster.servers[1].execute("SET GLOBAL read_only = OFF");  // as a restart may leave it
  REQUIRE(cluster.node.client({"undrain", "--dc", "east"}).exit_status == 0);
  CHECK(cluster.master() == 2);
  CHECK(cluster.node.answer({"is-replicating", name(1), "--json"}) == "[\"" + name(1) + "\"]\n");
  CHECK(cluster.node.answer({"downtimed"}).empty());
}

TEST_CASE("A replica is drained below a read-only master, but not below a dead one") {
  e2e::WatchedCluster cluster({.servers = 2});
  cluster.start({{"RecoverMasterClusterFilters", "[]"}});
  const auto replica = cluster.servers[1].endpoint();
  cluster.servers[0].execute("SET GLOBAL read_only = ON");
  cluster.servers[1].execute("SET GLOBAL read_only = OFF");
  CHECK(cluster.node.client({"drain", replica}).exit_status == 0);
  CHECK(cluster.node.client({"undrain", replica}).exit_status == 0);
  CHECK(cluster.servers[1].query("SELECT @@read_only").scalar() == "0");  // as before the drain
  for (const auto* command : {"drain", "forget", "discover"})
    CHECK(cluster.node.client({command, replica}).exit_status == 0);
  CHECK(cluster.node.answer({"downtimed"}).empty());
  cluster.servers[0].kill();
  CHECK_THAT(cluster.node.client({"drain", replica}).errors, Contains("has no single writable master"));
}

TEST_CASE("status tells a monitoring system how bad it is, also without a quorum") {
  e2e::WatchedCluster cluster({.servers = 2});
  CHECK(cluster.node.client({"status", "--timeout", "0.2"}).exit_status == 3);
  e2e::GroupOfServers group(3, e2e::WatchedCluster::with_recovery({}));
  group.start();
  const auto becomes = [&](int exit_status, const std::string& text) {
    e2e::ProgramRun last;
    const auto matches = [&] {
      last = group.client({"status"});
      return last.exit_status == exit_status && e2e::contains(last.output, text);
    };
    const bool has_matched = support::wait_until(matches, patience, 100ms);
    UNSCOPED_INFO(last.output << last.errors);
    return has_matched;
  };
  CHECK(becomes(1, "orchestrator-client discover"));
  REQUIRE(group[group.leader()].discover(cluster.servers[0], 2));
  CHECK(becomes(0, cluster.servers[1].endpoint()));
  CHECK_THAT(group.client({"status", "shop", "--json"}).output, Contains(R"("Level":"notice")"));
  CHECK(group.client({"status", "no-such-cluster"}).exit_status == 3);
  const auto leader = group.leader();
  group[(leader + 1) % 3].kill();
  group[leader].kill();
  CHECK(becomes(2, "shop: " + cluster.servers[0].endpoint()));
}

TEST_CASE("The commands of the pages on set-up and routine work succeed") {
  e2e::WatchedCluster cluster({.semi_sync = sandbox::SemiSync::on});
  cluster.start({{"AuditToBackendDB", "true"}});
  REQUIRE(cluster.shows({"status"}, 0, "semi-sync"));
  for (const auto* page : {"protect.md", "routine.md"}) {
    const auto commands = commands_of(page);
    REQUIRE_FALSE(commands.empty());
    for (auto command : commands) {
      for (std::size_t number = 0; number < cluster.servers.size(); ++number) {
        const std::regex server("db" + std::to_string(number + 1) + "(:3306)?");
        command = std::regex_replace(command, server, cluster.servers[number].endpoint());
      }
      const auto folder = std::filesystem::path(e2e::program("orchestrator-client")).parent_path().string();
      const auto ran = e2e::run(
          {{"/bin/sh", "-c", "PATH=" + folder + ":$PATH; " + command}, {{"ORCHESTRATOR_API", cluster.node.url()}}});
      INFO(page << ": " << command << "\n" << ran.output << ran.errors);
      CHECK(ran.exit_status == 0);
    }
  }
}
