// What a finding carries, which ones are reported, and in which order.
#include "catch.hpp"
#include "sick_fleet.hpp"

using namespace topology_test;

namespace {

std::string keys(const std::vector<Finding>& findings) {
  std::string text;
  for (const auto& finding : findings) {
    text += (text.empty() ? "" : " ") + finding.key.hostname;
  }
  return text;
}

SickFleet dead_master() {
  SickFleet fleet;
  fleet.add("db1", "", [](Instance& instance) {
    instance.attributes = {.instance_alias = "",
                           .cluster_alias = "billing",
                           .cluster_domain = "billing.example.com",
                           .data_center = "ams",
                           .region = "eu",
                           .physical_environment = "production",
                           .promotion_rule = std::nullopt};
    instance.self_coordinates = {.file = "binlog.000007", .position = 4711};
  });
  fleet.add_replicas("db1", {"db2", "db3"});
  fleet.fail("db1").lose_source("db2").lose_source("db3");
  fleet.policy = {};
  return fleet;
}

}  // namespace

TEST_CASE("A finding carries what hooks, recoveries and the API need") {
  auto fleet = dead_master();
  fleet.policy.recovers_master = [](const topology::Cluster& cluster) { return cluster.alias == "billing"; };
  const auto finding = fleet.finding("db1");
  CHECK(finding.cluster.id == "c1");
  CHECK(finding.cluster.name == "db1:3306");
  CHECK(finding.cluster.alias == "billing");
  CHECK(finding.cluster.domain == "billing.example.com");
  CHECK(finding.cluster.count_instances == 3);
  CHECK(finding.cluster.has_automated_master_recovery);
  CHECK_FALSE(finding.cluster.has_automated_intermediate_master_recovery);
  CHECK(finding.replicas == std::vector{key("db2"), key("db3")});
  CHECK(finding.master_key == InstanceKey{});
  CHECK(finding.data_center == "ams");
  CHECK(finding.region == "eu");
  CHECK(finding.physical_environment == "production");
  CHECK(finding.coordinates.to_string() == "binlog.000007:4711");
  CHECK(finding.recovery == topology::RecoveryKind::master);
  CHECK(finding.is_actionable);
  CHECK(finding.facts.count_valid_replicas == 2);
  CHECK(finding.facts.mysql_gtid_immediate_topology);
}

TEST_CASE("Masters come first, then those with more replicas, then the smaller key") {
  SickFleet fleet;
  fleet.add("a").add("z").add("y");
  fleet.add_replicas("z", {"z1", "z2"}).add_replicas("y", {"y1", "y2"}).add_replicas("y1", {"y11", "y12", "y13"});
  CHECK(keys(fleet.findings()) == "y z a y1 y11 y12 y13 y2 z1 z2");
}

TEST_CASE("Who is well is left out unless asked for") {
  auto fleet = dead_master();
  fleet.add("other");
  CHECK(keys(fleet.findings()) == "db1 db2 db3");  // both replicas fail to connect to their master
  fleet.policy.include_no_problem = true;
  CHECK(keys(fleet.findings()) == "db1 other db2 db3");
}

TEST_CASE("Instances under maintenance and ignored ones are left out") {
  auto fleet = dead_master();
  fleet.policy.ignore = [](const InstanceKey& each) { return each.hostname == "db2"; };
  CHECK(keys(fleet.findings()) == "db1 db3");
  fleet.evidence.maintenances.insert(key("db1"));
  CHECK(keys(fleet.findings()) == "db3");
}

TEST_CASE("A downtime excuses an instance until it ends") {
  auto fleet = dead_master();
  CHECK(keys(fleet.downtime("db1").findings()) == "db2 db3");
  CHECK(keys(fleet.downtime("db1", 0s).findings()) == "db1 db2 db3");
  fleet.downtime("db1").policy.include_downtimed = true;
  const auto finding = fleet.finding("db1");
  CHECK(finding.is_downtimed());
  CHECK(finding.downtime->owner == "anna");
  CHECK(finding.skippable_due_to_downtime);
  CHECK_FALSE(finding.is_replicas_downtimed);
  CHECK_FALSE(fleet.finding("db2").skippable_due_to_downtime);
}

