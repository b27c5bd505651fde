// Recoveries in which a semi-sync source would wait for acknowledgements.
#include <algorithm>
#include <future>
#include <string>

#include "backlog.hpp"
#include "eventful_recovery.hpp"
#include "topology/recovery/intermediate_master_recovery.hpp"

namespace test {
namespace {

using topology::recovery::RecoveryEnd;

sandbox::Topology semi_sync_sources() {
  auto layout = of_flavour(sandbox::star(3));
  layout.semi_sync = sandbox::SemiSync::on;
  return sandbox::Topology(layout);
}

void revoke_semi_sync_privilege(sandbox::Server& server) {
  auto connection = server.connect(sandbox::root_account());
  connection.execute("SET SESSION sql_log_bin = 0");
  connection.execute(std::string("REVOKE ") + (is_mysql ? "SYSTEM_VARIABLES_ADMIN" : "REPLICATION MASTER ADMIN") +
                     " ON *.* FROM '" + sandbox::recovery_account().name + "'@'%'");
}

topology::recovery::RecoveryOptions options_with_least_privileges() {
  auto options = recovery_options();
  options.connect_options = [as_root = options.connect_options](const topology::InstanceKey& key) {
    auto connect = as_root(key);
    connect.credentials = credentials_of(sandbox::recovery_account());
    return connect;
  };
  return options;
}

}  // namespace

// Each of them waits for an acknowledgement of what it applies, which nobody can give.
TEST_CASE("A replica that is a semi-sync source, too, follows without waiting for its own replicas") {
  auto servers = semi_sync_sources();
  Recovery recovery;
  auto failure = recovery.failure(servers);
  prepare_for_load(servers.master());
  servers.master().kill();
  const auto report = recovery.recover(std::move(failure));
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::recovered);
  CHECK(report.followers.size() == 1);
}

TEST_CASE("A replica follows the new master even if the account may not switch its role as a semi-sync source") {
  if (is_mysql && !is_mysql_since({8, 0, 0})) {
    return;  // SUPER is also needed to change the source
  }
  auto servers = semi_sync_sources();
  revoke_semi_sync_privilege(servers[2]);
  Recovery recovery;
  recovery.policy.requested = key_of(servers[1]);
  auto failure = recovery.failure(servers);
  servers.master().kill();
  const auto report = recover_with(recovery, std::move(failure), options_with_least_privileges());
  INFO(timeline(report));
  CHECK(report.end == RecoveryEnd::recovered);
  CHECK(report.followers == std::vector{key_of(servers[2])});
  CHECK(Controlled(servers[2]).state().semi_sync.master_enabled);
}

// MariaDB's SHOW BINARY LOGS would wait for these commits, and they wait for the recovery.
TEST_CASE("A master whose commits wait for a dead intermediate master gets its replica without a delay") {
  using namespace std::chrono_literals;
  auto layout = of_flavour(sandbox::chain(3));
  layout.semi_sync = sandbox::SemiSync::on;
  sandbox::Topology servers(layout);
  auto& master = servers.master();
  const std::string role = is_mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
  master.execute("SET GLOBAL " + role + "_timeout = 3600000, GLOBAL " + role + "_wait_point = AFTER_SYNC");
  prepare_for_load(master);
  REQUIRE(servers.wait_caught_up(master, 20s));
  Recovery recovery;
  topology::recovery::IntermediateMasterFailure failure;
  failure.lost.key = key_of(servers[1]);
  failure.lost.instance = recovery.measure(servers[1]);
  failure.replicas.emplace_back().instance = recovery.measure(servers[2]);
  failure.servers.emplace_back().instance = recovery.measure(master);
  const bool is_frozen = GENERATE(false, true);  // the master then still counts it
  is_frozen ? servers[1].freeze() : servers[1].kill();

  std::vector<std::future<void>> commits;
  const auto has_sessions = [&](const std::string& condition, std::size_t count) {
    const auto question = "SELECT ID FROM information_schema.PROCESSLIST WHERE " + condition;
    return support::wait_until([&] { return master.query(question).rows.size() == count; }, 20s);
  };
  const sandbox::SqlTarget target{
      .host = master.host(), .port = master.port(), .account = sandbox::root_account(), .timeout = 60s};
  while (commits.size() < 2) {
    commits.push_back(std::async(std::launch::async, [client = sandbox::SqlConnection(target)]() mutable {
      client.execute("INSERT INTO app.t (text) VALUES ('waits')");
    }));
    REQUIRE(has_sessions("INFO LIKE 'INSERT%waits%' AND TIME >= 1", commits.size()));
  }
  REQUIRE(has_sessions("COMMAND LIKE 'Binlog Dump%'", is_frozen ? 1 : 0));
  auto options = recovery_options();
  options.statement_timeout = 90s;  // longer than the clients wait
  const auto report = recovery.loop.run(topology::recovery::recover_intermediate_master(
      std::move(failure), options, {recovery.journal, recovery.publication, recovery.hooks, recovery.witness}));
  INFO(timeline(report));
  CHECK(report.followers == std::vector{key_of(servers[2])});
  for (auto& commit : commits) {
    CHECK_NOTHROW(commit.get());
  }
}

#ifdef TEST_WITH_MYSQL  // where a session loses such a privilege at once
TEST_CASE("A replica that cannot get its role as a semi-sync source back follows, and the report says so") {
  if (is_mysql && !is_mysql_since({8, 0, 0})) {
    return;  // SUPER is also needed to change the source
  }
  auto servers = semi_sync_sources();
  Recovery recovery;
  // The role of the one that has the last row is suspended while it applies that.
  auto failure = lose_master_with_late_favourite(recovery, servers);
  servers[2].execute("SET GLOBAL rpl_semi_sync_source_enabled = OFF");
  servers[2].execute("SET GLOBAL rpl_semi_sync_source_enabled = ON");  // not yet timed out, so it would wait
  auto options = options_with_least_privileges();
  options.on_promoted = [&](const RecoveryReport& /*report*/) { revoke_semi_sync_privilege(servers[2]); };
  const auto report = recover_with(recovery, std::move(failure), std::move(options));
  INFO(timeline(report));
  CHECK(report.followers == std::vector{key_of(servers[2])});
  CHECK(std::ranges::any_of(report.steps, [&](const auto& step) {
    return step.failed && step.step == Step::repoint && step.instance == key_of(servers[2]) &&
           step.message.starts_with("is no semi-sync source any more");
  }));
}
#endif

}  // namespace test
