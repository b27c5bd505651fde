// An outside replica that reads a cluster's binary log.
#include <future>

#include "boundary/boundary.hpp"
#include "topology/rewind.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

// The fourth server is the reader, which the node does not discover.
struct ReadCluster {
  explicit ReadCluster(sandbox::Flavour flavour)
      : shop({.flavour = flavour,
              .servers = 4,
              .semi_sync = sandbox::SemiSync::on,
              .settings = {"sync-binlog=1", "innodb-flush-log-at-trx-commit=1", "binlog-format=ROW"}},
             e2e::Network::Use::if_allowed) {
    if (!shop.network.can_cut()) support::skip_test(shop.network.obstacle());
    const auto version = topology::parse_server_version(shop.servers[0].query("SELECT @@version").scalar(), "");
    for (const auto& each : topology::rewind_privileges(version))
      shop.servers[0].execute("GRANT " + each + " ON *.* TO recovery");
    reader.execute("STOP REPLICA");
    reader.execute(is_mysql(reader) ? "SET GLOBAL rpl_semi_sync_replica_enabled = OFF"
                                    : "SET GLOBAL rpl_semi_sync_slave_enabled = OFF");
    reader.execute("START REPLICA");
    shop.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
    const auto publish = [&](const char* file) {
      return e2e::one_command("printf %s:%s {masterHost} {masterPort} >" + (shop.directory.path() / file).string());
    };
    shop.node.configure(e2e::WatchedCluster::with_recovery(
        {{"DiscoveryIgnoreHostnameFilters", "[" + e2e::quoted("^" + reader.host() + "(:|$)") + "]"},
         {"Clusters", R"([{"Match": "*", "Durability": "wait", "AutoRebuild": "rewind"}])"},
         {"AutoRejoinDeposedMaster", "true"},
         {"RebuildSaveDirectory", e2e::quoted((shop.directory.path() / "saved").string())},
         {"PublishMasterProcesses", publish("master")},
         {"PublishStreamProcesses", publish("stream")}}));
    shop.node.start();
    REQUIRE(shop.node.discover(shop.servers[0], 3));
    REQUIRE(dba.sees({"status", "shop"}, 0, "replica, stream"));
  }

  [[nodiscard]] std::size_t published(const char* file) {
    std::optional<std::size_t> number;
    REQUIRE(support::wait_until(
        [&] { return (number = shop.servers.find(e2e::file_text(shop.directory.path() / file))).has_value(); },
        patience));
    return *number;
  }

  // As a client of a name does: it looks the name up again once its session has ended.
  void follow_stream() {
    const auto& stream = shop.servers[published("stream")];
    const std::string option = is_mysql(reader) ? "SOURCE_" : "MASTER_";
    reader.execute("STOP REPLICA");
    reader.execute((is_mysql(reader) ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ") + option + "HOST = '" +
                   stream.host() + "', " + option + "PORT = " + std::to_string(stream.port()));
    reader.execute("START REPLICA");
  }

  // Waits until the cluster is whole, with a stream replica that is not the master.
  void settle() {
    REQUIRE(dba.sees({"ack-cluster-recoveries", "shop", "-r", "seen"}, 0, ""));
    REQUIRE(dba.sees({"status", "shop"}, 0, "replica, stream"));
    REQUIRE(support::wait_until([&] { return published("stream") != published("master"); }, patience));
    follow_stream();
    REQUIRE(follows(reader, shop.servers[published("master")]));
  }

  e2e::WatchedCluster shop;
  sandbox::Server& reader = shop.servers[3];
  Operator dba = operator_of(shop.node);
};

// The first master logs a row while it reaches only the reader, and dies.
void isolate_and_kill(ReadCluster& cluster, const std::string& rows_of_reader) {
  auto& master = cluster.shop.servers[0];
  master.execute("INSERT INTO app.written VALUES (-1)");
  REQUIRE(support::wait_until([&] { return rows_of(cluster.reader) == "1 rows, sum -1"; }, patience));
  auto cut = cluster.shop.network.isolation_of(0);
  cut.other_side = {1, 2};
  cluster.shop.network.cut(cut);
  auto commit = std::async(std::launch::async, [session = master.connect(sandbox::root_account())]() mutable {
    session.execute("INSERT INTO app.written VALUES (-2)");
  });
  const auto is_waiting = [&] {
    return !master.query("SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync%'")
                .empty();
  };
  CHECK(support::wait_until([&] { return is_waiting() && rows_of(cluster.reader) == rows_of_reader; }, patience));
  master.kill();
  CHECK_THROWS(commit.get());
  REQUIRE(support::wait_until([&] { return cluster.published("master") != 0; }, patience));
  cluster.shop.network.mend(cut);  // earlier, its host would deliver the row
}

void check_stream(sandbox::Flavour flavour) {
  ReadCluster cluster(flavour);
  auto& servers = cluster.shop.servers;
  cluster.follow_stream();
  isolate_and_kill(cluster, "1 rows, sum -1");
  e2e::Client client([&] { return e2e::file_text(cluster.shop.directory.path() / "master"); });
  servers.start(0);
  cluster.settle();
  CHECK(cluster.shop.node.logs("rewound"));
  CHECK(cluster.published("stream") != 0);

  const auto crashed = cluster.published("master");
  servers[crashed].kill();
  REQUIRE(support::wait_until([&] { return cluster.published("master") != crashed; }, patience));
  CHECK(cluster.published("master") != 0);
  servers.start(crashed);
  cluster.settle();

  REQUIRE(cluster.dba.gets({"switchover", "shop", servers[0].endpoint()}, 0, "begin with its recent rebuild"));
  cluster.settle();

  const auto drained = cluster.published("stream");
  const auto reading_session = [&] {
    return servers[drained]
        .query("SELECT IFNULL(MIN(ID), 0) FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'")
        .scalar();
  };
  const auto session = reading_session();
  REQUIRE(cluster.dba.gets({"drain", servers[drained].endpoint()}, 0, "can be stopped"));
  CHECK(cluster.published("stream") != drained);
  CHECK(support::wait_until([&] { return reading_session() != session; }, patience));
  CHECK(cluster.shop.node.logs("readers of its binary log have not moved"));
  REQUIRE(cluster.dba.gets({"undrain", servers[drained].endpoint()}, 0, ""));
  cluster.settle();

  client.stop();
  CHECK(support::wait_until([&] { return rows_of(cluster.reader) == rows_of(servers[0]); }, patience));
}

TEST_CASE("A reader of the stream replica has exactly the master's rows") {
  check_stream(sandbox::Flavour::mariadb);
}

TEST_CASE("A reader of a MySQL stream replica has exactly the master's rows", "[.][mysql]") {
  check_stream(sandbox::Flavour::mysql);
}

TEST_CASE("A recovery names a reader of the master, which has a row that the cluster lacks") {
  ReadCluster cluster(sandbox::Flavour::mariadb);
  isolate_and_kill(cluster, "2 rows, sum -3");
  CHECK(rows_of(cluster.shop.servers[cluster.published("master")]) == "1 rows, sum -1");
  CHECK(cluster.dba.sees({"audit-recovery", "shop"}, 0, "a reader of its binary log at " + cluster.reader.host()));
}

}  // namespace
