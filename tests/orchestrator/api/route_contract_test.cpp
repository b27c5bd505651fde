// The table of routes: every path that is promised is there, with the rights it needs.
#include <set>

#include "api/legacy/missing_routes.hpp"
#include "api/operation_names.hpp"
#include "api_fixture.hpp"
#include "catch.hpp"

using orchestrator::http::Access;
using orchestrator::http::Effect;

namespace {

struct Promised {
  const char* path;
  Access access;
  Effect effect;
};

constexpr Promised promised[] = {
    {"/api/access-token", Access::authorized, Effect::writes},
    {"/web/access-token", Access::anyone, Effect::writes},
    {"/api/discover/db1/3306", Access::authorized, Effect::writes},
    {"/api/async-discover/db1/3306", Access::authorized, Effect::writes},
    {"/api/refresh/db1/3306", Access::authorized, Effect::writes},
    {"/api/forget/db1/3306", Access::authorized, Effect::writes},
    {"/api/forget-cluster/c", Access::authorized, Effect::writes},
    {"/api/resolve/db1/3306", Access::anyone, Effect::reads},
    {"/api/clusters", Access::anyone, Effect::reads},
    {"/api/clusters-info", Access::anyone, Effect::reads},
    {"/api/cluster/c", Access::anyone, Effect::reads},
    {"/api/cluster/alias/c", Access::anyone, Effect::reads},
    {"/api/cluster/instance/db1/3306", Access::anyone, Effect::reads},
    {"/api/cluster-info/c", Access::anyone, Effect::reads},
    {"/api/cluster-info/alias/c", Access::anyone, Effect::reads},
    {"/api/masters", Access::anyone, Effect::reads},
    {"/api/master/c", Access::anyone, Effect::reads},
    {"/api/instance/db1/3306", Access::anyone, Effect::reads},
    {"/api/instance-replicas/db1/3306", Access::anyone, Effect::reads},
    {"/api/all-instances", Access::anyone, Effect::reads},
    {"/api/problems", Access::anyone, Effect::reads},
    {"/api/problems/c", Access::anyone, Effect::reads},
    {"/api/search", Access::anyone, Effect::reads},
    {"/api/search/text", Access::anyone, Effect::reads},
    {"/api/topology/c", Access::anyone, Effect::reads},
    {"/api/topology/db1/3306", Access::anyone, Effect::reads},
    {"/api/topology-tabulated/c", Access::anyone, Effect::reads},
    {"/api/topology-tabulated/db1/3306", Access::anyone, Effect::reads},
    {"/api/topology-tags/c", Access::anyone, Effect::reads},
    {"/api/topology-tags/db1/3306", Access::anyone, Effect::reads},
    {"/api/begin-downtime/db1/3306/me/test", Access::authorized, Effect::writes},
    {"/api/begin-downtime/db1/3306/me/test/1h", Access::authorized, Effect::writes},
    {"/api/end-downtime/db1/3306", Access::authorized, Effect::writes},
    {"/api/downtimed", Access::anyone, Effect::reads},
    {"/api/downtimed/c", Access::anyone, Effect::reads},
    {"/api/begin-maintenance/db1/3306/me/test", Access::authorized, Effect::writes},
    {"/api/end-maintenance/db1/3306", Access::authorized, Effect::writes},
    {"/api/end-maintenance/1", Access::authorized, Effect::writes},
    {"/api/in-maintenance/db1/3306", Access::anyone, Effect::reads},
    {"/api/maintenance", Access::anyone, Effect::reads},
    {"/api/register-candidate/db1/3306/prefer", Access::authorized, Effect::writes},
    {"/api/register-hostname-unresolve/db1/3306/db", Access::authorized, Effect::writes},
    {"/api/deregister-hostname-unresolve/db1/3306", Access::authorized, Effect::writes},
    {"/api/tagged", Access::anyone, Effect::reads},
    {"/api/tags/db1/3306", Access::anyone, Effect::reads},
    {"/api/tag-value/db1/3306", Access::anyone, Effect::reads},
    {"/api/tag-value/db1/3306/name", Access::anyone, Effect::reads},
    {"/api/tag/db1/3306", Access::anyone, Effect::writes},
    {"/api/tag/db1/3306/name/value", Access::anyone, Effect::writes},
    {"/api/untag/db1/3306", Access::anyone, Effect::writes},
    {"/api/untag/db1/3306/name", Access::anyone, Effect::writes},
    {"/api/untag-all", Access::anyone, Effect::writes},
    {"/api/untag-all/name/value", Access::anyone, Effect::writes},
    {"/api/submit-pool-instances/pool", Access::authorized, Effect::writes},
    {"/api/cluster-pool-instances", Access::authorized, Effect::reads},
    {"/api/cluster-pool-instances/c", Access::authorized, Effect::reads},
    {"/api/cluster-pool-instances/c/pool", Access::authorized, Effect::reads},
    {"/api/heuristic-cluster-pool-instances/c", Access::authorized, Effect::reads},
    {"/api/heuristic-cluster-pool-instances/c/pool", Access::authorized, Effect::reads},
    {"/api/heuristic-cluster-pool-lag/c", Access::authorized, Effect::reads},
    {"/api/heuristic-cluster-pool-lag/c/pool", Access::authorized, Effect::reads},
    {"/api/set-cluster-alias/c", Access::authorized, Effect::writes},
    {"/api/audit", Access::anyone, Effect::reads},
    {"/api/audit/1", Access::anyone, Effect::reads},
    {"/api/audit/instance/db1/3306", Access::anyone, Effect::reads},
    {"/api/audit/instance/db1/3306/1", Access::anyone, Effect::reads},
    {"/api/replication-analysis", Access::anyone, Effect::reads},
    {"/api/replication-analysis/c", Access::anyone, Effect::reads},
    {"/api/replication-analysis/instance/db1/3306", Access::anyone, Effect::reads},
    {"/api/replication-analysis-changelog", Access::anyone, Effect::reads},
    {"/api/explain/c", Access::anyone, Effect::reads},
    {"/api/explain/db1/3306", Access::anyone, Effect::reads},
    {"/api/failover-readiness", Access::anyone, Effect::reads},
    {"/api/proxysql-servers", Access::anyone, Effect::reads},
    {"/api/kv-status", Access::anyone, Effect::reads},
    {"/api/failover-readiness/c", Access::anyone, Effect::reads},
    {"/api/kv-status/c", Access::anyone, Effect::reads},
    {"/api/master-check/db1/3306", Access::anyone, Effect::reads},
    {"/api/replica-check/db1/3306", Access::anyone, Effect::reads},
    {"/api/retire-kv-key", Access::authorized, Effect::writes},
    {"/api/retire-kv-store", Access::authorized, Effect::writes},
    {"/api/recover/db1/3306", Access::authorized, Effect::writes},
    {"/api/recover/db1/3306/db2/3306", Access::authorized, Effect::writes},
    {"/api/recover-lite/db1/3306", Access::authorized, Effect::writes},
    {"/api/recover-lite/db1/3306/db2/3306", Access::authorized, Effect::writes},
    {"/api/force-master-failover/c", Access::authorized, Effect::writes},
    {"/api/force-master-failover/db1/3306", Access::authorized, Effect::writes},
    {"/api/force-master-takeover/c/db2/3306", Access::authorized, Effect::writes},
    {"/api/force-master-takeover/db1/3306/db2/3306", Access::authorized, Effect::writes},
    {"/api/rejoin/db1/3306", Access::authorized, Effect::writes},
    {"/api/make-master/db2/3306", Access::authorized, Effect::writes},
    {"/api/running-operations", Access::anyone, Effect::reads},
    {"/api/cluster-osc-replicas/c", Access::anyone, Effect::reads},
    {"/api/cluster-osc-slaves/c", Access::anyone, Effect::reads},
    {"/api/cluster-gh-ost-replicas/c", Access::anyone, Effect::reads},
    {"/api/hostname-resolve-cache", Access::anyone, Effect::reads},
    {"/api/reset-hostname-resolve-cache", Access::authorized, Effect::writes},
    {"/api/audit-recovery", Access::anyone, Effect::reads},
    {"/api/audit-recovery/1", Access::anyone, Effect::reads},
    {"/api/audit-recovery/id/1", Access::anyone, Effect::reads},
    {"/api/audit-recovery/uid/1", Access::anyone, Effect::reads},
    {"/api/audit-recovery/cluster/c", Access::anyone, Effect::reads},
    {"/api/audit-recovery/cluster/c/1", Access::anyone, Effect::reads},
    {"/api/audit-recovery/alias/c", Access::anyone, Effect::reads},
    {"/api/audit-recovery/alias/c/1", Access::anyone, Effect::reads},
    {"/api/audit-recovery-steps/1", Access::anyone, Effect::reads},
    {"/api/all-active-recoveries", Access::anyone, Effect::reads},
    {"/api/audit-failure-detection", Access::anyone, Effect::reads},
    {"/api/audit-failure-detection/1", Access::anyone, Effect::reads},
    {"/api/audit-failure-detection/id/1", Access::anyone, Effect::reads},
    {"/api/audit-failure-detection/alias/c", Access::anyone, Effect::reads},
    {"/api/audit-failure-detection/alias/c/1", Access::anyone, Effect::reads},
    {"/api/active-cluster-recovery/c", Access::anyone, Effect::reads},
    {"/api/recently-active-cluster-recovery/c", Access::anyone, Effect::reads},
    {"/api/recently-active-instance-recovery/db1/3306", Access::anyone, Effect::reads},
    {"/api/blocked-recoveries", Access::anyone, Effect::reads},
    {"/api/blocked-recoveries/cluster/c", Access::anyone, Effect::reads},
    {"/api/ack-recovery/cluster/c", Access::authorized, Effect::writes},
    {"/api/ack-recovery/cluster/alias/c", Access::authorized, Effect::writes},
    {"/api/ack-recovery/instance/db1/3306", Access::authorized, Effect::writes},
    {"/api/ack-recovery/1", Access::authorized, Effect::writes},
    {"/api/ack-recovery/uid/1", Access::authorized, Effect::writes},
    {"/api/ack-lost-protection/shop", Access::authorized, Effect::writes},
    {"/api/accept-data/db1/3306", Access::authorized, Effect::writes},
    {"/api/ack-errant-transactions/db1/3306", Access::authorized, Effect::writes},
    {"/api/drain", Access::authorized, Effect::writes},
    {"/api/retire", Access::authorized, Effect::writes},
    {"/api/undrain", Access::authorized, Effect::writes},
    {"/api/protect/c", Access::authorized, Effect::writes},
    {"/api/unprotect/c", Access::authorized, Effect::writes},
    {"/api/pause/c", Access::authorized, Effect::writes},
    {"/api/resume/c", Access::authorized, Effect::writes},
    {"/api/reload-nodes", Access::authorized, Effect::writes},
    {"/api/ack-all-recoveries", Access::authorized, Effect::writes},
    {"/api/disable-global-recoveries", Access::authorized, Effect::writes},
    {"/api/enable-global-recoveries", Access::authorized, Effect::writes},
    {"/api/check-global-recoveries", Access::anyone, Effect::reads},
    {"/api/snapshot-topologies", Access::anyone, Effect::writes},
    {"/api/bulk-instances", Access::authorized, Effect::reads},
    {"/api/bulk-promotion-rules", Access::authorized, Effect::reads},
    {"/api/submit-masters-to-kv-stores", Access::anyone, Effect::writes},
    {"/api/submit-masters-to-kv-stores/c", Access::anyone, Effect::writes},
    {"/api/health", Access::anyone, Effect::reads},
    {"/api/status", Access::anyone, Effect::reads},
    {"/api/lb-check", Access::anyone, Effect::reads},
    {"/api/_ping", Access::anyone, Effect::reads},
    {"/api/leader-check", Access::anyone, Effect::reads},
    {"/api/leader-check/503", Access::anyone, Effect::reads},
    {"/api/routed-leader-check", Access::anyone, Effect::reads},
    {"/api/raft-state", Access::anyone, Effect::reads},
    {"/api/raft-leader", Access::anyone, Effect::reads},
    {"/api/raft-health", Access::anyone, Effect::reads},
    {"/api/raft-peers", Access::anyone, Effect::reads},
    {"/api/raft-status", Access::anyone, Effect::reads},
    {"/api/create-api-token", Access::authorized, Effect::writes},
    {"/api/api-tokens", Access::authorized, Effect::reads},
    {"/api/revoke-api-token", Access::authorized, Effect::writes},
    {"/api/what-if", Access::anyone, Effect::reads},
    {"/api/grab-election", Access::authorized, Effect::writes},
    {"/api/reelect", Access::authorized, Effect::writes},
    {"/api/raft-yield/node2", Access::authorized, Effect::writes},
    {"/api/raft-yield-hint/dc2", Access::authorized, Effect::writes},
    {"/api/raft-add-peer/node4", Access::authorized, Effect::writes},
    {"/api/raft-remove-peer/node4", Access::authorized, Effect::writes},
    {"/api/raft-backup", Access::authorized, Effect::writes},
    {"/api/raft-snapshot", Access::anyone, Effect::writes},
    {"/api/raft-follower-health-report/t/b/a", Access::anyone, Effect::reads},
    {"/api/headers", Access::anyone, Effect::reads},
    {"/api/automated-recovery-filters", Access::anyone, Effect::reads},
    {"/api/discovery-metrics-raw/60", Access::anyone, Effect::reads},
    {"/api/discovery-metrics-aggregated/60", Access::anyone, Effect::reads},
    {"/api/discovery-queue-metrics-raw/60", Access::anyone, Effect::reads},
    {"/api/discovery-queue-metrics-aggregated/60", Access::anyone, Effect::reads},
    {"/api/discovery-queue-metrics-raw/DEFAULT/60", Access::anyone, Effect::reads},
    {"/api/discovery-queue-metrics-aggregated/DEFAULT/60", Access::anyone, Effect::reads},
};

}  // namespace

