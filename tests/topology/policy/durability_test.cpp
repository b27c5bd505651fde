// From probes to the cluster's record, and from the record to the choice of a successor under Durability::wait.
#include "catch.hpp"
#include "fleet.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/holder_relay_logs.hpp"
#include "policy/planning.hpp"
#include "policy/readiness_data.hpp"
#include "policy/recovery_history.hpp"
#include "policy/role_rules.hpp"
#include "policy/stream_replica.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/semi_sync.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;
using Catch::Contains;
using topology_test::key;

std::string up_to(int last) {
  return "00000000-0000-0000-0000-000000000001:1-" + std::to_string(last);
}

void run_for(Instance& server, std::chrono::seconds uptime) {
  server.uptime = uptime;
  server.started = std::chrono::floor<std::chrono::seconds>(topology_test::now) - uptime;
}

void as_set_up(Instance& server) {
  run_for(server, 1000s);
  server.server_uuid = "00000000-0000-0000-0000-00000000000" + server.key.hostname.substr(2);
  if (server.key == key("db1")) server.server_id = 1;
  server.gtid_mode = "ON";
  server.executed_gtid_set = up_to(10);
  auto& role = server.semi_sync;
  role.available = role.replica_enabled = true;
  role.replica_status = server.is_replica();
  role.master_enabled = role.master_status = !server.is_replica();
  role.master_clients = server.is_replica() ? 0 : 2;
  role.master_timeout = endless_semi_sync_timeout;
  role.master_wait_for_replica_count = 1;
  role.wait_point = "AFTER_SYNC";
  for (auto& channel : server.channels) {
    channel.auto_position = true;
    channel.source_server_id = 1;
    channel.read_coordinates = channel.exec_coordinates = {"log.000001", 900};
    channel.relay_coordinates = {"relay.000002", 900};
  }
}

// db1 waits for db2 or db3.
struct Declared {
  Declared() {
    fleet.add("db1", "", as_set_up).add("db2", "db1", as_set_up).add("db3", "db1", as_set_up);
    policy.durability = [this](const Cluster&) { return durability; };
    record.master = key("db1");
    poll();
  }

  std::shared_ptr<const Instance> master() { return std::make_shared<const Instance>(fleet["db1"]); }

  // The record is stored each time, as if the leader changed.
  void poll() {
    const auto topology = fleet.build();
    record = updated(declared(record, durability), topology, topology_test::node(topology, "db1"), nullptr);
    recovery::term::Review review{.clients = fleet["db1"].semi_sync.master_clients, .writer = master()};
    for (const auto* name : {"db2", "db3"}) {
      if (fleet.check(name).last_check_valid) review.before.push_back(observed_state(fleet[name]));
    }
    review.after = review.before;
    if (record.needs_proof()) record.observe(review);
    record = decode_cluster_record(encode(record)).value();
  }

  void ping(SystemTime at, int last) {
    pings.answered.push_back(
        {.at = at, .gtid = up_to(last), .semi_sync = fleet["db1"].semi_sync, .waits_without_replicas = true});
  }

  void check_relay_logs() {
    const FleetView view{.topology = std::make_shared<const Topology>(fleet.build()),
                         .annotations = {},
                         .changes = std::make_shared<const LastChanges>(changes)};
    follow_relay_logs(record, view);
    record = decode_cluster_record(encode(record)).value();
  }

  recovery::MasterFailure lose_master(const RecoveryOrder& order = {}) {
    const auto topology = std::make_shared<const Topology>(fleet.build());
    Finding finding;
    finding.key = key("db1");
    finding.code = AnalysisCode::dead_master;
    finding.cluster.id = topology_test::cluster(*topology, "db1").id;
    const FleetView view{topology, std::make_shared<const Annotations>(), topology_test::now,
                         std::make_shared<const ClusterRecords>(ClusterRecords{{finding.cluster.id, record}}),
                         std::make_shared<const LastChanges>(changes)};
    return observed_master_failure(view, {finding, policy, std::nullopt, pings, {}, is_master_refusing}, order);
  }

