// Moves of replicas on real servers under writes.
#include <random>

#include "operated_cluster.hpp"
#include "wait_until.hpp"

using namespace test;
using namespace std::chrono_literals;

namespace {

void write_marker(OperatedCluster& cluster) {
  static std::uint64_t count = 0;
  cluster[cluster.master].execute("drop view if exists `_pseudo_gtid_`.`" +
                                  topology::recovery::marker_name({}, 1, ++count) + "`");
}

void use_markers(OperatedCluster& cluster) {
  cluster.options.pseudo_gtid.is_marker = topology::recovery::is_own_marker;
  cluster.options.pseudo_gtid.chunk_events = 50;
  write_marker(cluster);
  cluster.check_data();
}

void run_random_operations(int count, Positioning positioning) {
  static constexpr auto names = std::to_array<std::string_view>(
      {"relocate", "relocate", "relocate-replicas", "move-up", "move-up-replicas", "take-siblings", "take-master",
       "regroup-replicas", "make-local-master", "restart-replica", "repoint", "flush-binary-logs",
       "graceful-master-takeover-auto"});
  auto& cluster = arranged("-00112", positioning);
  if (positioning == Positioning::file_position) {
    use_markers(cluster);
  }
  cluster.start_writes();
  std::mt19937 random(29);
  for (int done = 0; done < count;) {
    const auto* row = topology::operations::find_operation(names.at(random() % names.size()));
    const bool is_takeover = row->kind == topology::operations::Kind::takeover;
    const std::size_t instance = random() % 6;
    const std::size_t other = random() % 6;
    const auto before = cluster.shape();
    const auto report = cluster.run(cluster.request(
        row->name, is_takeover ? cluster.master.load() : instance,
        row->destination == topology::operations::Given::required ? std::optional(other) : std::nullopt));
    INFO(done << ": " << row->name << " " << instance << " " << other << " in " << before << " " << described(report));
    REQUIRE((report.end == End::done || (report.end == End::refused && cluster.shape() == before)));
    if (report.end == End::done && ++done % 10 == 0) {
      write_marker(cluster);
      cluster.check_data();
      cluster.start_writes();
    }
  }
  cluster.check_data();
}

}  // namespace

TEST_CASE("Each move gives its tree and loses no row") {
  const auto positioning = GENERATE(Positioning::gtid, Positioning::file_position);
  CAPTURE(positioning);
  auto& cluster = arranged("-000", positioning);
  cluster.start_writes();
  const auto gives = [&](const std::string& shape, const Request& request) {
    INFO(request.operation);
    positioning == Positioning::gtid ? cluster.must_as_in_dry_run(request) : cluster.expect(End::done, request);
    REQUIRE(cluster.shape() == shape);
  };
  gives("-010", cluster.request("relocate", 2, 1U));
  gives("-011", cluster.request("move-below", 3, 1U));
  gives("-001", cluster.request("move-up", 2));
  gives("-001", cluster.request("repoint", 2));
  gives("-300", cluster.request("take-master", 3));
  gives("-330", cluster.request("take-siblings", 3));
  gives("-310", cluster.request("relocate-replicas", 3, 1U));
  gives("-330", cluster.request("move-up-replicas", 1));
  gives("-200", cluster.request("make-local-master", 2));
  const auto regrouped = cluster.must("regroup-replicas", 0);
  CHECK(cluster.shape() == (regrouped.successor == cluster.key(2) ? "-202" : "-230"));
  cluster.check_data();
}

TEST_CASE("Pseudo-GTID moves a replica anywhere, also away from a dead master") {
  auto& cluster = arranged("-0140", Positioning::file_position);
  cluster.expect(End::refused, cluster.request("relocate", 2, 3U), "without GTID or Pseudo-GTID");
  use_markers(cluster);
  cluster.start_writes();
  CHECK(cluster.must("relocate", 2, 3U).replicas.at(0).method == "by Pseudo-GTID");
  cluster.must("flush-binary-logs", 0);
  cluster.must("flush-binary-logs", 2);
  cluster.must("match-up", 2);
  cluster.must("rematch", 2);
  CHECK(cluster.shape() == "-0440");
  CHECK_THAT(cluster.must("last-pseudo-gtid", 2).lines.at(0), Catch::Contains("_asc:"));
  CHECK(cluster.must("find-binlog-entry", 2, std::string("_asc:")).lines.size() == 1);
  CHECK(cluster.must("last-executed-relay-entry", 1).lines.size() == 1);
  // MariaDB logs a checkpoint some time after a flush. The log must end with a transaction instead.
  const auto has_checkpoint = [&] {
    const std::string file = cluster[0].query("SHOW MASTER STATUS").text("File");
    return std::ranges::any_of(cluster[0].query("SHOW BINLOG EVENTS IN '" + file + "'").rows, [&](const auto& event) {
      return event.at(2) == "Binlog_checkpoint" && event.back() == file;
    });
  };
  REQUIRE((is_mysql || support::wait_until(has_checkpoint, generous_timeout)));
  cluster.await_writes();
  cluster.check_data();
  CHECK(cluster.must("correlate-binlog-pos", 2, 0U).lines.at(0) == cluster.probe(0)->self_coordinates.to_string());
  cluster[4].kill();
  cluster.start_writes();
  cluster.must("match-replicas", 4, 1U);
  cluster.forget_last();
  CHECK(cluster.shape() == "-011");
  cluster.check_data();
}

