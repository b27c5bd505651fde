// What the checks assume of real servers that have locks, purged logs or unusual settings.
#include <future>

#include "engine/account_trial.hpp"
#include "operated_cluster.hpp"
#include "topology/mysql/server_control.hpp"

using namespace test;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view takeover = "graceful-master-takeover-auto";

void await_rows(sandbox::Server& server, const std::string& query) {
  INFO(query);
  // InnoDB's list of transactions is not renewed while it is read more often.
  REQUIRE(support::wait_until([&] { return !server.query(query).empty(); }, generous_timeout, 110ms));
}

// Whether the statement succeeds.
std::future<bool> in_background(sandbox::Server& server, const std::string& statement) {
  return std::async(std::launch::async,
                    [statement, session = server.connect(sandbox::application_account())]() mutable {
                      try {
                        session.execute(statement);
                        return true;
                      } catch (const sandbox::SqlError&) {
                        return false;
                      }
                    });
}

void await_received(OperatedCluster& cluster, std::size_t replica) {
  REQUIRE(support::wait_until(
      [&] { return cluster.probe(replica)->channels.front().read_coordinates == cluster.probe(0)->self_coordinates; },
      generous_timeout));
}

}  // namespace

TEST_CASE("A takeover ends a statement that waits for a row lock") {
  const bool is_full = is_mysql && GENERATE(false, true);  // MariaDB needs more sessions for its lock
  auto& cluster = arranged("-0");
  if (is_full) {
    const std::string limit = "ALTER USER recovery WITH MAX_USER_CONNECTIONS ";
    cluster.cleanups[&cluster[0]].push_back(limit + "0");
    OperatedCluster::unlogged(cluster[0], limit + "1");
  }
  std::future<bool> waiter;
  auto holder = cluster[0].connect(sandbox::application_account());
  cluster.at_hook(topology::HookMoment::pre_takeover_window, [&] {
    holder.execute("BEGIN");
    holder.execute("INSERT INTO app.t VALUES (-1)");
    waiter = in_background(cluster[0], "INSERT INTO app.t VALUES (-1)");
    await_rows(cluster[0], "SELECT 1 FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'");
    return topology::Result<bool>(false);
  });
  cluster.must(takeover, 0);
  CHECK_FALSE(waiter.get());
  cluster.check_data();
}

TEST_CASE("Without a spare connection the session of the lock ends a wait that begins with read_only") {
  if (is_mysql) return;  // it takes no lock
  auto& cluster = arranged("-0");
  const std::string limit = "ALTER USER recovery WITH MAX_USER_CONNECTIONS ";
  cluster.cleanups[&cluster[0]].push_back(limit + "0");
  OperatedCluster::unlogged(cluster[0], limit + "2");
  std::future<bool> waiter;
  auto holder = cluster[0].connect(sandbox::application_account());
  cluster.before_statement([&](const topology::InstanceKey&, const std::string& statement) {
    if (statement.ends_with("read_only = 1") && !waiter.valid()) {
      holder.execute("BEGIN");
      holder.execute("INSERT INTO app.t VALUES (-1)");
      waiter = in_background(cluster[0], "INSERT INTO app.t VALUES (-1)");
      await_rows(cluster[0], "SELECT 1 FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'");
    }
  });
  cluster.must(takeover, 0);
  CHECK_FALSE(waiter.get());
  cluster.check_data();
}

TEST_CASE("A takeover waits a moment for the connection of its lock") {
  if (is_mysql) return;  // it takes no lock
  auto& cluster = arranged("-0");
  const std::string limit = "ALTER USER recovery WITH MAX_USER_CONNECTIONS ";
  cluster.cleanups[&cluster[0]].push_back(limit + "0");
  OperatedCluster::unlogged(cluster[0], limit + "2");
  std::optional probe(cluster[0].connect(sandbox::recovery_account()));
  auto watcher = cluster[0].connect(sandbox::root_account());
  const auto refusals = [&] {
    return std::stoi(watcher.query("SHOW GLOBAL STATUS LIKE 'Aborted_connects'").text("Value"));
  };
  auto release = std::async(std::launch::async, [&, earlier = refusals()] {
    const bool was_refused = support::wait_until([&] { return refusals() >= earlier + 3; }, 20s);
    probe.reset();
    return was_refused;
  });
  cluster.must(takeover, 0);
  CHECK(release.get());
}

TEST_CASE("A dry run follows the real applier of a candidate that is behind") {
  auto& cluster = arranged("-0");
  auto backup = cluster[1].connect(sandbox::root_account());
  backup.execute("LOCK TABLES app.t READ");
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  await_rows(cluster[1], "SELECT 1 FROM information_schema.processlist WHERE STATE LIKE 'Waiting for table%'");
  auto request = cluster.request(takeover, 0);
  const auto predicted = [&] {
    return cluster.loop.run(topology::operations::dry_run(request, cluster.snapshot(), cluster.options));
  };
  request.allow = {"locked"};
  cluster.options.catch_up_timeout = 100ms;
  CHECK_THAT(predicted().message, Catch::Contains("has not applied"));
  cluster.options.catch_up_timeout = 30s;
  cluster.options.describe = [&](topology::recovery::Contender&) { backup.execute("UNLOCK TABLES"); };
  CHECK(predicted().end == End::done);
}

