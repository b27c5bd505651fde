// Real masters that live and look dead from here.
#include <iostream>
#include <list>

#include "cut_proxy.hpp"
#include "detection_fixture.hpp"
#include "sandbox/replication.hpp"

using namespace test;

namespace {

// Ends every connection of the account; the server goes on.
void end_connections(sandbox::Server& server, const sandbox::Account& account) {
  const auto connections =
      server.query("SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '" + account.name + "'");
  for (const auto& row : connections.rows) {
    server.execute("KILL " + row.front().value());
  }
}

void let_time_pass(Detection& detection, std::chrono::milliseconds time) {
  detection.loop.context().run_for(time);
}

}  // namespace

TEST_CASE("A master without free connections is alive") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  auto& master = servers.master();
  Detection detection;
  detection.watch(first_of(servers));
  std::list<sandbox::SqlConnection> others;
  master.execute("SET GLOBAL max_connections = 10");
  end_connections(master, sandbox::topology_account());
  // The detector is back at once, so places are taken until it is turned away.
  while (detection.undecided.empty()) {
    try {
      others.push_back(master.connect(sandbox::application_account()));
    } catch (const sandbox::SqlError& error) {
      REQUIRE(error.number() == 1040);
      end_connections(master, sandbox::topology_account());
    }
    let_time_pass(detection, 20ms);
  }
  std::cout << detection.undecided.back().judgement.reason << '\n';
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::cannot_judge);
  CHECK(detection.undecided.back().evidence.attempts.back().error_number == 1040);
  let_time_pass(detection, 2s);
  others.clear();
  CHECK(detection.wait([&] { return !detection.alive.empty(); }));
  CHECK(detection.dead.empty());
}

TEST_CASE("The first ping after semi-sync is enabled has its status") {
  auto layout = of_flavour(sandbox::star(1));
  layout.semi_sync = sandbox::SemiSync::on;
  sandbox::Topology servers(layout);
  auto& master = servers.master();
  const auto variable =
      master.query("SHOW GLOBAL VARIABLES WHERE Variable_name REGEXP '^rpl_semi_sync_(master|source)_enabled'")
          .text("Variable_name");
  master.execute("SET GLOBAL " + variable + " = 0");
  Detection detection;
  detection.watch(first_of(servers));
  master.execute("SET GLOBAL " + variable + " = 1");
  const auto seen = [&] { return detection.detector.last_seen(key_of(master)).value().semi_sync; };
  REQUIRE(detection.wait([&] { return seen().master_enabled; }));
  CHECK(seen().master_status);
}

TEST_CASE("A master that has locked the account is alive") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  auto& master = servers.master();
  const auto account = sandbox::topology_account();
  Detection detection;
  detection.watch(first_of(servers));
  master.execute("SET sql_log_bin = 0");
  master.execute("ALTER USER '" + account.name + "'@'%' ACCOUNT LOCK");
  end_connections(master, account);
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  std::cout << detection.undecided.back().judgement.reason << '\n';
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::cannot_judge);
  CHECK(detection.undecided.back().evidence.attempts.back().error_number != 0);
  CHECK(detection.detector.sees(key_of(master)) == topology::VoterView::Word::master_answers);
  let_time_pass(detection, 2s);
  master.execute("ALTER USER '" + account.name + "'@'%' ACCOUNT UNLOCK");
  CHECK(detection.wait([&] { return !detection.alive.empty(); }));
  CHECK(detection.dead.empty());
  CHECK(detection.undecided.size() == 1);
}

TEST_CASE("A lost connection to a master that answers is no event") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  Detection detection;
  detection.watch(first_of(servers));
  for (int i = 0; i < 5; ++i) {
    end_connections(servers.master(), sandbox::topology_account());
    let_time_pass(detection, 300ms);
  }
  CHECK(detection.detector.sees(key_of(servers.master())) == topology::VoterView::Word::master_answers);
  CHECK(detection.dead.empty());
  CHECK(detection.undecided.empty());
  CHECK(detection.alive.empty());
}

TEST_CASE("A master that restarts within the cluster's patience is alive, and its replicas connect again at once") {
  auto layout = of_flavour(sandbox::star(3));
  layout.timers = sandbox::server_default_timers;  // a replica would try again after 60 s
  sandbox::Topology servers(layout);
  Detection detection(sandbox::root_account());
  auto master = first_of(servers);
  master.patience = 60s;
  detection.watch(master);
  servers.master().kill();
  let_time_pass(detection, 300ms);
  servers.master().start();
  REQUIRE(
      detection.wait([&] { return detection.detector.sees(master.key) == topology::VoterView::Word::master_answers; }));
  CHECK(detection.wait([&] { return sandbox::replication_runs(servers[1]) && sandbox::replication_runs(servers[2]); }));
  CHECK(detection.dead.empty());
}

