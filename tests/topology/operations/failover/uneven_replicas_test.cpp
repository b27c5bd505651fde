// Real replicas that differ in what they have received and applied when their master dies: nothing of it is lost, and
// nobody waits for what is not needed.
#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "backlog.hpp"
#include "eventful_recovery.hpp"

using namespace std::chrono_literals;

namespace test {
namespace {

using topology::recovery::RecoveryEnd;

// A master with two replicas, the last one changed, that all have an empty table.
class Trio {
 public:
  explicit Trio(const std::function<void(sandbox::Layout&)>& change = [](auto&) {}) : servers_(layout(change)) {
    prepare_for_load(master());
  }

  [[nodiscard]] sandbox::Server& master() { return servers_.master(); }
  [[nodiscard]] sandbox::Server& operator[](std::size_t number) { return servers_[number]; }
  [[nodiscard]] sandbox::Topology& servers() { return servers_; }

 private:
  static sandbox::Layout layout(const std::function<void(sandbox::Layout&)>& change) {
    auto layout = of_flavour(sandbox::star(3));
    change(layout);
    return layout;
  }
  sandbox::Topology servers_;
};

std::function<void(sandbox::Layout&)> delayed(std::vector<std::size_t> replicas) {
  return [replicas = std::move(replicas)](sandbox::Layout& layout) {
    for (const auto replica : replicas) {
      layout.nodes.at(replica).upstreams.front().delay = 1h;
    }
  };
}

bool waited_for(const RecoveryReport& report, const sandbox::Server& server) {
  return std::ranges::any_of(report.steps, [&](const auto& step) {
    return step.instance == key_of(server) && (step.step == Step::apply || step.step == Step::catch_up);
  });
}

bool has_rows(sandbox::Server& server, int rows) {
  return support::wait_until([&] { return rows_of(server) == rows; }, 20s);
}

// The replica applies nothing until the returned session unlocks its tables.
sandbox::SqlConnection hold_up(sandbox::Server& replica) {
  auto backup = replica.connect(sandbox::root_account());
  backup.execute("LOCK TABLES app.t READ");
  return backup;
}

void insert_and_send(Trio& servers, int rows) {
  insert_rows(servers.master(), rows);
  await_received(servers[1], servers.master());
  await_received(servers[2], servers.master());
}

// Both replicas have lost a row that the master changes, and receive what comes after it.
void break_appliers(Trio& servers) {
  insert_rows(servers.master(), 1);
  REQUIRE(servers.servers().wait_caught_up(servers.master(), 20s));
  for (const auto replica : {1U, 2U}) {
    servers[replica].execute("SET sql_log_bin = 0");
    servers[replica].execute("DELETE FROM app.t");
  }
  servers.master().execute("DELETE FROM app.t");
  insert_rows(servers.master(), 3);
  for (const auto replica : {1U, 2U}) {
    await_received(servers[replica], servers.master());
    Controlled control(servers[replica]);
    REQUIRE(support::wait_until([&] { return control.state().channels.at(0).last_sql_errno != 0; }, 20s));
  }
}

}  // namespace

TEST_CASE("A transaction that only the replica with the least applied has received survives") {
  Trio servers;
  REQUIRE(servers.servers().wait_caught_up(servers.master(), 20s));
  change_thread(servers[2], "STOP", "SQL_THREAD");
  insert_rows(servers.master(), 10);
  await_received(servers[1], servers.master());
  change_thread(servers[1], "STOP", "IO_THREAD");
  insert_rows(servers.master(), 1);
  await_received(servers[2], servers.master());
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  servers.master().kill();
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[2]));
  CHECK(rows_of(servers[2]) == 11);
  change_thread(servers[1], "START", "IO_THREAD");
  CHECK(has_rows(servers[1], 11));
}

TEST_CASE("A relay log that a change to file and position has deleted does not count as received") {
  if (is_mysql) return;  // which clears its retrieved set
  Trio servers;
  REQUIRE(servers.servers().wait_caught_up(servers.master(), 20s));
  change_thread(servers[1], "STOP", "SQL_THREAD");
  insert_and_send(servers, 5);
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  failure.replicas.back().rule = topology::PromotionRule::must_not;
  servers.master().kill();
  for (const auto* statement : {"STOP SLAVE", "CHANGE MASTER TO MASTER_USE_GTID = no", "START SLAVE"}) {
    servers[1].execute(statement);
  }
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(rows_of(servers[1]) == 5);
}

