// Real replicas that lose their master, and what is left of them after each way out.
#include <cstdio>
#include <future>

#include "recovery_fixture.hpp"
#include "wait_until.hpp"

namespace test {
namespace {

using topology::recovery::RecoveryEnd;

sandbox::Topology small_topology() {
  return sandbox::Topology(of_flavour(sandbox::star(3)));
}

// With a master that waits for its replicas.
sandbox::Topology semi_sync_topology() {
  auto layout = of_flavour(sandbox::star(3));
  layout.semi_sync = sandbox::SemiSync::on;
  for (const std::size_t replica : {1U, 2U}) {
    layout.nodes[replica].settings.emplace_back(is_mysql ? "rpl-semi-sync-source-enabled=OFF"
                                                         : "rpl-semi-sync-master-enabled=OFF");
  }
  return sandbox::Topology(layout);
}

}  // namespace

TEST_CASE("A killed master's place is taken, nothing received is lost, and the other replica follows") {
  auto topology = semi_sync_topology();
  prepare_for_load(topology.master());
  Recovery recovery;
  WriteLoad load(topology.master());
  auto failure = recovery.failure(topology);
  topology.master().kill();
  load.stop();
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  std::printf("%s", timeline(report).c_str());
  REQUIRE(report.end == RecoveryEnd::recovered);
  REQUIRE(report.followers.size() == 1);
  CHECK(report.lost.empty());
  CHECK(report.errors.empty());
  CHECK(recovery.publication.published == std::vector{*report.successor});
  CHECK(recovery.journal.finished == 1);
  const bool first = key_of(topology[1]) == *report.successor;
  auto& successor = topology[first ? 1 : 2];
  auto& follower = topology[first ? 2 : 1];
  auto client = successor.connect(sandbox::application_account());
  client.execute("INSERT INTO app.t (text) VALUES ('after')");
  CHECK(support::wait_until([&] { return rows_of(follower) == rows_of(successor); }, std::chrono::seconds(20)));
  CHECK(rows_of(successor) >= load.acknowledged());
  CHECK(replication_status(successor).empty());
}

TEST_CASE("Whatever ends a recovery before the successor is opened leaves threads and flags as they were") {
  auto topology = small_topology();
  Recovery recovery;
  const auto failure = recovery.failure(topology);
  topology.master().kill();
  const auto before = threads_and_flags(topology);
  for (const auto step : {Step::save_evidence, Step::freeze, Step::promote}) {
    recovery.journal.refused = step;
    const auto report = recovery.recover(failure);
    INFO(timeline(report));
    CHECK(report.end == RecoveryEnd::failed);
    CHECK(threads_and_flags(topology) == before);
  }
  recovery.journal.refused.reset();
  for (const auto step : {Step::detection_hooks, Step::pre_hooks}) {
    recovery.hooks.refusing = step;
    CHECK(recovery.recover(failure).end == RecoveryEnd::refused);
    CHECK(threads_and_flags(topology) == before);
  }
  recovery.hooks.refusing.reset();
  recovery.witness.judgement = {topology::FailureVerdict::alive, "it answers"};
  CHECK(recovery.recover(failure).end == RecoveryEnd::master_is_alive);
  CHECK(threads_and_flags(topology) == before);
  recovery.journal.acting = false;
  CHECK(recovery.recover(failure).end == RecoveryEnd::unfinished);
  CHECK(threads_and_flags(topology) == before);
  CHECK(recovery.publication.published.empty());
}

TEST_CASE("A replica whose SQL thread somebody stopped follows the new master, and the thread stays stopped") {
  auto topology = small_topology();
  topology[2].execute(is_mysql ? "STOP REPLICA SQL_THREAD" : "STOP SLAVE SQL_THREAD");
  Recovery recovery;
  recovery.policy.requested = key_of(topology[1]);
  auto failure = recovery.failure(topology);
  topology.master().kill();
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(topology[1]));
  const auto status = replication_status(topology[2]);
  CHECK(status.text(is_mysql ? "Source_Port" : "Master_Port") == std::to_string(topology[1].port()));
  CHECK(status.text(is_mysql ? "Replica_SQL_Running" : "Slave_SQL_Running") == "No");
}