TEST_CASE("A finding about replicas is excused when all of them are downtimed") {
  SickFleet fleet;
  fleet.add("db1");
  fleet.add_replicas("db1", {"db2", "db3"}).stop_replica("db2").stop_replica("db3").downtime("db2");
  CHECK_FALSE(fleet.finding("db1").skippable_due_to_downtime);
  const auto finding = fleet.downtime("db3").finding("db1");
  CHECK(to_string(finding.code) == "AllMasterReplicasNotReplicating");
  CHECK(finding.is_replicas_downtimed);
  CHECK(finding.skippable_due_to_downtime);
  CHECK(finding.facts.count_downtimed_replicas == 2);
}

TEST_CASE("Downtimed replicas do not excuse a dead master") {
  auto fleet = dead_master();
  fleet.downtime("db2").downtime("db3");
  CHECK_FALSE(fleet.finding("db1").skippable_due_to_downtime);
}

TEST_CASE("Coordinates of masters that may be blocked are remembered until they move") {
  SickFleet fleet;
  fleet.add("db1");
  fleet.add_replicas("db1", {"db2"});
  auto& master = fleet["db1"];
  master.self_coordinates = {.file = "binlog.000007", .position = 4711};
  master.semi_sync.master_enabled = master.semi_sync.master_status = true;
  master.semi_sync.master_wait_for_replica_count = 1;
  const auto update = [&fleet](topology::SystemTime time) {
    fleet.evidence.now = time;
    fleet.evidence.stale_coordinates =
        topology::update_stale_coordinates(fleet.evidence.stale_coordinates, fleet.findings(), time);
    return fleet.code("db1");
  };
  CHECK(update(now) == "LockedSemiSyncMasterHypothesis");
  CHECK(update(now + 10s) == "LockedSemiSyncMasterHypothesis");
  CHECK(update(now + 11s) == "LockedSemiSyncMaster");
  master.self_coordinates.position = 5000;
  CHECK(update(now + 12s) == "LockedSemiSyncMasterHypothesis");
  master.semi_sync.master_clients = 1;
  CHECK(update(now + 13s) == "NoProblem");
  CHECK(fleet.evidence.stale_coordinates.empty());
}

TEST_CASE("A replica counts for the source of each of its channels") {
  SickFleet fleet;
  fleet.add("blog").add("shop").add("warehouse", "blog", [](Instance& instance) {
    auto second = instance.channels[0];
    second.name = "shop";
    second.source = key("shop");
    instance.channels.push_back(second);
  });
  fleet.fail("shop");
  CHECK(fleet.code("shop") == "UnreachableMaster");
  fleet["warehouse"].channels[1].io_thread = ThreadState::other;
  fleet["warehouse"].channels[1].last_io_errno = 2003;
  CHECK(fleet.code("shop") == "DeadMaster");
  CHECK(fleet.finding("shop").replicas == std::vector{key("warehouse")});
  CHECK(fleet.code("blog") == "NoProblem");
}

TEST_CASE("A writable server whose source is not known is a master") {
  SickFleet fleet;
  fleet.add("db1", "outside");
  fleet.add_replicas("db1", {"db2", "db3"});
  fleet.fail("db1").lose_source("db2").lose_source("db3");
  CHECK(fleet.code("db1") == "DeadIntermediateMaster");
  fleet["db1"].read_only = false;
  CHECK(fleet.code("db1") == "DeadMaster");
  CHECK(fleet.finding("db1").evidence.back().starts_with("it replicates from outside:3306"));
  fleet.add("outside");
  CHECK(fleet.code("db1") == "DeadIntermediateMaster");
}

TEST_CASE("A dead co-master stays in the analysis after its failover, and is not recovered again") {
  SickFleet fleet;
  fleet.add("db1", "");
  fleet.add_replicas("db1", {"db2", "db3", "db4"});
  fleet["db2"].replicas = {fleet["db1"].key};
  fleet.fail("db2").fail("db3");
  fleet.policy = {};
  CHECK(keys(fleet.findings()).find("db3") == std::string::npos);  // a dead replica is no finding
  CHECK(fleet.finding("db2").code == topology::AnalysisCode::dead_co_master);
  CHECK(fleet.finding("db2").recovery == topology::RecoveryKind::none);
}
