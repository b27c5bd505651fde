// Failovers of real servers with locks, purged logs, half-received transactions and reused addresses.
#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "backlog.hpp"
#include "eventful_recovery.hpp"
#include "half_transaction.hpp"
#include "slow_logins.hpp"
#include "topology/recovery/read_only_master.hpp"

namespace test {
namespace {

using namespace std::chrono_literals;
using topology::recovery::RecoveryEnd;

// A master and its replicas, which all have an empty table. Of equal replicas the first is promoted.
struct Cluster {
  explicit Cluster(const sandbox::Layout& layout = sandbox::star(3))
      : servers(of_flavour(sandbox::on_different_hosts(layout))) {
    prepare_for_load(servers.master());
    REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  }

  // With the least privileges that the manual names.
  RecoveryReport recover(topology::recovery::MasterFailure failure, const Events& events = {}) {
    options.connect_options = [](const topology::InstanceKey& key) {
      auto connect = recovery_options().connect_options(key);
      connect.credentials = credentials_of(sandbox::recovery_account());
      return connect;
    };
    return recover_with(recovery, std::move(failure), options, events);
  }

  RecoveryReport lose_master(const Events& events = {}) {
    auto failure = recovery.failure(servers);
    servers.master().kill();
    return recover(std::move(failure), events);
  }

