// The operations on one server, on real servers.
#include <future>

#include "engine/server.hpp"
#include "half_transaction.hpp"
#include "operated_cluster.hpp"
#include "operations/rebuild/channel.hpp"
#include "topology/recovery/fence.hpp"

using namespace test;
using namespace std::chrono_literals;

namespace {

// Until server 1 has received some rows of send_half_a_transaction().
void await_fragment(OperatedCluster& cluster) {
  const auto has_rows = [&] {
    const auto channel = cluster.probe(1)->channels.at(0);
    return channel.read_coordinates.position > channel.exec_coordinates.position + 60'000;
  };
  REQUIRE(support::wait_until(has_rows, generous_timeout));
}

}  // namespace

TEST_CASE("The replication of one server is changed under writes") {
  const auto positioning = GENERATE(Positioning::gtid, Positioning::file_position);
  CAPTURE(positioning);
  auto& cluster = arranged("-0", positioning);
  cluster.start_writes();
  const auto after = [&](const Request& request) {
    positioning == Positioning::gtid&& request.operation != "disable-gtid" ? cluster.must_as_in_dry_run(request)
                                                                           : cluster.expect(End::done, request);
    return cluster.probe(1)->channels.at(0);
  };
  CHECK_FALSE(after(cluster.request("stop-replica", 1)).is_replicating());
  CHECK(after(cluster.request("start-replica", 1)).is_replicating());
  const auto drained = after(cluster.request("stop-replica-nice", 1));
  CHECK(drained.sql_thread == topology::ThreadState::stopped);
  CHECK(after(cluster.request("restart-replica", 1)).is_replicating());
  CHECK(after(cluster.request("delay-replication", 1, "3600")).sql_delay == 1h);
  cluster.await_writes();
  CHECK(after(cluster.request("delay-replication", 1, "0")).sql_delay == 0s);
  cluster.expect(End::refused, cluster.request("delay-replication", 1, "soon"), "must be a number");
  CHECK(after(cluster.request("detach-replica-master-host", 1)).source.is_detached());
  CHECK(after(cluster.request("reattach-replica-master-host", 1)).is_replicating());
  CHECK_FALSE(after(cluster.request("disable-gtid", 1)).uses_gtid());
  cluster.await_writes();
  CHECK(after(cluster.request("enable-gtid", 1)).uses_gtid());
  cluster.must("master-pos-wait", 1, cluster.probe(0)->self_coordinates.to_string());
  CHECK(cluster.must("restart-replica-statements", 1, std::string("DO 1")).lines.size() == 5);
  CHECK(cluster.must("can-replicate-from-gtid", 1, 0U).message == "true");
  CHECK(cluster.must("can-replicate-from", 1, 1U).message == "false");
  cluster.expect(End::refused, cluster.request("stop-replica", 0), "is not a replica");
  CHECK(cluster.must("reset-replica", 0).statements.empty());
  cluster.check_data();
  cluster.must("reset-replica", 1);
  CHECK(cluster.shape() == "--");
}

TEST_CASE("A receiver that is stopped in the middle of a transaction fetches the rest before the applier stops") {
  const auto positioning = GENERATE(Positioning::gtid, Positioning::file_position);
  CAPTURE(positioning);
  auto& cluster = arranged("-0", positioning);
  int saves = 0;
  // The journal is written before the receiver is stopped, and before it is started again.
  cluster.ports.save = [&](std::string text) {
    cluster.journal = std::move(text);
    if (++saves == 1) {
      send_half_a_transaction(cluster[0], {&cluster[1]}, [&] { cluster[0].freeze(); });
      await_fragment(cluster);
    } else {
      cluster[0].thaw();
    }
    return OperatedCluster::succeed();
  };
  for (const std::size_t at : {0U, 1U}) {
    cluster.cleanups[&cluster[at]].emplace_back("DROP TABLE IF EXISTS app.big");
  }
  cluster.must("stop-replica-nice", 1);
  const auto channel = cluster.probe(1)->channels.at(0);
  CHECK(channel.exec_coordinates == channel.read_coordinates);
  CHECK(cluster[1].query("SELECT COUNT(*) FROM app.big").scalar() == "600");
}

