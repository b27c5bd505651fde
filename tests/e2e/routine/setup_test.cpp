// From replicating servers to a takeover and a failover without loss, with what `orchestrator setup` writes.
#include <future>
#include <regex>
#include <sstream>

#include "routine/newcomer.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::Newcomer;
using e2e::patience;

void check_three_commands(sandbox::Flavour flavour) {
  Newcomer user(flavour, {flavour == sandbox::Flavour::mariadb ? "log-slave-updates=OFF" : "", "sync-binlog=0"});
  auto& servers = user.cluster.servers;
  const auto accounts = [&] { return servers[0].query("SELECT COUNT(*) FROM mysql.user").scalar(); };
  const auto accounts_before = accounts();
  const auto plan = user.setup({"--account", "guard"});
  REQUIRE(plan.exit_status == 0);
  CHECK_THAT(plan.output, Contains("Nothing was changed") && Contains("Semi-sync: wait"));
  CHECK(accounts() == accounts_before);
  CHECK_FALSE(std::filesystem::exists(user.here + "/out"));

  const auto applied = user.setup({"--account", "guard", "--apply"});
  REQUIRE(applied.exit_status == 0);
  const auto configuration = e2e::file_text(user.here + "/out/orchestrator.conf.json");
  CHECK_THAT(applied.output + configuration, !Contains(sandbox::root_account().password));
  CHECK_THAT(user.setup({"--account", "guard", "--apply"}).output, Contains("Nothing is left to change"));
  CHECK(e2e::file_text(user.here + "/out/orchestrator.conf.json") == configuration);

  for (std::size_t number = 0; number < servers.size(); ++number)
    Newcomer::edit_option_file(applied.output, servers[number]);
  if (flavour == sandbox::Flavour::mariadb) {  // both replicas have restarted, and no node gives them their role
    REQUIRE(servers[0].query("SELECT @@rpl_semi_sync_master_enabled").scalar() == "0");
  }
  const auto repeated = user.setup({"--apply"});
  CHECK(repeated.exit_status == 0);
  CHECK_THAT(repeated.output, Contains("Dry runs of a rejoin and a rebuild have passed"));
  // The master has not been restarted, so it cannot tell that its file has the lines.
  CHECK_THAT(repeated.output, Contains("sync_binlog=1  # unless the file has it") && Contains("_timeout=4294967295"));
  user.start_node(user.here + "/out");
  REQUIRE(user.shows("status", "semi-sync  yes"));
  for (std::size_t number = 1; number < servers.size(); ++number) {
    CHECK(user.shows("which-gtid-errant --json " + servers[number].endpoint(), R"("GtidErrant":"")"));
  }
  REQUIRE(user.shows("switchover shop " + servers[1].endpoint(), " is now the master"));
  e2e::Client client([&servers] { return servers[1].endpoint(); });
  REQUIRE(client.makes_progress(10, patience));
  REQUIRE(user.shows("status", "semi-sync  yes"));
  // A replica that has only just restarted may have lost what it acknowledged, which rules out LOSSLESS.
  const auto uptime = [&] { return std::stoi(servers[2].query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")); };
  REQUIRE(support::wait_until([&] { return uptime() >= 4; }, 20s));
  servers[1].kill();
  CHECK(user.cluster.has_rows_of(client, user.cluster.master()));
  CHECK(user.shows("audit-recovery", "LOSSLESS"));
}

void check_lines_after_restart(sandbox::Flavour flavour) {
  Newcomer user(flavour);
  auto& replica = user.cluster.servers[1];
  const std::vector<std::string> flags{"--account", "guard", "--observe", "0"};
  Newcomer::edit_option_file(user.setup({"--account", "guard", "--observe", "0", "--apply"}).output, replica);
  const auto heading = "Add to the option file of " + replica.endpoint();
  CHECK_THAT(user.setup(flags).output, Contains(heading));
  replica.restart();
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(replica, user.cluster.servers[0]); }, patience));
  CHECK_THAT(user.setup(flags).output, Contains("Nothing was changed") && !Contains(heading));

  if (flavour == sandbox::Flavour::mysql) replica.execute("RESET PERSIST sync_binlog");
  std::ofstream(replica.directory() / "my.cnf", std::ios::app) << "sync_binlog=2\n";
  replica.restart();
  CHECK_THAT(user.setup(flags).output, Contains(heading + " (no restart is needed):\n  [mysqld]\n  sync_binlog=1\n\n"));
}

}  // namespace

TEST_CASE("Three commands protect a MariaDB cluster") {
  check_three_commands(sandbox::Flavour::mariadb);
}

TEST_CASE("Three commands protect a MySQL cluster", "[.][mysql]") {
  check_three_commands(sandbox::Flavour::mysql);
}