  sandbox::Topology servers;
  Recovery recovery;
  topology::recovery::RecoveryOptions options = recovery_options();
};

sandbox::Layout star_without_gtids(std::size_t size) {
  auto layout = sandbox::star(size);
  layout.positioning = sandbox::Positioning::file_position;
  layout.settings = {"loose-gtid-mode=OFF"};
  return layout;
}

sandbox::SqlConnection session_that_ran(const sandbox::Server& server, const std::string& statement) {
  auto session = server.connect(sandbox::root_account());
  session.execute(statement);
  return session;
}

void change_channel(sandbox::Server& replica, const std::string& option) {
  change_thread(replica, "STOP", "");
  replica.execute((is_mysql ? "CHANGE REPLICATION SOURCE TO SOURCE_" : "CHANGE MASTER TO MASTER_") + option);
  change_thread(replica, "START", "");
  REQUIRE(support::wait_until([&] { return sandbox::replication_runs(replica); }, 20s));
}

void kill_master_while_it_sends(sandbox::Topology& servers) {
  std::vector<sandbox::Server*> replicas;
  for (std::size_t at = 1; at < servers.servers().size(); ++at) {
    replicas.push_back(&servers[at]);
  }
  send_half_a_transaction(servers.master(), replicas, [&] { servers.master().kill(); });
}

bool says(const RecoveryReport& report, const std::string& text) {
  return std::ranges::any_of(report.steps,
                             [&](const auto& step) { return step.message.find(text) != std::string::npos; });
}

bool reaches_rows(sandbox::Server& server, int rows) {
  return support::wait_until([&] { return rows_of(server) == rows; }, 20s);
}

}  // namespace

TEST_CASE("A half-received transaction is rolled back, and does not hold up the promotion") {
  const std::size_t size = GENERATE(2U, 3U);
  CAPTURE(size);
  Cluster cluster(sandbox::star(size));
  auto& servers = cluster.servers;
  auto failure = cluster.recovery.failure(servers);
  kill_master_while_it_sends(servers);
  Controlled first(servers[1]);
  REQUIRE(support::wait_until(
      [&] {
        const auto state = first.state();
        return state.channels.at(0).io_thread != topology::ThreadState::running &&
               (!is_mysql || !state.gtid_owners.empty());
      },
      20s));

  const auto report = cluster.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(servers[1].query("SELECT COUNT(*) FROM app.big").scalar() == "0");
  insert_rows(servers[1], 1);
  if (size == 2) {
    CHECK(report.errors.empty() != says(report, "stay locked"));
    return;
  }
  CHECK(report.errors.empty());
  servers[1].execute("INSERT INTO app.big VALUES (1, 'the row is not locked')");
  CHECK(reaches_rows(servers[2], 1));
}

TEST_CASE("A successor that has only the start of a compressed transaction does not keep its old master") {
  if (!is_mysql_since({8, 0, 20})) {
    return;
  }
  const auto [size, may_kill] = GENERATE(std::pair(2U, false), std::pair(2U, true), std::pair(3U, false));
  CAPTURE(size, may_kill);
  Cluster cluster(sandbox::star(size));
  auto& servers = cluster.servers;
  if (may_kill) {
    servers.master().execute("GRANT SYSTEM_USER ON *.* TO " + sandbox::recovery_account().name);
  }
  auto failure = cluster.recovery.failure(servers);
  std::vector<sandbox::Server*> replicas{&servers[1], &servers[size - 1]};
  replicas.resize(size - 1);
  send_half_a_transaction(servers.master(), replicas, [&] { servers.master().kill(); }, Compression::on);
  Controlled first(servers[1]);
  REQUIRE(support::wait_until(
      [&] {
        const auto channel = first.state().channels.at(0);
        const auto unapplied = channel.read_coordinates.position - channel.exec_coordinates.position;
        return channel.io_thread != topology::ThreadState::running && unapplied > 0 && unapplied < 100;
      },
      20s));

  const auto report = cluster.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  const auto channels = first.state().channels;
  if (size == 2 && !may_kill) {
    CHECK(channels.at(0).source.is_detached());
  } else {
    CHECK(channels.empty());
    CHECK(report.errors.empty());
  }
  insert_rows(servers[1], 1);
  CHECK(reaches_rows(servers[size - 1], 1));
}

TEST_CASE("Without GTIDs a half-received transaction is told from a slow applier, and is rolled back") {
  Cluster cluster(star_without_gtids(3));
  auto& servers = cluster.servers;
  if (is_mysql_since({8, 0, 16})) {
    servers.master().execute("GRANT SYSTEM_USER ON *.* TO " + sandbox::recovery_account().name);
    REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  }
  auto failure = cluster.recovery.failure(servers);
  failure.policy.requested = key_of(servers[1]);
  kill_master_while_it_sends(servers);
  for (const std::size_t at : {1U, 2U}) {
    Controlled replica(servers[at]);
    REQUIRE(support::wait_until(
        [&] { return replica.state().channels.at(0).io_thread != topology::ThreadState::running; }, 20s));
  }

  const auto report = cluster.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(report.errors.empty());
  CHECK(servers[1].query("SELECT COUNT(*) FROM app.big").scalar() == "0");
  servers[1].execute("INSERT INTO app.big VALUES (1, 'the row is not locked')");
  insert_rows(servers[1], 1);
  CHECK(reaches_rows(servers[2], 1));
  CHECK(servers[2].query("SELECT COUNT(*) FROM app.big").scalar() == "1");
  CHECK((!is_mysql || std::ranges::any_of(report.steps, [&](const auto& step) {
    return step.instance == key_of(servers[2]) && step.message.find("non-transactional") != std::string::npos;
  })));
}

TEST_CASE("Without GTIDs a whole transaction that waits for a lock is not taken for a half-received one") {
  Cluster cluster(star_without_gtids(2));
  auto& servers = cluster.servers;
  auto blocker = session_that_ran(servers[1], "LOCK TABLES app.t READ");
  insert_rows(servers.master(), 1);
  Controlled replica(servers[1]);
  auto failure = cluster.recovery.failure(servers);
  const auto logged = failure.lost.instance->self_coordinates;
  REQUIRE(support::wait_until([&] { return replica.state().channels.at(0).read_coordinates == logged; }, 20s));
  servers.master().kill();
  cluster.options.apply_timeout = 2s;
  const auto report = cluster.recover(std::move(failure));
  INFO(timeline(report));
  CHECK_FALSE(report.successful());
  blocker.execute("UNLOCK TABLES");
  CHECK(reaches_rows(servers[1], 1));
}

TEST_CASE("A receiver that cannot be stopped is waited for only if no other replica can be promoted") {
  if (!is_mysql) {
    return;  // MariaDB's stop ends the applier's wait for a lock
  }
  const bool is_requested = GENERATE(false, true);
  CAPTURE(is_requested);
  Cluster cluster;
  auto& servers = cluster.servers;
  auto& stuck = servers[2];
  auto blocker = session_that_ran(stuck, "LOCK TABLES app.t READ");
  auto observer = stuck.connect(sandbox::root_account());
  const auto sessions = [&](const std::string& condition) {
    return observer.query("SELECT MAX(ID) FROM information_schema.processlist WHERE " + condition).rows.at(0).at(0);
  };
  insert_rows(servers.master(), 1);
  REQUIRE(support::wait_until([&] { return sessions("STATE LIKE '%metadata lock'").has_value(); }, 20s));
  REQUIRE(reaches_rows(servers[1], 1));
  auto failure = cluster.recovery.failure(servers);
  failure.policy.requested = is_requested ? std::optional(key_of(stuck)) : std::nullopt;
  servers.master().kill();
  const auto is_connecting = [&] { return replication_status(stuck).text("Replica_IO_Running") == "Connecting"; };
  REQUIRE(support::wait_until(is_connecting, 20s));
  // An operator's stop waits for the applier, and holds up every other one.
  const std::jthread stopper([&] { session_that_ran(stuck, "STOP REPLICA SQL_THREAD"); });
  CHECK(support::wait_until([&] { return sessions("INFO LIKE 'STOP % SQL_THREAD'").has_value(); }, 20s));
  const std::jthread releaser([&](const std::stop_token& stop) {
    std::set<std::optional<std::string>> attempts{std::nullopt};
    const auto is_retried = [&] {
      attempts.insert(sessions("INFO LIKE 'STOP % IO_THREAD%'"));
      return stop.stop_requested() || attempts.size() > 2;
    };
    static_cast<void>(support::wait_until(is_retried, 120s, 50ms));
    blocker.execute("UNLOCK TABLES");
  });
  cluster.options.statement_timeout = 2s;
  const auto report = cluster.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.successor == key_of(servers[is_requested ? 2 : 1]));
  CHECK(says(report, is_requested ? "2 of 2 receivers are stopped" : "1 of 2 receivers are stopped"));
}