// MySQL's parallel applier waits a minute for the rest, so each case takes that long.
TEST_CASE("A replica whose receiver was left in the middle of a transaction is stopped or moved", "[.long]") {
  const auto [operation, positioning] = GENERATE(table<std::string, Positioning>({
      {"stop-replica-nice", Positioning::gtid},
      {"restart-replica", Positioning::gtid},
      {"relocate", Positioning::gtid},
      {"repoint", Positioning::file_position},
  }));
  CAPTURE(operation, positioning);
  auto& cluster = arranged("-00", positioning);
  for (const std::size_t at : {0U, 1U, 2U}) {
    cluster.cleanups[&cluster[at]].emplace_back("DROP TABLE IF EXISTS app.big");
  }
  send_half_a_transaction(cluster[0], {&cluster[1], &cluster[2]}, [&] { cluster[0].freeze(); });
  await_fragment(cluster);
  cluster[1].execute("STOP REPLICA IO_THREAD");
  cluster[0].thaw();
  cluster.expect(End::done,
                 operation == "relocate" ? cluster.request(operation, 1, 2U) : cluster.request(operation, 1));
  cluster.must("start-replica", 1);
  cluster.check_data();
  CHECK(cluster[1].query("SELECT COUNT(*) FROM app.big").scalar() == "600");
}

TEST_CASE("The role and the logs of one server are changed") {
  auto& cluster = arranged("-0");
  const auto after = [&](std::string_view name, std::size_t index) {
    cluster.must_as_in_dry_run(cluster.request(name, index));
    return cluster.probe(index);
  };
  CHECK(after("enable-semi-sync-replica", 1)->semi_sync.replica_enabled);
  CHECK(after("enable-semi-sync-master", 0)->semi_sync.master_enabled);
  // The dry run does not read the replica, and must count it all the same.
  REQUIRE(support::wait_until([&] { return cluster.probe(0)->semi_sync.master_clients == 1; }, 20s));
  const auto again = cluster.request("enable-semi-sync-master", 0);
  CHECK(cluster.loop.run(topology::operations::dry_run(again, cluster.snapshot(), cluster.options)).warnings.empty());
  cluster.check_data();
  CHECK_FALSE(after("disable-semi-sync-master", 0)->semi_sync.master_enabled);
  CHECK_FALSE(after("disable-semi-sync-replica", 1)->semi_sync.replica_enabled);
  CHECK(after("set-read-only", 0)->read_only);
  CHECK_FALSE(after("set-writeable", 0)->read_only);
  cluster.options.use_super_read_only = true;
  CHECK(after("set-read-only", 1)->super_read_only == is_mysql);

  cluster.must("stop-replica", 1);
  CHECK(after("flush-binary-logs", 0)->self_coordinates.file == "binlog.000002");
  cluster.must("flush-binary-logs", 0, std::string("binlog.000004"));
  const auto purge = cluster.request("purge-binary-logs", 0, "binlog.000003");
  cluster.expect(End::refused, purge, "has not applied");
  cluster.must("start-replica", 1);
  cluster.check_data();
  if (const auto report = cluster.run(purge); report.end != End::done) {
    cluster.grant_as_told(report.message);
  }
  // MariaDB keeps a log until its checkpoint is written.
  CHECK(support::wait_until(
      [&] {
        cluster.expect(End::done, purge);
        return cluster[0].query("SHOW BINARY LOGS").scalar() == "binlog.000003";
      },
      generous_timeout));
  cluster.check_data();
}

TEST_CASE("kill-query ends a statement") {
  auto& cluster = arranged("-");
  auto session = cluster[0].connect(sandbox::application_account());
  const auto id = session.query("SELECT CONNECTION_ID()").scalar();
  cluster.must("kill-query", 0, id);
  CHECK(cluster.run(cluster.request("kill-query", 0, "999999")).end != End::done);
}

