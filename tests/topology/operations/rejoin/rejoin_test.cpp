// Real masters that were killed and replaced, and come back.
#include "topology/recovery/rejoin.hpp"

#include <string>
#include <thread>

#include "backlog.hpp"
#include "control_fixture.hpp"
#include "topology/operations/run.hpp"
#include "wait_until.hpp"

namespace test {
namespace {

using namespace std::chrono_literals;
namespace operations = topology::operations;
using operations::End;
using topology::recovery::RejoinOptions;

enum class Mode { dry_run, run };

const auto soon = &Controlled::soon;

std::string credentials_query() {
  const auto account = sandbox::replication_account();
  return "SELECT '" + account.name + "', '" + account.password + "'";
}

RejoinOptions by_recovery_account() {
  RejoinOptions options;
  options.connect_options = [](const topology::InstanceKey& key) {
    topology::mysql::ConnectOptions connect;
    connect.server = key;
    connect.credentials = credentials_of(sandbox::recovery_account());
    connect.tls.mode = topology::mysql::TlsMode::off;
    return connect;
  };
  return options;
}

operations::Report perform(const operations::Request& request, Mode mode = Mode::run, std::string query = "") {
  operations::Options options;
  static_cast<RejoinOptions&>(options) = by_recovery_account();
  options.credentials_query = std::move(query);
  const auto unknown = std::make_shared<const topology::Topology>();
  return EventLoop().run(mode == Mode::dry_run ? operations::dry_run(request, unknown, options)
                                               : operations::run(request, unknown, options, {}));
}

// A master that never was a replica, and two replicas.
class Cluster {
 public:
  explicit Cluster(sandbox::SemiSync semi_sync = sandbox::SemiSync::off) : servers_(layout(semi_sync)) {
    prepare_for_load(servers_[0]);
    write(servers_[0]);
    REQUIRE(servers_.wait_caught_up(servers_[0], 20s));
    siblings = {key_of(servers_[2])};
  }

  [[nodiscard]] sandbox::Server& old_master() { return servers_[0]; }
  [[nodiscard]] sandbox::Server& new_master() { return servers_[1]; }
  [[nodiscard]] sandbox::Server& sibling() { return servers_[2]; }

  static void write(sandbox::Server& server) { server.execute("INSERT INTO app.t (text) VALUES ('one more')"); }

  // As a recovery does it.
  void replace_master() {
    old_master().kill();
    Controlled successor(new_master());
    Controlled follower(sibling());
    successor.must(successor->apply(topology::mysql::StopThreads{""}, soon()));
    successor.must(successor->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
    successor.must(successor->apply(topology::mysql::ForgetSource{""}, soon()));
    follower.must(follower->apply(change_to(new_master()), soon()));
    write(new_master());
    old_master().start();
  }

  operations::Report rejoin(Mode mode, std::string query = "") {
    operations::Request request("rejoin", key_of(old_master()), key_of(new_master()));
    request.siblings = siblings;
    return perform(request, mode, std::move(query));
  }

  // "0" or "1", and whether it has a source.
  std::string role_of_old_master() {
    return old_master().query("SELECT @@GLOBAL.read_only").scalar() +
           (replication_status(old_master()).empty() ? " master" : " replica");
  }

  std::vector<topology::InstanceKey> siblings;

 private:
  static sandbox::Layout layout(sandbox::SemiSync semi_sync) {
    auto layout = of_flavour(sandbox::star(3));
    layout.semi_sync = semi_sync;
    // A killed server has all that it committed only if it flushes each commit.
    layout.settings = {"loose-gtid-strict-mode=ON", "innodb-flush-log-at-trx-commit=1"};
    return layout;
  }

  sandbox::Topology servers_;
};

}  // namespace

TEST_CASE("an old master is not rebuilt from a donor that lacks its last transactions") {
  Cluster cluster;
  cluster.sibling().execute("STOP REPLICA");
  cluster.sibling().execute(is_mysql ? "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600"
                                     : "CHANGE MASTER TO MASTER_DELAY = 3600");
  Cluster::write(cluster.old_master());
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(cluster.new_master(), cluster.old_master()); }, 20s));
  cluster.replace_master();
  cluster.old_master().execute("SET GLOBAL read_only = 1");

  topology::operations::Request request("rebuild", key_of(cluster.old_master()), key_of(cluster.new_master()));
  request.donor = key_of(cluster.sibling());
  topology::operations::Options options;
  static_cast<RejoinOptions&>(options) = by_recovery_account();
  options.credentials_query = credentials_query();
  options.rebuilds_by_hook = true;
  EventLoop loop;
  const auto report =
      loop.run(topology::operations::dry_run(request, std::make_shared<const topology::Topology>(), options));
  CHECK_THAT(report.message, Catch::Matchers::Contains("they have its own server_id"));
}