TEST_CASE("setup does not ask MariaDB again for option lines") {
  check_lines_after_restart(sandbox::Flavour::mariadb);
}

TEST_CASE("setup does not ask MySQL again for option lines", "[.][mysql]") {
  check_lines_after_restart(sandbox::Flavour::mysql);
}

TEST_CASE("the administrator that setup advises can log in to a server on the same host") {
  Newcomer user(sandbox::Flavour::mariadb);
  auto& servers = user.cluster.servers;
  std::ofstream(user.here + "/login.cnf") << "[client]\nuser = dba\npassword = PASSWORD\n";
  const auto refused = user.setup({"--account", "guard"});
  REQUIRE(refused.exit_status == 1);
  std::istringstream advice(std::regex_replace(refused.errors, std::regex("ADDRESS"), "192.0.2.1"));
  for (std::string line; std::getline(advice, line);) {
    if (line.starts_with("  ")) servers[0].execute(line);
  }
  for (const std::size_t replica : {1U, 2U}) {
    REQUIRE(support::wait_until([&] { return sandbox::caught_up(servers[replica], servers[0]); }, patience));
  }
  CHECK(user.setup({"--account", "guard", "--apply"}).exit_status == 0);
}

TEST_CASE("a restored copy of a MariaDB master is attached only when its position has been set") {
  const std::size_t donor_number = GENERATE(0U, 1U);  // the second was a replica once
  CAPTURE(donor_number);
  Newcomer user(sandbox::Flavour::mariadb, {"binlog-format=MIXED"});
  auto& donor = user.cluster.servers[donor_number];
  REQUIRE(user.setup({"--account", "guard", "--apply"}).exit_status == 0);
  user.start_node(user.here + "/out");
  user.cluster.servers[0].execute("CREATE TABLE app.balance SELECT 0 AS amount");
  REQUIRE(user.shows("status", "semi-sync  yes"));
  if (donor_number > 0) REQUIRE(user.shows("switchover shop " + donor.endpoint(), " is now the master"));
  donor.execute("UPDATE app.balance SET amount = amount + 100");

  sandbox::Server copy(donor.programs(), user.here, {.name = "copy", .server_id = 4711, .settings = {"read-only"}});
  const auto data = copy.directory() / "data";
  std::filesystem::remove_all(data);
  const auto* const script =
      "mariadb-backup --defaults-file=$0/my.cnf --socket=$0/mysqld.sock --user=root --backup --target-dir=$1 && "
      "mariadb-backup --no-defaults --prepare --target-dir=$1 && printf %s $(cut -f3 $1/*_binlog_info)";
  const auto backup = e2e::run(
      {{"/bin/sh", "-c", script, donor.directory(), data}, {{"MYSQL_PWD", sandbox::root_account().password}}, 60s});
  INFO(backup.errors);
  REQUIRE(backup.exit_status == 0);
  copy.start();
  donor.execute("UPDATE app.balance SET amount = amount + 1");

  REQUIRE(user.shows("discover " + copy.endpoint(), ""));
  const auto attach = "attach-replica " + copy.endpoint() + " " + donor.endpoint();
  REQUIRE(user.shows(attach + " --force 2>&1; test $? != 0", "SET GLOBAL gtid_slave_pos"));
  CHECK(sandbox::replication_status(copy).empty());
  copy.execute("SET GLOBAL gtid_slave_pos = '" + backup.output + "'");
  REQUIRE(user.shows(attach, donor.endpoint()));
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(copy, donor); }, patience));
  CHECK(copy.query("SELECT amount FROM app.balance").scalar() == "101");
}

TEST_CASE("setup does not demote a master that replicates from another cluster") {
  Newcomer user(sandbox::Flavour::mariadb);
  auto& servers = user.cluster.servers;
  servers[2].execute("STOP REPLICA");
  servers[2].execute("CHANGE MASTER TO MASTER_USE_GTID = slave_pos, MASTER_HOST = '" + servers[1].host() +
                     "', MASTER_PORT = " + std::to_string(servers[1].port()));
  servers[2].execute("START REPLICA");
  CHECK(user.setup({"--account", "guard"}).exit_status == 0);
  servers[1].execute("CREATE DATABASE own");
  CHECK_THAT(user.setup({"--account", "guard", "--apply"}).errors,
             Contains(servers[1].endpoint() + " has replicas and transactions of its own"));
  CHECK(servers[1].query("SELECT @@read_only").scalar() == "0");
}