TEST_CASE("A dry run sees the lock of an applier whose receiver is stopped") {
  auto& cluster = arranged("-00");
  auto backup = cluster[1].connect(sandbox::root_account());
  backup.execute("LOCK TABLES app.t READ");
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  await_rows(cluster[1], "SELECT 1 FROM information_schema.processlist WHERE STATE LIKE 'Waiting for table%'");
  cluster[1].execute("STOP REPLICA IO_THREAD");
  const auto request = cluster.request("restart-replica", 1);
  const auto predicted = cluster.loop.run(topology::operations::dry_run(request, cluster.snapshot(), cluster.options));
  CHECK_THAT(predicted.message, Catch::Contains("--allow locked"));
  cluster.expect(End::refused, request, "--allow locked");
}

TEST_CASE("A dry run does not expect a server to get what its locked source has not applied") {
  if (is_mysql) return;  // a move does not wait for its destination
  auto& cluster = arranged("-001");
  auto backup = cluster[1].connect(sandbox::root_account());
  backup.execute("LOCK TABLES app.t READ");
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  await_received(cluster, 1);
  await_received(cluster, 2);
  const auto request = cluster.request("relocate", 2, 3U);
  const auto predicted = [&] {
    return cluster.loop.run(topology::operations::dry_run(request, cluster.snapshot(), cluster.options));
  };
  cluster.options.catch_up_timeout = 100ms;
  CHECK_THAT(predicted().message, Catch::Contains("has not applied"));
  cluster.expect(End::undone, request, "has not applied");
  cluster.options.catch_up_timeout = 30s;
  cluster.options.describe = [&](topology::recovery::Contender&) { backup.execute("UNLOCK TABLES"); };
  const auto unlocked = predicted();
  INFO(described(unlocked));
  CHECK(unlocked.end == End::done);
}

TEST_CASE("A relay log whose transactions the master has purged is kept") {
  auto& cluster = arranged("-00");
  cluster.must("delay-replication", 2, "3600");
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  cluster[0].execute("FLUSH LOCAL BINARY LOGS");
  await_received(cluster, 2);
  const auto purge = [&] {
    cluster[0].execute("PURGE BINARY LOGS TO '" + cluster.probe(0)->self_coordinates.file + "'");
    return cluster[0].query("SHOW BINARY LOGS").rows.size() == 1;
  };
  REQUIRE(support::wait_until(purge, generous_timeout));
  cluster.expect(is_mysql ? End::undone : End::refused, cluster.request("reset-replica", 2), "has purged");
  if (!is_mysql) {
    cluster.expect(End::refused, cluster.request("restart-replica", 2), "--accept-data-loss");
    cluster.expect(End::refused, cluster.request("delay-replication", 2, "0"), "--accept-data-loss");
    cluster.must("relocate", 2, 1U);  // which still has them
  }
  cluster.must("delay-replication", 2, "0");
  cluster.check_data();
}

TEST_CASE("A replica is restarted under writes although its source cannot be read") {
  auto& cluster = arranged("-0");
  const auto* const operation = GENERATE("restart-replica", "delay-replication");
  cluster.options.connect_options = [&, usual = cluster.options.connect_options](const topology::InstanceKey& key) {
    auto options = usual(key);
    if (key == cluster.key(0)) options.credentials.password = "wrong";
    return options;
  };
  cluster.start_writes();
  for (int round = 0; round < 20; ++round) {
    cluster.expect(End::done, cluster.request(operation, 1, operation[0] == 'd' ? "1" : ""));
    cluster[1].execute("STOP REPLICA SQL_THREAD");
    cluster[1].execute(is_mysql ? "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 0" : "STOP REPLICA");
    if (!is_mysql) cluster[1].execute("CHANGE MASTER TO MASTER_DELAY = 0");
    cluster[1].execute("START REPLICA");
  }
  cluster.check_data();
}

TEST_CASE("The binary logs that a former master needs are not purged") {
  auto& cluster = arranged("-0");
  cluster.grant(is_mysql_before(cluster[0].programs(), 8, 0) ? "USAGE" : is_mysql ? "BINLOG_ADMIN" : "BINLOG ADMIN");
  cluster.must("reset-replica", 1);
  cluster.options.fenced = {{cluster.key(1), cluster.key(0)}};
  cluster.must("flush-binary-logs", 0);
  cluster.must("purge-binary-logs", 0, "latest");
  cluster[0].execute("INSERT INTO app.t VALUES (-1)");
  cluster.must("flush-binary-logs", 0);
  cluster.expect(End::refused, cluster.request("purge-binary-logs", 0, "latest"), "--allow needed-logs");
}

