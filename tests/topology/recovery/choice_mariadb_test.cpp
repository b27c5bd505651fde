// MariaDB: positions of replication domains instead of sets.
#include "catch.hpp"
#include "replicas.hpp"

using namespace topology_test;

namespace {

std::function<void(Contender&)> logged(const std::string& binlog_state) {
  return [binlog_state](Contender& db) { db.state.binlog_state = *mariadb(binlog_state).mariadb(); };
}

Replicas mariadb_replicas() {
  return Replicas(topology::Flavour::mariadb);
}

}  // namespace

TEST_CASE("The position that reaches farthest wins") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100").add(2, "0-1-98").add(3, "0-1-99");
  replicas.policy.acceptable_loss = 2;
  const auto choice = replicas.choose();
  CHECK(choice.successor == key("db3"));
  CHECK(choice.missing == mariadb("0-1-100"));
  CHECK(choice.missing_count == 1);
  CHECK(replicas.reason(2) == "lacks 1 transaction (0-1-99) that db3:3306 has");
}

TEST_CASE("Who wrote under its own server id is excluded") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-4").add(2, "0-1-4", logged("0-1-4,0-2-7")).add(3, "0-1-4");
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "has 3 transactions that db1:3306 never had: 0-2-7");
}

TEST_CASE("Own transactions among those of the master are found, though their number is not") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100").add(2, "0-1-100", logged("0-1-100,0-2-7")).add(3, "0-1-100");
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "has transactions that db1:3306 never had: 0-2-7");
}

TEST_CASE("What a server wrote while it was master is not held against it") {
  auto replicas = mariadb_replicas();
  replicas.add(2, "0-1-100", logged("0-1-100,0-2-50"));
  SECTION("when the lost master has it in its binary log") {
    replicas.master_had("0-1-100,0-2-50");
  }
  SECTION("when the lost master is known by its last measurement only") {
    auto master = *replicas.lost.instance;
    master.gtid_binlog_state = "0-2-50,0-1-99";
    replicas.lost.instance = std::make_shared<const topology::Instance>(master);
  }
  SECTION("when the lost master has applied it without logging it") {
    auto master = *replicas.master_had("0-1-100").lost.instance;
    master.gtid_slave_pos = "0-3-60";
    replicas.lost.instance = std::make_shared<const topology::Instance>(master);
  }
  SECTION("when the others have it, too") {
    replicas.master_had("0-1-100").add(3, "0-1-100", logged("0-1-100,0-2-50"));
  }
  SECTION("when it is known as a former master") {
    replicas.master_had("0-1-100").lost.former_master_uuids = {uuid(2)};
  }
  SECTION("when nothing is known of the lost master") {
    replicas.lost.instance = nullptr;
  }
  CHECK(replicas.successor() == "db2");
}

TEST_CASE("A former master is not pardoned for what it wrote later") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100,0-2-50").add(2, "0-1-100", logged("0-1-100,0-2-101")).add(3, "0-1-100");
  replicas.lost.former_master_uuids = {uuid(2)};
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "has 1 transaction that db1:3306 never had: 0-2-101");
}

TEST_CASE("Errant transactions that came from an earlier source count if another replica would apply them") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100");
  SECTION("in a domain of their own") {
    replicas.add(2, "0-1-100,5-9-1", logged("0-1-100,5-9-1")).add(3, "0-1-100", logged("0-1-100"));
    CHECK(replicas.reason(2) == "has transactions that db1:3306 never had: 5-9-1");
  }
  SECTION("among the master's, where a replica has not passed them") {
    replicas.add(2, "0-1-100", logged("0-1-100,0-9-90")).add(3, "0-1-100").add(4, "0-1-80", logged("0-1-80"));
    CHECK(replicas.reason(2) == "has transactions that db1:3306 never had: 0-9-90");
  }
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("Transactions of other servers that the master does not list need not be errant") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100");
  SECTION("the master and a replica were built from a backup") {
    replicas.add(2, "0-1-100", logged("0-1-100,0-9-50")).add(3, "0-1-100", logged("0-1-100"));
  }
  SECTION("the master has deleted their domain") {
    replicas.add(2, "0-1-100,5-9-1", logged("0-1-100,5-9-1")).add(3, "0-1-100,5-9-1", logged("0-1-100"));
  }
  SECTION("the master has just received them") {
    auto master = *replicas.lost.instance;
    master.channels.emplace_back().source_server_id = 8;
    replicas.lost.instance = std::make_shared<const topology::Instance>(master);
    replicas.master_had("0-1-100,5-9-1");
    replicas.add(2, "0-1-100,5-9-2", logged("0-1-100,5-9-2")).add(3, "0-1-100,5-9-1", logged("0-1-100,5-9-1"));
  }
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.reason(2).find("never had") == std::string::npos);
}

