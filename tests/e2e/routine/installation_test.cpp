// `orchestrator setup` beside a running node: further clusters, changes of protection, and leaving.
#include <boost/json.hpp>

#include "orchestrator/setup.hpp"
#include "routine/newcomer.hpp"

namespace {

using Catch::Matchers::Contains;
using e2e::Newcomer;
using e2e::patience;

void follow_leaving_plan(Newcomer& user, sandbox::Server& master) {
  const auto plan = orchestrator::setup::plan_leaving(
      {.seed = {master.host(), master.port()},
       .administrator = {sandbox::root_account().name, sandbox::root_account().password},
       .configuration = user.installed});
  REQUIRE((plan ? "" : plan.error().context) == "");
  CHECK_THAT(user.setup({"--leave"}).output, Contains(plan->description));
  for (const auto& task : plan->tasks) {
    if (!task.command.empty()) REQUIRE(user.shows(task.command.substr(task.command.find(' ')), "is only watched"));
    if (task.server) REQUIRE(task.server->to_string() == master.endpoint());
    for (const auto& statement : task.statements) master.execute(statement);
    for (const auto& line : task.option_lines)
      std::ofstream(master.directory() / "my.cnf", std::ios::app) << line << "\n";
  }
  user.nodes.clear();
}

void check_leaving(sandbox::Flavour flavour) {
  Newcomer user(flavour);
  auto& servers = user.cluster.servers;
  auto& master = servers[1];
  user.protect();
  REQUIRE(user.shows("switchover shop " + master.endpoint(), " is now the master"));
  e2e::Client client([&master] { return master.endpoint(); });
  follow_leaving_plan(user, master);
  for (const std::size_t number : {1U, 0U, 2U}) {
    REQUIRE(client.makes_progress(5, patience));
    servers[number].restart();
  }
  REQUIRE(client.makes_progress(5, patience));
  client.stop();
  CHECK(user.cluster.master() == 1);
  for (const std::size_t number : {0U, 2U}) {
    CHECK(support::wait_until([&] { return user.cluster.has_rows_of(client, number); }, patience));
    CHECK(servers[number].query("SELECT 1 FROM mysql.user WHERE User = 'guard'").empty());
  }
}

}  // namespace

TEST_CASE("A MariaDB cluster that has left orchestrator survives restarts") {
  check_leaving(sandbox::Flavour::mariadb);
}

TEST_CASE("A MySQL cluster that has left orchestrator survives restarts", "[.][mysql]") {
  check_leaving(sandbox::Flavour::mysql);
}

TEST_CASE("setup uses the accounts of the running node in any directory") {
  Newcomer user(sandbox::Flavour::mariadb);
  user.protect();
  auto keys = boost::json::parse(e2e::file_text(user.installed)).as_object();
  keys["MySQLTopologyPassword"] = "Rotated-1";
  std::ofstream(user.installed) << keys;
  REQUIRE(user.shows("reload", ""));
  user.cluster.servers[0].execute("ALTER USER guard IDENTIFIED BY 'Rotated-1'");
  REQUIRE(user.shows("status", "semi-sync  yes"));

  e2e::WatchedCluster blog({.servers = 2});
  const auto add_from = [&](const std::string& directory) {
    return user.administer(
        {"setup", blog.servers[0].endpoint(), "--alias", "blog", "--output", user.here + directory, "--apply"});
  };
  // On a host without the node's file:
  const auto installed = std::exchange(user.installed, user.here + "/none");
  user.api = "http://127.0.0.1:" + std::to_string(user.port.port());
  CHECK_THAT(add_from("/out").errors, Contains("is out of date"));
  CHECK_THAT(add_from("/other").errors, Contains("an orchestrator is running for shop"));
  CHECK(blog.servers[0].query("SELECT 1 FROM mysql.user WHERE User = 'guard'").empty());

  user.installed = installed;
  user.api.clear();
  for (const auto* directory : {"/other", "/out"})
    CHECK_THAT(add_from(directory).output, Contains("blog is protected now"));
  CHECK_FALSE(std::filesystem::exists(user.here + "/other"));
  CHECK(user.shows("status blog", "semi-sync  yes"));
  CHECK(user.shows("status shop", "semi-sync  yes"));
}

TEST_CASE("setup changes no server unless the running node accepts its token") {
  Newcomer user(sandbox::Flavour::mariadb);
  user.protect();
  auto keys = boost::json::parse(e2e::file_text(user.installed)).as_object();
  keys["AuthenticationMethod"] = "basic";
  keys["HTTPAuthUser"] = "dba";
  keys["HTTPAuthPassword"] = "Secret-1";
  std::ofstream(user.installed) << keys;
  user.nodes.clear();
  user.start_node(user.here + "/etc");
  user.preamble += "ORCHESTRATOR_AUTH_USER=dba ORCHESTRATOR_AUTH_PASSWORD=Secret-1 ";
  REQUIRE(user.shows("status shop", "semi-sync  yes"));

  e2e::WatchedCluster blog({.servers = 2});
  user.token = "orc_not_a_token";
  const auto ran = user.administer(
      {"setup", blog.servers[0].endpoint(), "--alias", "blog", "--output", user.here + "/other", "--apply"});
  CHECK(ran.exit_status == 1);
  CHECK_THAT(ran.errors, Contains("would refuse the commands"));
  CHECK(blog.servers[0].query("SELECT 1 FROM mysql.user WHERE User = 'guard'").empty());
}

TEST_CASE("The protection of the first cluster can be weakened and ended like any other") {
  Newcomer user(sandbox::Flavour::mariadb);
  auto& master = user.cluster.servers[0];
  user.protect();
  REQUIRE(user.shows("protect shop --durability lose", "durability lose"));
  CHECK(support::wait_until([&] { return master.query("SELECT @@rpl_semi_sync_master_timeout").scalar() == "10000"; },
                            patience));
  REQUIRE(user.shows("unprotect shop", "is only watched"));
  CHECK_THAT(user.setup({"--apply"}).output, Contains("shop is protected now"));
  REQUIRE(user.shows("status shop", "semi-sync  yes"));

  REQUIRE(user.shows("unprotect shop", "is only watched"));
  user.nodes.clear();
  user.start_node(user.here + "/etc");
  REQUIRE(user.shows("status shop", "From unprotect by"));
  master.kill();
  REQUIRE(support::wait_until([&] { return e2e::contains(e2e::file_text(user.here + "/etc/log"), "is not recovered"); },
                              patience));
  REQUIRE(user.shows("protect shop --durability lose", "is recovered automatically"));
  CHECK(user.cluster.master() != 0);
}
