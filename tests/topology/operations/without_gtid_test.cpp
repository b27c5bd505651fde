// Takeover, moves and failover on MySQL with gtid_mode=OFF.
#include "operated_cluster.hpp"
#include "recovery_fixture.hpp"
#include "topology/recovery/intermediate_master_recovery.hpp"

using namespace test;

namespace {

OperatedCluster& without_gtids(std::string_view sources) {
  static OperatedCluster cluster(4, {"gtid-mode=OFF"});
  cluster.arrange(sources, Positioning::file_position);
  return cluster;
}

}  // namespace

TEST_CASE("A takeover and a move need no gtid_mode") {
  auto& cluster = without_gtids("-00");
  cluster.start_writes();
  cluster.must("relocate", 2, 1U);
  cluster.must("move-up", 2);
  cluster.must("graceful-master-takeover-auto", 0, 1U);
  CHECK(cluster.shape() == "1-1");
  cluster.check_data();
}

TEST_CASE("Pseudo-GTID does not match below a replica that may commit out of order") {
  auto& cluster = without_gtids("-00");
  cluster.options.pseudo_gtid.is_marker = topology::recovery::is_own_marker;
  const auto preserve_order = [&](const std::string& value) {
    cluster[1].execute("STOP REPLICA");
    cluster[1].execute("SET GLOBAL replica_parallel_workers = 4, GLOBAL replica_preserve_commit_order = " + value);
    cluster[1].execute("START REPLICA");
  };
  preserve_order("OFF");
  cluster[0].execute("drop view if exists `_pseudo_gtid_`.`" + topology::recovery::marker_name({}, 1, 2) + "`");
  cluster.check_data();
  cluster.expect(End::undone, cluster.request("match", 2, 1U), "replica_preserve_commit_order is off");
  preserve_order("ON");
  cluster.must("match", 2, 1U);
  CHECK(cluster.shape() == "-01");
}

TEST_CASE("In a failover without GTIDs a replica that is behind follows or catches up only by Pseudo-GTID") {
  const auto [has_markers, successor] = GENERATE(table<bool, std::size_t>({{true, 1}, {false, 1}, {true, 3}}));
  auto& cluster = without_gtids("-000");
  const auto insert = [&](std::size_t server, int id) {
    cluster[server].execute("INSERT INTO app.t VALUES (" + std::to_string(-id) + ")");
  };
  const auto await_rows = [&](std::size_t server, const std::string& rows) {
    const auto has_them = [&] {
      return cluster[server].query("SELECT GROUP_CONCAT(-id ORDER BY -id) FROM app.t WHERE id < 0").scalar() == rows;
    };
    REQUIRE(support::wait_until(has_them, generous_timeout));
  };
  cluster[0].execute("drop view if exists `_pseudo_gtid_`.`" + topology::recovery::marker_name({}, 1, 1) + "`");
  insert(0, 1);
  await_rows(3, "1");
  cluster[3].execute("STOP REPLICA IO_THREAD");
  insert(0, 2);
  await_rows(1, "1,2");
  await_rows(2, "1,2");

  Recovery recovery;
  topology::recovery::MasterFailure failure;
  failure.uid = "test";
  failure.lost.key = cluster.key(0);
  failure.lost.instance = cluster.probe(0);
  failure.policy.requested = cluster.key(successor);
  for (const std::size_t at : {1U, 2U, 3U}) {
    failure.replicas.emplace_back().instance = cluster.probe(at);
  }
  cluster[0].kill();
  cluster[3].execute("START REPLICA IO_THREAD");
  auto options = recovery_options();
  options.connect_timeout = options.statement_timeout = generous_timeout;
  if (has_markers) {
    options.pseudo_gtid.is_marker = topology::recovery::is_own_marker;
  }
  options.on_promoted = [&](const RecoveryReport&) { insert(successor, 3); };
  const auto report = recovery.loop.run(topology::recovery::recover_master(
      std::move(failure), options, {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  REQUIRE(report.successor == cluster.key(successor));
  await_rows(1, "1,2,3");
  CHECK(report.lost == (has_markers ? std::vector<topology::InstanceKey>() : std::vector{cluster.key(3)}));
  await_rows(2, "1,2,3");
  await_rows(3, has_markers ? "1,2,3" : "1");
}

TEST_CASE("Without GTIDs the replica of a dead intermediate master follows only by Pseudo-GTID") {
  const bool has_markers = GENERATE(true, false);
  auto& cluster = without_gtids("-001");
  const auto insert = [&](int id) { cluster[0].execute("INSERT INTO app.t VALUES (" + std::to_string(-id) + ")"); };
  const auto await_rows = [&](const std::string& rows) {
    const auto has_them = [&] {
      return cluster[3].query("SELECT GROUP_CONCAT(-id ORDER BY -id) FROM app.t WHERE id < 0").scalar() == rows;
    };
    REQUIRE(support::wait_until(has_them, generous_timeout));
  };
  insert(1);
  cluster[0].execute("drop view if exists `_pseudo_gtid_`.`" + topology::recovery::marker_name({}, 1, 2) + "`");
  insert(2);
  await_rows("1,2");

  Recovery recovery;
  topology::recovery::IntermediateMasterFailure failure;
  failure.uid = "test";
  failure.lost.key = cluster.key(1);
  failure.lost.instance = cluster.probe(1);
  failure.replicas.emplace_back().instance = cluster.probe(3);
  failure.servers.emplace_back().instance = cluster.probe(0);
  failure.servers.emplace_back().instance = cluster.probe(2);
  cluster[1].kill();
  insert(3);
  auto options = recovery_options();
  options.connect_timeout = options.statement_timeout = generous_timeout;
  if (has_markers) {
    options.pseudo_gtid.is_marker = topology::recovery::is_own_marker;
  }
  const auto report = recovery.loop.run(topology::recovery::recover_intermediate_master(
      std::move(failure), options, {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  CHECK(report.lost == (has_markers ? std::vector<topology::InstanceKey>() : std::vector{cluster.key(3)}));
  CHECK(replication_status(cluster[3]).text("Source_Port") == std::to_string(cluster.key(has_markers ? 2 : 1).port));
  await_rows(has_markers ? "1,2,3" : "1,2");
}
