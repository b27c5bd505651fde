// The members of a cluster, compared with its record.
#include "policy/members.hpp"

#include "catch.hpp"
#include "fleet.hpp"

namespace topology::supervisor {
namespace {

using topology_test::key;

struct Recorded {
  Recorded() {
    fleet.add("db1", "").add("db2", "db1").add("db3", "db1");
    REQUIRE(states() == "ok ok ok");
  }

  // The record is stored each time, as if the leader changed.
  std::string states() {
    const auto topology = std::make_shared<const Topology>(fleet.build());
    const auto& cluster = topology_test::cluster(*topology, "db1");
    follow_members(record.members, cluster, *topology);
    record = decode_cluster_record(encode(record)).value();
    const FleetView view{topology,
                         annotations,
                         topology_test::now,
                         std::make_shared<const ClusterRecords>(ClusterRecords{{cluster.id, record}}),
                         nullptr,
                         notes};
    follow_notes(*notes, cluster, view);
    std::string text;
    for (const auto& member : members_of(cluster, {}, view, {})) {
      text.append(text.empty() ? "" : " ").append(to_string(member.state)).append(member.problem.empty() ? "" : "!");
    }
    return text;
  }

  void downtime(const char* reason) {
    annotations->downtimes[key("db3")] = {
        key("db3"), "dba", reason, {}, std::chrono::floor<Time::duration>(topology_test::now) + std::chrono::hours(1)};
  }

  topology_test::Fleet fleet;
  ClusterRecord record;
  std::shared_ptr<Annotations> annotations = std::make_shared<Annotations>();
  std::shared_ptr<MemberNotes> notes = std::make_shared<MemberNotes>();
};

TEST_CASE_METHOD(Recorded, "A server that has left stays a member until it joins another cluster") {
  const auto channels = std::exchange(fleet["db3"].channels, {});
  CHECK(states() == "ok ok outside!");
  downtime("lost-in-recovery");
  CHECK(states() == "ok ok outside!");
  downtime("repair");
  CHECK(states() == "ok ok downtimed");
  fleet.add("db9", "");
  fleet["db3"].channels = channels;
  fleet["db3"].channels[0].source = key("db9");
  CHECK(states() == "ok ok");
}

TEST_CASE_METHOD(Recorded, "An applier's error is remembered until it runs again") {
  auto& channel = fleet["db3"].channels[0];
  channel.sql_thread = ThreadState::stopped;
  CHECK(states() == "ok ok stopped!");
  for (const auto error : {1062U, 0U}) {
    channel.last_sql_errno = error;
    CHECK(states() == "ok ok broken!");
  }
  channel.sql_thread = ThreadState::running;
  CHECK(states() == "ok ok ok");
  CHECK(note_on(*notes, key("db3")).is_empty());
}

TEST_CASE_METHOD(Recorded, "Only the exact reasons of release 0.4 make a downtime a drain") {
  for (const auto* reason :
       {"drain", "drain, writable", "drain of a semi-sync replica", "drain of a stopped replica, writable"}) {
    downtime(reason);
    CHECK(states() == "ok ok drained");
  }
  downtime("drained by hand");
  CHECK(states() == "ok ok downtimed");
}

TEST_CASE_METHOD(Recorded, "A member is diverged for as long as it has GTIDs that a rebuild has destroyed") {
  const std::string gtid = "3e11fa47-71ca-11e1-9e33-c80aa9429562:5";
  const DestroyedGtids destroyed{key("db1"), TransactionSet::parse(Flavour::mysql, gtid).value()};
  for (const auto* const server : {"db2", "db3"}) {
    (*notes)[key(server)] = {.key = key(server), .may_hold = {destroyed}};
  }
  fleet["db1"].executed_gtid_set = fleet["db3"].executed_gtid_set = gtid;
  CHECK(states() == "ok ok diverged!");
  CHECK(note_on(*notes, key("db2")).is_empty());
  fleet["db2"].executed_gtid_set = gtid;  // the new transaction
  CHECK(states() == "ok ok diverged!");
  fleet["db3"].executed_gtid_set.clear();
  CHECK(states() == "ok ok ok");
  CHECK(note_on(*notes, key("db3")).is_empty());
}

TEST_CASE_METHOD(Recorded, "A server that is being added is a member until it replicates") {
  const auto channels = std::exchange(fleet["db3"].channels, {});
  (*notes)[key("db3")] = {.key = key("db3"), .is_joining = true};
  CHECK(states() == "ok ok joining!");
  fleet["db3"].channels = channels;
  CHECK(states() == "ok ok ok");
  CHECK(note_on(*notes, key("db3")).is_empty());
}

TEST_CASE("A record of release 0.4 has no members and no notes") {
  const auto record =
      decode_cluster_record(R"({"master":{"hostname":"db1","port":3306},"wait_count":{"wanted":1,"actual":1}})")
          .value();
  CHECK(record == ClusterRecord{.master = key("db1"), .wait_count = {1, 1}});
}

}  // namespace
}  // namespace topology::supervisor