#ifdef TEST_WITH_MYSQL
TEST_CASE("a copy is not attached while it would skip transactions that have its server_id") {
  Cluster cluster;
  auto& copy = cluster.sibling();  // like a restored old master: older data, its server_id, and another server_uuid
  Controlled control(copy);
  control.must(control->apply(topology::mysql::ForgetSource{""}, soon()));
  Cluster::write(cluster.old_master());
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(cluster.new_master(), cluster.old_master()); }, 20s));
  copy.execute("SET GLOBAL server_id = " + cluster.old_master().query("SELECT @@server_id").scalar());
  cluster.old_master().kill();
  Controlled successor(cluster.new_master());
  successor.must(successor->apply(topology::mysql::ForgetSource{""}, soon()));
  successor.must(successor->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  cluster.new_master().execute("FLUSH BINARY LOGS");
  Cluster::write(cluster.new_master());

  const operations::Request request("rejoin", key_of(copy), key_of(cluster.new_master()));
  const auto refused = perform(request, Mode::run, credentials_query());
  REQUIRE(refused.end != End::done);
  CHECK_THAT(refused.error.context, Catch::Matchers::Contains("they have its own server_id"));
  copy.execute("SET GLOBAL server_id = 4711");
  REQUIRE(perform(request, Mode::run, credentials_query()).end == End::done);
  CHECK(support::wait_until([&] { return rows_of(copy) == rows_of(cluster.new_master()); }, 20s));
}
#endif

TEST_CASE("a killed master whose transactions all arrived becomes a replica like its siblings") {
  Cluster cluster(sandbox::SemiSync::on);
  cluster.replace_master();
  const std::string role = is_mysql ? "rpl_semi_sync_replica_enabled" : "rpl_semi_sync_slave_enabled";
  cluster.old_master().execute("SET GLOBAL " + role + " = 0");

  const auto plan = cluster.rejoin(Mode::dry_run, credentials_query());
  INFO(plan.message);
  REQUIRE(plan.end == End::done);
  CHECK(cluster.role_of_old_master() == "0 master");

  const auto report = cluster.rejoin(Mode::run, credentials_query());
  INFO(report.message);
  REQUIRE(report.end == End::done);
  CHECK(cluster.role_of_old_master() == "1 replica");
  CHECK(cluster.old_master().query("SELECT @@GLOBAL." + role).scalar() == "1");
  const std::string source_role = is_mysql ? "rpl_semi_sync_source_enabled" : "rpl_semi_sync_master_enabled";
  CHECK(cluster.old_master().query("SELECT @@GLOBAL." + source_role).scalar() == "0");
  Cluster::write(cluster.new_master());
  CHECK(support::wait_until(
      [&] {
        return replication_runs(cluster.old_master()) && rows_of(cluster.old_master()) == rows_of(cluster.new_master());
      },
      20s));
  const auto again = cluster.rejoin(Mode::run);
  REQUIRE(again.end == End::done);
  CHECK(again.message.find("already") != std::string::npos);
}

