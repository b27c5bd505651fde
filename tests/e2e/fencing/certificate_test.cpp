// A certificate is true when it is shown, whatever the old master does after the failover.
#include "managed_cluster.hpp"

namespace fencing {
namespace {

sandbox::Layout semi_sync_pair() {
  auto layout = e2e::mariadb_star(2);
  layout.semi_sync = sandbox::SemiSync::on;
  layout.nodes[0].settings = {"rpl-semi-sync-master-wait-point=AFTER_SYNC", "rpl-semi-sync-master-timeout=8000"};
  layout.nodes[1].settings = {"rpl-semi-sync-master-enabled=OFF"};
  return layout;
}

// A replica that has only just started may have lost what it acknowledged before.
void wait_for_uptime(ManagedCluster& cluster) {
  const auto uptime = [&] {
    return std::stoi(cluster.servers[1].query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value"));
  };
  const auto then = uptime();
  REQUIRE(support::wait_until([&] { return uptime() >= then + 3; }, deadline));
}

}  // namespace

TEST_CASE("A killed master is lossless until it restarts and takes a write") {
  ManagedCluster cluster(semi_sync_pair());
  wait_for_uptime(cluster);
  cluster.master.kill();
  CHECK(cluster.audit_shows("is down: its host refuses connections"));
  CHECK(e2e::contains(cluster.audit(), "  LOSSLESS: "));

  REQUIRE(cluster.orchestrator.stop() == 0);
  cluster.master.start();
  cluster.master.execute("SET GLOBAL rpl_semi_sync_master_enabled = OFF");
  insert_row(cluster.master);
  cluster.orchestrator.start();
  CHECK(cluster.audit_shows("  BOUNDED: "));
  CHECK(cluster.audit_shows("restarted and may have acknowledged"));
  INFO(cluster.audit() << cluster.orchestrator.log());
  CHECK_FALSE(e2e::contains(cluster.audit(), "LOSSLESS"));
}

TEST_CASE("A silent master is lossless only until its semi-sync timeout, and again when it has nothing more") {
  ManagedCluster cluster(semi_sync_pair());
  wait_for_uptime(cluster);
  cluster.master.freeze();
  CHECK(cluster.audit_shows("  LOSSLESS (provisional until "));
  CHECK(cluster.audit_shows("  BOUNDED: "));
  cluster.master.thaw();
  const bool is_lossless = cluster.audit_shows("  LOSSLESS: ");
  INFO(cluster.audit() << cluster.orchestrator.log());
  CHECK(is_lossless);
}

}  // namespace fencing
