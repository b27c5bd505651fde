// The examples that examples.sh has built, with two ordinary servers and a MariaDB cluster.
#include <cstdlib>
#include <fstream>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "routine/newcomer.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;

namespace {

std::string example(const std::string& name) {
  const char* const folder = std::getenv("EXAMPLE_PROGRAMS");
  REQUIRE(folder != nullptr);
  return folder + ("/" + name);
}

std::string first_line(const std::filesystem::path& file) {
  std::string line;
  std::getline(std::ifstream(file), line);
  return line;
}

}  // namespace

TEST_CASE("The watcher follows a rolling patch after an election") {
  sandbox::Topology servers(e2e::mariadb_star(2));
  e2e::GroupOfServers group(3, {{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                                {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                                {"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                                {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)},
                                {"DetectClusterAliasQuery", R"("SELECT 'billing'")"}});
  group.start();
  REQUIRE(group[0].discover(servers[0], 2));
  // A server that was found through another is stored a moment later. One that is named is stored before the answer.
  REQUIRE(group[0].discover(servers[1], 2));
  const auto urls = group[0].url() + "," + group[1].url() + "," + group[2].url();
  sandbox::ProcessOptions options;
  options.command = {example("watch_clusters"), urls};
  options.log = group[0].directory() / "watched";
  const sandbox::Process watcher(options);
  const auto prints_master = [&](const sandbox::Server& master) {
    const auto has_line = [&] {
      return e2e::contains(sandbox::last_lines(options.log, 1), "billing: master " + master.endpoint());
    };
    return support::wait_until(has_line, 30s);
  };
  REQUIRE(prints_master(servers[0]));
  group[group.leader()].kill();

  const auto stopped = e2e::run({{example("rolling_patch"), urls, "billing", "false"}, {}, 60s});
  CHECK(stopped.errors == "the patch failed; " + servers[1].endpoint() + " stays drained\n");
  const auto patched = e2e::run({{example("rolling_patch"), urls, "billing", "true"}, {}, 60s});
  CHECK(patched.errors + patched.output ==
        servers[1].endpoint() + " is patched\n" + servers[0].endpoint() + " is patched\n");
  CHECK(prints_master(servers[1]));
}

TEST_CASE("The examples work with the files of setup --nodes") {
  e2e::Newcomer user(sandbox::Flavour::mariadb);
  auto& servers = user.cluster.servers;
  const sandbox::PortLease raft;
  const std::vector<std::string> hosts{"127.0.0.11", "127.0.0.12", "127.0.0.13"};
  std::string nodes;
  for (const auto& host : hosts) nodes += host + ":" + std::to_string(raft.port()) + ",";
  REQUIRE(user.setup({"--account", "guard", "--apply", "--nodes", nodes, "--install-dir", ".", "--data-dir", "."})
              .exit_status == 0);
  const auto folder = [&](std::size_t node) { return user.here + "/out/" + hosts[node]; };
  user.start_node(folder(0));
  user.start_node(folder(1));
  user.nodes.emplace_back(
      sandbox::ProcessOptions{{example("embed_node"), "orchestrator.conf.json"}, folder(2) + "/log", folder(2), {}});
  user.preamble = ". " + user.here + "/out/client.env; ";
  REQUIRE(user.shows("raft-status", "survives 1 more failure"));
  REQUIRE(user.shows("which-cluster-instances shop | wc -l", "3"));
  const auto command = [&](const std::string& name, const std::string& arguments) {
    return std::vector<std::string>{"/bin/sh", "-c",
                                    user.preamble + "exec " + example(name) + R"( "$ORCHESTRATOR_API" )" + arguments};
  };

  const auto watched = user.here + "/watched";
  const sandbox::Process watcher({command("watch_clusters", ""), watched, {}, {}});
  const auto taken = e2e::run(
      {command("take_over", R"("$ORCHESTRATOR_CA_FILE" )" + servers[0].endpoint() + " " + servers[1].endpoint()),
       {},
       60s});
  INFO(taken.output << taken.errors);
  REQUIRE(taken.exit_status == 0);
  CHECK(support::wait_until(
      [&] { return e2e::contains(e2e::file_text(watched), "shop: master " + servers[1].endpoint()); }, 30s));
  const auto patched = e2e::run({command("rolling_patch", "shop true"), {}, 120s});
  CHECK_THAT(patched.errors + patched.output, Catch::EndsWith(servers[1].endpoint() + " is patched\n"));
}

TEST_CASE("An embedded node joins a group, leads, fails over and publishes to its own store") {
  sandbox::Topology servers(e2e::mariadb_star(3));
  const auto account = sandbox::recovery_account();
  const auto replication = sandbox::replication_account();
  const e2e::Settings settings{{"MySQLTopologyUser", e2e::quoted(account.name)},
                               {"MySQLTopologyPassword", e2e::quoted(account.password)},
                               {"DetectClusterAliasQuery", R"("SELECT 'billing'")"},
                               {"RecoverMasterClusterFilters", R"(["*"])"},
                               {"ReplicationCredentialsQuery",
                                e2e::quoted("SELECT '" + replication.name + "', '" + replication.password + "'")}};
  e2e::GroupOfServers group(2, settings);
  group.start();
  REQUIRE(group[0].discover(servers[0], 3));

  const auto listed = e2e::run({{example("list_lagging_replicas"), servers[0].endpoint(), account.name, "-1"},
                                {{"ORCHESTRATOR_PASSWORD", account.password}}});
  CHECK_THAT(listed.output, Catch::Contains(servers[1].endpoint()) && Catch::Contains(servers[2].endpoint()));

  // The example takes only the file, which is the launched command's second argument.
  auto& embedded = group[group.add(settings)];
  embedded.start({"/bin/sh", "-c", R"(exec "$0" "$3")", example("embed_node")});
  const auto publishes = [&](const sandbox::Server& master) {
    const auto key = embedded.directory() / "mysql.master.billing";
    const bool is_published = support::wait_until([&] { return first_line(key) == master.endpoint(); }, 30s);
    UNSCOPED_INFO(embedded.log());
    return is_published;
  };
  REQUIRE(group.has_members(3));
  REQUIRE(group.let_lead(2));
  REQUIRE(publishes(servers[0]));

  auto token = group[0].answer({"-c", "create-api-token", "--name", "tool", "--role", "operator"});
  token.pop_back();
  const auto taken = e2e::run({{example("take_over"), group[0].url(), "", servers[0].endpoint(), servers[1].endpoint()},
                               {{"ORCHESTRATOR_TOKEN", token}},
                               60s});
  INFO(taken.output << taken.errors);
  REQUIRE(taken.exit_status == 0);
  REQUIRE(publishes(servers[1]));

  // The store writes to "new" first, so a directory of that name takes it down.
  const auto outage = embedded.directory() / "new";
  REQUIRE(support::wait_until(
      [&] {
        std::error_code exists;
        return std::filesystem::create_directory(outage, exists);
      },
      10s));
  REQUIRE(group.client({"-c", "ack-all-recoveries", "--reason", "planned"}).exit_status == 0);
  REQUIRE(group.client({"-c", "register-candidate", "-i", servers[2].endpoint(), "--promotion-rule", "prefer"})
              .exit_status == 0);
  servers[1].kill();
  const auto has_failed_over = [&] {
    return e2e::contains(embedded.log(), "has taken the place of " + servers[1].endpoint() + ", with errors");
  };
  const bool is_recovered = support::wait_until(has_failed_over, 30s, 50ms);
  INFO(embedded.log());
  REQUIRE(is_recovered);
  CHECK_THAT(embedded.log(), Catch::Contains("cannot write mysql.master.billing"));
  CHECK(first_line(embedded.directory() / "mysql.master.billing") == servers[1].endpoint());
  std::filesystem::remove(outage);
  CHECK(publishes(servers[2]));

  CHECK(embedded.stop() == 0);
  CHECK(group.leads_among({0, 1}));
}
