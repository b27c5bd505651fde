// What is remembered of a cluster, what is repaired, and when commits count as stalled.
#include "policy/repair_rules.hpp"

#include "catch.hpp"
#include "fleet.hpp"
#include "policy/commit_watch.hpp"
#include "policy/connection_room.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/interrupted_replicas.hpp"
#include "policy/stalled_master.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;
using topology_test::key;
using Texts = std::vector<std::string>;

void acknowledging(Instance& instance) {
  instance.uptime = 1000s;
  instance.semi_sync = {.available = true,
                        .replica_enabled = true,
                        .master_timeout = 10s,
                        .master_wait_for_replica_count = 1,
                        .wait_point = "AFTER_SYNC",
                        .replica_status = true};
}

// db1 waits for two of its three replicas.
struct Protected {
  Protected() {
    fleet.add("db1", "", acknowledging);
    for (const auto* name : {"db2", "db3", "db4"}) {
      fleet.add(name, "db1", acknowledging);
    }
    wait_for(2);
    record.master = key("db1");
    repairs();
  }

  void wait_for(std::uint32_t count) {
    auto& role = fleet["db1"].semi_sync;
    role.master_enabled = count > 0;
    role.master_wait_for_replica_count = std::max(count, 1U);
    role.master_clients = 3;
  }

  // The view must outlive the result.
  ClusterState state_in(FleetView& view) const {
    const auto& cluster = topology_test::cluster(*view.topology, "db1");
    view.records = std::make_shared<const ClusterRecords>(ClusterRecords{{cluster.id, record}});
    return assess(cluster, view, policy, {});
  }

  // "db1 semi-sync-lowered 1": the server, the kind, and how many changes are made automatically.
  Texts repairs() {
    FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(annotations),
                   topology_test::now};
    record = updated(record, *view.topology, topology_test::node(*view.topology, "db1"), nullptr);
    Texts texts;
    changes.clear();
    for (const auto& repair : plan(state_in(view))) {
      const auto& name = repair.point.instance.hostname;
      changes = repair.is_automatic && repair.changes ? repair.changes(observed_state(fleet[name])) : mysql::Changes();
      texts.push_back(name + " " + std::string(to_string(repair.point.kind)) + " " + std::to_string(changes.size()));
    }
    return texts;
  }

  topology_test::Fleet fleet;
  Annotations annotations;
  SupervisorPolicy policy;
  ClusterRecord record;
  mysql::Changes changes;  // of the last repair
};

TEST_CASE_METHOD(Protected, "What an operator lowers on a running server stays so") {
  wait_for(1);
  fleet["db1"].semi_sync.master_timeout = 1s;
  fleet["db2"].semi_sync.replica_enabled = false;
  CHECK(repairs().empty());
  wait_for(0);
  CHECK(repairs().empty());
  CHECK_FALSE(record.is_worth_storing());
}

TEST_CASE_METHOD(Protected, "Only a replica that orchestrator itself has left stopped is started") {
  auto& replica = fleet["db2"];
  auto& channel = replica.channels[0];
  const auto started = [&] {
    FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(annotations),
                   topology_test::now};
    follow_interrupted_replicas(record, view);
    return std::ranges::count_if(start_interrupted_replicas(state_in(view)), [&](const Repair& each) {
      return !hold_on(each.activity, each.point.instance, Intent{view});
    });
  };
  replica.read_only = true;
  channel.io_thread = channel.sql_thread = ThreadState::stopped;
  CHECK(started() == 0);
  record.interrupted.push_back({replica.key, replica.started});
  CHECK(decode_cluster_record(encode(record)).value() == record);
  REQUIRE(started() == 1);
  SECTION("not when an operator has stopped it again") {
    channel.io_thread = channel.sql_thread = ThreadState::running;
    CHECK(started() == 0);
    channel.sql_thread = ThreadState::stopped;
  }
  SECTION("not after a restart") {
    replica.started += 1h;
  }
  SECTION("not after an error of its applier") {
    channel.last_sql_errno = 1062;
  }
  SECTION("not when it has been made writable") {
    replica.read_only = false;
  }
  SECTION("not during a downtime") {
    annotations.downtimes[replica.key].ends_at = std::chrono::time_point_cast<Time::duration>(topology_test::now + 1h);
  }
  CHECK(started() == 0);
}

