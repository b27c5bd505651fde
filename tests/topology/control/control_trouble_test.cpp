// Tests of refused, late and impossible changes to real servers.
#include <boost/asio/cancellation_signal.hpp>
#include <string>
#include <thread>

#include "control_fixture.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;
using sandbox::Topology;
using test::change_to;
using test::Controlled;
using test::in;
using topology::Errc;
using topology::Error;
using topology::Result;
using topology::TransactionSet;
using topology::mysql::Credentials;
using topology::mysql::ServerControl;

namespace {

const auto soon = &Controlled::soon;

// A primary and a replica for the tests that leave both as they were.
Topology& pair() {
  static Topology servers(test::of_flavour(sandbox::star(2)));
  return servers;
}

bool mentions(const Error& error, const std::string& text) {
  return error.message().find(text) != std::string::npos;
}

// Transactions that never come.
TransactionSet distant_transactions() {
  const auto set = test::is_mysql
                       ? TransactionSet::parse(topology::Flavour::mysql, "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5")
                       : TransactionSet::parse(topology::Flavour::mariadb, "0-1-999999999");
  REQUIRE(set);
  return *set;
}

// Every call that changes something, on a replica that ends as it was.
void change_everything(Controlled& replica, const sandbox::Server& source) {
  replica.must(replica->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  replica.must(
      replica->apply(topology::mysql::StartThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  replica.must(replica->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::applier}, soon()));
  replica.must(replica->apply(topology::mysql::StartThreads{"", topology::mysql::ReplicationThreads::applier}, soon()));
  replica.must(replica->apply(topology::mysql::SemiSyncReplica{true}, soon()));
  replica.must(replica->set_semi_sync_source({.enabled = true, .wait_for_replica_count = 1}, soon()));
  replica.must(replica->set_semi_sync_source({}, soon()));
  replica.must(replica->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  replica.must(replica->make_read_only(soon()));
  replica.must(replica->wait_until_applied(replica.state().executed, soon()));
  auto change = change_to(source);
  change.tls = replica.state().channels.at(0).tls;
  replica.must(replica->apply(topology::mysql::StopThreads{""}, soon()));
  replica.must(replica->apply(topology::mysql::ForgetSource{""}, soon()));
  change.credentials = test::credentials_of(sandbox::replication_account());
  replica.must(replica->apply(change, soon()));
}

}  // namespace

TEST_CASE("a missing privilege is named, and an account with exactly the named ones can do everything") {
  const sandbox::Account account{"changer", "changer password"};
  auto& servers = pair();
  servers.master().execute("CREATE USER 'changer'@'%' IDENTIFIED BY 'changer password'");
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  {
    Controlled replica(servers[1], account);
    const auto refused = replica.run(
        replica->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
    REQUIRE_FALSE(refused);
    INFO(refused);
    CHECK(refused.error().code == Errc::access_denied);
    CHECK(mentions(refused.error(), servers[1].endpoint()));
    CHECK(mentions(refused.error(), test::is_mysql && !test::is_mysql_since({8, 0, 0}) ? "needed: GRANT SUPER"
                                                                                       : "needed: GRANT REPLICATION"));
    CHECK(mentions(refused.error(), "TO 'changer'@'%'"));
    CHECK(replica->is_alive());
    const auto grants = replica.run(replica->missing_grants(soon()));
    REQUIRE(grants);
    CHECK_FALSE(grants->empty());
    for (const auto& grant : *grants) {
      servers.master().execute(grant);
    }
  }
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  Controlled replica(servers[1], account);
  const auto client = servers[1].connect(sandbox::application_account());
  const auto grants = replica.run(replica->missing_grants(soon()));
  REQUIRE(grants);
  CHECK(grants->empty());
  change_everything(replica, servers.master());
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
}

TEST_CASE("what is so already stays so") {
  auto& servers = pair();
  Controlled replica(servers[1]);
  Controlled primary(servers[0]);
  for (int time = 0; time < 2; ++time) {
    replica.must(
        replica->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  }
  for (int time = 0; time < 2; ++time) {
    replica.must(
        replica->apply(topology::mysql::StartThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
    replica.must(
        replica->apply(topology::mysql::StartThreads{"", topology::mysql::ReplicationThreads::applier}, soon()));
    replica.must(replica->make_read_only(soon()));
    primary.must(primary->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
    primary.must(primary->apply(topology::mysql::StopThreads{""}, soon()));
    primary.must(primary->apply(topology::mysql::StopThreads{"no such channel"}, soon()));
    primary.must(primary->apply(topology::mysql::ForgetSource{""}, soon()));
    primary.must(primary->apply(topology::mysql::ForgetSource{"no such channel"}, soon()));
    replica.must(replica->apply(change_to(servers[0]), soon()));
  }
  CHECK(support::wait_until([&] { return replica.state().channels.at(0).is_replicating(); }, 10s));
}

TEST_CASE("a change that cannot succeed is refused before replication is stopped") {
  auto& servers = pair();
  Controlled replica(servers[1]);
  Controlled primary(servers[0]);
  topology::mysql::SourceChange nowhere;
  const auto no_source = replica.run(replica->apply(nowhere, soon()));
  REQUIRE_FALSE(no_source);
  CHECK(no_source.error().code == Errc::invalid_argument);
  auto two_lines = change_to(servers[0]);
  two_lines.credentials = Credentials{"repl", "hush\nhush"};
  const auto broken = replica.run(replica->apply(two_lines, soon()));
  REQUIRE_FALSE(broken);
  CHECK(broken.error().code == Errc::invalid_argument);
  CHECK_FALSE(mentions(broken.error(), "hush"));
  CHECK(replica.state().channels.at(0).is_replicating());
  const auto unknown_account = primary.run(primary->apply(change_to(servers[1]), soon()));
  REQUIRE_FALSE(unknown_account);
  CHECK(unknown_account.error().code == Errc::invalid_argument);
  CHECK(primary.state().channels.empty());
}

TEST_CASE("a password is in no error") {
  auto& servers = pair();
  Controlled primary(servers[0]);
  auto change = change_to(servers[1]);
  change.credentials = Credentials{"repl", "hush" + std::string(200, '!')};
  const auto refused = primary.run(primary->apply(change, soon()));
  REQUIRE_FALSE(refused);
  INFO(refused);
  CHECK(mentions(refused.error(), "CHANGE "));
  CHECK(mentions(refused.error(), servers[0].endpoint()));
  CHECK_FALSE(mentions(refused.error(), "hush"));
  primary.must(primary->apply(topology::mysql::ForgetSource{""}, soon()));
}

TEST_CASE("waiting for transactions ends at the deadline, and the session lives on") {
  Controlled replica(pair()[1]);
  const auto start = test::Clock::now();
  const auto waited = replica.run(replica->wait_until_applied(distant_transactions(), in(700ms)));
  REQUIRE_FALSE(waited);
  INFO(waited);
  CHECK(waited.error().code == Errc::timeout);
  CHECK(test::Clock::now() - start < 2s);
  CHECK(replica->is_alive());
  CHECK(replica.state().read_only);
}

TEST_CASE("a server that does not get read-only in time stays writable, and the session lives on") {
  auto& servers = pair();
  test::prepare_for_load(servers[0]);
  auto holder = servers[0].connect(sandbox::root_account());
  holder.execute("LOCK TABLES app.t WRITE");
  Controlled primary(servers[0]);
  const auto refused = primary.run(primary->make_read_only(in(2500ms)));
  REQUIRE_FALSE(refused);
  INFO(refused);
  CHECK(refused.error().code == Errc::timeout);
  CHECK(primary->is_alive());
  CHECK_FALSE(primary.state().read_only);
  holder.execute("UNLOCK TABLES");
}

TEST_CASE("a server that waits for an acknowledgement does not get read-only, and says so in time") {
  auto layout = test::of_flavour(sandbox::star(2));
  layout.semi_sync = sandbox::SemiSync::on;
  Topology servers(layout);
  test::prepare_for_load(servers[0]);
  Controlled primary(servers[0]);
  const auto healthy = primary.state();
  CHECK(healthy.semi_sync.master_enabled);
  CHECK(healthy.semi_sync_waits_without_replicas);
  servers[1].freeze();
  const test::WriteLoad load(servers[0]);  // its first commit waits for ten seconds
  const auto waiting = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync%'";
  REQUIRE(support::wait_until([&] { return servers[0].query(waiting).scalar() == "1"; }, 10s));
  const auto refused = primary.run(primary->make_read_only(in(2500ms)));
  INFO(refused);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == Errc::timeout);
  CHECK(primary->is_alive());
  CHECK_FALSE(primary.state().read_only);
  // Fencing ends the clients' sessions and semi-sync first.
  primary.must(primary->set_semi_sync_source({}, soon()));
  primary.must(primary->make_read_only(soon()));
  servers[1].thaw();
}

TEST_CASE("limits that the server sets for everybody do not end changes") {
  auto& servers = pair();
  const std::string limits = test::is_mysql ? "SET GLOBAL max_execution_time = 100, GLOBAL wait_timeout = 1"
                                            : "SET GLOBAL max_statement_time = 0.1, GLOBAL wait_timeout = 1";
  const std::string defaults = test::is_mysql ? "SET GLOBAL max_execution_time = 0, GLOBAL wait_timeout = 28800"
                                              : "SET GLOBAL max_statement_time = 0, GLOBAL wait_timeout = 28800";
  servers[1].execute(limits);
  Controlled replica(servers[1]);
  const auto waited = replica.run(replica->wait_until_applied(distant_transactions(), in(1500ms)));
  servers[1].execute(defaults);
  REQUIRE_FALSE(waited);
  CHECK(mentions(waited.error(), "not applied within"));
  CHECK(replica->is_alive());
}

TEST_CASE("a successor ends its predecessor's session") {
  Controlled predecessor(pair()[1]);
  Controlled successor(pair()[1]);
  successor.must(successor->end_session(predecessor->connection_id(), soon()));
  const auto too_late = predecessor.run(
      predecessor->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  REQUIRE_FALSE(too_late);
  CHECK(too_late.error().code == Errc::connection_lost);
  CHECK(successor.state().read_only);
  successor.must(successor->end_session(predecessor->connection_id(), soon()));
}

TEST_CASE("clients' sessions end before read-only; replicas and the own account stay") {
  auto& servers = pair();
  test::prepare_for_load(servers[0]);
  Controlled primary(servers[0]);
  Controlled other(servers[0]);
  test::WriteLoad load(servers[0]);
  REQUIRE(support::wait_until([&] { return load.acknowledged() > 10; }, 10s));
  const auto ended = primary.run(primary->end_client_sessions(soon()));
  INFO(ended);
  REQUIRE(ended);
  CHECK(*ended == 1);
  load.wait_until_refused();
  other.must(other->make_read_only(soon()));
  other.must(other->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  CHECK(sandbox::replication_runs(servers[1]));
  // KILL only marks a session, which leaves the list a moment later.
  const auto clients = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'app'";
  REQUIRE(support::wait_until([&] { return servers[0].query(clients).scalar() == "0"; }, 10s));
  const auto none = primary.run(primary->end_client_sessions(soon()));
  REQUIRE(none);
  CHECK(*none == 0);
}

TEST_CASE("a server that dies while it works ends the session, and the next call says so at once") {
  Topology servers(test::of_flavour(sandbox::star(1)));
  Controlled control(servers[0]);
  const auto id = control->connection_id();
  std::thread killer([&] {
    const auto waiting =
        "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT%WAIT%' AND ID = " +
        std::to_string(id);
    static_cast<void>(support::wait_until([&] { return servers[0].query(waiting).scalar() == "1"; }, 10s));
    servers[0].kill();
  });
  const auto lost = control.run(control->wait_until_applied(distant_transactions(), soon()));
  killer.join();
  REQUIRE_FALSE(lost);
  INFO(lost);
  CHECK(lost.error().code == Errc::connection_lost);
  CHECK(topology::is_outcome_unknown(lost.error()));
  CHECK_FALSE(control->is_alive());
  CHECK(control->connection_id() == id);
  const auto start = test::Clock::now();
  const auto again =
      control.run(control->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  REQUIRE_FALSE(again);
  CHECK(again.error().code == Errc::connection_lost);
  CHECK(test::Clock::now() - start < 1s);

  test::EventLoop loop;
  const auto dead = loop.run(ServerControl::connect(loop.executor(), test::control_options(servers[0]), soon()));
  REQUIRE_FALSE(dead);
  CHECK(dead.error().code == Errc::connection_failed);
  CHECK(mentions(dead.error(), servers[0].endpoint()));
}

TEST_CASE("a frozen server costs no more than the deadline, and a caller may give up earlier") {
  Topology servers(test::of_flavour(sandbox::star(1)));
  Controlled late(servers[0]);
  Controlled cancelled(servers[0]);
  servers[0].freeze();
  const auto start = test::Clock::now();
  const auto result =
      late.run(late->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, in(500ms)));
  CHECK(test::Clock::now() - start < 2s);
  REQUIRE_FALSE(result);
  INFO(result);
  CHECK(result.error().code == Errc::timeout);
  CHECK(topology::is_outcome_unknown(result.error()));
  CHECK_FALSE(late->is_alive());
  CHECK(mentions(result.error(), "SET GLOBAL read_only = 0"));

  boost::asio::cancellation_signal signal;
  const auto given_up = cancelled.run_cancelled(
      cancelled->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()), signal, 200ms);
  REQUIRE_FALSE(given_up);
  CHECK(given_up.error().code == Errc::canceled);
  CHECK_FALSE(cancelled->is_alive());
  servers[0].thaw();
}

TEST_CASE("a semi-synchronous receiver leaves a frozen primary within seconds, and its settings stay") {
  auto layout = test::of_flavour(sandbox::star(2));
  layout.semi_sync = sandbox::SemiSync::on;
  Topology servers(layout);
  Controlled replica(servers[1]);
  CHECK(replica.state().semi_sync.replica_enabled);
  servers[0].freeze();
  const auto start = test::Clock::now();
  replica.must(replica->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  const auto time = test::Clock::now() - start;
  servers[0].thaw();
  CHECK(time < 1900ms);
  if (!test::is_mysql) {
    CHECK(servers[1].query("SELECT @@GLOBAL.rpl_semi_sync_slave_kill_conn_timeout").scalar() == "5");
  }
}
