// What a CLONE that fails leaves of a replica.
#include <future>

#include "failover/watched_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

TEST_CASE("a replica is reconnected after a failed CLONE only if it still has its data") {
  e2e::WatchedCluster cluster(
      {.flavour = sandbox::Flavour::mysql, .servers = 2, .settings = {"plugin-load-add=mysql_clone.so"}});
  auto& master = cluster.servers[0];
  auto& replica = cluster.servers[1];
  const auto catches_up = [&] {
    return support::wait_until([&] { return sandbox::caught_up(replica, master); }, e2e::patience);
  };
  const auto rebuild = [&] { return cluster.node.client({"rebuild", replica.endpoint()}).errors; };
  master.execute("GRANT CLONE_ADMIN, BACKUP_ADMIN, SHOW VIEW ON *.* TO recovery");
  REQUIRE(catches_up());
  cluster.start();
  REQUIRE(cluster.node.client({"delay-replication", replica.endpoint(), "--seconds", "1"}).exit_status == 0);

  replica.execute("SET GLOBAL clone_ssl_ca = '/no/such/file'");
  CHECK_THAT(rebuild(), Contains("Clone Donor Error") && Contains("has its old data and its source again") &&
                            !Contains(sandbox::recovery_account().password));
  master.execute("INSERT INTO app.written VALUES (1)");
  REQUIRE(catches_up());
  CHECK(sandbox::replication_status(replica).text("SQL_Delay") == "1");
  CHECK(replica.query("SELECT @@super_read_only").scalar() == "1");
  REQUIRE(support::wait_until([&] { return !e2e::contains(cluster.node.client({"status"}).output, "incomplete"); },
                              e2e::patience, 100ms));

  replica.execute("SET GLOBAL clone_ssl_ca = DEFAULT, GLOBAL clone_max_data_bandwidth = 1");
  auto second = std::async(std::launch::async, rebuild);
  const std::string copying =
      "SELECT 1 FROM performance_schema.clone_progress WHERE STAGE = 'FILE COPY' AND STATE = 'In Progress'";
  REQUIRE(support::wait_until([&] { return !replica.query(copying).empty(); }, e2e::patience));
  replica.execute("KILL QUERY " + replica.query("SELECT PID FROM performance_schema.clone_status").scalar());
  CHECK_THAT(second.get(), Contains("is left without a source"));
  CHECK(sandbox::replication_status(replica).empty());
  CHECK(cluster.node.client({"rebuild", replica.endpoint(), master.endpoint(), "--dry-run"}).exit_status ==
        0);  // it is empty now

  const auto directory = master.directory() / "data/more";
  std::filesystem::create_directory(directory);
  std::filesystem::permissions(directory, std::filesystem::perms::all);
  master.execute("CREATE UNDO TABLESPACE one ADD DATAFILE 'same.ibu'");
  master.execute("CREATE UNDO TABLESPACE two ADD DATAFILE '" + (directory / "same.ibu").string() + "'");
  CHECK_THAT(cluster.node.client({"rebuild", replica.endpoint(), master.endpoint(), "--dry-run"}).errors,
             Contains("several undo files named same.ibu"));
}

TEST_CASE("a MySQL server that has emptied a MEMORY table after its restart still rejoins") {
  e2e::WatchedCluster shop({.flavour = sandbox::Flavour::mysql, .servers = 2});
  auto& master = shop.servers[0];
  master.execute("CREATE TABLE app.sessions (id INT PRIMARY KEY) ENGINE = MEMORY");
  master.execute("INSERT INTO app.sessions VALUES (1)");
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(shop.servers[1], master); }, e2e::patience));
  shop.start();
  REQUIRE(shop.shows({"status"}, 0, "asynchronous  yes"));
  master.kill();
  REQUIRE(shop.logs("has taken the place of"));
  shop.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  shop.servers.start(0);
  const auto before = master.query("SELECT @@gtid_executed").scalar();
  CHECK(master.query("SELECT * FROM app.sessions").empty());
  REQUIRE(master.query("SELECT @@gtid_executed").scalar() != before);
  const auto rejoined = shop.node.client({"rejoin", master.endpoint()});
  CAPTURE(rejoined.errors);
  CHECK(rejoined.exit_status == 0);
}

}  // namespace
