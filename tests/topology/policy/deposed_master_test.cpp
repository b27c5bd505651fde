// Which old masters the history of recoveries names, and whom they should follow.
#include "policy/deposed_master.hpp"

#include "catch.hpp"
#include "fleet.hpp"
#include "supervisor/recovery/stored_journal.hpp"

namespace topology::supervisor {
namespace {

using topology_test::Fleet;
using topology_test::key;

// A successful one of the cluster "shop", unless it is changed.
Recovery replaced(const std::string& failed, const std::string& successor) {
  Recovery recovery;
  recovery.uid = failed + ">" + successor;
  recovery.key = key(failed);
  recovery.cluster_id = "shop";
  recovery.type = "MasterRecovery";
  recovery.successful = true;
  recovery.successor = key(successor);
  return recovery;
}

Recovery of_intermediate_master(Recovery recovery) {
  recovery.type = "IntermediateMasterRecovery";
  return recovery;
}

Recovery of_cluster(Recovery recovery, const std::string& cluster) {
  recovery.cluster_id = cluster;
  return recovery;
}

Recovery failed(Recovery recovery) {
  recovery.successful = false;
  return recovery;
}

// "old<present master", by the newest recovery first.
std::vector<std::string> names(const std::vector<Recovery>& newest_first) {
  std::vector<std::string> names;
  for (const auto& master : old_masters_of(newest_first)) {
    names.push_back(master.key.hostname + "<" + master.successor.hostname);
  }
  return names;
}

}  // namespace

TEST_CASE("The latest recovery that names a server says whether it has lost its place") {
  struct Case {
    const char* name;
    std::vector<Recovery> newest_first;
    std::vector<std::string> expected;
  };
  const std::vector<Case> cases{
      {"nobody was replaced", {}, {}},
      {"one was", {replaced("db1", "db2")}, {"db1<db2"}},
      {"a recovery that failed replaced nobody", {failed(replaced("db1", "db2"))}, {}},
      {"a dead intermediate master was none", {of_intermediate_master(replaced("db3", "db1"))}, {}},
      {"the successor was replaced, too, and both follow the latest master",
       {replaced("db2", "db3"), replaced("db1", "db2")},
       {"db2<db3", "db1<db3"}},
      {"it has its place back", {replaced("db2", "db1"), replaced("db1", "db2")}, {"db2<db1"}},
      {"it has lost its place twice: once is enough",
       {replaced("db1", "db2"), replaced("db2", "db1"), replaced("db1", "db2")},
       {"db1<db2"}},
      {"another cluster has a master of its own",
       {of_cluster(replaced("web1", "web2"), "web"), replaced("db1", "db2")},
       {"web1<web2", "db1<db2"}},
  };
  for (const auto& each : cases) {
    CAPTURE(each.name);
    CHECK(names(each.newest_first) == each.expected);
  }
}

TEST_CASE("A remark settles the matter, and the steps of the recovery do not") {
  const auto master = old_masters_of({replaced("db1", "db2")}).front();
  RecoveryStep step;
  step.epoch = 7;
  step.phase = "begins";
  RecoveryStep remark;
  remark.phase = "done";
  CHECK_FALSE(is_settled({step, remark}, master));
  for (const auto settlement : {Settlement::rejoined, Settlement::released}) {
    const auto last = settlement_remark(master, settlement, "why");
    CHECK(last.recovery_uid == "db1>db2");
    CHECK(last.epoch == 0);
    CHECK(is_settled({step, remark, last}, master));
  }
}

TEST_CASE("An old master should follow whoever is master now, like the replicas of that one") {
  Fleet fleet;
  fleet.add("db1").add("db2").add("db3", "db2").add("db4", "db2");
  fleet.check("db4").last_check_valid = false;
  DeposedMaster master;
  master.key = key("db1");
  master.successor = key("db2");
  master.followers = {key("db4")};
  SECTION("the successor") {
    const auto request = rejoin_request(fleet.build(), master);
    CHECK(request.instance == key("db1"));
    CHECK(request.destination == key("db2"));
    CHECK(request.siblings == std::vector{key("db3")});
  }
  SECTION("one that people have put in its place") {
    fleet.add("db2", "db3").add("db3").add("db4", "db3");
    const auto request = rejoin_request(fleet.build(), master);
    CHECK(request.destination == key("db3"));
    CHECK(request.siblings == std::vector{key("db2")});
  }
  SECTION("the successor, though the picture is older than the recovery") {
    fleet.add("db2", "db1").add("db3", "db1").add("db4", "db1");
    const auto request = rejoin_request(fleet.build(), master);
    CHECK(request.destination == key("db2"));
    CHECK(request.siblings == master.followers);
  }
}

TEST_CASE("Another server at the successor's address is not the successor") {
  Fleet fleet;
  fleet.add("db2");
  const auto topology = fleet.build();
  DeposedMaster master{.key = key("db1"), .successor = key("db2")};
  CHECK(master.has_same_successor(topology));  // an earlier release has journaled no identity
  master.successor_identity = identity_of(*topology.node(topology.find(key("db2")).value()).instance());
  CHECK(master.has_same_successor(topology));
  master.successor_identity = ServerIdentity{.server_uuid = "another", .server_id = 4711};
  CHECK_FALSE(master.has_same_successor(topology));
}

TEST_CASE("A candidate that may be writable is fenced after any recovery, until one promotes it") {
  const auto first = failed(replaced("db1", "db2"));
  const StepsOf steps_of = [&](const std::string& uid) {
    return uid == first.uid ? std::vector{may_be_writable_remark(first, key("db2"))} : std::vector<RecoveryStep>();
  };
  const auto alone = old_masters_of({first}, steps_of);
  REQUIRE(alone.size() == 1);
  CHECK(alone[0].key == key("db2"));
  CHECK_FALSE(alone[0].is_replaced);

  const auto both = old_masters_of({replaced("db1", "db3"), first}, steps_of);
  REQUIRE(both.size() == 2);
  CHECK(both[1].key == key("db2"));
  CHECK(both[1].successor == key("db3"));
  CHECK(both[1].is_replaced);

  auto second = replaced("db1", "db2");
  second.uid = "second";
  const auto promoted = old_masters_of({second, first}, steps_of);
  REQUIRE(promoted.size() == 1);
  CHECK(promoted[0].key == key("db1"));
}

TEST_CASE("Identities and the successor's TLS settings come from the journal") {
  const topology::ServerIdentity old_identity{.server_id = 1, .hostname = "db1"};
  topology::recovery::JournaledReplica successor{.key = key("db2"), .source = key("db1")};
  successor.identity = topology::ServerIdentity{.server_id = 2, .hostname = "db2"};
  successor.tls.emplace().allowed = true;
  auto facts = topology::recovery::journal_facts(successor);
  std::ranges::copy(topology::recovery::journal_facts(old_identity), std::back_inserter(facts));
  const RecoveryStep evidence{.name = "save-evidence", .phase = "begins", .record = facts_json(facts)};
  const auto master =
      old_masters_of({replaced("db1", "db2")}, [&](const std::string&) { return std::vector{evidence}; }).at(0);
  CHECK(master.identities() == KnownIdentities{{key("db1"), old_identity}, {key("db2"), *successor.identity}});
  CHECK(rejoin_request(Fleet().build(), master).tls == successor.tls);
}

}  // namespace topology::supervisor
