// `orchestrator add-replica` for an empty server, and for one with a backup.
#include <boost/json.hpp>
#include <future>

#include "boundary/boundary.hpp"
#include "fencing/local_copy.hpp"
#include "orchestrator/setup.hpp"
#include "routine/newcomer.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::patience;

// The second server has left the cluster before setup, and has its tables but no GTIDs.
struct GrowingCluster : e2e::Newcomer {
  explicit GrowingCluster(sandbox::Flavour flavour)
      : Newcomer(flavour, {"performance-schema=ON"}), is_mysql(flavour == sandbox::Flavour::mysql) {
    for (const auto* statement :
         {"STOP REPLICA", "RESET REPLICA ALL", is_mysql ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER"}) {
      spare.execute(statement);
    }
    if (!is_mysql) spare.execute("SET GLOBAL gtid_slave_pos = ''");
    spare.restart();
    spare.execute("SET GLOBAL read_only = OFF");
    e2e::write_local_shell(cluster.servers, here + "/shell");
    ssh = "bash " + here + "/shell";
    protect();
    master.execute("CREATE TABLE app.balance SELECT 0 AS amount");
    master.execute("UPDATE app.balance SET amount = amount + 100");
  }

  // Starts the server again when a copy has stopped it.
  [[nodiscard]] std::string add(std::vector<std::string> flags) {
    flags.insert(flags.begin(), {"add-replica", spare.endpoint(), "shop"});
    auto running = std::async(std::launch::async, [&] { return administer(flags); });
    while (running.wait_for(100ms) != std::future_status::ready) e2e::start_unless_held(spare);
    const auto ran = running.get();
    return ran.output + ran.errors;
  }

  // The same through a Client, without the node's configuration.
  [[nodiscard]] orchestrator::ControlResult<orchestrator::ReplicaPlan> call(
      const orchestrator::ReplicaOptions& options) {
    const auto client =
        orchestrator::Client::create({.urls = "http://127.0.0.1:" + std::to_string(port.port())}).value();
    const auto server = topology::parse_instance_key(spare.endpoint(), 0).value();
    const auto keep_step = [this](const topology::recovery::StepReport& step) { steps += step.message + "\n"; };
    auto running = std::async(std::launch::async,
                              [&] { return blocking(client->add_replica("shop", server, options, keep_step)); });
    while (running.wait_for(100ms) != std::future_status::ready) e2e::start_unless_held(spare);
    return running.get();
  }

  [[nodiscard]] bool is_untouched() const {
    return spare.query("SELECT 1 FROM mysql.user WHERE User = 'guard'").empty() &&
           sandbox::replication_status(spare).empty();
  }

  void check_is_member() {
    master.execute("UPDATE app.balance SET amount = amount + 1");
    REQUIRE(support::wait_until([&] { return sandbox::caught_up(spare, master); }, patience));
    CHECK(spare.query("SELECT amount FROM app.balance").scalar() == "101");
    CHECK(spare.query("SELECT @@sync_binlog").scalar() == "1");
    CHECK_THAT(add({"--apply"}), Contains("Nothing is left to change"));
    REQUIRE(shows("switchover shop " + spare.endpoint(), " is now the master"));
    CHECK(shows("status shop", "semi-sync  yes"));
  }

  bool is_mysql;
  std::string steps;
  sandbox::Server& master = cluster.servers[0];
  sandbox::Server& spare = cluster.servers[1];
};

void check_empty_server(sandbox::Flavour flavour) {
  GrowingCluster user(flavour);
  CHECK_THAT(user.add({"--apply"}), Contains("has data (the schema app)"));
  user.spare.execute("DROP DATABASE app");
  CHECK_THAT(user.add({}), Contains("is empty") && Contains("Nothing was changed"));
  CHECK(user.is_untouched());
  REQUIRE_THAT(user.add({"--apply"}), Contains("is a replica of shop") && Contains("copying the data of"));
  user.check_is_member();
}

void check_restored_server(sandbox::Flavour flavour) {
  GrowingCluster user(flavour);
  user.master.execute("CREATE USER reports");
  const auto position =
      user.master.query(user.is_mysql ? "SELECT @@gtid_executed" : "SELECT @@gtid_binlog_pos").scalar();
  user.spare.execute("SET GLOBAL read_only = ON");
  user.master.execute("CREATE TABLE app.later (balance INT)");
  user.master.execute("CREATE USER later");
  CHECK_THAT(user.add({"--apply"}), Contains("add --position"));
  const std::vector<std::string> at_position{"--position", position, "--apply"};
  CHECK_THAT(user.add(at_position), Contains("has: account 'reports'@'%', table app.balance. Nothing was changed"));
  if (user.is_mysql) user.spare.execute("SET sql_log_bin = 0");
  user.spare.execute("CREATE TABLE app.balance SELECT 100 AS amount");
  user.spare.execute("CREATE USER reports");
  if (!user.is_mysql) {
    CHECK_THAT(user.add(at_position), Contains("run RESET MASTER there first"));
    user.spare.execute("RESET MASTER");
  }
  CHECK(user.is_untouched());
  REQUIRE_THAT(user.add(at_position), Contains("is a replica of shop"));
  user.check_is_member();
  CHECK_FALSE(user.spare.query("SHOW TABLES FROM app LIKE 'later'").empty());
}

// CLONE also copies the master's channels.
void check_master_with_source(sandbox::Flavour flavour) {
  GrowingCluster user(flavour);
  const e2e::Network network(4, e2e::Network::Use::loopback);
  e2e::DatabaseCluster legacy(network, {.alias = "legacy",
                                        .flavour = flavour,
                                        .servers = 1,
                                        .first_host = 3,
                                        .settings = {user.is_mysql ? "binlog_format=ROW" : "gtid_domain_id=5"}});
  auto& source = legacy[0];
  const auto configuration = boost::json::parse(e2e::file_text(user.installed));
  const auto setting = [&](const char* key) { return std::string(configuration.at(key).as_string()); };
  source.execute("CREATE USER " + setting("ReplicationUser") + " IDENTIFIED BY '" + setting("ReplicationPassword") +
                 "'");
  source.execute("GRANT REPLICATION SLAVE ON *.* TO " + setting("ReplicationUser"));
  e2e::boundary::forget_history(legacy);
  REQUIRE(user.shows("set-source shop " + source.endpoint(), "replicates from"));
  const e2e::Client feeder([&] { return source.endpoint(); });
  user.spare.execute("DROP DATABASE app");
  CHECK_THAT(user.add({"--apply"}), Contains("add --source"));
  REQUIRE_THAT(user.add({"--source", source.endpoint(), "--apply"}), Contains("is a replica of shop"));
  CHECK(e2e::boundary::follows(user.spare, source));
  CHECK(support::wait_until([&] { return e2e::boundary::count_channels(user.spare) == 1; }, patience));
  CHECK(user.shows("status shop", "semi-sync  yes"));
}

void check_call_of_control(sandbox::Flavour flavour) {
  GrowingCluster user(flavour);
  orchestrator::ReplicaOptions options;
  options.password = "not this one";
  const auto refusal = [&] {
    const auto error = user.call(options).error();
    CHECK(error.code == orchestrator::ControlErrc::refused);
    return error.message;
  };
  CHECK_THAT(refusal(), Contains("Access denied") && !Contains(options.password));
  options.password = sandbox::root_account().password;
  user.spare.execute("SET GLOBAL read_only = ON");
  CHECK_THAT(refusal(), Contains("add the option position") && !Contains("--"));
  user.spare.execute("DROP DATABASE app");
  options.dry_run = true;
  CHECK(user.call(options).value().method == orchestrator::ReplicaPlan::Method::copy);
  CHECK(user.is_untouched());
  options.dry_run = false;
  CHECK_FALSE(user.call(options).value().option_lines.empty());
  CHECK_THAT(user.steps, Contains("copying the data of"));
  CHECK(user.call(options).value().method == orchestrator::ReplicaPlan::Method::none);
  user.check_is_member();
  CHECK_THAT(e2e::file_text(user.here + "/etc/log"), Contains("prepare-replica") && !Contains(options.password));
}

}  // namespace

