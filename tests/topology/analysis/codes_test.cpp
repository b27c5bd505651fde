// Each analysis code from the picture of a fleet, and what must not be taken for it.
#include <functional>

#include "catch.hpp"
#include "sick_fleet.hpp"

using namespace topology_test;

namespace {

struct Row {
  const char* what;
  std::function<void(SickFleet&)> change;
  std::string code;
};

// The code of db1 after each change of the same fleet.
void check_codes(const std::function<void(SickFleet&)>& make, const std::vector<Row>& rows) {
  for (const auto& [what, change, code] : rows) {
    SickFleet fleet;
    make(fleet);
    change(fleet);
    INFO(what);
    CHECK(fleet.code("db1") == code);
  }
}

void master_of_two(SickFleet& fleet) {
  fleet.add("db1");
  fleet.add_replicas("db1", {"db2", "db3"});
}

void master_of_one(SickFleet& fleet) {
  fleet.add("db1");
  fleet.add_replicas("db1", {"db2"});
}

// db1 replicates from db0.
void intermediate_master_of_two(SickFleet& fleet) {
  fleet.add("db0").add("db1", "db0");
  fleet.add_replicas("db1", {"db2", "db3"});
}

void intermediate_master_of_one(SickFleet& fleet) {
  fleet.add("db0").add("db1", "db0");
  fleet.add_replicas("db1", {"db2"});
}

// db0 and db1 replicate from each other; db2 from db1.
void co_masters(SickFleet& fleet) {
  fleet.add("db0", "db1").add("db1", "db0");
  fleet["db1"].read_only = false;
  fleet.add_replicas("db1", {"db2"});
}

void blocked_semi_sync_master(SickFleet& fleet) {
  master_of_two(fleet);
  auto& master = fleet["db1"];
  master.self_coordinates = {.file = "binlog.000007", .position = 4711};
  master.semi_sync.master_enabled = master.semi_sync.master_status = true;
  master.semi_sync.master_wait_for_replica_count = 1;
}

void lag(SickFleet& fleet, const std::string& name, std::chrono::seconds lag, std::chrono::seconds delay = {}) {
  fleet[name].lag = lag;
  fleet[name].channels[0].sql_delay = delay;
}

}  // namespace

TEST_CASE("A master that nobody reaches is dead, alone or with replicas") {
  check_codes([](SickFleet& fleet) { fleet.add("db1"); },
              {{"well", [](SickFleet&) {}, "NoProblem"},
               {"without replicas", [](SickFleet& fleet) { fleet.fail("db1"); }, "DeadMasterWithoutReplicas"}});
  check_codes(
      master_of_two,
      {{"well", [](SickFleet&) {}, "NoProblem"},
       {"both have lost it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2").lose_source("db3"); },
        "DeadMaster"},
       {"one has lost it, one is dead", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2").fail("db3"); },
        "DeadMasterAndSomeReplicas"},
       {"both are dead", [](SickFleet& fleet) { fleet.fail("db1").fail("db2").fail("db3"); }, "DeadMasterAndReplicas"},
       {"one receives from it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2"); }, "UnreachableMaster"},
       {"one receives from it, one is dead", [](SickFleet& fleet) { fleet.fail("db1").fail("db2"); },
        "UnreachableMaster"}});
}

TEST_CASE("A master that cannot be reached and whose replicas all lag may be frozen") {
  check_codes(master_of_two, {{"both lag",
                               [](SickFleet& fleet) {
                                 fleet.fail("db1");
                                 lag(fleet, "db2", 11s);
                                 lag(fleet, "db3", 60s);
                               },
                               "UnreachableMasterWithLaggingReplicas"},
                              {"one is not late enough",
                               [](SickFleet& fleet) {
                                 fleet.fail("db1");
                                 lag(fleet, "db2", 10s);
                                 lag(fleet, "db3", 60s);
                               },
                               "UnreachableMaster"},
                              {"both are late on purpose",
                               [](SickFleet& fleet) {
                                 fleet.fail("db1");
                                 lag(fleet, "db2", 3600s, 3600s);
                                 lag(fleet, "db3", 3600s, 3600s);
                               },
                               "UnreachableMaster"}});
}

