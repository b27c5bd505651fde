// Failovers in which an account has been changed on one server.
#include <string>

#include "backlog.hpp"
#include "eventful_recovery.hpp"

namespace test {
namespace {

using topology::recovery::RecoveryEnd;

void change_locally(sandbox::Server& server, const std::string& statement) {
  auto session = server.connect(sandbox::root_account());
  session.execute("SET SESSION sql_log_bin = 0");
  if (is_mysql) {
    session.execute("SET GLOBAL super_read_only = 0");
  }
  session.execute(statement);
}

topology::recovery::RecoveryOptions options_with_accounts() {
  auto options = recovery_options();
  options.replication_account = credentials_of(sandbox::replication_account());
  options.connect_options = [as_root = options.connect_options](const topology::InstanceKey& key) {
    auto connect = as_root(key);
    connect.credentials = credentials_of(sandbox::recovery_account());
    return connect;
  };
  return options;
}

}  // namespace

TEST_CASE("A replica whose receiver could not be stopped does not count as frozen in the certificate") {
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  const std::string privilege = !is_mysql                   ? "REPLICATION SLAVE ADMIN"
                                : is_mysql_since({8, 0, 0}) ? "REPLICATION_SLAVE_ADMIN"
                                                            : "SUPER";
  change_locally(servers[2], "REVOKE " + privilege + " ON *.* FROM recovery");
  Recovery recovery;
  auto failure = recovery.failure(servers);
  servers.master().kill();
  const auto report = recover_with(recovery, std::move(failure), options_with_accounts());
  INFO(timeline(report));
  REQUIRE(report.certificate);
  REQUIRE(report.certificate->replicas.size() == 2);
  for (const auto& replica : report.certificate->replicas) {
    CHECK(replica.is_frozen == (replica.key == key_of(servers[1])));
  }
}

TEST_CASE("A replica that the others could not follow is refused while the master lives, and then passed over") {
  sandbox::Topology servers(of_flavour(sandbox::on_different_hosts(sandbox::star(3))));
  prepare_for_load(servers.master());
  REQUIRE(servers.wait_caught_up(servers.master(), std::chrono::seconds(20)));
  change_locally(servers[1], "REVOKE REPLICATION SLAVE ON *.* FROM repl");
  Recovery recovery;
  auto failure = recovery.failure(servers);
  auto forced = failure;
  forced.may_live = true;
  forced.policy.requested = key_of(servers[1]);
  const auto refused = recover_with(recovery, std::move(forced), options_with_accounts());
  INFO(timeline(refused));
  REQUIRE(refused.end == RecoveryEnd::no_successor);
  CHECK_THAT(refused.choice.refusal, Catch::Contains("repl lacks REPLICATION SLAVE; --allow replication-account"));
  CHECK_FALSE(Controlled(servers.master()).state().read_only);

  servers.master().kill();
  const auto report = recover_with(recovery, std::move(failure), options_with_accounts());
  INFO(timeline(report));
  CHECK(report.successor == key_of(servers[2]));
  CHECK(report.followers == std::vector{key_of(servers[1])});
}

}  // namespace test
