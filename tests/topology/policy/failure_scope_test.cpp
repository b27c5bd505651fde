// Who takes part in a recovery.
#include "policy/failure_scope.hpp"

#include "catch.hpp"
#include "fleet.hpp"
#include "policy/fleet_evidence.hpp"
#include "settings/recovery_policies.hpp"

namespace topology::supervisor {
namespace {

using topology_test::Fleet;
using topology_test::key;

FleetView view_of(Fleet& fleet, Annotations annotations = {}) {
  return {std::make_shared<const topology::Topology>(fleet.build()),
          std::make_shared<const Annotations>(std::move(annotations)), topology_test::now};
}

topology::Finding finding_of(const std::string& name) {
  topology::Finding finding;
  finding.key = key(name);
  return finding;
}

std::vector<std::string> names(const std::vector<topology::recovery::Contender>& contenders) {
  std::vector<std::string> names;
  for (const auto& each : contenders) names.push_back(each.instance->key.hostname);
  return names;
}

}  // namespace

TEST_CASE("The replicas of an intermediate master that is gone too may take the master's place") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1").add("db4", "db2").add("db5", "db3");
  fleet.check("db2").last_check_valid = false;
  const auto finding = finding_of("db1");
  const auto failure = master_failure(view_of(fleet), {finding, SupervisorPolicy(), {}});
  CHECK(failure.lost.key == key("db1"));
  CHECK(names(failure.replicas) == std::vector<std::string>{"db2", "db3", "db4"});
}

TEST_CASE("The replicas of a dead intermediate master may go to its siblings and its master") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1").add("db4", "db2");
  const auto finding = finding_of("db2");
  const auto failure = intermediate_master_failure(view_of(fleet), {finding, SupervisorPolicy(), {}});
  CHECK(names(failure.replicas) == std::vector<std::string>{"db4"});
  CHECK(names(failure.servers) == std::vector<std::string>{"db3", "db1"});
}

TEST_CASE("Operators' words count: promotion rules, maintenance, names that are never promoted") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1").add("db4", "db1");
  Annotations annotations;
  const auto later = std::chrono::time_point_cast<Time::duration>(topology_test::now + std::chrono::hours(1));
  annotations.candidates[key("db2")] = {key("db2"), topology::PromotionRule::prefer, {}, later};
  annotations.maintenances[key("db3")] = {.id = 1, .key = key("db3"), .expires_at = later, .active = true};
  SupervisorPolicy settings;
  orchestrator::Configuration configuration;
  configuration.recovery.promotion_ignore_hostname_filters = {*orchestrator::Pattern::compile("db4").pattern};
  settings = orchestrator::supervisor_policy(configuration);
  const auto finding = finding_of("db1");
  const auto failure = master_failure(view_of(fleet, annotations), {finding, settings, {}});
  REQUIRE(failure.replicas.size() == 3);
  CHECK(failure.replicas[0].rule == topology::PromotionRule::prefer);
  CHECK(failure.replicas[1].veto == "it is in maintenance");
  CHECK(failure.replicas[2].veto == "PromotionIgnoreHostnameFilters matches its name");
}

TEST_CASE("Of two co-masters the other one is named, unless any replica may follow") {
  Fleet fleet;
  fleet.add("db1", "db2").add("db2", "db1").add("db3", "db1");
  const auto finding = finding_of("db1");
  SupervisorPolicy settings;
  CHECK(master_failure(view_of(fleet), {finding, settings, {}}).policy.other_co_master == key("db2"));
  settings.co_master_must_promote_other_co_master = false;
  CHECK_FALSE(master_failure(view_of(fleet), {finding, settings, {}}).policy.other_co_master);
}

TEST_CASE("A semi-sync replica of a contender counts while it connects, and not after it has failed to") {
  const auto [thread, error, counted] = GENERATE(table<ThreadState, unsigned, unsigned>(
      {{ThreadState::other, 0, 1}, {ThreadState::other, 2003, 0}, {ThreadState::stopped, 0, 0}}));
  Fleet fleet;
  fleet.add("db1", "db2").add("db2", "db1").add("db3", "db2");
  auto& replica = fleet["db3"];
  replica.semi_sync.replica_enabled = true;
  replica.channels.front().io_thread = thread;
  replica.channels.front().last_io_errno = error;
  const auto finding = finding_of("db1");
  CHECK(master_failure(view_of(fleet), {finding, SupervisorPolicy(), {}}).replicas.at(0).semi_sync_replicas == counted);
}

TEST_CASE("Every server with replicas is watched, but for those that are not to be analysed") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db2").add("db4");
  SupervisorPolicy settings;
  const auto view = view_of(fleet);
  CHECK(masters_to_watch(*view.topology, settings).size() == 2);
  settings.analysis.ignore = [](const InstanceKey& each) { return each == key("db2"); };
  const auto masters = masters_to_watch(*view.topology, settings);
  REQUIRE(masters.size() == 1);
  CHECK(masters.front().replicas == std::vector{key("db2")});
}

}  // namespace topology::supervisor