TEST_CASE("A replica under a backup's lock is passed over") {
  Cluster cluster;
  auto backup = session_that_ran(cluster.servers[1], "FLUSH TABLES WITH READ LOCK");
  const auto report = cluster.lose_master({.once_writable = [&] { backup.execute("UNLOCK TABLES"); }});
  INFO(timeline(report));
  CHECK(report.successor == key_of(cluster.servers[2]));
  CHECK(report.followers == std::vector{key_of(cluster.servers[1])});
}

TEST_CASE("A preferred replica that makes no progress gives way before its timeout") {
  Cluster cluster;
  auto& servers = cluster.servers;
  auto backup = session_that_ran(servers[1], "LOCK TABLES app.t READ");
  insert_rows(servers.master(), 1);
  await_received(servers[1], servers.master());
  REQUIRE(reaches_rows(servers[2], 1));
  auto failure = cluster.recovery.failure(servers);
  failure.replicas.front().rule = topology::PromotionRule::prefer;
  servers.master().kill();
  cluster.options.apply_timeout = 1h;
  const auto report = cluster.recover(std::move(failure), {.once_writable = [&] { backup.execute("UNLOCK TABLES"); }});
  INFO(timeline(report));
  CHECK(report.successor == key_of(servers[2]));
  CHECK(report.errors.empty());
}