TEST_CASE("A master that answers some statements is reported only when a replica fails to connect too") {
  const auto succeed_partially = [](SickFleet& fleet) { fleet.fail("db1").check("db1").partial_success = true; };
  check_codes(master_of_two, {{"both receive from it", succeed_partially, "NoProblem"},
                              {"one fails to connect",
                               [&](SickFleet& fleet) {
                                 succeed_partially(fleet);
                                 fleet.lose_source("db2");
                               },
                               "UnreachableMaster"}});
}

TEST_CASE("A semi-sync master with too few clients is blocked once its binary log stands still for long") {
  const auto remember = [](SickFleet& fleet, std::uint64_t position, std::chrono::seconds age) {
    fleet.evidence.stale_coordinates[key("db1")] = {.coordinates = {.file = "binlog.000007", .position = position},
                                                    .first_seen = now - age};
  };
  check_codes(
      blocked_semi_sync_master,
      {{"just seen", [](SickFleet&) {}, "LockedSemiSyncMasterHypothesis"},
       {"not long enough", [&](SickFleet& fleet) { remember(fleet, 4711, 10s); }, "LockedSemiSyncMasterHypothesis"},
       {"still there", [&](SickFleet& fleet) { remember(fleet, 4711, 11s); }, "LockedSemiSyncMaster"},
       {"moved on", [&](SickFleet& fleet) { remember(fleet, 4000, 11s); }, "LockedSemiSyncMasterHypothesis"},
       {"enough clients", [](SickFleet& fleet) { fleet["db1"].semi_sync.master_clients = 1; }, "NoProblem"},
       {"waits for nobody", [](SickFleet& fleet) { fleet["db1"].semi_sync.master_wait_for_replica_count = 0; },
        "NoProblem"},
       {"fallen back to asynchronous", [](SickFleet& fleet) { fleet["db1"].semi_sync.master_status = false; },
        "NoProblem"}});
}

TEST_CASE("Too many semi-sync replicas are a problem only for who wants the exact number") {
  const auto clients = [](SickFleet& fleet, std::uint32_t count, bool exact) {
    fleet["db1"].semi_sync.master_clients = count;
    fleet.policy.enforce_exact_semi_sync_replicas = exact;
  };
  check_codes(blocked_semi_sync_master,
              {{"too many", [&](SickFleet& fleet) { clients(fleet, 2, true); }, "MasterWithTooManySemiSyncReplicas"},
               {"the exact number", [&](SickFleet& fleet) { clients(fleet, 1, true); }, "NoProblem"},
               {"anything goes", [&](SickFleet& fleet) { clients(fleet, 2, false); }, "NoProblem"}});
}

TEST_CASE("A read-only master is a code of its own when it may be made writeable") {
  const auto set = [](SickFleet& fleet) {
    fleet["db1"].read_only = true;
    fleet.policy.recover_non_writeable_master = true;
  };
  check_codes(master_of_two, {{"with replicas", set, "NoWriteableMasterStructureWarning"},
                              {"not allowed",
                               [&](SickFleet& fleet) {
                                 set(fleet);
                                 fleet.policy.recover_non_writeable_master = false;
                               },
                               "NoProblem"},
                              {"nobody replicates from it",
                               [&](SickFleet& fleet) {
                                 set(fleet);
                                 fleet.stop_replica("db2").stop_replica("db3");
                               },
                               "AllMasterReplicasNotReplicating"}});
}

TEST_CASE("A living master without working replicas") {
  check_codes(master_of_one,
              {{"well", [](SickFleet&) {}, "NoProblem"},
               {"stopped", [](SickFleet& fleet) { fleet.stop_replica("db2"); }, "MasterSingleReplicaNotReplicating"},
               {"dead", [](SickFleet& fleet) { fleet.fail("db2"); }, "MasterSingleReplicaDead"}});
  check_codes(
      master_of_two,
      {{"one stopped", [](SickFleet& fleet) { fleet.stop_replica("db2"); }, "NoProblem"},
       {"both stopped", [](SickFleet& fleet) { fleet.stop_replica("db2").stop_sql_thread("db3"); },
        "AllMasterReplicasNotReplicating"},
       {"one stopped, one dead", [](SickFleet& fleet) { fleet.stop_replica("db2").fail("db3"); },
        "AllMasterReplicasNotReplicatingOrDead"},
       {"both dead", [](SickFleet& fleet) { fleet.fail("db2").fail("db3"); }, "AllMasterReplicasNotReplicatingOrDead"},
       {"one dead", [](SickFleet& fleet) { fleet.fail("db2"); }, "NoProblem"}});
}