TEST_CASE("setup stops before GTIDs would break an application", "[.][mysql]") {
  Newcomer user(sandbox::Flavour::mysql, {"performance-schema=ON"});
  auto& master = user.cluster.servers[0];
  for (std::size_t number = 0; number < user.cluster.servers.size(); ++number) {
    user.cluster.servers[number].execute("SET GLOBAL enforce_gtid_consistency = OFF");
  }
  master.execute("CREATE TABLE app.log (id INT) ENGINE = MyISAM");
  master.execute("CREATE TABLE app.orders (id INT)");
  CHECK_THAT(user.setup({"--account", "guard"}).output, Contains("leaves out the rows of app.log (MyISAM);"));
  auto application = master.connect(sandbox::root_account());
  auto first = std::async(std::launch::async, [&] { return user.run_setup({"--account", "guard", "--apply"}); });
  while (first.wait_for(100ms) != std::future_status::ready) {
    for (const auto* statement :
         {"BEGIN", "INSERT INTO app.orders VALUES (1)", "INSERT INTO app.log VALUES (1)", "COMMIT"})
      application.execute(statement);
  }
  CHECK_THAT(first.get().errors, Contains(" runs statements that GTIDs forbid"));
  e2e::Client client([&master] { return master.endpoint(); });
  CHECK(user.setup({"--observe", "1", "--apply"}).exit_status == 0);
  CHECK_THAT(user.setup({"--rebuild", "auto", "--apply"}).errors,
             Contains("a rebuild would not work yet") && Contains("app.log"));
}

TEST_CASE("setup adds clusters to a node and to the group that follows it, and takes no foreign account") {
  Newcomer user(sandbox::Flavour::mariadb);
  const auto taken = user.setup({"--account", sandbox::topology_account().name, "--apply"});
  CHECK(taken.exit_status == 1);
  CHECK_THAT(taken.errors, Contains("--account"));
  CHECK_FALSE(std::filesystem::exists(user.here + "/out"));

  REQUIRE(user.setup({"--account", "guard", "--apply"}).exit_status == 0);
  user.start_node(user.here + "/out");
  REQUIRE(user.shows("status", "semi-sync  yes"));
  // Its account must be created on each server.
  e2e::WatchedCluster blog({.servers = 2, .settings = {"replicate-wild-ignore-table=mysql.%"}});
  const auto add = [&](e2e::WatchedCluster& further, const std::string& alias) {
    const auto ran = user.administer(
        {"setup", further.servers[0].endpoint(), "--output", user.here + "/out", "--alias", alias, "--apply"});
    return ran.output + ran.errors;
  };
  CHECK_THAT(add(blog, "shop"), Contains("gives the alias shop to other servers"));
  CHECK_THAT(add(blog, "blog"), Contains("is protected now"));
  REQUIRE(user.shows("backup --file " + user.here + "/single.backup", ""));
  user.nodes.clear();

  const sandbox::PortLease raft;
  const std::vector<std::string> hosts{"127.0.0.11", "127.0.0.12", "127.0.0.13"};
  std::string nodes;
  for (const auto& host : hosts) nodes += host + ":" + std::to_string(raft.port()) + ",";
  REQUIRE(user.setup({"--account", "guard", "--apply", "--nodes", nodes, "--install-dir", ".", "--data-dir", "."})
              .exit_status == 0);
  const auto expire = "cd " + user.here + "/out/" + hosts[1] +
                      " && openssl x509 -in node.pem -signkey node.key -days -1 -out expired && mv expired node.pem";
  REQUIRE(e2e::run({{"/bin/sh", "-c", expire}, {}}).exit_status == 0);
  CHECK_THAT(
      user.setup({"--account", "guard", "--apply", "--nodes", nodes, "--install-dir", ".", "--data-dir", "."}).output,
      Contains("renew ") && Contains(hosts[1] + "/node.pem") && !Contains(hosts[0] + "/node.pem"));
  const auto restore = e2e::program("orchestrator") + " -config orchestrator.conf.json restore ../../single.backup";
  REQUIRE(e2e::run({{"/bin/sh", "-c", "cd " + user.here + "/out/" + hosts[0] + " && " + restore}, {}}).exit_status ==
          0);
  for (const auto& host : hosts) user.start_node(user.here + "/out/" + host);
  user.preamble = ". " + user.here + "/out/client.env; ";
  CHECK(user.shows("status", "semi-sync  yes"));
  CHECK(user.shows("status blog", "automatic recovery, Durability wait"));
  CHECK(user.shows("audit", "Cluster blog is recovered automatically"));
  CHECK(user.shows("reload", hosts[2]));
  e2e::WatchedCluster wiki({.servers = 2});
  CHECK_THAT(add(wiki, "wiki"), Contains("is protected now"));
  REQUIRE(user.shows("status wiki", "semi-sync  yes"));
  wiki.servers[0].kill();
  CHECK(wiki.master() == 1);
  user.preamble += "ORCHESTRATOR_AUTH_PASSWORD=wrong ";
  CHECK(user.shows("status 2>&1; test $? = 3", "401"));
}