TEST_CASE("A Client adds a MariaDB replica with the administrator's login alone") {
  check_call_of_control(sandbox::Flavour::mariadb);
}

TEST_CASE("A Client adds a MySQL replica with the administrator's login alone", "[.][mysql]") {
  check_call_of_control(sandbox::Flavour::mysql);
}

TEST_CASE("add-replica fills an empty MariaDB server") {
  check_empty_server(sandbox::Flavour::mariadb);
}

TEST_CASE("add-replica changes nothing if the copy cannot run") {
  GrowingCluster user(sandbox::Flavour::mariadb);
  user.spare.execute("DROP DATABASE app");
  std::ofstream(user.here + "/shell") << "echo Permission denied >&2; exit 255";
  CHECK_THAT(user.add({"--apply"}), Contains("Permission denied") && Contains("ssh-keygen"));
  CHECK(user.is_untouched());
  CHECK(user.shows("clusters | wc -l", "1\n"));
  const auto doctor = e2e::run({{e2e::program("orchestrator"), "doctor", "--config", user.installed}, {}});
  CHECK_THAT(doctor.output, Contains("this node could not copy " + user.master.endpoint()));
}

TEST_CASE("add-replica fills an empty MySQL server", "[.][mysql]") {
  check_empty_server(sandbox::Flavour::mysql);
}

TEST_CASE("add-replica attaches a MariaDB backup at the stated position") {
  check_restored_server(sandbox::Flavour::mariadb);
}

TEST_CASE("add-replica attaches a MySQL backup at the stated position", "[.][mysql]") {
  check_restored_server(sandbox::Flavour::mysql);
}

TEST_CASE("add-replica copies a MariaDB master that has an outside source") {
  check_master_with_source(sandbox::Flavour::mariadb);
}

TEST_CASE("add-replica copies a MySQL master that has an outside source", "[.][mysql]") {
  check_master_with_source(sandbox::Flavour::mysql);
}