TEST_CASE("every promised route is there, with the rights it needs, and no other one") {
  ApiFixture fixture;
  const auto router = fixture.router();
  std::set<const orchestrator::http::Route*> reached;
  for (const auto& [path, access, effect] : promised) {
    CAPTURE(path);
    const auto match = router.find(path);
    REQUIRE(match);
    CHECK(match->route->access == access);
    CHECK(match->route->effect == effect);
    reached.insert(match->route);
    CHECK(router.find(std::string(path) + "/").has_value());
  }
  for (const auto& route : router.routes()) {
    const auto* const row =
        orchestrator::api::operation_of_route(std::string_view(route.pattern).substr(std::string_view("/api/").size()));
    if (row == nullptr) continue;
    CAPTURE(route.pattern);
    CHECK((route.effect == Effect::writes) == row->changes_servers());
    CHECK((route.access == Access::authorized || !row->changes_servers()));
    reached.insert(&route);
  }
  CHECK(reached.size() == router.routes().size());
}

TEST_CASE("the prefix stands before every route") {
  ApiFixture fixture;
  fixture.paths.url_prefix = "/orc";
  for (const auto& each : promised) {
    CAPTURE(each.path);
    CHECK(fixture.router().find(std::string("/orc") + each.path).has_value());
    CHECK_FALSE(fixture.router().find(each.path).has_value());
  }
}