TEST_CASE("an old master that replicates from a sibling rejoins under load, and applies nothing twice") {
  Cluster cluster;
  cluster.replace_master();
  REQUIRE(cluster.rejoin(Mode::run, credentials_query()).end == End::done);
  const auto has_all = [&](sandbox::Server& replica) { return rows_of(replica) == rows_of(cluster.new_master()); };
  Controlled old_master(cluster.old_master());
  for (int turn = 0; turn < 5; ++turn) {
    REQUIRE(support::wait_until([&] { return has_all(cluster.sibling()); }, 20s));
    old_master.must(old_master->apply(change_to(cluster.sibling()), soon()));
    REQUIRE(support::wait_until([&] { return replication_runs(cluster.old_master()); }, 20s));
    {
      auto session = cluster.new_master().connect(sandbox::root_account());
      const std::jthread client([&](const std::stop_token& stop) {
        while (!stop.stop_requested()) session.execute("INSERT INTO app.t (text) VALUES ('load')");
      });
      const auto report = cluster.rejoin(Mode::run, credentials_query());
      INFO(report.message);
      REQUIRE(report.end == End::done);
    }
    Cluster::write(cluster.new_master());
    REQUIRE(support::wait_until([&] { return has_all(cluster.old_master()); }, 20s));
  }
}

TEST_CASE("a killed master with transactions of its own is left as it is, and they are named") {
  Cluster cluster;
  const auto too_early = cluster.rejoin(Mode::run, credentials_query());
  REQUIRE(too_early.end != End::done);
  CHECK(too_early.error.context.find("which is its master") != std::string::npos);

  for (auto* replica : {&cluster.new_master(), &cluster.sibling()}) {
    replica->execute(is_mysql ? "STOP REPLICA IO_THREAD" : "STOP SLAVE IO_THREAD");
  }
  Cluster::write(cluster.old_master());
  Cluster::write(cluster.old_master());
  cluster.replace_master();
  for (const auto mode : {Mode::dry_run, Mode::run}) {
    const auto report = cluster.rejoin(mode, credentials_query());
    INFO(report.message);
    CHECK(report.end == End::refused);
    CHECK(report.extra_transactions == 2);
    REQUIRE(report.lines.size() == 1);
    CHECK(report.error.context.find("2 transactions that " + cluster.new_master().endpoint() +
                                    " lacks: " + report.lines.front()) != std::string::npos);
    CHECK(cluster.role_of_old_master() == "0 master");
  }
}

TEST_CASE("a master without an account for replication gets its siblings', or the error says how to give it one") {
  Cluster cluster;
  cluster.replace_master();
  if (!is_mysql) {
    const auto wrong_query = cluster.rejoin(Mode::run, "SELECT 'repl',, 'secret'");
    REQUIRE(wrong_query.end != End::done);
    CHECK(wrong_query.error.context.find("ReplicationCredentialsQuery fails with error 1064") != std::string::npos);
    CHECK(wrong_query.error.context.find("secret") == std::string::npos);
  }
  const auto siblings = std::exchange(cluster.siblings, {});
  const auto missing = cluster.rejoin(Mode::run);
  REQUIRE(missing.end != End::done);
  const auto text = missing.error.context;
  CAPTURE(text);
  const auto statement = text.find("CHANGE ");
  REQUIRE(statement != std::string::npos);
  CHECK(text.find("Set ReplicationUser and ReplicationPassword or ReplicationCredentialsQuery") != std::string::npos);
  CHECK(cluster.role_of_old_master() == "0 master");

  if (is_mysql) {
    cluster.siblings = siblings;
  } else {
    auto by_hand = text.substr(statement);
    const auto account = sandbox::replication_account();
    for (const auto& value : {account.name, account.password}) {
      const std::string blank = "'…'";
      by_hand.replace(by_hand.find(blank), blank.size(), "'" + value + "'");
    }
    cluster.old_master().execute(by_hand);
  }
  const auto report = cluster.rejoin(Mode::run);
  INFO(report.message);
  REQUIRE(report.end == End::done);
  CHECK(support::wait_until([&] { return rows_of(cluster.old_master()) == rows_of(cluster.new_master()); }, 20s));
}