TEST_CASE("A move that would break replication is refused") {
  auto& cluster = arranged("-0102");
  cluster.expect(End::refused, cluster.request("relocate", 1, 4U), "cycle");
  cluster.expect(End::refused, cluster.request("relocate-replicas", 0, 2U), "cycle");
  cluster.expect(End::refused, cluster.request("relocate", 1, 1U), "itself");
  cluster.expect(End::refused, cluster.request("move-up", 1), "top of the tree");

  cluster.must("stop-replica", 4);
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  REQUIRE(support::wait_until([&] { return caught_up(cluster[3], cluster[0]); }, generous_timeout));
  cluster[3].execute("FLUSH LOCAL BINARY LOGS");
  REQUIRE(support::wait_until(
      [&] {
        cluster[3].execute("PURGE BINARY LOGS TO 'binlog.000002'");
        return cluster[3].query("SHOW BINARY LOGS").rows.size() == 1;
      },
      generous_timeout));
  cluster.expect(End::refused, cluster.request("relocate", 4, 3U), "has purged");
  cluster.must("start-replica", 4);
  CHECK(cluster.shape() == "-0102");
  cluster.check_data();

  // Only the relay log of server 4 has this row, apart from the dead server.
  cluster[4].execute("STOP REPLICA SQL_THREAD");
  const auto before = cluster.probe(4)->channels.at(0).read_coordinates;
  cluster[2].execute("INSERT INTO app.t VALUES (-2)");
  const auto end = cluster.probe(2)->self_coordinates;
  REQUIRE(before < end);
  REQUIRE(
      support::wait_until([&] { return cluster.probe(4)->channels.at(0).read_coordinates == end; }, generous_timeout));
  cluster[2].kill();
  cluster.expect(End::refused, cluster.request("relocate", 3, 2U));
  const auto report = cluster.run(cluster.request("relocate", 4, 0U));
  INFO(described(report));
  CHECK((report.end == End::refused || report.end == End::undone));
  CHECK_THAT(report.message, Catch::Contains("--accept-data-loss"));
  cluster[4].execute("START REPLICA SQL_THREAD");
  CHECK(support::wait_until([&] { return !cluster[4].query("SELECT 1 FROM app.t WHERE id = -2").empty(); },
                            generous_timeout));
}

TEST_CASE("A replica that its new source turns away goes back, and the others move") {
  auto& cluster = arranged("-000", GENERATE(Positioning::gtid, Positioning::file_position));
  cluster.start_writes();
  for (const std::size_t at : {0U, 1U}) {
    cluster.cleanups[&cluster[at]].emplace_back("DROP USER IF EXISTS other");
  }
  OperatedCluster::unlogged(cluster[0], "CREATE USER other IDENTIFIED BY 'other'");
  OperatedCluster::unlogged(cluster[0], "GRANT REPLICATION SLAVE ON *.* TO other");
  const auto query = std::exchange(cluster.options.credentials_query, "SELECT 'other', 'other'");
  cluster.must("change-master-credentials", 3);
  cluster.options.credentials_query = query;
  const auto report = cluster.expect(End::partial, cluster.request("take-siblings", 1), "does not replicate");
  CHECK(report.replicas.size() == 2);
  CHECK(cluster.shape() == "-010");
  cluster.check_data();
}

TEST_CASE("make-co-master closes the ring") {
  auto& cluster = arranged("-00", GENERATE(Positioning::gtid, Positioning::file_position));
  cluster.start_writes();
  cluster.must("make-co-master", 1);
  cluster.must("relocate", 2, 1U);
  cluster.must("relocate", 2, 0U);
  CHECK(cluster.shape() == "100");
  cluster.check_data();
  CHECK(replication_runs(cluster[0]));
}

// On MariaDB the start deletes the relay log, and the source's replication position does not name its own writes.
TEST_CASE("A stopped co-master is started while its relay log holds writes of its partner") {
  auto& cluster = arranged("-0", Positioning::gtid);
  cluster.start_writes();
  cluster.must("make-co-master", 1);
  cluster[1].execute("STOP REPLICA SQL_THREAD");
  const auto has_unapplied = [&] {
    const auto channel = cluster.probe(1)->channels.at(0);
    return channel.read_coordinates.position > channel.exec_coordinates.position + 2'000;
  };
  REQUIRE(support::wait_until(has_unapplied, generous_timeout));
  cluster[1].execute("STOP REPLICA IO_THREAD");
  cluster.must("start-replica", 1);
  cluster.check_data();
}

TEST_CASE("Random operations end with equal data everywhere") {
  run_random_operations(20, Positioning::gtid);
}

TEST_CASE("Many random operations end with equal data everywhere", "[.long]") {
  run_random_operations(500, Positioning::gtid);
}

TEST_CASE("Random operations without GTID end with equal data everywhere", "[.long]") {
  run_random_operations(100, Positioning::file_position);
}
