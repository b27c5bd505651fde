// Real servers that answer too late, or come back to life, while their master is being replaced.
#include <chrono>
#include <string>
#include <thread>

#include "../../detection/cut_proxy.hpp"
#include "backlog.hpp"
#include "eventful_recovery.hpp"

using namespace std::chrono_literals;

namespace test {
namespace {

using topology::recovery::RecoveryEnd;

bool receives(sandbox::Server& replica) {
  const auto state = replication_status(replica).text(is_mysql ? "Replica_IO_Running" : "Slave_IO_Running");
  return state != "No";
}

// Nobody but the sandbox is there: what was asked of the server before has been done.
bool is_left_alone(sandbox::Server& server) {
  return server.query("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'root'").scalar() == "1";
}

}  // namespace

TEST_CASE("A replica that was told to stop and answered too late receives again after a false alarm") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  const auto before = transactions_of_all(servers);
  Recovery recovery;
  const auto failure = recovery.failure(servers);
  servers.master().kill();
  recovery.witness.judgement = {topology::FailureVerdict::alive, "it answers"};
  auto options = recovery_options();
  options.statement_timeout = 1s;
  const auto report =
      recover_with(recovery, failure, std::move(options),
                   {.before_freeze = [&] { servers[2].freeze(); }, .after_freeze = [&] { servers[2].thaw(); }});
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::master_is_alive);
  CHECK(support::wait_until([&] { return is_left_alone(servers[1]) && is_left_alone(servers[2]); }, 10s));
  CHECK(transactions_of_all(servers) == before);

  // Nothing of it is in the way of the next attempt, where it only answers after all others.
  recovery.witness.judgement.verdict = topology::FailureVerdict::dead;
  std::jthread late;
  const auto next = recover_with(recovery, failure, recovery_options(), {.before_freeze = [&] {
                                   servers[2].freeze();
                                   late = std::jthread([&] {
                                     static_cast<void>(support::wait_until([&] { return !receives(servers[1]); }, 4s));
                                     servers[2].thaw();
                                   });
                                 }});
  late.join();
  INFO(timeline(next));
  REQUIRE(next.end == RecoveryEnd::recovered);
  CHECK(next.lost.empty());
  auto& follower = servers[next.successor == key_of(servers[1]) ? 2 : 1];
  CHECK(support::wait_until([&] { return sandbox::replication_runs(follower); }, 10s));
}

TEST_CASE("A replica that freezes during a recovery is given up long before its statement would be") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  Recovery recovery;
  const auto failure = recovery.failure(servers);
  servers.master().kill();
  auto options = recovery_options();
  options.statement_timeout = 60s;
  const auto begun = Clock::now();
  const auto report =
      recover_with(recovery, failure, std::move(options), {.before_freeze = [&] { servers[2].freeze(); }});
  INFO(timeline(report));
  CHECK(Clock::now() - begun < 15s);
  CHECK(report.successor == key_of(servers[1]));
  CHECK(report.lost == std::vector{key_of(servers[2])});
}

TEST_CASE("A replica on another continent is promoted") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  servers.master().execute("CREATE DATABASE early");
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  Recovery recovery;
  auto failure = recovery.failure(servers);
  CutProxy proxy(recovery.loop.context(), key_of(servers[1]).port);
  proxy.delay_requests(130ms);
  auto distant = *failure.replicas.front().instance;
  distant.key = proxy.key();
  failure.replicas.front().instance = std::make_shared<const topology::Instance>(distant);
  servers.master().kill();
  const auto report = recovery.recover(failure);
  INFO(timeline(report));
  CHECK(report.successor == proxy.key());
  CHECK(report.errors.empty());
}

TEST_CASE("A statement of a server that answers other connections is waited for until its deadline") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  change_thread(servers[1], "STOP", "IO_THREAD");
  prepare_for_load(servers.master());
  Controlled replica(servers[1]);
  replica->set_liveness_interval(1s);
  const auto never_received = Controlled(servers.master()).state().executed;
  const auto applied = replica.run(replica->wait_until_applied(never_received, in(3s)));
  REQUIRE_FALSE(applied);
  CHECK_THAT(applied.error().message(), Catch::Matchers::Contains("not applied within"));
  CHECK(replica->is_alive());
}

TEST_CASE("A receiver that somebody had stopped is stopped after a false alarm, too") {
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  change_thread(servers[1], "STOP", "IO_THREAD");
  const auto before = transactions_of_all(servers);
  Recovery recovery;
  auto failure = recovery.failure(servers);
  recovery.witness.judgement = {topology::FailureVerdict::alive, "it answers"};
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::master_is_alive);
  CHECK(transactions_of_all(servers) == before);
}

TEST_CASE("A master that comes back to life while it is replaced acknowledges nothing that the new one lacks") {
  auto layout = of_flavour(sandbox::star(3));
  layout.semi_sync = sandbox::SemiSync::on;
  const std::string source = is_mysql ? "rpl-semi-sync-source-" : "rpl-semi-sync-master-";
  layout.nodes[0].settings = {source + "timeout=600000", source + "wait-point=AFTER_SYNC"};
  for (const auto replica : {1U, 2U}) {
    layout.nodes[replica].settings = {source + "enabled=OFF"};  // or what they apply would be acknowledged by nobody
  }
  sandbox::Topology servers(layout);
  prepare_for_load(servers.master());
  Recovery recovery;
  WriteLoad load(servers.master());
  REQUIRE(support::wait_until([&] { return load.acknowledged() > 20; }, 20s));
  auto failure = recovery.failure(servers);
  servers.master().freeze();
  const auto waits = [&] {
    const auto waiting =
        "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync%'";
    return servers.master().query(waiting).scalar() == "1";
  };
  const auto revive = [&] {
    servers.master().thaw();
    CHECK(support::wait_until(waits, 10s));
  };
  const auto report = recover_with(recovery, std::move(failure), recovery_options(), {.after_freeze = revive});
  INFO(timeline(report));
  REQUIRE(report.end == RecoveryEnd::recovered);
  CHECK(report.lost.empty());
  CHECK(waits());
  CHECK(rows_of(servers[report.successor == key_of(servers[1]) ? 1 : 2]) >= load.acknowledged());
  servers.master().kill();
  load.stop();
}

}  // namespace test
