// Which servers are fenced after a failover, and how soon.
#include <fstream>

#include "failover/watched_cluster.hpp"
#include "managed_cluster.hpp"

namespace fencing {

TEST_CASE("An old master is fenced while the recovery still waits for the key-value store") {
  sandbox::Topology silent_store(e2e::mariadb_star(1));
  silent_store.master().freeze();  // accepts connections and never answers
  ManagedCluster cluster(e2e::mariadb_star(2), {{"ConsulAddress", e2e::quoted(silent_store.master().endpoint())}});
  cluster.master.freeze();
  REQUIRE(becomes_writable(cluster.servers[1]));
  cluster.master.thaw();
  REQUIRE(cluster.logs("is read-only now"));
  REQUIRE(cluster.logs("has taken the place of"));
  const auto log = cluster.orchestrator.log();
  INFO(log);
  CHECK(log.find("is read-only now") < log.find("has taken the place of"));
  CHECK(e2e::contains(cluster.audit(), "has taken its place, with errors: publish"));
}

TEST_CASE("Another server at an old master's address is left alone, also after a restart of the orchestrator") {
  ManagedCluster cluster(e2e::mariadb_star(2));
  cluster.master.kill();
  REQUIRE(cluster.logs("has taken the place of"));
  REQUIRE(cluster.orchestrator.stop() == 0);
  std::ofstream(cluster.master.directory() / "my.cnf", std::ios::app) << "\n[mysqld]\nserver-id=4242\n";
  cluster.master.start();
  cluster.orchestrator.start();
  CHECK(cluster.logs("not fencing " + cluster.master.endpoint()));
  const auto rejoin = cluster.orchestrator.client({"-c", "rejoin", "-i", cluster.master.endpoint()});
  INFO(rejoin.errors << cluster.orchestrator.log());
  CHECK(e2e::contains(rejoin.errors, "--force"));
  CHECK(has_read_only(cluster.master, "0"));
}

TEST_CASE("A writer whose replicas were given to another master by SQL is fenced when it returns") {
  e2e::WatchedCluster shop(
      {.semi_sync = sandbox::SemiSync::on, .settings = {"sync-binlog=1", "innodb-flush-log-at-trx-commit=1"}});
  auto& servers = shop.servers;
  shop.start({{"Clusters", R"([{"Match": "*", "Durability": "wait"}])"}});
  REQUIRE(shop.shows({"status"}, 0, "semi-sync  yes"));
  REQUIRE(shop.node.stop() == 0);
  servers[0].kill();
  for (const auto* statement : {"STOP SLAVE", "RESET SLAVE ALL", "SET GLOBAL read_only = OFF"}) {
    servers[1].execute(statement);
  }
  servers.enable_semi_sync(1);
  servers[2].execute("STOP SLAVE");
  servers.replicate(2, 1);
  shop.node.start();
  REQUIRE(shop.logs("without a recovery; the old master is fenced when it answers"));
  // That line precedes the write of the record.
  const auto is_recorded = [&] { return e2e::contains(shop.node.client({"status"}).output, "semi-sync  yes"); };
  REQUIRE(support::wait_until(is_recorded, deadline));

  REQUIRE(shop.node.stop() == 0);
  servers.set_role_at_start(0, e2e::DatabaseCluster::Role::master);
  servers.start(0);
  REQUIRE(has_read_only(servers[0], "0"));
  shop.node.start();
  CHECK(becomes_read_only(servers[0]));
  CHECK(has_read_only(servers[1], "0"));
}

TEST_CASE("An old master that came back with a lost replica is not replaced a second time") {
  ManagedCluster cluster(e2e::mariadb_star(3), {{"RecoveryPeriodBlockSeconds", "0"}});
  auto& lost = cluster.servers[2];
  lost.kill();
  cluster.master.kill();
  REQUIRE(cluster.logs("has taken the place of"));
  cluster.master.start();
  lost.start();
  REQUIRE(becomes_read_only(cluster.master));
  const auto is_seen_read_only = [&] {
    return e2e::contains(cluster.orchestrator.instance(cluster.master), R"("ReadOnly":true)") &&
           sandbox::replication_runs(lost);
  };
  REQUIRE(support::wait_until(is_seen_read_only, deadline));
  for (const auto* server : {&cluster.master, &lost}) {
    cluster.command({"-c", "discover", "-i", server->endpoint()});
    cluster.command({"-c", "end-downtime", "-i", server->endpoint()});
  }
  const auto readiness = cluster.orchestrator.client({"-c", "failover-readiness", "-i", cluster.master.endpoint()});
  CHECK(e2e::contains(readiness.output, "was already replaced by"));
  cluster.master.kill();
  CHECK(cluster.logs("is not recovered: " + cluster.master.endpoint() + " was already replaced by"));
  INFO(cluster.orchestrator.log());
  CHECK(has_read_only(lost, "1"));
}

}  // namespace fencing