TEST_CASE("More in a domain of another source is no advantage, and is not errant unless it was logged") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100").add(2, "0-1-99,7-70-9000", logged("0-1-99")).add(3, "0-1-100");
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.reason(2) == "lacks 1 transaction (0-1-100) that db3:3306 has");
}

TEST_CASE("A domain that the master has just begun counts") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100").add(2, "0-1-100").add(3, "0-1-100,5-1-1");
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("Who lacks a domain that was left long ago is not behind") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100,5-9-3").add(2, "0-1-99,5-9-3").add(3, "0-1-100");
  CHECK(replicas.successor() == "db3");
  CHECK(replicas.choose().missing.empty());
}

TEST_CASE("Without any knowledge of the master those domains count that most replicas have") {
  auto replicas = mariadb_replicas();
  replicas.lost.instance = nullptr;
  replicas.add(2, "0-1-99,7-70-5").add(3, "0-1-100").add(4, "0-1-98");
  for (auto& contender : replicas.contenders) {
    contender.state.channels.front().source_server_id = 0;
  }
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("A domain of the master counts only while it is in a binary log or a relay log") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100").add(2, "0-1-100").add(3, "0-1-100,9-1-5000", logged("0-1-100"));
  CHECK(replicas.successor() == "db2");
  CHECK(replicas.choose().missing.empty());
  auto& holder = replicas.contenders.back().state;
  SECTION("logged") {
    holder.binlog_state.add({.domain = 9, .server_id = 1, .sequence = 5000});
  }
  SECTION("not applied yet") {
    holder.executed = mariadb("0-1-100");
  }
  SECTION("applied without log_slave_updates") {
    holder.log_replica_updates = false;
  }
  CHECK(replicas.successor() == "db3");
}

TEST_CASE("A successor does not catch up from a replica that would send it another source's domain") {
  auto replicas = mariadb_replicas();
  replicas.master_had("0-1-100").add(2, "0-1-100,7-70-9", [](Contender& db) {
    logged("0-1-100,7-70-9")(db);
    db.state.channels.emplace_back().source = key("blog");
  });
  replicas.add(3, "0-1-99", logged("0-1-99"));
  CHECK(replicas.successor() == "db2");
  CHECK_FALSE(replicas.choose().catch_up_from);
}

TEST_CASE("A stopped replica catches up only if it is preferred and nothing else is wrong with it") {
  topology_test::Replicas replicas(topology::Flavour::mariadb);
  replicas.add(2, "0-1-20").add(3, "0-1-10");
  for (auto& each : replicas.contenders) {
    each.state.channels[0].mariadb_using_gtid = "Slave_Pos";
  }
  auto& stopped = replicas.contenders[1];
  auto& channel = stopped.state.channels[0];
  channel.sql_thread = topology::ThreadState::stopped;
  stopped.rule = topology::PromotionRule::prefer;
  stopped.state.received = topology_test::mariadb(GENERATE("0-1-10", "0-1-15"));
  REQUIRE(replicas.successor() == "db3");
  CHECK(replicas.choose().catch_up_from == topology_test::key("db2"));
  CHECK(replicas.choose().missing.empty());
  std::string successor = "db2";
  SECTION("not preferred") {
    stopped.rule = topology::PromotionRule::neutral;
  }
  SECTION("an error of its applier") {
    channel.last_sql_errno = 1062;
  }
  SECTION("an error of its receiver") {
    channel.last_io_errno = 1236;
  }
  SECTION("a delay") {
    channel.sql_delay = std::chrono::seconds(60);
  }
  SECTION("an UNTIL condition") {
    channel.has_stopped_at_until = true;
  }
  SECTION("a downtime") {
    stopped.second_choice = "it is downtimed";
  }
  SECTION("too far behind") {
    replicas.policy.catch_up_limit = 9;
  }
  SECTION("the other one has purged what it needs") {
    replicas.contenders[0].state.purged = topology_test::mariadb("0-1-12");
  }
  SECTION("it has no transaction") {
    stopped.state.received = stopped.state.executed = topology_test::mariadb("");
    stopped.state.binlog_state = {};
    SECTION("and has never connected") {}
    SECTION("because it was stopped before the first one") {
      channel.read_coordinates = channel.exec_coordinates = {"binlog.000001", 300};
      successor = "db3";
    }
  }
  SECTION("its relay log has the only copy") {
    stopped.state.received = topology_test::mariadb("0-1-21");
    successor = "";
  }
  CHECK(replicas.successor() == successor);
}