TEST_CASE("Rows that only a slow replica has received are waited for, or nobody is promoted") {
  const bool by_position = GENERATE(false, true);
  CAPTURE(by_position);
  Cluster cluster;
  auto& servers = cluster.servers;
  if (by_position) {
    change_channel(servers[2], is_mysql ? "AUTO_POSITION = 0" : "USE_GTID = no");
  }
  auto backup = session_that_ran(servers[2], "LOCK TABLES app.t READ");
  change_thread(servers[1], "STOP", "IO_THREAD");
  insert_rows(servers.master(), 3);
  Controlled master(servers.master());
  const auto end = *master.run(master->read_log_position(Controlled::soon()));
  Controlled slow(servers[2]);
  REQUIRE(support::wait_until([&] { return slow.state().channels.at(0).read_coordinates == end; }, 20s));
  const auto failure = cluster.recovery.failure(servers);
  servers.master().kill();
  cluster.options.apply_timeout = 500ms;
  const auto refused = cluster.recover(failure);
  INFO(timeline(refused));
  REQUIRE(refused.end == RecoveryEnd::no_successor);
  CHECK(refused.choice.refusal.find("--accept-data-loss") != std::string::npos);

  backup.execute("UNLOCK TABLES");
  cluster.options.apply_timeout = 20s;
  const auto report = cluster.recover(failure);
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[2]));
  CHECK(rows_of(servers[2]) == 3);
}

TEST_CASE("A replica that refuses the login lives, and may have what the others lack") {
  Cluster cluster;
  auto failure = cluster.recovery.failure(cluster.servers);
  auto administrator = session_that_ran(cluster.servers[2], "SET sql_log_bin = 0");
  if (is_mysql) {
    administrator.execute("SET GLOBAL super_read_only = 0");
  }
  administrator.execute("ALTER USER " + sandbox::recovery_account().name + " ACCOUNT LOCK");
  cluster.servers.master().kill();
  const auto refused = cluster.recover(failure);
  INFO(timeline(refused));
  REQUIRE(refused.end == RecoveryEnd::no_successor);
  failure.policy.accept_any_loss = true;
  CHECK(cluster.recover(failure).successor == key_of(cluster.servers[1]));
}

TEST_CASE("Rows that only a replica with slow logins has are not given up") {
  const bool was_silent = GENERATE(false, true);  // at the time of the verdict
  CAPTURE(was_silent);
  Cluster cluster;
  auto& servers = cluster.servers;
  change_thread(servers[1], "STOP", "IO_THREAD");
  auto failure = cluster.recovery.failure(servers);
  insert_rows(servers.master(), 3);
  REQUIRE(reaches_rows(servers[2], 3));
  servers.master().kill();
  failure.replicas.back().is_silent = was_silent;
  cluster.recovery.witness.judgement.answering_replicas = {key_of(servers[1]), key_of(servers[2])};
  cluster.options.connect_timeout = 400ms;
  std::optional<support::SlowLogins> slow;
  slow.emplace(servers[2].pid(), 1500ms);
  const auto report = cluster.recover(std::move(failure));
  slow.reset();
  INFO(timeline(report));
  REQUIRE(report.successor);
  CHECK(rows_of(report.successor == key_of(servers[1]) ? servers[1] : servers[2]) == 3);
  CHECK(report.lost.empty());
}

TEST_CASE("Rows of a replica whose receiver does not stop in time are not given up") {
  if (is_mysql) {
    return;  // only MariaDB's receiver can be made slow to stop: it logs in to a silent semi-sync master first
  }
  auto layout = sandbox::star(3);
  layout.semi_sync = sandbox::SemiSync::on;
  Cluster cluster(layout);
  auto& servers = cluster.servers;
  change_thread(servers[1], "STOP", "IO_THREAD");
  auto failure = cluster.recovery.failure(servers);
  insert_rows(servers.master(), 3);
  REQUIRE(reaches_rows(servers[2], 3));
  servers.master().freeze();
  cluster.options.statement_timeout = 800ms;
  const auto report = cluster.recover(std::move(failure));
  servers.master().thaw();
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(rows_of(servers[1]) == 3);
}

TEST_CASE("A forced failover fences a master whose logins are slow") {
  Cluster cluster(sandbox::star(2));
  auto& master = cluster.servers.master();
  auto failure = cluster.recovery.failure(cluster.servers);
  failure.may_live = true;
  failure.lost.pings.answered.push_back({.at = std::chrono::system_clock::now()});
  cluster.options.connect_timeout = 400ms;
  std::optional<support::SlowLogins> slow;
  slow.emplace(master.pid(), 1500ms);
  const auto report = cluster.recover(std::move(failure));
  slow.reset();
  INFO(timeline(report));
  CHECK(report.successful());
  CHECK(Controlled(master).state().read_only);
}