TEST_CASE_METHOD(Protected, "Without Durability wait too, only the recorded writer is made writable") {
  REQUIRE(record.change_term(recovery::term::Open{.writer = key("db2"), .revoked = key("db1")}));
  CHECK(record.change_term(recovery::term::Confirm{key("db2")}));
  CHECK(record.holders.wait_count == 0);
  CHECK_FALSE(record.change_term(recovery::term::Confirm{key("db1")}));
  CHECK(record.last_writer() == key("db2"));
  CHECK(record.term_number == 1);
}

TEST_CASE_METHOD(Protected, "After a hold, a waiting master is released before it counts as stuck") {
  policy.durability = [](const Cluster&) { return Durability::wait; };
  FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(),
                 topology_test::now};
  StalledMaster::Clock::time_point now;
  StalledMaster master(now);
  const auto is_stuck_after = [&](std::chrono::seconds time) {
    master.follow(state_in(view), now += time);
    return master.is_stuck();
  };
  view.are_recoveries_disabled = true;
  CHECK_FALSE(is_stuck_after(1s));
  CHECK(is_stuck_after(10min));  // so that an operator can recover it
  view.are_recoveries_disabled = false;
  CHECK_FALSE(is_stuck_after(1s));
  CHECK(master.due_release().value().replica == key("db2"));
  master.note_release(now);
  CHECK_FALSE(is_stuck_after(3s));
  CHECK(master.due_release().value().replica == key("db3"));
  CHECK(is_stuck_after(10min));
}

TEST_CASE_METHOD(Protected, "A master is not stuck while a replica that it needs is receiving") {
  policy.durability = [](const Cluster&) { return Durability::wait; };
  const auto position_of = [&](const char* name) -> auto& { return fleet[name].channels[0].read_coordinates; };
  position_of("db2") = {"binlog.000002", 9000};
  position_of("db3") = {"binlog.000002", 1000};
  position_of("db4") = {"binlog.000001", 1000};
  StalledMaster::Clock::time_point now;
  StalledMaster master(now);
  master.note_release(now);
  const auto is_stuck_despite = [&](const char* receiving) {
    for (int second = 0; second < 30; ++second) {
      position_of(receiving).position += 100;
      FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(),
                     topology_test::now};
      master.follow(state_in(view), now += 1s);
    }
    CHECK(master.due_release().has_value() == master.is_stuck());
    return master.is_stuck();
  };
  CHECK_FALSE(is_stuck_despite("db2"));
  CHECK_FALSE(is_stuck_despite("db3"));
  CHECK(is_stuck_despite("db4"));  // the other two would suffice
}