#ifndef TEST_WITH_MYSQL
TEST_CASE("a MariaDB server is attached without a position only if it is known to be empty") {
  sandbox::Topology servers(sandbox::star(1));
  prepare_for_load(servers[0]);
  Cluster::write(servers[0]);
  sandbox::Server empty(servers[0].programs(), servers.directory(), {.server_id = 4711, .settings = {"read-only"}});
  empty.start();
  topology::operations::Options options;
  static_cast<RejoinOptions&>(options) = by_recovery_account();
  options.credentials_query = credentials_query();
  const auto request = topology::operations::attach_replica(key_of(empty), key_of(servers[0]));
  const auto attach = [&] {
    return EventLoop().run(
        topology::operations::run(request, std::make_shared<const topology::Topology>(), options, {}));
  };
  empty.execute("SET sql_log_bin = 0");
  empty.execute("CREATE DATABASE hidden");
  empty.execute("CREATE TABLE hidden.t (id INT) ENGINE = Aria");
  REQUIRE_THAT(attach().message, Catch::Matchers::Contains("is not known"));
  empty.execute("GRANT SHOW VIEW ON *.* TO " + sandbox::recovery_account().name);
  REQUIRE_THAT(attach().message, Catch::Matchers::Contains("is not known"));
  empty.execute("DROP DATABASE hidden");
  const auto report = attach();
  INFO(report.message);
  REQUIRE(report.end == topology::operations::End::done);
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(empty, servers[0]); }, 20s));
  CHECK(rows_of(empty) == 1);
}
#endif

#ifdef TEST_WITH_MYSQL  // which has a certificate by default since 8.0
TEST_CASE("without a sibling an old master gets the TLS settings that its successor had") {
  if (!is_mysql_since({8, 0, 19})) {
    return;
  }
  Cluster cluster;
  cluster.replace_master();
  operations::Request request("rejoin", key_of(cluster.old_master()), key_of(cluster.new_master()));
  request.tls.emplace().allowed = true;
  const auto report = perform(request, Mode::run, credentials_query());
  INFO(report.message);
  REQUIRE(report.end == End::done);
  Controlled old_master(cluster.old_master());
  CHECK(old_master.state().channels.at(0).tls.allowed);
}
#endif