TEST_CASE("A living master is fenced only when one of its locked replicas applies again") {
  Cluster cluster(sandbox::star(3));
  auto& servers = cluster.servers;
  auto failure = cluster.recovery.failure(servers);
  failure.may_live = true;
  std::vector<sandbox::SqlConnection> backups;
  for (const std::size_t at : {1U, 2U}) {
    backups.push_back(session_that_ran(servers[at], "FLUSH TABLES WITH READ LOCK"));
    insert_rows(servers.master(), 1);
  }
  const auto written = Controlled(servers.master()).state().executed;
  for (const std::size_t at : {1U, 2U}) {
    REQUIRE(support::wait_until([&] { return Controlled(servers[at]).state().received.contains(written); }, 20s));
  }
  cluster.options.apply_timeout = 1s;
  const auto refused = cluster.recover(failure);
  INFO(timeline(refused));
  CHECK(refused.end == RecoveryEnd::no_successor);
  CHECK_FALSE(says(refused, "takes no more writes"));

  backups.pop_back();
  cluster.options.apply_timeout = 20s;
  CHECK(cluster.recover(failure).successor == key_of(servers[2]));
}

TEST_CASE("A credentials query that hangs does not hold up a failover") {
  Cluster cluster(sandbox::star(3));
  const auto holder = session_that_ran(cluster.servers[1], "DO GET_LOCK('account', 0)");
  cluster.options.credentials_query = "SELECT 'repl', GET_LOCK('account', 3600)";
  cluster.options.statement_timeout = 1h;
  const auto report = cluster.lose_master();
  INFO(timeline(report));
  CHECK(report.successful());
  CHECK(report.followers.size() == 1);
}

TEST_CASE("A replica that the new master turns away is reported as lost, and is not waited for") {
  auto layout = sandbox::star(3);
  layout.semi_sync = sandbox::SemiSync::on;
  Cluster cluster(layout);
  auto& successor = cluster.servers[1];
  auto administrator = session_that_ran(successor, "SET sql_log_bin = 0");
  if (is_mysql) {
    administrator.execute("SET GLOBAL super_read_only = 0");
  }
  administrator.execute("DROP USER " + sandbox::replication_account().name);
  cluster.options.statement_timeout = 2s;
  const auto report = cluster.lose_master();
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(successor));
  CHECK(report.followers.empty());
  CHECK(report.lost == std::vector{key_of(cluster.servers[2])});
  CHECK_FALSE(Controlled(successor).state().semi_sync.master_enabled);
}

TEST_CASE("A delayed replica keeps its relay log when the new master has purged what it has yet to apply") {
  Cluster cluster;
  auto& servers = cluster.servers;
  change_channel(servers[2], "DELAY = 3600");
  insert_rows(servers.master(), 3);
  await_received(servers[2], servers.master());
  REQUIRE(reaches_rows(servers[1], 3));
  REQUIRE(support::wait_until(
      [&] {
        servers[1].execute("FLUSH LOCAL BINARY LOGS");
        Controlled control(servers[1]);
        const auto newest = control.run(control->read_log_position(Controlled::soon()))->file;
        servers[1].execute("PURGE BINARY LOGS TO '" + newest + "'");
        return servers[1].query("SHOW BINARY LOGS").text("Log_name") == newest;
      },
      20s));
  const auto received = Controlled(servers[2]).state().received;
  const auto report = cluster.lose_master();
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(Controlled(servers[2]).state().received == received);
  // MySQL keeps the relay log across the move.
  CHECK((is_mysql ? report.followers : report.lost) == std::vector{key_of(servers[2])});
}

