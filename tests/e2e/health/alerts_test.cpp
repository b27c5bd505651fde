// The gauges that critical alerts read rise for what needs an operator, and for nothing else.
#include <string>

#include "../fencing/managed_cluster.hpp"
#include "catch.hpp"
#include "reports.hpp"
#include "sandbox/consul.hpp"

using Catch::Matchers::Contains;
using health::eventually;
using health::serves;

namespace {

bool reports_dead_master(const e2e::RunningServer& server) {
  const auto text = health::page(server, "/metrics").body;
  for (auto at = text.find("{code=\"DeadMaster"); at != std::string::npos;
       at = text.find("{code=\"DeadMaster", at + 1)) {
    if (text.compare(text.find('}', at), 4, "} 0\n") != 0) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("a successful failover leaves no finding, and a second failure that is blocked does") {
  fencing::ManagedCluster cluster(e2e::mariadb_star(3));
  auto& server = cluster.orchestrator;
  CHECK(serves(server, R"(orchestrator_failover_readiness{state="ready"} 1)"));
  cluster.master.kill();
  REQUIRE(serves(server, R"(orchestrator_recoveries_total{result="recovered",type="master"} 1)"));
  CHECK(serves(server, R"(orchestrator_failover_readiness{state="recovered"} 1)"));
  CHECK(serves(server, R"(orchestrator_failover_readiness{state="not-ready"} 0)"));
  CHECK(serves(server, "orchestrator_recoveries_blocked 0"));
  CHECK(eventually([&] { return !reports_dead_master(server); }));

  // Without its downtime, the old master is still one that has been replaced.
  cluster.command({"-c", "end-downtime", "-i", cluster.master.endpoint()});
  cluster.command({"-c", "disable-global-recoveries"});
  CHECK(serves(server, "orchestrator_recoveries_disabled 1"));
  CHECK_THAT(server.answer({"-c", "replication-analysis"}), Contains("DeadMaster"));
  CHECK_FALSE(reports_dead_master(server));
  cluster.command({"-c", "enable-global-recoveries"});

  cluster.servers[fencing::has_read_only(cluster.servers[1], "0") ? 1 : 2].kill();
  CHECK(serves(server, "orchestrator_recoveries_blocked 1"));
  CHECK(serves(server, "orchestrator_recoveries_disabled 0"));
  CHECK(reports_dead_master(server));
}

TEST_CASE("a dead store and a cluster without a candidate show in doctor and in the metrics") {
  sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  const auto store = "consul " + consul.address();
  fencing::ManagedCluster cluster(e2e::mariadb_star(2), {{"ConsulAddress", e2e::quoted(consul.address())}});
  auto& server = cluster.orchestrator;
  CHECK(eventually([&] { return e2e::contains(health::doctor(server).output, "ok      store " + store); }));
  CHECK(serves(server, "orchestrator_kv_in_sync{store=\"" + store + "\"} 1"));

  consul.kill();
  const auto examined = health::doctor(server);
  CHECK(examined.exit_status == 1);
  CHECK_THAT(examined.output, Contains("error   store " + store));
  cluster.command({"-c", "register-candidate", "-i", cluster.servers[1].endpoint(), "-R", "must_not"});
  CHECK(serves(server, "orchestrator_kv_in_sync{store=\"" + store + "\"} 0"));
  CHECK(serves(server, R"(orchestrator_failover_readiness{state="not-ready"} 1)"));
}