TEST_CASE("A co-master has codes of its own") {
  check_codes(
      co_masters,
      {{"well", [](SickFleet&) {}, "NoProblem"},
       {"both have lost it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db0").lose_source("db2"); },
        "DeadCoMaster"},
       {"one has lost it, one is dead", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db0").fail("db2"); },
        "DeadCoMasterAndSomeReplicas"},
       {"everything is dead", [](SickFleet& fleet) { fleet.fail("db0").fail("db1").fail("db2"); },
        "DeadIntermediateMasterAndReplicas"},
       {"one receives from it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2"); }, "UnreachableCoMaster"},
       {"nobody replicates", [](SickFleet& fleet) { fleet.stop_replica("db0").stop_replica("db2"); },
        "AllCoMasterReplicasNotReplicating"}});
}

TEST_CASE("An intermediate master with one replica") {
  check_codes(intermediate_master_of_one,
              {{"well", [](SickFleet&) {}, "NoProblem"},
               {"the replica fails to connect", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2"); },
                "DeadIntermediateMasterWithSingleReplicaFailingToConnect"},
               {"the replica is stopped", [](SickFleet& fleet) { fleet.fail("db1").stop_replica("db2"); },
                "DeadIntermediateMasterWithSingleReplica"},
               {"the replica is dead", [](SickFleet& fleet) { fleet.fail("db1").fail("db2"); },
                "DeadIntermediateMasterAndReplicas"},
               {"it answers, and the replica fails to connect", [](SickFleet& fleet) { fleet.lose_source("db2"); },
                "AllIntermediateMasterReplicasNotReplicating"},
               {"it answers, and the replica is dead", [](SickFleet& fleet) { fleet.fail("db2"); }, "NoProblem"}});
}

TEST_CASE("An intermediate master with several replicas") {
  check_codes(
      intermediate_master_of_two,
      {{"both have lost it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2").lose_source("db3"); },
        "DeadIntermediateMaster"},
       {"one has lost it, one is dead", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2").fail("db3"); },
        "DeadIntermediateMasterAndSomeReplicas"},
       {"both are dead", [](SickFleet& fleet) { fleet.fail("db1").fail("db2").fail("db3"); },
        "DeadIntermediateMasterAndReplicas"},
       {"one receives from it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2"); },
        "UnreachableIntermediateMaster"},
       {"both receive from it and lag",
        [](SickFleet& fleet) {
          fleet.fail("db1");
          lag(fleet, "db2", 11s);
          lag(fleet, "db3", 11s);
        },
        "UnreachableIntermediateMasterWithLaggingReplicas"},
       {"it answers, and both fail to connect",
        [](SickFleet& fleet) { fleet.lose_source("db2").lose_source("db3", 2013); },
        "AllIntermediateMasterReplicasFailingToConnectOrDead"},
       {"it answers, one fails to connect, one is dead", [](SickFleet& fleet) { fleet.lose_source("db2").fail("db3"); },
        "AllIntermediateMasterReplicasFailingToConnectOrDead"},
       {"it answers, one fails to connect, one is stopped",
        [](SickFleet& fleet) { fleet.lose_source("db2").stop_replica("db3"); },
        "AllIntermediateMasterReplicasNotReplicating"},
       {"it answers, and refuses both",
        [](SickFleet& fleet) { fleet.lose_source("db2", 1045).lose_source("db3", 1045); },
        "AllIntermediateMasterReplicasNotReplicating"}});
}