TEST_CASE("A replica keeps its heartbeat period when it is moved") {
  Cluster cluster;
  auto& replica = cluster.servers[2];
  change_channel(replica, "HEARTBEAT_PERIOD = 2.5");
  const auto failure = cluster.recovery.failure(cluster.servers);
  cluster.servers.master().kill();
  REQUIRE(cluster.recovery.recover(failure).followers == std::vector{key_of(replica)});
  CHECK((is_mysql
             ? replica.query("SELECT HEARTBEAT_INTERVAL FROM performance_schema.replication_connection_configuration")
                   .scalar()
             : replica.query("SHOW ALL SLAVES STATUS").text("Slave_heartbeat_period")) == "2.500");
}

TEST_CASE("Another server at a replica's address is left alone") {
  Cluster cluster;
  auto& servers = cluster.servers;
  auto failure = cluster.recovery.failure(servers);
  auto earlier = *failure.replicas.front().instance;
  earlier.server_uuid = "00000000-0000-0000-0000-000000000001";
  earlier.data_directory = "/another";
  failure.replicas.front().instance = std::make_shared<const topology::Instance>(earlier);
  servers.master().kill();
  const auto before = replication_of(servers[1], Controlled(servers[1]).state());
  const auto report = cluster.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.successor == key_of(servers[2]));
  CHECK(says(report, "another server answers there"));
  CHECK(replication_of(servers[1], Controlled(servers[1]).state()) == before);
}

TEST_CASE("A living master is not replaced while it cannot be fenced, or alone has a transaction") {
  Cluster cluster(sandbox::star(2));
  auto& servers = cluster.servers;
  auto failure = cluster.recovery.failure(servers);
  failure.may_live = true;
  SECTION("it cannot be fenced") {
    // The account's own sessions are never ended.
    servers.master().execute("GRANT ALL ON app.* TO " + sandbox::recovery_account().name);
    REQUIRE(servers.wait_caught_up(servers.master(), 20s));
    auto writer = servers.master().connect(sandbox::recovery_account());
    writer.execute("LOCK TABLES app.t WRITE");
    const auto refused = cluster.recover(failure);
    INFO(timeline(refused));
    REQUIRE_FALSE(refused.successful());
    CHECK(says(refused, "--force"));
    failure.policy.force = true;
    const auto forced = cluster.recover(failure);
    CHECK(forced.successful());
    CHECK(says(forced, "cannot be fenced"));
  }
  SECTION("its only replica does not apply") {
    auto backup = session_that_ran(servers[1], "FLUSH TABLES WITH READ LOCK");
    insert_rows(servers.master(), 1);
    REQUIRE(support::wait_until(
        [&] { return Controlled(servers[1]).state().received.contains(Controlled(servers.master()).state().executed); },
        20s));
    cluster.options.apply_timeout = 1s;
    const auto refused = cluster.recover(failure);
    INFO(timeline(refused));
    CHECK(refused.end == RecoveryEnd::no_successor);
    CHECK_FALSE(says(refused, "takes no more writes"));
  }
  SECTION("it alone has a transaction") {
    change_thread(servers[1], "STOP", "IO_THREAD");
    insert_rows(servers.master(), 1);
    const auto refused = cluster.recover(failure);
    INFO(timeline(refused));
    REQUIRE(refused.end == RecoveryEnd::no_successor);
    CHECK(says(refused, "--accept-data-loss"));
    CHECK_FALSE(Controlled(servers.master()).state().read_only);
    failure.policy.accept_any_loss = true;
    CHECK(cluster.recover(failure).successful());
  }
}

TEST_CASE("A read-only master that has lost commits is not made writable") {
  Cluster cluster(sandbox::star(2));
  auto& master = cluster.servers.master();
  change_thread(cluster.servers[1], "STOP", "IO_THREAD");
  master.execute(is_mysql ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER");
  master.execute("SET GLOBAL read_only = 1");
  auto& recovery = cluster.recovery;
  topology::recovery::ReadOnlyMaster request{"test", key_of(master), {key_of(cluster.servers[1])}, "it is read-only"};
  const auto report = recovery.loop.run(open_master(
      request, recovery_options(), {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  CHECK(says(report, "has lost transactions"));
  CHECK(Controlled(master).state().read_only);
}

}  // namespace test
