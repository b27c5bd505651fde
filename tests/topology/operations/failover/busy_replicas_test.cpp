// Failovers of real servers whose replicas have work left.
#include "eventful_recovery.hpp"
#include "slow_work.hpp"

namespace test {
namespace {

using namespace std::chrono_literals;

// The first replica is the busy one.
struct BusyCluster {
  BusyCluster() { prepare_for_load(servers.master()); }

  topology::recovery::MasterFailure kill_master() {
    await_received(servers[1], servers.master());
    await_received(servers[2], servers.master());
    auto failure = recovery.failure(servers);
    servers.master().kill();
    return failure;
  }

  sandbox::Topology servers{of_flavour(sandbox::on_different_hosts(sandbox::star(3)))};
  Recovery recovery;
  topology::recovery::RecoveryOptions options = recovery_options();
};

TEST_CASE_METHOD(BusyCluster, "An applier that makes progress outlasts the timeout, unless that is total") {
  SlowWork work(servers.master(), servers[1]);
  work.add(10, 1);
  auto failure = kill_master();
  failure.policy.requested = key_of(servers[1]);
  options.apply_timeout = 2500ms;
  options.is_apply_timeout_total = true;
  CHECK_FALSE(recover_with(recovery, failure, options, {}).successful());
  options.is_apply_timeout_total = false;
  const auto report = recover_with(recovery, failure, options, {});
  INFO(timeline(report));
  CHECK(report.successful());
  CHECK(work.result() == "10,10");
}

TEST_CASE_METHOD(BusyCluster, "A preferred replica with a backlog or a long statement gives way, and follows") {
  SlowWork work(servers.master(), servers[1]);
  work.add(100, GENERATE(1, 600));
  auto failure = kill_master();
  failure.replicas.front().rule = topology::PromotionRule::prefer;
  const auto report = recover_with(recovery, failure, options, {});
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[2]));
  CHECK(report.followers == std::vector{key_of(servers[1])});
  work.finish();
  const auto all = Controlled(servers[2]).state().executed;
  CHECK(support::wait_until([&] { return Controlled(servers[1]).state().executed.contains(all); }, 20s));
  CHECK(work.result() == "100,100");
}

TEST_CASE_METHOD(BusyCluster, "A stopped replica that is preferred catches up, unless it has stopped at UNTIL") {
  enum class Stopped { with_all_applied, with_relay_log, at_until };
  const auto how = GENERATE(Stopped::with_all_applied, Stopped::with_relay_log, Stopped::at_until);
  CAPTURE(how);
  auto& preferred = servers[2];
  REQUIRE(servers.wait_caught_up(servers.master(), 20s));
  Controlled observed(preferred);
  change_thread(preferred, "STOP", how == Stopped::with_relay_log ? "SQL_THREAD" : "");
  insert_rows(servers.master(), 1);
  if (how == Stopped::with_relay_log) {
    await_received(preferred, servers.master());
  } else if (how == Stopped::at_until) {
    const auto last = Controlled(servers.master()).state().executed.to_string();
    preferred.execute((is_mysql ? "START REPLICA UNTIL SQL_AFTER_GTIDS = '" : "START SLAVE UNTIL master_gtid_pos = '") +
                      last + "'");
    REQUIRE(support::wait_until([&] { return observed.state().channels.at(0).has_stopped_at_until; }, 20s));
  }
  change_thread(preferred, "STOP", "");
  insert_rows(servers.master(), 1);
  const auto rows = rows_of(servers.master());
  await_received(servers[1], servers.master());
  auto failure = recovery.failure(servers);
  failure.replicas.back().rule = topology::PromotionRule::prefer;
  servers.master().kill();
  options.renew = [](topology::recovery::Contender& /*unchanged*/) {};
  const auto report = recover_with(recovery, failure, options, {.hooks_take_time = true});
  INFO(timeline(report));
  if (how == Stopped::at_until) {
    CHECK(report.successor == key_of(servers[1]));
    CHECK_THAT(timeline(report), Catch::Matchers::Contains("does not: its SQL thread has stopped at an UNTIL"));
    CHECK(observed.state().channels.at(0).sql_thread == topology::ThreadState::stopped);
    return;
  }
  REQUIRE(report.successor == key_of(preferred));
  CHECK(rows_of(preferred) == rows);
  CHECK(report.followers == std::vector{key_of(servers[1])});
  CHECK(report.errors.empty());
}

TEST_CASE_METHOD(BusyCluster, "With the loss accepted under wait, a replica whose applier has failed follows too") {
  auto session = servers.master().connect(sandbox::root_account());
  for (const auto* statement : {"SET sql_log_bin = 0", "CREATE TABLE app.own (id INT PRIMARY KEY)",
                                "SET sql_log_bin = 1", "INSERT INTO app.own VALUES (1)"}) {
    session.execute(statement);
  }
  const auto has_failed = [&](std::size_t at) {
    return Controlled(servers[at]).state().channels.at(0).sql_thread == topology::ThreadState::stopped;
  };
  REQUIRE(support::wait_until([&] { return has_failed(1) && has_failed(2); }, 20s));
  auto failure = kill_master();
  CHECK_FALSE(recover_with(recovery, failure, options, {}).successful());
  failure.lost.rules = rules_of(topology::Durability::wait);
  failure.policy.accept_any_loss = true;
  const auto report = recover_with(recovery, failure, options, {});
  INFO(timeline(report));
  CHECK(report.followers == std::vector{key_of(servers[2])});
  insert_rows(servers[1], 1);
  CHECK(support::wait_until([&] { return rows_of(servers[2]) == rows_of(servers[1]); }, 20s));
}

}  // namespace
}  // namespace test