TEST_CASE("A broken replica stays broken when it is moved, and skip-query repairs it") {
  auto& cluster = arranged("-00", GENERATE(Positioning::gtid, Positioning::file_position));
  cluster.expect(End::refused, cluster.request("skip-query", 1), "has not stopped on an error");
  OperatedCluster::unlogged(cluster[1], "INSERT INTO app.t VALUES (-1)");
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  cluster.start_writes();
  REQUIRE(support::wait_until(
      [&] { return cluster.probe(1)->channels.at(0).sql_thread == topology::ThreadState::stopped; }, generous_timeout));
  cluster.expect(End::refused, cluster.request("graceful-master-takeover", 0, 1U), "replication is not running");
  cluster.run(cluster.request("relocate", 1, 2U));
  cluster.run(cluster.request("start-replica", 1));
  REQUIRE(support::wait_until(
      [&] {
        const auto channel = cluster.probe(1)->channels.at(0);
        return channel.sql_thread == topology::ThreadState::stopped && channel.last_sql_errno != 0;
      },
      generous_timeout));
  if (const auto report = cluster.run(cluster.request("skip-query", 1)); report.end != End::done) {
    cluster.grant_as_told(report.message);
    cluster.must("skip-query", 1);
  }
  cluster.check_data();
}

#ifdef TEST_WITH_MYSQL

TEST_CASE("Errant GTIDs are located, injected and reset") {
  auto& cluster = arranged("-00");
  const auto write_errant = [&](std::size_t index) { cluster[index].execute("DROP TABLE IF EXISTS app.none"); };
  const auto has_errant = [&](std::size_t index) {
    return cluster.run(cluster.request("locate-gtid-errant", index)).end == End::done;
  };
  cluster.expect(End::refused, cluster.request("gtid-errant-reset-master", 1), "has no errant");
  cluster.start_writes();
  cluster.must("flush-binary-logs", 1);
  write_errant(1);
  cluster.must("flush-binary-logs", 1);
  CHECK(cluster.must("locate-gtid-errant", 1).lines == std::vector<std::string>{"binlog.000002"});
  cluster.expect(End::refused, cluster.request("graceful-master-takeover", 0, 1U), "lacks");
  cluster.must_as_in_dry_run(cluster.request("gtid-errant-inject-empty", 1));
  CHECK_FALSE(has_errant(1));
  write_errant(2);
  cluster[2].execute("SET GLOBAL super_read_only = 1");
  cluster.must("gtid-errant-reset-master", 2);
  CHECK_FALSE(has_errant(2));
  cluster.check_data();
  // Now the errant transaction is the only one in its binary logs.
  for (int round = 0; round < 2; ++round) {
    cluster[2].execute("SET GLOBAL super_read_only = 0");
    write_errant(2);
    cluster.must("gtid-errant-reset-master", 2);
    CHECK_FALSE(has_errant(2));
  }
  cluster.check_data();
}

#endif

TEST_CASE("A new semi-sync replica releases a commit that it had received before") {
  auto& cluster = arranged("-0");
  cluster.must("enable-semi-sync-master", 0);
  const auto before = cluster.probe(1)->channels.at(0).read_coordinates;
  auto commit = std::async(std::launch::async, [session = cluster[0].connect(sandbox::root_account())]() mutable {
    session.execute("DROP DATABASE IF EXISTS absent");
  });
  CHECK(support::wait_until([&] { return cluster.probe(1)->channels.at(0).read_coordinates > before; }, 20s));
  CHECK(cluster.must("enable-semi-sync-replica", 1).warnings.empty());
  CHECK(commit.wait_for(5s) == std::future_status::ready);

  // Nothing is logged when no commit waits.
  cluster.must("disable-semi-sync-replica", 1);
  CHECK(support::wait_until([&] { return cluster.probe(0)->semi_sync.master_clients == 0; }, 20s));
  CHECK_THAT(described(cluster.must("enable-semi-sync-replica", 1)), !Catch::Contains("FLUSH"));
  cluster.must("disable-semi-sync-master", 0);
}

#ifndef TEST_WITH_MYSQL

namespace {

// Commits that wait for a semi-sync replica, each in a group of its own.
class WaitingCommits {
 public:
  WaitingCommits(sandbox::Server& master, int count) : master_(master) {
    master_.execute("SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC, rpl_semi_sync_master_enabled = 1");
    for (int group = 0; group < count; ++group) {
      add();
    }
  }

  [[nodiscard]] std::size_t size() const { return commits_.size(); }