TEST_CASE("a status endpoint of its own stands outside the prefix, in place of the usual one") {
  ApiFixture fixture;
  fixture.paths.url_prefix = "/orc";
  fixture.paths.status_endpoint = "/status/here";
  CHECK(fixture.router().find("/status/here").has_value());
  CHECK_FALSE(fixture.router().find("/orc/api/status").has_value());
  CHECK(value_of(fixture.get("/status/here").body, "Message") == "Application node is healthy");
}

TEST_CASE("what is not there is not found") {
  ApiFixture fixture;
  for (const auto* path :
       {"/", "/api", "/api/", "/api/nothing", "/api/instance/db1", "/api/instance/a/b/3306", "/api%2Fhealth"}) {
    CAPTURE(path);
    const auto answer = fixture.get(path);
    CHECK(answer.status == 404);
    CHECK(answer.body == "404 page not found\n");
  }
}

TEST_CASE("who may not change anything is told so in the envelope") {
  ApiFixture fixture;
  fixture.authentication.mutations = orchestrator::http::Mutations::refused;
  for (const auto& each : promised) {
    CAPTURE(each.path);
    if (each.access == Access::authorized) {
      const auto answer = fixture.get(each.path);
      CHECK(answer.status == 500);
      CHECK(answer.body == R"({"Code":"ERROR","Message":"Unauthorized","Details":null})");
    }
  }
  CHECK(fixture.fleet.calls.empty());
  CHECK(fixture.recoveries.orders.empty());
}

TEST_CASE("submitting masters can be reserved to those who may change things") {
  ApiFixture fixture;
  fixture.paths.submission = Access::authorized;
  fixture.authentication.mutations = orchestrator::http::Mutations::refused;
  CHECK(value_of(fixture.get("/api/submit-masters-to-kv-stores").body, "Message") == "Unauthorized");
  CHECK(fixture.submission.asked == "nothing");
}

TEST_CASE("answers are JSON by name, and errors carry the node's identity if that is wanted") {
  ApiFixture fixture;
  fixture.settings.message_prefix = "Orchestrator node1 says: ";
  const auto answer = fixture.get("/api/instance/db1/x");
  CHECK(answer.content_type == "application/json; charset=UTF-8");
  CHECK(answer.body == R"({"Code":"ERROR","Message":"Orchestrator node1 says: Invalid port: x","Details":null})");
}