TEST_CASE_METHOD(Protected, "Traffic counts as progress inside one event, for as long as that event could take") {
  policy.durability = [](const Cluster&) { return Durability::wait; };
  policy.analysis.view.poll_interval = 1s;
  const auto replicas = {"db2", "db3", "db4"};
  for (const auto* name : replicas) {
    auto& channel = fleet[name].channels[0];
    channel.read_coordinates = channel.exec_coordinates = {"binlog.000002", 1000};
  }
  fleet["db1"].self_coordinates = {"binlog.000002", 5'001'000};
  StalledMaster::Clock::time_point now;
  StalledMaster master(now);
  // The second in which a receiver is first due for a release; 0 if none is within ten minutes.
  const auto released_at = [&](std::uint64_t bytes_a_second) {
    for (int second = 1; second <= 600; ++second) {
      for (const auto* name : replicas) {
        fleet[name].bytes_received += bytes_a_second;
      }
      FleetView view{std::make_shared<const Topology>(fleet.look_again().build()),
                     std::make_shared<const Annotations>(), topology_test::now};
      master.follow(state_in(view), now += 1s);
      if (master.due_release()) {
        CHECK_FALSE(master.bytes_to_send());
        return second;
      }
    }
    return 0;
  };
  SECTION("a large event") {
    fleet["db1"].self_coordinates.position = 50'001'000;
    CHECK(released_at(100'000) == 0);
    CHECK(master.bytes_to_send() == 50'000'000U);
  }
  SECTION("only the traffic of probes") {
    CHECK(released_at(2000) == 3);
  }
  SECTION("clients of a receiver that gets nothing") {
    CHECK(released_at(100'000) == 312);
  }
  SECTION("clients of a replica that has received all") {
    fleet["db1"].self_coordinates.position = 1000;
    CHECK(released_at(100'000) == 2);
  }
  SECTION("a master that does not show its position") {
    fleet["db1"].self_coordinates.position = 900;
    for (const auto* name : replicas) {
      fleet[name].channels[0].auto_position = true;
      fleet[name].channels[0].exec_coordinates.position = 900;
    }
    CHECK(released_at(100'000) == 0);
    CHECK(master.bytes_to_send() == 0U);
  }
}

TEST_CASE_METHOD(Protected, "A master that has lowered its wait count gets the replicas that wait to reconnect") {
  record.durability = Durability::wait;
  for (const auto* name : {"db3", "db4"}) {
    fleet[name].channels[0].io_thread = ThreadState::other;
    fleet[name].channels[0].last_io_errno = 2003;
  }
  fleet["db4"].channels[0].sql_thread = ThreadState::stopped;  // a restart could delete its relay log
  CHECK(repairs().empty());
  record.wait_count.is_being_lowered = true;
  wait_for(1);
  CHECK(repairs() == Texts{"db3 not-receiving 2", "db1 semi-sync-lowered 0"});
}

TEST_CASE_METHOD(Protected, "The replicas that a waiting master has refused are retried, and it is never stuck") {
  policy.durability = [](const Cluster&) { return Durability::wait; };
  for (const auto* name : {"db2", "db3", "db4"}) {
    fleet[name].semi_sync.replica_enabled = false;
    fleet[name].channels[0].io_thread = ThreadState::other;
    fleet[name].channels[0].last_io_errno = 1040;
  }
  fleet["db4"].channels[0].sql_thread = ThreadState::stopped;  // a restart could delete its relay log
  FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(),
                 topology_test::now};
  StalledMaster::Clock::time_point now;
  StalledMaster master(now);
  for (const auto* name : {"db2", "db3", "db2"}) {
    master.follow(state_in(view), now += 1min);
    CHECK(master.due_release().value().replica == key(name));
    CHECK(master.may_make_room());
    CHECK_FALSE(master.is_stuck());
    master.note_release(now);
  }
  view.are_recoveries_disabled = true;
  master.follow(state_in(view), now += 1min);
  CHECK_FALSE(master.due_release());
  CHECK_FALSE(master.may_make_room());
}

TEST_CASE_METHOD(Protected, "Restarted replicas get their role while the waiting master answers only pings") {
  record.durability = Durability::wait;
  record.holders.wait_count = 2;
  for (const auto* name : {"db2", "db3", "db4"}) {
    fleet[name].semi_sync.replica_enabled = fleet[name].semi_sync.replica_status = false;
  }
  fleet.check("db1").last_check_valid = false;
  FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(),
                 topology_test::now};
  auto state = state_in(view);
  auto& ping = state.readings.ping.emplace();
  ping.unacknowledged_for = 20s;
  ping.at = view.now;
  CHECK(plan(state).size() == 3);
  ping.at -= 1min;
  CHECK(plan(state).empty());
}

TEST_CASE_METHOD(Protected, "WriteAloneAfterSeconds does not wait until the probes of silent replicas time out") {
  record.durability = Durability::wait;
  FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(),
                 topology_test::now};
  auto state = state_in(view);
  state.intent.write_alone_after = 3s;
  state.readings.ping.emplace().unacknowledged_for = 3s;
  state.readings.ping->semi_sync = fleet["db1"].semi_sync;
  CHECK(plan(state).empty());
  state.readings.silent_replicas = {key("db2"), key("db3")};
  const auto repairs = plan(state);
  REQUIRE(repairs.size() == 1);
  const auto lowering = repairs[0].changes(observed_state(fleet["db1"]));
  CHECK(std::get<mysql::SemiSyncSource>(lowering.at(0)).wait_for_replica_count == 1);
}

TEST_CASE("A raised connection limit has a ceiling, and admits clients only along with replicas") {
  CHECK(raised_connection_limit(1000, 1001, RoomFor::administrator) == 1001);
  CHECK(raised_connection_limit(1000, 1001, RoomFor::replicas) == 1126);
  CHECK(raised_connection_limit(1000, 5000, RoomFor::administrator) == 1500);
  CHECK(raised_connection_limit(1000, 5000, RoomFor::replicas) == 2000);
  const RaisedLimit limit{.configured = 1000, .previous = 1126, .raised = 1251};
  CHECK(limit.original(1251) == 1000);
  CHECK(limit.original(1126) == 1000);
  CHECK(limit.original(1200) == 1200);
}

TEST_CASE_METHOD(Protected, "What a restart lowers comes back as far as replicas are ready") {
  wait_for(0);
  fleet["db1"].uptime = 1s;
  fleet["db1"].self_coordinates = {"log.000009", 4};
  CHECK(repairs() == Texts{"db1 semi-sync-lowered 0"});  // every receiver is still at an earlier log

  fleet["db2"].channels[0].read_coordinates = fleet["db1"].self_coordinates;
  REQUIRE(repairs() == Texts{"db1 semi-sync-lowered 1"});
  CHECK(std::get<mysql::SemiSyncSource>(changes[0]).wait_for_replica_count == 1);
  wait_for(1);
  fleet["db3"].channels[0].read_coordinates = fleet["db1"].self_coordinates;
  annotations.downtimes[key("db3")] = {.ends_at =
                                           std::chrono::time_point_cast<Time::duration>(topology_test::now + 1h)};
  CHECK(repairs() == Texts{"db1 semi-sync-lowered 0"});
  annotations = {};
  REQUIRE(repairs() == Texts{"db1 semi-sync-lowered 1"});
  CHECK(std::get<mysql::SemiSyncSource>(changes[0]).wait_for_replica_count == 2);
  policy.restores_settings = false;
  CHECK(repairs() == Texts{"db1 semi-sync-lowered 0"});
  wait_for(2);
  CHECK(repairs().empty());
  CHECK(decode_cluster_record(encode(record)).value() == record);
}

TEST_CASE_METHOD(Protected, "A restarted replica acknowledges again unless its replication is stopped") {
  fleet["db2"].uptime = 1s;
  fleet["db2"].semi_sync.replica_enabled = fleet["db2"].semi_sync.replica_status = false;
  CHECK(repairs() == Texts{"db2 semi-sync-lowered 3"});
  fleet["db2"].channels[0].sql_thread = ThreadState::stopped;
  CHECK(repairs().empty());
}

TEST_CASE_METHOD(Protected,
                 "Only a receiver that has used all its retries is started, and only where that is allowed") {
  auto& channel = fleet["db2"].channels[0];
  channel.io_thread = ThreadState::stopped;
  CHECK(repairs().empty());
  channel.last_io_errno = 2003;
  channel.last_io_error = "This was attempt 10/10, with a delay of 60 seconds";
  CHECK(repairs() == Texts{"db2 receiver-gave-up 0"});
  policy.repairs_drift = [](const Cluster&) { return true; };
  CHECK(repairs() == Texts{"db2 receiver-gave-up 1"});
  channel.last_io_error = "This was attempt 3/10, with a delay of 60 seconds";
  CHECK(repairs() == Texts{"db2 receiver-gave-up 0"});
}

TEST_CASE_METHOD(Protected, "No semi-sync replica is disabled before the chosen ones acknowledge") {
  auto probe = *policy.probe;
  probe.queries.semi_sync_priority = "SELECT priority";
  policy.probe = std::make_shared<const mysql::ProbeSettings>(probe);
  policy.analysis.enforce_exact_semi_sync_replicas = true;
  wait_for(1);
  fleet["db3"].semi_sync.priority = 1;
  fleet["db4"].semi_sync.priority = 5;
  fleet["db4"].semi_sync.replica_enabled = fleet["db4"].semi_sync.replica_status = false;
  CHECK(repairs() == Texts{"db4 semi-sync-replicas 3"});
  fleet["db4"].semi_sync.replica_enabled = fleet["db4"].semi_sync.replica_status = true;
  CHECK(repairs() == Texts{"db2 semi-sync-replicas 3", "db3 semi-sync-replicas 3"});
}

TEST_CASE("A global read lock counts after ten seconds without a commit, and never as a stall") {
  CommitWatch watch;
  MasterLastSeen ping{.at = topology_test::now, .gtid = "0-1-1"};
  const auto is_locked_after = [&](std::chrono::seconds time) {
    ping.at += time;
    if (watch.take_ping(ping)) {
      watch.take_sessions({.are_locked_out = true}, ping.at);
    }
    return watch.is_locked(ping.at);
  };
  for (const auto time : {0s, 1s, 9s}) {
    CHECK_FALSE(is_locked_after(time));
  }
  CHECK(is_locked_after(1s));
  CHECK_FALSE(watch.stall(ping.at, 1s));
  CHECK_FALSE(watch.is_locked(ping.at + 1min));
  ping.gtid = "0-1-2";
  CHECK_FALSE(is_locked_after(1s));
}

TEST_CASE("Commits are stalled only while the same session waits and nothing is committed") {
  CommitWatch watch;
  MasterLastSeen ping{.at = topology_test::now, .gtid = "0-1-1"};
  const auto is_stalled_after = [&](const std::function<std::vector<mysql::WaitingCommit>(std::uint64_t)>& sample) {
    for (std::uint64_t second = 0; second < 6; ++second) {
      ping.at += 1s;
      const auto sessions = sample(second);
      if (watch.take_ping(ping)) {
        watch.take_sessions({.commits = sessions}, ping.at);
      }
    }
    return watch.stall(ping.at, 1s).has_value();
  };
  using Sessions = std::vector<mysql::WaitingCommit>;
  CHECK_FALSE(is_stalled_after([](auto) { return Sessions(); }));
  CHECK_FALSE(is_stalled_after([](auto second) { return Sessions{{second}}; }));
  CHECK_FALSE(is_stalled_after([&](auto) {
    ping.gtid += "1";
    return Sessions{{7}};
  }));
  REQUIRE(is_stalled_after([](auto) { return Sessions{{7, true}}; }));
  CHECK_THAT(watch.stall(ping.at, 1s)->cause, Catch::Contains("its disk is full"));
  CHECK_FALSE(watch.stall(ping.at + 10s, 1s));

  ping.semi_sync.master_status = true;
  ping.waiting_sessions = 1;
  CHECK_FALSE(is_stalled_after([&](auto) {
    ++ping.acknowledged;
    return Sessions();
  }));
  REQUIRE(is_stalled_after([&](auto) {
    ping.unacknowledged_for += 1s;
    return Sessions();
  }));
  CHECK(watch.stall(ping.at, 1s)->waits_for_replicas);
}

TEST_CASE("With a long ping interval, a stall begins with the next ping and lasts between pings") {
  CommitWatch watch;
  MasterLastSeen ping{.at = topology_test::now, .gtid = "0-1-1"};
  const auto stalled_seconds = [&] {
    int stalled = 0;
    for (auto now = ping.at; now < ping.at + 10s; now += 1s) {
      if (watch.take_ping(ping)) {
        watch.take_sessions({.commits = {{7}}}, now);
      }
      stalled += watch.stall(now, 10s) ? 1 : 0;
    }
    ping.at += 10s;
    return stalled;
  };
  CHECK(stalled_seconds() == 0);
  CHECK(stalled_seconds() == 10);
  ping.gtid = "0-1-2";
  CHECK(stalled_seconds() == 0);
}

}  // namespace
}  // namespace topology::supervisor