TEST_CASE("A candidate that does not accept the replication account is not promoted") {
  const std::string shape = GENERATE("-0", "-00");
  auto& cluster = arranged(shape);
  const auto user = sandbox::replication_account().name;
  const auto lock = [&] {
    OperatedCluster::unlogged(cluster[1], "ALTER USER " + user + " ACCOUNT LOCK");
    return topology::Result<bool>(false);
  };
  cluster.cleanups[&cluster[1]].push_back("ALTER USER " + user + " ACCOUNT UNLOCK");
  cluster.at_hook(topology::HookMoment::pre_graceful_takeover,
                  lock);  // after the checks, so only a real connection shows it
  cluster.expect(End::undone, cluster.request(takeover, 0, 1U), "does not replicate");
  cluster.check_data();
  cluster.expect(End::refused, cluster.request(takeover, 0, 1U), "--allow replication-account");
  CHECK(cluster.shape() == shape);
}

TEST_CASE("A trial login proves nothing when another server answers at the address") {
  auto& cluster = arranged("-0");
  const auto account = sandbox::replication_account();
  const auto try_as = [&](std::size_t expected) {
    auto server = cluster.options.connect_options(cluster.key(0));
    server.expected_identity = topology::identity_of(*cluster.probe(expected));
    return cluster.loop.run(
        topology::operations::try_login(server, {account.name, account.password}, in(generous_timeout)));
  };
  CHECK(try_as(0).login.has_value());
  const auto elsewhere = try_as(1).login;
  REQUIRE_FALSE(elsewhere.has_value());
  CHECK(elsewhere.error().code == topology::Errc::wrong_server);
}

TEST_CASE("A working replication account is not replaced by one that cannot log in") {
  auto& cluster = arranged("-0");
  cluster.options.credentials_query = "SELECT '" + sandbox::replication_account().name + "', 'not yet'";
  auto request = cluster.request("change-master-credentials", 1);
  cluster.expect(End::refused, request, "--allow replication-account");
  cluster.check_data();
  request.allow = {"replication-account"};
  cluster.expect(End::partial, request, "keeps the new account");
}

TEST_CASE("A demoted master gets the channel options of its successor") {
  auto& cluster = arranged("-0");
  const bool has_more = is_mysql && !is_mysql_before(cluster[0].programs(), 8, 0);
  cluster.grant("SELECT");
  stop_replication(cluster[1]);
  cluster[1].execute(
      has_more ? "CHANGE REPLICATION SOURCE TO SOURCE_CONNECT_RETRY = 7, SOURCE_HEARTBEAT_PERIOD = 1.5, "
                 "SOURCE_RETRY_COUNT = 99, "
                 "SOURCE_COMPRESSION_ALGORITHMS = 'zlib', PRIVILEGE_CHECKS_USER = root, REQUIRE_ROW_FORMAT = 1"
               : "CHANGE MASTER TO MASTER_CONNECT_RETRY = 7, MASTER_HEARTBEAT_PERIOD = 1.5");
  cluster.must("start-replica", 1);
  cluster.must(takeover, 0);
  cluster.check_data();
  const auto control = cluster.loop.run(topology::mysql::ServerControl::connect(
      cluster.loop.executor(), cluster.options.connect_options(cluster.key(0)), in(20s)));
  const auto options = cluster.loop.run(control.value()->read_channel_options("", in(20s))).value();
  CHECK(options.connect_retry == 7s);
  CHECK(options.heartbeat_period == 1500ms);
  if (has_more) {
    CHECK(options.retry_count == 99U);
    CHECK(options.compression_algorithms == "zlib");
    CHECK(options.privilege_checks_user == "root@%");
    CHECK(options.requires_row_format);
  }
}

#ifndef TEST_WITH_MYSQL

TEST_CASE("Several commits that wait under AFTER_SYNC are released, and none asynchronously") {
  auto& cluster = arranged("-0");
  cluster[0].execute(
      "SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_master_enabled = 1");
  cluster.cleanups[&cluster[0]].emplace_back("SET GLOBAL rpl_semi_sync_master_wait_point = DEFAULT");
  const auto topology = cluster.snapshot();  // a probe would wait for the binary log
  const auto asynchronous = cluster.probe(0)->semi_sync.master_no_transactions;
  std::vector<std::future<bool>> commits;
  for (const std::string id : {"-1", "-2"}) {
    commits.push_back(in_background(cluster[0], "INSERT INTO app.t VALUES (" + id + ")"));
    await_rows(cluster[1], "SELECT 1 FROM app.t WHERE id = " + id);
  }
  const auto report = cluster.loop.run(topology::operations::run(cluster.request("enable-semi-sync-replica", 1),
                                                                 topology, cluster.options, cluster.ports));
  INFO(described(report));
  CHECK(commits.back().wait_for(10s) == std::future_status::ready);
  cluster[0].execute("SET GLOBAL rpl_semi_sync_master_enabled = 0");
  CHECK(cluster.probe(0)->semi_sync.master_no_transactions == asynchronous);
  CHECK(cluster.probe(1)->channels.front().uses_gtid());
  cluster.check_data();
}

#endif
