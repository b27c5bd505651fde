// Whether a replica may take writes without a failover.
#include "catch.hpp"
#include "recovery/assessment.hpp"
#include "replicas.hpp"

namespace {

using namespace topology_test;
using Catch::Matchers::Contains;
using topology::Durability;
using topology::Flavour;
using topology::ThreadState;

// Of the replica that was added first.
std::string missed(const Replicas& cluster, const topology::ServerState* master = nullptr) {
  return topology::recovery::describe_missed_commits(cluster.contenders.front(), cluster.lost,
                                                     {master, master != nullptr, cluster.contenders});
}

// Two level replicas that have acknowledged, and still have their relay logs.
Replicas waiting_cluster() {
  const auto acknowledges = [](Contender& replica) {
    replica.state.semi_sync.replica_enabled = true;
    auto& channel = replica.state.channels.front();
    channel.read_coordinates = channel.exec_coordinates = {"binlog.000001", 900};
  };
  Replicas cluster(Flavour::mariadb);
  cluster.master_had("0-1-5").add(2, "0-1-7", acknowledges).add(3, "0-1-7", acknowledges);
  auto master = *cluster.lost.instance;
  master.semi_sync.master_enabled = master.semi_sync.master_status = true;
  master.semi_sync.master_timeout = topology::endless_semi_sync_timeout;
  master.semi_sync.master_clients = 2;
  cluster.lost.instance = std::make_shared<const topology::Instance>(std::move(master));
  cluster.lost.rules = rules_of(Durability::wait);
  cluster.lost.holders = {
      .wait_count = 1, .baseline = mariadb("0-1-3"), .replicas = {{key("db2"), {}}, {key("db3"), {}}}};
  return cluster;
}

}  // namespace

TEST_CASE("A replica needs what its siblings have from the master, but not their errant transactions") {
  Replicas cluster;
  cluster.master_had(uuid(1) + ":1-5").add(2, uuid(1) + ":1-7").add(3, uuid(1) + ":1-7," + uuid(3) + ":1");
  CHECK(missed(cluster).empty());
  cluster.add(4, uuid(1) + ":1-8");
  CHECK_THAT(missed(cluster), Contains("that db4:3306 has received") && Contains(":8)"));
}

TEST_CASE("A replica's own relay log counts while its applier runs, except under wait") {
  auto cluster = waiting_cluster();
  auto& own = cluster.contenders.front().state;
  own.executed = mariadb("0-1-6");
  CHECK_THAT(missed(cluster), Contains("db2:3306 has not applied"));
  cluster.lost.rules = rules_of(Durability::undeclared);
  CHECK(missed(cluster).empty());
  own.channels.front().sql_thread = ThreadState::stopped;
  CHECK_THAT(missed(cluster), Contains("db2:3306 has not applied"));
}

TEST_CASE("Replicas without GTIDs are compared by position") {
  const auto at = [](std::uint64_t position) {
    return [position](Contender& replica) {
      auto& channel = replica.state.channels.front();
      channel.read_coordinates = channel.exec_coordinates = {"binlog.000001", position};
    };
  };
  Replicas cluster;
  cluster.add(2, "", at(900)).add(3, "", at(900));
  CHECK(missed(cluster).empty());
  cluster.add(4, "", at(1000));
  CHECK_THAT(missed(cluster), Contains("db4:3306") && Contains("up to binlog.000001:1000"));
}

TEST_CASE("A replica that has not connected yet lacks a relay log that only its position describes") {
  Replicas cluster(Flavour::mariadb);
  cluster.master_had("0-1-7").add(2, "0-1-7", [](Contender& replica) {
    auto& channel = replica.state.channels.front();
    channel.read_coordinates = channel.exec_coordinates = {"", 4};
  });
  cluster.add(3, "0-1-7", [](Contender& replica) {
    auto& channel = replica.state.channels.front();
    channel.mariadb_using_gtid = "No";
    channel.sql_thread = ThreadState::stopped;
    channel.last_sql_errno = 1062;
    channel.exec_coordinates = {"binlog.000001", 900};
    channel.read_coordinates = {"binlog.000001", 1000};
  });
  CHECK_THAT(missed(cluster), Contains("up to binlog.000001:1000"));
  CHECK_THAT(cluster.choose().refusal, Contains("lacks what db3:3306 received after binlog.000001:900"));
}

TEST_CASE("Under wait, a replica needs the proof of a failover") {
  auto cluster = waiting_cluster();
  REQUIRE(missed(cluster).empty());
  auto& sibling = cluster.contenders.back();

  SECTION("A sibling that cannot be read may have had more, unless the master answers") {
    sibling.trouble = "it does not answer";
    CHECK_THAT(missed(cluster), Contains("db3:3306 cannot be read"));
    auto master = cluster.contenders.front().state;
    master.server_id = 1;
    CHECK(missed(cluster, &master).empty());
    master.binlog_state = *mariadb("0-1-8").mariadb();
    CHECK_THAT(missed(cluster, &master), Contains("lacks transactions of the read-only master"));
  }
  SECTION("A sibling may go on acknowledging, unless the master's port is closed") {
    auto& channel = sibling.state.channels.front();
    channel.io_thread = ThreadState::other;
    CHECK_THAT(missed(cluster), Contains("db3:3306 could acknowledge"));
    channel.last_io_error = R"(Can't connect to server on 'db1' (111 "Connection refused"))";
    CHECK(missed(cluster).empty());
  }
  SECTION("A reset does not hide filters") {
    auto& own = cluster.contenders.front();
    own.state.channels.clear();
    cluster.lost.holders.in_baseline = {key("db2")};
    CHECK(missed(cluster).empty());
    remeasure(own, [](topology::Instance& instance) { instance.replication_filters = "ignore_db=side"; });
    CHECK_THAT(missed(cluster), Contains("has replication filters"));
  }
}