TEST_CASE("A replica whose applier was stopped during its master's restart connects when the applier is started") {
  auto layout = of_flavour(sandbox::star(3));
  layout.timers = sandbox::server_default_timers;
  sandbox::Topology servers(layout);
  const std::string replica = layout.flavour == sandbox::Flavour::mysql ? "REPLICA" : "SLAVE";
  Detection detection(sandbox::root_account());
  auto master = first_of(servers);
  master.patience = 60s;
  servers[1].execute("STOP " + replica + " SQL_THREAD");
  detection.watch(master);
  servers.master().kill();
  let_time_pass(detection, 300ms);
  servers.master().start();
  REQUIRE(detection.wait([&] { return sandbox::replication_runs(servers[2]); }));
  servers[1].execute("START " + replica + " SQL_THREAD");
  CHECK(detection.wait([&] { return sandbox::replication_runs(servers[1]); }, 10s));
}

TEST_CASE("A dead master is back, nobody has recovered from it, and its replicas connect when they are told to") {
  auto layout = of_flavour(sandbox::star(2));
  layout.timers = sandbox::server_default_timers;  // they would wait for a minute
  sandbox::Topology servers(layout);
  Detection detection(sandbox::root_account());
  const auto master = first_of(servers);
  detection.watch(master);
  servers.master().kill();
  REQUIRE(detection.wait([&] { return !detection.dead.empty(); }));
  servers.master().start();
  REQUIRE(detection.wait([&] { return !detection.alive.empty(); }));
  detection.detector.reconnect_replicas(master.key);
  CHECK(detection.wait([&] { return sandbox::replication_runs(servers[1]); }, 10s));
}

TEST_CASE("A master that only this node has lost is alive") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  const auto& account = GENERATE(sandbox::root_account(), sandbox::topology_account());
  Detection detection(account);
  CutProxy proxy(detection.loop.context(), servers.master().port());
  auto master = first_of(servers);
  master.key = proxy.key();
  detection.watch(master);
  proxy.cut();
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  std::cout << "as " << account.name << ": " << detection.undecided.back().judgement.reason << '\n';
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::only_for_us);
  let_time_pass(detection, 2s);
  CHECK(detection.dead.empty());
  CHECK(sandbox::replication_runs(servers[1]));
  CHECK(sandbox::replication_runs(servers[2]));
  const auto fresh = detection.loop.run(detection.detector.investigate(master.key, in(10s)));
  CHECK(fresh.verdict == FailureVerdict::only_for_us);

  // It is still watched: now it dies for everybody.
  servers.master().kill();
  CHECK(detection.wait([&] { return !detection.dead.empty(); }));
}

TEST_CASE("A master is not called dead when no replica can be reached") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Detection detection;
  detection.watch(first_of(servers));
  for (auto& server : servers.servers()) {
    server.kill();
  }
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  std::cout << detection.undecided.back().judgement.reason << '\n';
  CHECK(detection.undecided.back().judgement.verdict == FailureVerdict::cannot_judge);
  let_time_pass(detection, 2s);
  CHECK(detection.dead.empty());
}

TEST_CASE("An idle master whose logins are slow is alive, and keeps its replicas' connections") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Detection detection(sandbox::recovery_account());
  CutProxy proxy(detection.loop.context(), servers.master().port());
  auto master = first_of(servers);
  master.key = proxy.key();
  for (const std::size_t replica : {1U, 2U}) {
    change_source_option(servers[replica], "PORT=" + std::to_string(master.key.port));
  }
  const auto dump_threads = [&] {
    return servers.master()
        .query("SELECT ID FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%' ORDER BY ID")
        .rows;
  };
  REQUIRE(
      detection.wait([&] { return sandbox::replication_runs(servers[1]) && sandbox::replication_runs(servers[2]); }));
  detection.watch(master);
  const auto threads_before = dump_threads();

  proxy.delay_logins(700ms);
  end_connections(servers.master(), sandbox::recovery_account());
  const auto ended_at = std::chrono::system_clock::now();
  REQUIRE(detection.wait([&] { return detection.detector.last_seen(master.key).value().at > ended_at; }));

  // Longer than connect_timeout: only the greeting gets through.
  proxy.delay_logins(3s);
  end_connections(servers.master(), sandbox::recovery_account());
  REQUIRE(detection.wait([&] { return !detection.undecided.empty(); }));
  CHECK(detection.undecided.back().evidence.attempts.back().contact == topology::Contact::greeted);
  CHECK(detection.dead.empty());
  CHECK(dump_threads() == threads_before);
}
