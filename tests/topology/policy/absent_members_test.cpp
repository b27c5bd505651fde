// Which members are lost or deposed, across downtimes, elections and leaders of an earlier release.
#include "policy/absent_members.hpp"

#include "catch.hpp"
#include "fleet.hpp"
#include "policy/lost_downtime.hpp"

namespace topology::supervisor {

namespace {

using topology_test::key;

struct Absence {
  [[nodiscard]] FleetView view() {
    return {.topology = std::make_shared<const Topology>(fleet.build()),
            .annotations = said,
            .now = earlier,
            .notes = notes};
  }
  static Recovery failover(const char* master, const char* successor, std::vector<InstanceKey> lost = {}) {
    return {.uid = master,
            .key = key(master),
            .cluster_id = "shop",
            .type = "MasterRecovery",
            .successful = true,
            .successor = key(successor),
            .lost_replicas = std::move(lost)};
  }
  void record(const Recovery& recovery) {
    for (const auto& server : recovery.lost_replicas) {
      note_lost(*notes, server, "shop", view());
    }
    note_old_master(*notes, replaced_by(recovery, {}, {}).front());
  }
  void downtime(const char* server, const char* reason) const {
    said->downtimes[key(server)] = {.key = key(server), .reason = reason, .ends_at = earlier + std::chrono::hours(4)};
  }
  // The next leader has only what was stored.
  void elect() const {
    for (auto& [server, note] : *notes) {
      note = decode_cluster_record(encode({.notes = {note}})).value().notes.at(0);
    }
  }
  bool is_stranded_below(const char* source) {
    fleet.add("db9", source);
    return is_stranded(key("db9"), view());
  }

  Time earlier = std::chrono::time_point_cast<Time::duration>(topology_test::now - std::chrono::hours(1));
  topology_test::Fleet fleet;
  std::shared_ptr<Annotations> said = std::make_shared<Annotations>();
  std::shared_ptr<MemberNotes> notes = std::make_shared<MemberNotes>();
};

TEST_CASE_METHOD(Absence, "A lost replica is taken only from a master that was replaced when it was lost, or since") {
  fleet.add("db2").add("db8", "db2").add("db9", "db2");
  const std::vector history{failover("db3", "db4"), failover("db2", "db3", {key("db9")}), failover("db1", "db2")};
  SECTION("by the record") {
    std::for_each(history.rbegin(), history.rend(), [this](const Recovery& each) { record(each); });
    elect();
  }
  SECTION("after a leader that keeps no such notes") {
    downtime("db9", GENERATE(as<const char*>(), lost_in_recovery, "restore"));
    derive_losses(*notes, view(), history, old_masters_of(history));
  }
  CHECK(note_on(*notes, key("db9")).lost.value().successor == key("db4"));
  CHECK(is_stranded_below("db2"));
  CHECK(is_stranded_below("db3"));
  CHECK_FALSE(is_stranded_below("db1"));
  CHECK_FALSE(is_stranded_below("db4"));
  CHECK_FALSE(is_stranded(key("db8"), view()));
}

TEST_CASE_METHOD(Absence, "An old master stays on the fence list when its recovery is purged") {
  record(failover("db1", "db2"));
  elect();
  const auto noted = noted_as_old_master(*notes);
  CHECK(old_masters_of({}, {}, noted).at(0).successor == key("db2"));
  // A leader that keeps no such notes has replaced the successor.
  CHECK(old_masters_of({failover("db2", "db3")}, {}, noted).at(1).successor == key("db3"));
  CHECK(old_masters_of({failover("db2", "db1")}, {}, noted).size() == 1);
  const auto has_rejoined = [&](const std::string&) {
    return std::vector{settlement_remark(noted.at(0), Settlement::rejoined, "")};
  };
  CHECK(old_masters_of({}, has_rejoined, noted).at(0).is_settled);
}

TEST_CASE_METHOD(Absence, "A lost server gets the recovery's downtime only when its operator's has ended") {
  fleet.add("db9", "db1");
  downtime("db9", "restore");
  record(failover("db1", "db2", {key("db9")}));
  CHECK(follow_lost_downtimes(*notes, view(), {}).empty());
  elect();
  SECTION("its return ends no operator's downtime") {
    CHECK_FALSE(end_loss(*notes, key("db9"), view()));
  }
  SECTION("an operator may end the recovery's too") {
    said->downtimes.clear();
    said->downtimes[key("db9")] = std::get<BeginDowntime>(follow_lost_downtimes(*notes, view(), {}).at(0)).downtime;
    CHECK(follow_lost_downtimes(*notes, view(), {}).empty());
    said->downtimes.clear();
    CHECK(follow_lost_downtimes(*notes, view(), {}).empty());
    CHECK(is_stranded(key("db9"), view()));
  }
}

TEST_CASE_METHOD(Absence, "A server is lost until it has a place in its cluster again") {
  fleet.add("db1").add("db2", "db1").add("db3");
  for (const auto* name : {"db1", "db2", "db3"}) {
    downtime(name, lost_in_recovery);
  }
  CHECK(follow_lost_downtimes(*notes, view(), {}).empty());
  const auto none = [](const InstanceKey&) { return false; };
  CHECK(found_again(view(), none) == std::vector{key("db1"), key("db2")});
  CHECK(found_again(view(), [](const InstanceKey& each) { return each == key("db1"); }).empty());
  fleet["db1"].read_only = true;  // it is fenced
  CHECK(found_again(view(), none).empty());
  fleet.add("db4").add("db1", "db4");  // it has rejoined, with its replica
  CHECK(found_again(view(), none) == std::vector{key("db1"), key("db2")});
}

}  // namespace

}  // namespace topology::supervisor