TEST_CASE("A replica that fails to connect to its master") {
  const auto replica = [](SickFleet& fleet) { fleet.add("db0").add("db1", "db0"); };
  const auto binlog_server = [](SickFleet& fleet) {
    fleet.lose_source("db1")["db1"].version.flavour = topology::Flavour::maxscale;
  };
  check_codes(replica, {{"well", [](SickFleet&) {}, "NoProblem"},
                        {"of the cluster's master", [](SickFleet& fleet) { fleet.lose_source("db1"); },
                         "FirstTierReplicaFailingToConnectToMaster"},
                        {"refused", [](SickFleet& fleet) { fleet.lose_source("db1", 1045); },
                         "FirstTierReplicaFailingToConnectToMaster"},
                        {"stopped", [](SickFleet& fleet) { fleet.stop_replica("db1"); }, "NoProblem"},
                        {"stopped by a purged binary log",
                         [](SickFleet& fleet) { fleet.lose_source("db1", 1236).stop_io_thread("db1"); }, "NoProblem"},
                        {"binlog server", binlog_server, "BinlogServerFailingToConnectToMaster"}});
  check_codes([](SickFleet& fleet) { fleet.add("dba").add("db0", "dba").add("db1", "db0"); },
              {{"second tier", [](SickFleet& fleet) { fleet.lose_source("db1"); }, "NoProblem"}});
}

TEST_CASE("Of a replication group only lost members with replicas are reported") {
  const auto member = [](SickFleet& fleet) {
    master_of_two(fleet);
    fleet["db1"].group = {.name = "g",
                          .single_primary = true,
                          .member_state = "ONLINE",
                          .member_role = "PRIMARY",
                          .members = {},
                          .primary = key("db1")};
  };
  const auto lose = [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2").lose_source("db3"); };
  check_codes(
      member,
      {{"lost", lose, "DeadReplicationGroupMemberWithReplicas"},
       {"a replica receives from it", [](SickFleet& fleet) { fleet.fail("db1").lose_source("db2"); }, "NoProblem"},
       {"it answers", [](SickFleet& fleet) { fleet.stop_replica("db2").stop_replica("db3"); }, "NoProblem"},
       {"it has not joined the group",
        [&](SickFleet& fleet) {
          lose(fleet);
          fleet["db1"].group.member_state = "OFFLINE";
        },
        "DeadMaster"}});
}

TEST_CASE("A master that cannot commit is replaced only where the policy says so, and while a replica receives") {
  using topology::RecoveryKind;
  SickFleet fleet;
  master_of_two(fleet);
  fleet.evidence.commit_stalls[key("db1")] = {now - std::chrono::seconds(15), false, "its disk is full"};
  CHECK(fleet.code("db1") == "MasterCannotCommit");
  CHECK_THAT(fleet.finding("db1").evidence.front(), Catch::EndsWith("its disk is full"));
  CHECK(fleet.finding("db1").recovery == RecoveryKind::detection_only);
  fleet.policy.recovers_stuck_master = [](const topology::Cluster&) { return true; };
  CHECK(fleet.finding("db1").recovery == RecoveryKind::master);
  fleet.policy.stuck_master_timeout = std::chrono::seconds(16);
  CHECK(fleet.finding("db1").recovery == RecoveryKind::detection_only);
  fleet.policy.stuck_master_timeout = std::chrono::seconds(3);
  fleet.stop_replica("db2").stop_replica("db3");
  CHECK(fleet.finding("db1").recovery == RecoveryKind::detection_only);

  blocked_semi_sync_master(fleet);
  fleet.policy.stuck_master_timeout = std::chrono::seconds(16);
  fleet.evidence.commit_stalls[key("db1")].waits_for_replicas = true;
  CHECK(fleet.code("db1") == "LockedSemiSyncMasterHypothesis");  // until its configured time is over
  CHECK(fleet.finding("db1").facts.cannot_commit);
}

TEST_CASE("Every analysis code has a name of its own that leads back to it") {
  for (const auto& code : topology::analysis_codes()) {
    CHECK(topology::parse_analysis_code(code.name) == code.code);
    CHECK(&topology::info(code.code) == &code);
  }
  CHECK(topology::analysis_codes().size() == 32);
  CHECK(topology::analysis_codes().back().code == AnalysisCode::no_problem);
  CHECK(topology::parse_analysis_code("Nonsense") == std::nullopt);
}