TEST_CASE("A write that only a reader has received reaches the new master, or an operator gives it up") {
  const bool reader_logs = GENERATE(true, false);
  Trio servers([&](sandbox::Layout& layout) {
    if (!reader_logs) {
      layout.nodes[2].settings.emplace_back("skip-log-bin");
    }
  });
  insert_rows(servers.master(), 5);
  REQUIRE(servers.servers().wait_caught_up(servers.master(), 20s));
  change_thread(servers[1], "STOP", "IO_THREAD");
  insert_rows(servers.master(), 1);
  REQUIRE(has_rows(servers[2], 6));
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  failure.replicas.back().rule = topology::PromotionRule::must_not;
  servers.master().kill();
  if (!reader_logs) {
    REQUIRE(recovery.recover(failure).end == RecoveryEnd::no_successor);
    failure.policy.accept_any_loss = true;
  }
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(rows_of(servers[2]) == 6);
  if (reader_logs) {
    CHECK(rows_of(servers[1]) == 6);
    CHECK(report.followers == std::vector{key_of(servers[2])});
    return;
  }
  CHECK(report.choice.missing_count == 1);
  CHECK(report.lost == std::vector{key_of(servers[2])});
  CHECK(Controlled(servers[2]).state().channels.at(0).source == key_of(servers.master()));
}

TEST_CASE("A replica that is far behind holds up nobody, and follows afterwards") {
  Trio servers;
  REQUIRE(servers.servers().wait_caught_up(servers.master(), 20s));
  auto backup = hold_up(servers[2]);
  insert_and_send(servers, 20);
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  servers.master().kill();
  // Whoever waited for it before would wait in vain.
  const auto report = recover_with(recovery, std::move(failure), recovery_options(),
                                   {.once_writable = [&] { backup.execute("UNLOCK TABLES"); }});
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK_FALSE(waited_for(report, servers[2]));
  CHECK(report.followers == std::vector{key_of(servers[2])});
  CHECK(has_rows(servers[2], 20));
}

TEST_CASE("A preferred replica that does not apply in time is passed over, and follows the next one") {
  Trio servers;
  REQUIRE(servers.servers().wait_caught_up(servers.master(), 20s));
  auto backup = hold_up(servers[1]);
  insert_and_send(servers, 5);
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  failure.replicas.front().rule = topology::PromotionRule::prefer;
  servers.master().kill();
  auto options = recovery_options();
  options.apply_timeout = 1s;
  const auto report = recover_with(recovery, std::move(failure), std::move(options),
                                   {.once_writable = [&] { backup.execute("UNLOCK TABLES"); }});
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[2]));
  CHECK(report.followers == std::vector{key_of(servers[1])});
  CHECK(has_rows(servers[1], 5));
  CHECK(support::wait_until([&] { return sandbox::replication_runs(servers[1]); }, 10s));
}

TEST_CASE("A delayed replica is not waited for, and stays delayed") {
  Trio servers(delayed({2}));
  insert_rows(servers.master(), 5);
  await_received(servers[1], servers.master());
  await_received(servers[2], servers.master());
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  servers.master().kill();
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  REQUIRE(report.successor == key_of(servers[1]));
  CHECK(rows_of(servers[1]) == 5);
  CHECK_FALSE(waited_for(report, servers[2]));
  CHECK(report.followers == std::vector{key_of(servers[2])});
  await_received(servers[2], servers[1]);
  const auto state = Controlled(servers[2]).state();
  CHECK(state.channels.at(0).sql_delay == 1h);
  CHECK_FALSE(state.executed.contains(state.received));
}

TEST_CASE("When no replica applies in time what it has received, all go on as before") {
  Trio servers(delayed({1, 2}));
  insert_rows(servers.master(), 5);
  await_received(servers[1], servers.master());
  await_received(servers[2], servers.master());
  const auto before = transactions_of_all(servers.servers());
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  servers.master().kill();
  auto options = recovery_options();
  options.apply_timeout = 500ms;
  const auto report = recover_with(recovery, std::move(failure), std::move(options));
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::no_successor);
  CHECK(transactions_of_all(servers.servers()) == before);
}

TEST_CASE("Replicas that stopped with a data error and went on receiving keep what they have, and are not promoted") {
  Trio servers;
  break_appliers(servers);
  const auto before = transactions_of_all(servers.servers());
  Recovery recovery;
  auto failure = recovery.failure(servers.servers());
  servers.master().kill();
  const auto refused = recovery.recover(failure);
  INFO(timeline(refused));
  CHECK(refused.end == RecoveryEnd::no_successor);
  CHECK(transactions_of_all(servers.servers()) == before);

  // An operator gives up what the first one cannot apply; the other one still has it.
  failure.policy.requested = key_of(servers[1]);
  failure.policy.accept_any_loss = true;
  const auto keeper = Controlled(servers[2]).state().received;
  auto options = recovery_options();
  options.apply_timeout = 1s;
  const auto forced = recover_with(recovery, failure, std::move(options));
  INFO(timeline(forced));
  CHECK(forced.successor == key_of(servers[1]));
  CHECK(forced.lost == std::vector{key_of(servers[2])});
  CHECK(Controlled(servers[2]).state().received == keeper);
}

}  // namespace test
