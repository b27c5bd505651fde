// Situations in which other failover tools chose wrongly or not at all, as recorded states.
//
// What else went wrong elsewhere, and where it is tried:
//
//   replicas stop with a data error and go on receiving; their relay logs are deleted   failover/uneven_replicas_test
//   nobody applies in time, and all receivers stay stopped, or begin from nothing       failover/uneven_replicas_test
//   the failover waits for a replica that is hours behind, or delayed on purpose        failover/uneven_replicas_test
//   a write is in the relay log of the replica that has applied least                   failover/uneven_replicas_test
//   it is waited for relay logs that a stopped SQL thread would have to apply           failover/uneven_replicas_test
//   a reader without acknowledgements has received more than the new master             failover/uneven_replicas_test
//   a replica that answers late is stopped for good                                     failover/late_servers_test
//   a stalled master recovers while it is replaced, and acknowledges writes             failover/late_servers_test
//   a session on the old master hangs, and with it the failover                         failover/late_servers_test
//   read-only waits for acknowledgements that nobody gives any more                     control/control_trouble_test
//   a host vanishes without closing connections, and replicas wait for their time-out   detection/silent_servers_test
//   only the manager has lost the master, and the SQL threads are stopped               detection/silent_servers_test
//   a quarter of all servers is dead, and the death of another one is noticed late      detection/silent_servers_test
//   a healthy semi-sync master under load is taken for stuck, a stuck one for healthy   analysis/semi_sync_master_test
//   only a replica is left that is far behind                                           choice_data_test
//   one of two writable masters dies, and any replica may follow                        policy/two_writers_test
//   replicas are pointed to a dead host, which is then published                        orchestrator/leader
//   a reader of the store sees the host of one master and the port of another           kvstore/consul_store_test
//   a hook hangs, and a second recovery begins                                          e2e/recovery_limits_test
//   master and leader die at the same moment                                            e2e/recovery_limits_test
#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;
using topology::recovery::Verdict;

TEST_CASE("The last replica was master before: its old transactions are no obstacle") {
  Replicas replicas;
  const auto history = uuid(2) + ":1-5000," + uuid(1) + ":1-100";
  replicas.master_had(history).add(2, history);
  CHECK(replicas.successor() == "db2");

  SECTION("neither when the lost master was never reached") {
    replicas.lost = {.key = key("db1"), .instance = nullptr, .last_seen = {}};
    CHECK(replicas.successor() == "db2");
    replicas.add(3, history);
    CHECK(replicas.successor() == "db2");
  }
  SECTION("but what it wrote since then is named") {
    replicas.contenders.front().state.received = mysql(uuid(2) + ":1-5001," + uuid(1) + ":1-100");
    CHECK(replicas.reason(2).ends_with("has 1 transaction that db1:3306 never had: " + uuid(2) + ":5001"));
  }
}

TEST_CASE("A second master is lost right after the first: nothing was received from it yet") {
  // Retrieved_Gtid_Set is empty on both, so the state's received set is what they executed.
  Replicas replicas;
  replicas.master_had(uuid(9) + ":1-100");
  replicas.add(2, uuid(9) + ":1-100").add(3, uuid(9) + ":1-100");
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("The master's set was read before those of its replicas: nobody is errant") {
  Replicas replicas;
  replicas.master_had(uuid(1) + ":1-90").add(2, uuid(1) + ":1-100").add(3, uuid(1) + ":1-99");
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.choose().missing.empty());
}

TEST_CASE("The semi-sync status of the replicas went off with the connection") {
  Replicas replicas;
  const auto off = [](Contender& db) { db.state.semi_sync.replica_enabled = db.state.semi_sync.available = true; };
  replicas.add(2, uuid(1) + ":1-99", off).add(3, uuid(1) + ":1-100", off);
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("The lag of all replicas is unknown since the master's host is gone") {
  Replicas replicas;
  replicas.policy.fail_on_lag = std::chrono::seconds(60);
  replicas.add(2, uuid(1) + ":1-99").add(3, uuid(1) + ":1-100");
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("The master died in the middle of a probe: its data center and region are empty") {
  Replicas replicas;
  replicas.policy.prevent_cross_data_center = replicas.policy.prevent_cross_region = true;
  auto master = *replicas.lost.instance;
  master.attributes = {};
  replicas.lost.instance = std::make_shared<const topology::Instance>(master);
  replicas.add(2, uuid(1) + ":1-100");
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("All replicas are delayed by an hour: an operator may take the one that applied most") {
  Replicas replicas;
  const auto delayed = [](int executed) {
    return [executed](Contender& db) {
      db.state.executed = mysql(uuid(1) + ":1-" + std::to_string(executed));
      db.state.channels.front().sql_delay = std::chrono::hours(1);
    };
  };
  replicas.add(2, uuid(1) + ":1-9000", delayed(100)).add(3, uuid(1) + ":1-9000", delayed(200));
  CHECK(replicas.choose().refusal.find("it is delayed by 3600 s on purpose") != std::string::npos);
  replicas.policy.accept_any_loss = true;
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("A reporting server gives the last transaction, however long its backlog is") {
  Replicas replicas;
  replicas.add(2, uuid(1) + ":1-9000").add(3, uuid(1) + ":1-9001", [](Contender& db) {
    db.state.executed = mysql(uuid(1) + ":1-100");
    db.rule = topology::PromotionRule::must_not;
  });
  const auto choice = replicas.choose();
  CHECK(choice.successor == key("db2"));
  CHECK(choice.catch_up_from == key("db3"));
  CHECK(choice.missing_count == 0);
}

TEST_CASE("A server that was wiped is no evidence and no candidate") {
  Replicas replicas;
  replicas.lost = {.key = key("db1"), .instance = nullptr, .last_seen = {}};
  replicas.add(2, "").add(3, uuid(1) + ":1-100");
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.choose().verdicts.front().verdict == Verdict::excluded);
}

TEST_CASE("All replicas have stopped with a data error and went on receiving: nobody is promoted unasked") {
  Replicas replicas;
  const auto broken = [](int executed) {
    return [executed](Contender& db) {
      db.state.executed = mysql(uuid(1) + ":1-" + std::to_string(executed));
      db.state.channels.front().sql_thread = topology::ThreadState::stopped;
      db.state.channels.front().last_sql_errno = 1032;
    };
  };
  replicas.master_had(uuid(1) + ":1-100").add(2, uuid(1) + ":1-100", broken(90)).add(3, uuid(1) + ":1-100", broken(80));
  const auto refused = replicas.choose();
  CHECK(!refused.successor);
  CHECK(refused.refusal.starts_with(
      "no replica can be promoted: db2:3306: has 10 transactions that it cannot apply: its "
      "SQL thread stopped with error 1032 (--accept-data-loss overrides that); db3:3306: has 20 transactions"));
  SECTION("an operator may give up what cannot be applied") {
    replicas.policy.accept_any_loss = true;
    CHECK(replicas.successor() == "db2");
    CHECK(replicas.choose().missing_count == 10);
  }
  SECTION("a replica that applies what it receives is taken before them") {
    replicas.add(4, uuid(1) + ":1-95");
    CHECK(replicas.successor().empty());
    replicas.policy.accept_any_loss = true;
    CHECK(replicas.successor() == "db4");
  }
  SECTION("an error behind which nothing waits is no obstacle") {
    replicas.contenders.back().state.executed = replicas.contenders.back().state.received;
    CHECK(replicas.successor() == "db3");
  }
}