  // The successor's host, or the refusal.
  std::string fail_over(const RecoveryOrder& order = {}) {
    auto failure = lose_master(order);
    if (db3_keeps_receiving) {
      failure.replicas.back().failure = "STOP REPLICA: access denied";
      failure.replicas.back().state.channels = fleet["db3"].channels;
    }
    const auto choice = recovery::choose_successor(failure.lost, failure.replicas, failure.policy);
    return choice.successor ? choice.successor->hostname : choice.refusal;
  }

  topology_test::Fleet fleet;
  Durability durability = Durability::wait;
  SupervisorPolicy policy;
  ClusterRecord record;
  LastChanges changes;
  MasterPings pings;
  bool db3_keeps_receiving = false;
  bool is_master_refusing = false;
};

TEST_CASE_METHOD(Declared, "Only wait makes a failover wait for an unread semi-sync replica") {
  CHECK(fail_over() == "db2");
  fleet.check("db3").last_check_valid = false;
  poll();
  CHECK_THAT(fail_over(), Contains("db3:3306 cannot be read"));
  CHECK(fail_over({.command = "recover", .accept_data_loss = true}) == "db2");
  CHECK_THAT(fail_over({.command = "recover", .force = true}), Contains("the failover waits"));
  durability = GENERATE(Durability::lose, Durability::undeclared);
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(Declared, "A restored term proves nothing until its cluster is confirmed") {
  const auto stored_by = GENERATE(as<std::string>(), "", "an earlier group");
  record = decode_cluster_record(encode(record, stored_by), "restored").value();
  record = decode_cluster_record(encode(record, "restored"), "restored").value();
  CHECK_THAT(fail_over(), Contains("since orchestrator's state was restored"));
  CHECK(fail_over({.command = "recover", .accept_data_loss = true}) == "db2");

  poll();  // a review of the term does not end the hold
  CHECK_THAT(fail_over(), Contains("since orchestrator's state was restored"));
}

TEST_CASE_METHOD(Declared, "A dead server whose master now follows it is not taken for a standby") {
  // db1 was last probed as a replica of db2, and may have been promoted since.
  fleet = {};
  fleet.add("db2", "", as_set_up).add("db1", "db2", as_set_up).add("db3", "db1", as_set_up);
  std::ignore = fleet.build();
  fleet["db2"].channels = fleet["db3"].channels;
  fleet["db2"].read_only = fleet["db1"].read_only = true;
  fleet.check("db1").last_check_valid = false;
  record.master = key("db2");
  CHECK_THAT(fail_over(), Contains("the failover waits"));
  SECTION("the other one takes writes") {
    fleet["db2"].read_only = false;
  }
  SECTION("it was read-only until it failed") {
    ping(topology_test::now, 10);
    pings.answered.back().read_only = true;
  }
  CHECK(lose_master().lost.standby_of == key("db2"));
}

TEST_CASE_METHOD(Declared, "A dead replica is not needed once another has all that it could have acknowledged") {
  fleet.check("db3").last_check_valid = false;
  fleet["db1"].semi_sync.master_clients = 1;
  fleet["db1"].executed_gtid_set = up_to(12);
  poll();
  CHECK_THAT(fail_over(), Contains("db3:3306 cannot be read"));
  fleet["db2"].executed_gtid_set = up_to(12);
  poll();
  CHECK(fail_over() == "db2");
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK_THAT(fail_over(), Contains("db2:3306 lacks commits"));
}

TEST_CASE_METHOD(Declared, "A receiver that cannot be stopped could acknowledge for a master that is only silent") {
  db3_keeps_receiving = true;
  CHECK_THAT(fail_over(), Contains("db3:3306 cannot stop its receiver"));
  fleet["db3"].channels[0].last_io_error = "Can't connect to MySQL server on 'db1:3306' (111)";
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(Declared, "A stuck receiver is not waited for if a replica that is ahead has seen the master's end") {
  db3_keeps_receiving = true;
  auto& ahead = fleet["db2"].channels[0];
  auto& stuck = fleet["db3"].channels[0];
  stuck.read_coordinates = stuck.exec_coordinates = {"bin.000001", 100};
  ahead.read_coordinates = ahead.exec_coordinates = {"bin.000001", 200};
  CHECK_THAT(fail_over(), Contains("db3:3306 cannot stop its receiver"));
  SECTION("it was refused") {
    ahead.last_io_error = "Can't connect to MySQL server on 'db1:3306' (111)";
  }
  SECTION("it reached the dying process, and the leader was refused") {
    is_master_refusing = true;
    CHECK_THAT(fail_over(), Contains("db3:3306 cannot stop its receiver"));
    ahead.last_io_errno = 2013;
    is_master_refusing = false;
    CHECK_THAT(fail_over(), Contains("db3:3306 cannot stop its receiver"));
    is_master_refusing = true;
  }
  CHECK(fail_over() == "db2");
  stuck.read_coordinates = stuck.exec_coordinates = ahead.read_coordinates;
  CHECK_THAT(fail_over(), Contains("db3:3306 cannot stop its receiver"));
}

TEST_CASE_METHOD(Declared, "A wait count of two tolerates one unread replica") {
  fleet["db1"].semi_sync.master_wait_for_replica_count = 2;
  poll();
  fleet.check("db3").last_check_valid = false;
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(Declared, "A second copy does not replace an unread stream replica") {
  fleet["db1"].semi_sync.master_wait_for_replica_count = 2;
  poll();
  record.stream.replica = key("db3");
  fleet.check("db3").last_check_valid = false;
  CHECK_THAT(fail_over(), Contains("its readers may have got transactions"));
}

TEST_CASE_METHOD(Declared, "The stream moves only to a listed replica that has what the readers have got") {
  policy.chooses_stream_replica = true;
  const auto follow = [this] {
    const FleetView view{std::make_shared<const Topology>(fleet.build()), std::make_shared<const Annotations>(),
                         topology_test::now};
    follow_stream(record, *view.find(key("db1")), view, policy);
    return record.stream.replica.hostname;
  };
  CHECK(follow() == "db2");
  fleet["db1"].executed_gtid_set = fleet["db2"].executed_gtid_set = up_to(12);
  fleet["db2"].semi_sync.replica_status = false;
  CHECK(follow() == "db2");
  fleet["db3"].executed_gtid_set = up_to(12);
  SECTION("it is listed") {
    CHECK(follow() == "db3");
  }
  SECTION("it has restarted since") {
    run_for(fleet["db3"], 5s);
    CHECK(follow() == "db2");
  }
}

TEST_CASE_METHOD(Declared, "A successor gets the semi-sync role that its master had before a restart") {
  durability = GENERATE(Durability::wait, Durability::lose);
  fleet["db1"].semi_sync.master_wait_for_replica_count = 2;
  poll();
  run_for(fleet["db1"], 1s);
  fleet["db1"].read_only = true;
  fleet["db1"].semi_sync = fleet["db2"].semi_sync;
  const auto failure = lose_master();
  const auto role = recovery::plan_semi_sync(failure.lost, failure.replicas.front().state, 2).wanted;
  REQUIRE(role);
  CHECK(role->enabled);
  CHECK(role->wait_for_replica_count == 2);
}

TEST_CASE_METHOD(Declared, "A restarted replica proves nothing until the master has been read again") {
  ping(topology_test::now - 8s, 10);
  run_for(fleet["db3"], 5s);
  CHECK_THAT(fail_over(), Contains("db3:3306 has restarted"));
  fleet["db1"].executed_gtid_set = up_to(11);
  poll();
  CHECK_THAT(fail_over(), Contains("lacks commits"));
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(Declared, "There is no proof without semi-sync, or with an unknown semi-sync replica") {
  auto& role = fleet["db1"].semi_sync;
  role.master_clients = 3;
  CHECK_THAT(fail_over(), Contains("is not discovered"));
  role.master_timeout = 10s;
  CHECK_THAT(fail_over(), Contains("is only 10000 ms"));
  role.master_enabled = role.master_status = false;
  poll();
  poll();
  CHECK_THAT(fail_over(), Contains("semi-sync is not in effect"));
  CHECK_FALSE(record.wait_count.is_lowered());  // the operator's choice is not repaired
}

TEST_CASE_METHOD(Declared, "Readiness advises semi-sync only while a replica can get the role") {
  for (const auto* name : {"db1", "db2", "db3"}) {
    fleet[name].semi_sync = {};
    fleet[name].semi_sync.available = true;
  }
  poll();
  MemberNotes notes;
  const auto has_advice = [&] {
    recovery::Choice choice;
    choice.successor = key("db2");
    const auto topology = fleet.build();
    return judge_data(topology_test::node(topology, "db1"), lose_master(), choice, notes).at(0).action.has_value();
  };
  fleet["db3"].channels[0].sql_thread = ThreadState::stopped;
  CHECK(has_advice());
  notes[key("db2")].drain.emplace();
  CHECK_FALSE(has_advice());
}

TEST_CASE_METHOD(Declared, "A successor needs the commits that have bypassed semi-sync") {
  ++(fleet["db1"].semi_sync.*GENERATE(&SemiSync::master_no_transactions, &SemiSync::master_off_times));
  SECTION("the last ping shows them") {
    ping(topology_test::now, 11);
  }
  SECTION("an earlier leader has seen the count, then their GTIDs, and then later commits") {
    for (const int last : {10, 11, 12}) {
      ping(topology_test::now, last);
      recovery::note_bypass(record.holders, pings.answered);
      record = decode_cluster_record(encode(record)).value();
    }
    pings = {};
  }
  CHECK_THAT(fail_over(), Contains("db2:3306 lacks commits"));
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(Declared, "An old count of bypasses, or its reset, delays no failover") {
  record.holders.bypass_count = 3;
  fleet["db1"].semi_sync.master_no_transactions = GENERATE(3U, 0U);
  ping(topology_test::now, 11);
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(Declared, "A failover waits for a MySQL master that was shut down while its commits waited") {
  ping(topology_test::now - 20s, 10);
  auto& last = pings.answered.back();
  last.precedes_shutdown = true;
  CHECK(fail_over() == "db2");
  SECTION("no acknowledgement arrived") {
    last.unacknowledged_for = 250ms;
  }
  SECTION("no replica was connected") {
    last.semi_sync.master_clients = 0;
  }
  CHECK_THAT(fail_over(), Contains("was shut down"));
  recovery::note_shutdown(record.holders, last, topology_test::now);
  poll();
  pings = {};
  ping(topology_test::now - 30s, 10);  // the next leader had lost it earlier
  CHECK_THAT(fail_over(), Contains("was shut down"));
  ping(topology_test::now, 11);
  CHECK_THAT(fail_over(), Contains("lacks commits"));
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK(fail_over() == "db2");
}

// Transaction 11 is only in the relay log of db3, whose receiver has stopped.
struct OnlyCopy : Declared {
  OnlyCopy() {
    channel().retrieved_gtid_set = up_to(11);
    channel().io_thread = ThreadState::stopped;
  }

  ReplicationChannel& channel() { return fleet["db3"].channels[0]; }

  void read_in_operation() { record.observe(recovery::term::RelayLogRead{master(), observed_state(fleet["db3"])}); }

  void delete_relay_log() {
    const std::string how = GENERATE("change of an option", "reset", "move", "move and return");
    channel().io_thread = ThreadState::stopped;
    channel().retrieved_gtid_set.clear();
    channel().relay_coordinates = {"relay.000001", 4};
    if (how != "change of an option") channel().read_coordinates = channel().exec_coordinates = {};
    if (how.starts_with("move")) channel().source_server_id = fleet["db2"].server_id;
    if (how == "move") channel().source = key("db2");
  }
};

TEST_CASE_METHOD(OnlyCopy, "A failover waits for a relay log that was deleted unseen") {
  SECTION("nothing has read it") {}
  SECTION("it was still receiving") {
    channel().io_thread = ThreadState::running;
    read_in_operation();
  }
  SECTION("it has connected again") {
    read_in_operation();
    channel().io_thread = ThreadState::running;
    check_relay_logs();
  }
  ping(topology_test::now - 5s, 10);
  delete_relay_log();
  read_in_operation();
  check_relay_logs();
  fleet["db2"].executed_gtid_set = up_to(11);  // there may have been a transaction 12
  CHECK_THAT(fail_over(), Contains("may have had the only copy"));
}

TEST_CASE_METHOD(OnlyCopy, "A failover needs only the recorded content of a deleted relay log") {
  SECTION("an operation has read it, after the last probe") {
    read_in_operation();
    changes[key("db3")].at = topology_test::now + 1s;
    channel().io_thread = ThreadState::running;
    check_relay_logs();
    delete_relay_log();
  }
  SECTION("a probe has read it after the master failed") {
    fleet.check("db1").last_check_valid = false;
    fleet.check("db1").last_checked = topology_test::now;
    check_relay_logs();
    delete_relay_log();
  }
  SECTION("the master has answered after the deletion was first seen") {
    delete_relay_log();
    fleet["db1"].executed_gtid_set = up_to(11);
    poll();
  }
  CHECK_THAT(fail_over(), Contains("db2:3306 lacks commits"));
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(OnlyCopy, "A replica may restart once it has been read after the end of the master's process") {
  const bool has_ended = GENERATE(false, true);
  channel().last_io_error = has_ended ? "Can't connect (111)" : "Can't connect (110)";
  read_in_operation();
  run_for(fleet["db3"], 1s);
  channel().retrieved_gtid_set.clear();
  CHECK_THAT(fail_over(), Contains(has_ended ? "lacks commits" : "has restarted"));
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK((fail_over() == "db2") == has_ended);
}

TEST_CASE_METHOD(OnlyCopy, "A replica that was attached just before the failure may be reset once it has been read") {
  record.holders.replicas.pop_back();
  const bool is_read = GENERATE(false, true);
  if (is_read) read_in_operation();
  channel().retrieved_gtid_set.clear();
  channel().read_coordinates = {};
  fleet["db2"].executed_gtid_set = up_to(11);
  CHECK_THAT(fail_over(), Catch::Matches(is_read ? "db2" : ".*db3:3306 has lost its relay log.*"));
}

TEST_CASE_METHOD(OnlyCopy, "A replica that fetches its relay log again does not stand in for what it had") {
  SECTION("as two probes show") {
    const auto earlier = fleet.build();
    channel().retrieved_gtid_set = up_to(10);
    if (GENERATE(false, true)) read_in_operation();  // a recovery may come before the second probe
    note_refetching(record, fleet.build(), earlier, std::nullopt);
    CHECK_THAT(fail_over(), Contains("lacks commits"));
    channel().retrieved_gtid_set = up_to(11);
    CHECK_THAT(fail_over(), Catch::Matches("db[23]"));
  }
  SECTION("as the recovery finds") {
    auto failure = lose_master();
    for (auto& replica : failure.replicas) replica.state.received = replica.state.executed;
    for (const auto& replica : failure.replicas) note_relay_log(failure.lost, replica);
    CHECK_THAT(choose_successor(failure.lost, failure.replicas, failure.policy).refusal, Contains("lacks commits"));
  }
}

// db1 has just replaced db0, with transactions that its replicas have not received yet.
struct JustPromoted : Declared {
  JustPromoted() {
    fleet["db1"].executed_gtid_set = up_to(12);
    opening.baseline = TransactionSet::parse(Flavour::mysql, up_to(12)).value();
    record.master = key("db0");
  }

  void end_recovery() {
    REQUIRE(record.change_term(opening));
    record = decode_cluster_record(encode(with_successor(record, key("db1")))).value();
  }

  recovery::term::Open opening{.writer = key("db1"),
                               .revoked = key("db0"),
                               .role = fleet["db1"].semi_sync,
                               .replicas = {observed_state(fleet["db2"]), observed_state(fleet["db3"])}};
};

TEST_CASE_METHOD(JustPromoted, "A second failover needs the commits that the first master had acknowledged") {
  SECTION("before the first probe") {
    end_recovery();
  }
  SECTION("after it") {
    end_recovery();
    record = inherited(record, key("db1"));
    poll();
  }
  SECTION("after a promotion by an earlier release") {
    record = inherited(record, key("db1"));
    poll();
  }
  CHECK_THAT(fail_over(), Contains("lacks commits that may have been acknowledged"));
  fleet["db2"].executed_gtid_set = up_to(12);
  CHECK(fail_over() == "db2");
}

TEST_CASE_METHOD(JustPromoted, "The record of its predecessor proves nothing for a new master") {
  fleet["db2"].executed_gtid_set = up_to(12);
  fleet["db1"].read_only = true;  // as it was last probed
  SECTION("it was opened without semi-sync") {
    opening.role = {};
    end_recovery();
    CHECK_THAT(fail_over(), Contains("has not been seen to wait"));
  }
  SECTION("its promotion is not on record") {
    CHECK_THAT(fail_over(), Contains("has not been seen to wait"));
  }
  SECTION("a replica was lost with it, before a probe had seen the move") {
    fleet.add("db0", "", as_set_up).add("db4", "db0", as_set_up);
    opening.replicas.push_back(observed_state(fleet["db4"]));
    end_recovery();
    CHECK(fail_over() == "db2");
    fleet.check("db4").last_check_valid = false;
    CHECK_THAT(fail_over(), Contains("db4:3306"));
  }
}

TEST_CASE_METHOD(Declared, "Commits do not change the stored record") {
  const auto before = record;
  fleet["db1"].executed_gtid_set = up_to(500);
  fleet.look_again();
  poll();
  CHECK(record == before);
}

TEST_CASE_METHOD(Declared, "The leader restores a replica's role after a restart, and not after an operator's change") {
  const bool has_restarted = GENERATE(false, true);
  if (has_restarted) run_for(fleet["db3"], 5s);
  fleet["db3"].semi_sync.replica_enabled = fleet["db3"].semi_sync.replica_status = false;
  poll();
  const auto topology = std::make_shared<const Topology>(fleet.build());
  const auto& cluster = topology_test::cluster(*topology, "db1");
  const FleetView view{topology, std::make_shared<const Annotations>(), topology_test::now,
                       std::make_shared<const ClusterRecords>(ClusterRecords{{cluster.id, record}})};
  const auto repairs = repair_roles(assess(cluster, view, policy, {}));
  CHECK(repairs.size() == (has_restarted ? 1U : 0U));
  CHECK(std::ranges::all_of(repairs, [](const Repair& each) { return each.activity == Activity::essential_repair; }));
}

TEST_CASE("The recovery of an intermediate master blocks only its own kind") {
  Recovery earlier;
  earlier.type = "IntermediateMasterRecovery";
  CHECK(can_block(earlier, RecoveredKind::intermediate_master));
  CHECK_FALSE(can_block(earlier, RecoveredKind::master));
  earlier.type = "MasterRecovery";
  CHECK(can_block(earlier, RecoveredKind::master));
}

}  // namespace
}  // namespace topology::supervisor