TEST_CASE("a lost replica follows the new master, unless its relay logs have what that one lacks") {
  Cluster cluster;
  Controlled successor(cluster.new_master());
  Controlled lost(cluster.sibling());
  const auto repoint = [&] {
    auto request = operations::relocate(key_of(cluster.sibling()), key_of(cluster.new_master()));
    request.is_lost_replica = true;
    return perform(request);
  };
  CHECK(repoint().end != End::done);  // it is no master yet
  successor.must(successor->apply(topology::mysql::ForgetSource{""}, soon()));
  successor.must(successor->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  Cluster::write(cluster.new_master());
  Cluster::write(cluster.new_master());
  SECTION("it has nothing of its own") {
    cluster.old_master().kill();
    REQUIRE(repoint().end == End::done);
    CHECK(support::wait_until([&] { return rows_of(cluster.sibling()) == rows_of(cluster.new_master()); }, 20s));
  }
#ifndef TEST_WITH_MYSQL
  SECTION("an operator has set it up by file and position, and its gtid_slave_pos is outdated") {
    const auto applied = lost.state().executed.to_string();
    cluster.sibling().execute("STOP SLAVE");
    cluster.sibling().execute("CHANGE MASTER TO MASTER_USE_GTID = no");
    cluster.sibling().execute("RESET MASTER");
    cluster.sibling().execute("SET GLOBAL gtid_slave_pos = '" + applied.substr(0, applied.rfind('-')) + "-1'");
    cluster.sibling().execute("START SLAVE SQL_THREAD");
    const auto moved = repoint();
    REQUIRE(moved.end != End::done);
    CHECK_THAT(moved.error.message(), Catch::Contains("does not replicate by GTID"));
  }
#endif
  SECTION("the new master rejects its account") {
    cluster.old_master().kill();
    cluster.new_master().execute("ALTER USER '" + sandbox::replication_account().name + "' IDENTIFIED BY 'another'");
    const auto moved = repoint();
    REQUIRE(moved.end != End::done);
    CHECK_THAT(moved.error.message(), Catch::Contains("does not replicate"));
  }
  SECTION("it has received a write that it has not applied") {
    auto blocker = cluster.sibling().connect(sandbox::root_account());
    blocker.execute("LOCK TABLES app.t READ");
    Cluster::write(cluster.old_master());
    await_received(cluster.sibling(), cluster.old_master());
    const auto moved = repoint();
    REQUIRE(moved.end != End::done);
    CHECK_THAT(moved.error.message(), Catch::Matchers::Contains("has 1 transaction that"));
    CHECK(lost.state().channels.at(0).source == key_of(cluster.old_master()));
    CHECK(replication_runs(cluster.sibling()));
  }
}

#ifdef TEST_WITH_MYSQL
TEST_CASE("an old master replicates with the TLS 1.3 cipher suites of its siblings") {
  if (!is_mysql_since({8, 0, 19})) {
    return;
  }
  Cluster cluster;
  cluster.sibling().execute("STOP REPLICA");
  cluster.sibling().execute(
      "CHANGE REPLICATION SOURCE TO SOURCE_SSL = 1, SOURCE_TLS_CIPHERSUITES = 'TLS_AES_256_GCM_SHA384'");
  cluster.replace_master();
  const std::string table = "performance_schema.replication_connection_configuration";
  REQUIRE(cluster.rejoin(Mode::run, credentials_query()).end == End::done);
  CHECK(cluster.old_master().query("SELECT TLS_CIPHERSUITES FROM " + table).scalar() == "TLS_AES_256_GCM_SHA384");
}

TEST_CASE("an old master uses its own certificate where its sibling uses its own") {
  if (!is_mysql_since({8, 0, 16})) {
    return;  // the variables are read-only
  }
  Cluster cluster;
  cluster.replace_master();
  const auto directory_of = [](sandbox::Server& server) { return server.query("SELECT @@datadir").scalar(); };
  for (auto* server : {&cluster.old_master(), &cluster.sibling()}) {
    server->execute(
        "SET GLOBAL ssl_cert = CONCAT(@@datadir, 'server-cert.pem'), GLOBAL ssl_key = CONCAT(@@datadir, "
        "'server-key.pem')");
  }
  const auto siblings = directory_of(cluster.sibling());
  cluster.sibling().execute("STOP REPLICA");
  cluster.sibling().execute("CHANGE REPLICATION SOURCE TO SOURCE_SSL = 1, SOURCE_SSL_CA = '" + siblings +
                            "ca.pem', SOURCE_SSL_CERT = '" + siblings + "server-cert.pem', SOURCE_SSL_KEY = '" +
                            siblings + "server-key.pem'");
  const auto report = cluster.rejoin(Mode::run, credentials_query());
  REQUIRE(report.end == End::done);
  const auto tls = Controlled(cluster.old_master()).state().channels.at(0).tls;
  CHECK(tls.certificate == directory_of(cluster.old_master()) + "server-cert.pem");
  CHECK(tls.key == directory_of(cluster.old_master()) + "server-key.pem");
  CHECK(tls.ca_file == siblings + "ca.pem");
}
#endif

}  // namespace test