TEST_CASE("A relay log stays usable when its applier stops on an error during a recovery") {
  using namespace std::chrono_literals;
  const bool was_running = GENERATE(false, true);
  sandbox::Topology topology(of_flavour(sandbox::star(2)));
  auto& master = topology.master();
  auto& replica = topology[1];
  master.execute("CREATE DATABASE kept");
  master.execute("CREATE TABLE kept.t (id INT PRIMARY KEY)");
  REQUIRE(topology.wait_caught_up(master, 20s));
  auto unlogged = replica.connect(sandbox::root_account());
  unlogged.execute(is_mysql ? "SET sql_log_bin = 0, GLOBAL super_read_only = 0" : "SET sql_log_bin = 0");
  unlogged.execute(was_running ? "START TRANSACTION" : "STOP REPLICA SQL_THREAD");  // a running one waits for the row
  unlogged.execute("INSERT INTO kept.t VALUES (2)");
  auto client = master.connect(sandbox::root_account());
  client.execute("SET binlog_format = STATEMENT");
  client.execute("INSERT INTO kept.t VALUES (1 + SLEEP(0.5))");  // the error comes after the START has succeeded
  client.execute("INSERT INTO kept.t VALUES (2)");
  Recovery recovery;
  const auto end = recovery.measure(master)->self_coordinates;
  REQUIRE(support::wait_until([&] { return recovery.measure(replica)->channels.at(0).read_coordinates == end; }, 20s));
  auto failure = recovery.failure(topology);
  master.kill();
  auto release = std::async(std::launch::async, [&] {
    const auto is_frozen = [&] {
      return replication_status(replica).text(is_mysql ? "Replica_IO_Running" : "Slave_IO_Running") == "No";
    };
    const bool is_time = !was_running || support::wait_until(is_frozen, 20s);
    unlogged.execute("COMMIT");
    return is_time;
  });
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(release.get());
  REQUIRE_FALSE(report.successor);
  REQUIRE(support::wait_until(
      [&] {
        const auto channel = recovery.measure(replica)->channels.at(0);
        return channel.sql_thread == topology::ThreadState::stopped && channel.last_sql_errno == 1062;
      },
      20s));
  unlogged.execute("DELETE FROM kept.t WHERE id = 2");
  unlogged.execute("START REPLICA SQL_THREAD");
  CHECK(support::wait_until([&] { return replica.query("SELECT id FROM kept.t").rows.size() == 2; }, 20s));
}

TEST_CASE("When the best replica dies too, the next one takes the master's place") {
  auto topology = small_topology();
  Recovery recovery;
  recovery.policy.requested.reset();
  auto failure = recovery.failure(topology);
  failure.replicas.front().rule = topology::PromotionRule::prefer;
  topology.master().kill();
  topology[1].kill();
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.successor == key_of(topology[2]));
  CHECK(report.lost == std::vector{key_of(topology[1])});
}

TEST_CASE("A living master loses its clients first when an order replaces it, and nothing they wrote is lost") {
  auto topology = small_topology();
  prepare_for_load(topology.master());
  Recovery recovery;
  auto failure = recovery.failure(topology);
  failure.may_live = true;
  WriteLoad load(topology.master());
  const auto report = recovery.recover(std::move(failure));
  load.wait_until_refused();
  INFO(timeline(report));
  REQUIRE(report.end == RecoveryEnd::recovered);
  CHECK(topology.master().query("SELECT @@global.read_only").scalar() == "1");
  auto& successor = topology[key_of(topology[1]) == *report.successor ? 1 : 2];
  CHECK(rows_of(successor) >= load.acknowledged());
  CHECK(rows_of(successor) == rows_of(topology.master()));
  REQUIRE(report.certificate);
  CHECK(report.certificate->verdict == topology::recovery::CertificateVerdict::lossless);
}

TEST_CASE("A living master takes writes again when its replacement is given up") {
  auto topology = small_topology();
  Recovery recovery;
  auto failure = recovery.failure(topology);
  failure.may_live = true;
  recovery.journal.refused = Step::promote;
  const auto before = threads_and_flags(topology);
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::failed);
  CHECK(topology.master().query("SELECT @@global.read_only").scalar() == "0");
  CHECK(threads_and_flags(topology) == before);
}

// Its successor may be back at any time, and may take writes then.
TEST_CASE("A living master stays closed when nobody knows whether its successor was opened") {
  sandbox::Topology topology(of_flavour(sandbox::star(2)));
  Recovery recovery;
  auto failure = recovery.failure(topology);
  failure.may_live = true;
  recovery.journal.before_opening = [&] { topology[1].kill(); };
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.successor == key_of(topology[1]));
  CHECK(report.has_lost_successor);
  CHECK(recovery.publication.published.empty());
  CHECK(topology.master().query("SELECT @@global.read_only").scalar() == "1");
}

TEST_CASE("What a hook has applied to a MariaDB replica in the master's name survives") {
  if (is_mysql) {
    return;  // gtid_executed has it
  }
  sandbox::Topology servers(sandbox::star(3));
  servers.master().execute("CREATE DATABASE early");
  REQUIRE(servers.wait_caught_up(servers.master(), std::chrono::seconds(20)));
  Recovery recovery;
  auto failure = recovery.failure(servers);
  failure.policy.requested = key_of(servers[GENERATE(1U, 2U)]);
  servers.master().kill();
  servers[2].execute("SET STATEMENT server_id = " + std::to_string(failure.lost.instance->server_id) +
                     " FOR CREATE DATABASE rescued");
  const auto report = recovery.recover(failure);
  INFO(timeline(report));
  CHECK(report.errors.empty());
  CHECK(servers[2].query("SELECT @@gtid_slave_pos = @@gtid_binlog_pos").scalar() == "1");
  CHECK(support::wait_until([&] { return !servers[1].query("SHOW DATABASES LIKE 'rescued'").empty(); },
                            std::chrono::seconds(10)));
}

}  // namespace test
