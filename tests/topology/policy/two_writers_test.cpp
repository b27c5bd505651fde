// Two masters that replicate from each other, in two data centers, and both take writes: who takes over from one.
#include "catch.hpp"
#include "fleet.hpp"
#include "policy/planning.hpp"
#include "settings/recovery_policies.hpp"

namespace topology::supervisor {
namespace {

using topology_test::key;

const std::string written = "00000000-0000-0000-0000-000000000001:1-100";

// db1 and db3, its replica, are in fra, db2 is in ams.
topology_test::Fleet two_writers() {
  topology_test::Fleet fleet;
  fleet.add("db1", "db2").add("db2", "db1").add("db3", "db1");
  for (const auto* name : {"db1", "db2", "db3"}) {
    fleet[name].gtid_mode = "ON";
    fleet[name].executed_gtid_set = written;
    fleet[name].attributes.data_center = "fra";
  }
  fleet["db2"].attributes.data_center = "ams";
  fleet["db1"].read_only = fleet["db2"].read_only = false;
  return fleet;
}

topology::recovery::Choice choose(topology_test::Fleet fleet, const orchestrator::Configuration& configuration) {
  const FleetView view{std::make_shared<const topology::Topology>(fleet.build()), std::make_shared<const Annotations>(),
                       topology_test::now};
  topology::Finding finding;
  finding.key = key("db1");
  finding.recovery = topology::RecoveryKind::co_master;
  return planned_choice(view, {finding, orchestrator::supervisor_policy(configuration), {}}, {});
}

}  // namespace

TEST_CASE("Who takes writes already takes them all, whether or not any replica may follow") {
  orchestrator::Configuration configuration;
  configuration.recovery.co_master_must_promote_other_co_master = GENERATE(true, false);
  CHECK(choose(two_writers(), configuration).successor == key("db2"));
}

TEST_CASE("Of two masters of which one takes writes any replica may follow, if the setting says so") {
  orchestrator::Configuration configuration;
  auto fleet = two_writers();
  fleet["db2"].read_only = true;
  CHECK(choose(fleet, configuration).successor == key("db2"));
  configuration.recovery.co_master_must_promote_other_co_master = false;
  CHECK(choose(fleet, configuration).successor == key("db3"));
}

TEST_CASE("A writer that may not take over is named before anything is changed") {
  orchestrator::Configuration configuration;
  configuration.recovery.co_master_must_promote_other_co_master = false;
  configuration.recovery.prevent_cross_data_center = true;
  CHECK(
      choose(two_writers(), configuration).refusal ==
      "db2:3306 is the co-master that must be promoted and cannot be: db2:3306: is in data center ams; db1:3306 was in "
      "fra and PreventCrossDataCenterMasterFailover is on (--allow place or --force overrides that)");
}

}  // namespace topology::supervisor
