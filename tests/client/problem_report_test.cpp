// How `status` prints causes, consequences and the plan.
#include "client/problem_report.hpp"

#include "catch.hpp"

namespace orchestrator::client {

TEST_CASE("status prints a cause once, with the worst level of its consequences") {
  ClusterHealth health;
  health.cluster.alias = "shop";
  health.problems = {
      {.level = ClusterHealth::Level::critical, .problem = "automatic failover is lost", .cause = 1},
      {.instance = topology::InstanceKey{"db2", 3306}, .problem = "it is unreachable", .remedy = "start it"}};
  CHECK(problem_report(health) ==
        "critical: shop: db2:3306: it is unreachable\n  -> start it\n  also: automatic failover is lost\n");
}

TEST_CASE("status names what a hold delays, and how to end it") {
  const ClusterHealth::Hold pause{"pause", "paused", {.operation = "resume", .cluster = "shop"}};
  ClusterHealth health;
  health.cluster.alias = "shop";
  health.plan = {{{"rejoin", {"db1", 3306}}, "held", pause, "the rejoin is held"}};
  health.problems = {{.problem = "paused", .hold = pause}};
  const std::string hold = "warning: shop: paused\n  delays: automatic failover, rejoin db1:3306\n";
  const std::string work = "the rejoin is held; to end the hold, run: orchestrator-client resume shop\n";
  CHECK(problem_report(health) == hold + "plan: shop: " + work);
  health.problems.push_back({.problem = "it is outside", .hold = pause, .work = health.plan[0]});
  CHECK(problem_report(health) == hold + "warning: shop: it is outside\n  plan: " + work);
}

}  // namespace orchestrator::client