  void add() {
    const auto statement = "INSERT INTO app.t VALUES (-" + std::to_string(size() + 1) + ")";
    commits_.push_back(std::async(std::launch::async,
                                  [statement, session = master_.connect(sandbox::application_account())]() mutable {
                                    try {
                                      session.execute(statement);
                                      return true;
                                    } catch (const sandbox::SqlError&) {
                                      return false;
                                    }
                                  }));
    const auto waits =
        "SELECT 1 FROM information_schema.processlist WHERE TIME_MS > 100 AND INFO = '" + statement + "'";
    CHECK(support::wait_until([&] { return !master_.query(waits).empty(); }, 20s));
  }

  // Ends the wait, and counts those that were acknowledged.
  std::ptrdiff_t release() {
    master_.execute("SET GLOBAL rpl_semi_sync_master_enabled = 0");
    return std::ranges::count_if(commits_, [](auto& commit) { return commit.get(); });
  }

 private:
  sandbox::Server& master_;
  std::vector<std::future<bool>> commits_;
};

}  // namespace

TEST_CASE("A failed copy does not reconnect a replica with Current_Pos at its gtid_slave_pos") {
  auto& cluster = arranged("-0");
  for (const auto* statement : {"STOP SLAVE", "CHANGE MASTER TO MASTER_USE_GTID = current_pos"}) {
    cluster[1].execute(statement);
  }
  topology::operations::Operation operation(cluster.loop.executor(), cluster.request("rebuild", 1, 0U),
                                            cluster.snapshot(), cluster.options, {});
  auto& replica = operation.server(cluster.key(1));
  REQUIRE(cluster.loop.run(replica.read()));
  const auto before = replica.state;
  cluster[1].execute("RESET SLAVE ALL");
  REQUIRE(cluster.loop.run(replica.read()));
  topology::mysql::SourceChange planned;
  planned.credentials = credentials_of(sandbox::replication_account());
  CHECK_FALSE(cluster.loop.run(restore_channel(operation, replica, before, planned)));
  CHECK(cluster.probe(1)->channels.empty());
}

TEST_CASE("A read that waiting commits block does not keep an operation from reconnecting") {
  auto& cluster = arranged("-0");
  cluster.options.statement_timeout = 1s;
  topology::operations::Server master(cluster.loop.executor(), cluster.options.connect_options(cluster.key(0)),
                                      cluster.options, topology::operations::Urgency::planned);
  WaitingCommits commits(cluster[0], 2);  // the second holds the lock of the binary log
  CHECK_FALSE(cluster.loop.run(master.ask(&topology::mysql::ServerControl::read_log_position)));
  cluster.options.statement_timeout = 5s;
  CHECK(cluster.loop.run(master.read()));
  CHECK(commits.release() == 2);
}

TEST_CASE("A fence without a second connection releases a waiting commit and does not acknowledge it") {
  auto& cluster = arranged("-0");
  WaitingCommits commits(cluster[0], 1);
  auto connect = cluster.options.connect_options(cluster.key(0));
  const auto control =
      cluster.loop.run(topology::mysql::ServerControl::connect(cluster.loop.executor(), connect, in(20s)));
  REQUIRE(control);
  connect.credentials.user = "refused";
  const auto fenced = cluster.loop.run(topology::recovery::fence(**control, connect));
  REQUIRE(fenced);
  CHECK(fenced->may_have_acknowledged);
  CHECK(commits.release() == 0);
  CHECK(cluster.probe(0)->read_only);
}

TEST_CASE("A fence acknowledges no commit of a client that comes while the sessions are being ended") {
  auto& cluster = arranged("-0");
  WaitingCommits commits(cluster[0], 3);  // the first waits for a replica, and the third is open to other commits
  auto connect = cluster.options.connect_options(cluster.key(0));
  connect.on_statement = [&](const topology::InstanceKey&, const std::string& text) {
    if (text.starts_with("KILL") && commits.size() == 3) {
      commits.add();
    }
  };
  const auto control =
      cluster.loop.run(topology::mysql::ServerControl::connect(cluster.loop.executor(), connect, in(20s)));
  REQUIRE(control);
  CHECK(cluster.loop.run(topology::recovery::fence(**control, connect)));
  CHECK(commits.release() == 0);
  CHECK(commits.size() == 4);
}

#endif
