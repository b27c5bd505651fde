// Tests of what real servers tell of the settings that may spoil a failover.
#include <optional>
#include <string>

#include "control_fixture.hpp"

using sandbox::Topology;
using test::Controlled;
using topology::mysql::FailoverSettings;
using Known = std::optional<bool>;

namespace {

// As an account with the least privileges that the guide names.
FailoverSettings settings_of(const sandbox::Server& server,
                             const sandbox::Account& account = sandbox::recovery_account()) {
  Controlled control(server, account);
  const auto settings = control.run(control->read_failover_settings(Controlled::soon()));
  INFO(settings);
  REQUIRE(settings);
  return *settings;
}

// MySQL 5.7 does not tell where the value of a variable comes from.
Known where_told(bool value) {
  return test::is_mysql && !test::is_mysql_since({8, 0, 0}) ? Known() : value;
}

bool is_read_only(sandbox::Server& server) {
  return server.query("SELECT @@GLOBAL.read_only").scalar() == "1";
}

}  // namespace

TEST_CASE("a server comes back from a restart as its settings said") {
  Topology servers(test::of_flavour(sandbox::star(2)));  // the replica has read_only in its option file
  auto& master = servers[0];
  auto& replica = servers[1];
  CHECK(settings_of(master).read_only_after_restart == where_told(false));
  CHECK(settings_of(replica).read_only_after_restart == where_told(true));

  master.execute("SET GLOBAL read_only = 1");
  replica.execute("SET GLOBAL read_only = 0");
  CHECK(settings_of(master).read_only_after_restart == Known());
  CHECK(settings_of(replica).read_only_after_restart == Known());
  master.restart();
  replica.restart();
  CHECK_FALSE(is_read_only(master));
  CHECK(is_read_only(replica));

  if (test::is_mysql_since({8, 0, 0})) {
    master.execute("SET PERSIST read_only = 1");
    master.execute("SET GLOBAL read_only = 0");
    CHECK(settings_of(master).read_only_after_restart == where_told(true));
    master.restart();
    CHECK(is_read_only(master));
    CHECK(settings_of(master).read_only_after_restart == where_told(true));
  }
}

#ifdef TEST_WITH_MYSQL  // MariaDB has no super_read_only
TEST_CASE("super_read_only in the option file alone is enough") {
  auto layout = test::of_flavour(sandbox::star(1));
  layout.settings = {"super-read-only=ON"};
  Topology servers(layout);
  CHECK(is_read_only(servers[0]));
  CHECK(settings_of(servers[0]).read_only_after_restart == where_told(true));
}
#endif

TEST_CASE("semi-sync and relay log settings are the server's own, and missing privileges are named") {
  auto layout = test::of_flavour(sandbox::star(1));
  layout.semi_sync = sandbox::SemiSync::on;
  layout.settings = {"relay-log-recovery=ON"};
  Topology servers(layout);
  const auto settings = settings_of(servers[0]);
  CHECK(settings.semi_sync_waits_without_replicas == true);
  CHECK(settings.relay_log_recovery == true);
  CHECK(settings.missing_grants.empty());
  servers[0].execute(test::is_mysql ? "SET GLOBAL rpl_semi_sync_source_wait_no_replica = 0"
                                    : "SET GLOBAL rpl_semi_sync_master_wait_no_slave = 0");
  const auto as_probe = settings_of(servers[0], sandbox::topology_account());
  CHECK(as_probe.semi_sync_waits_without_replicas == false);
  CHECK(as_probe.relay_log_recovery == true);
  CHECK(as_probe.read_only_after_restart == where_told(false));
  CHECK_FALSE(as_probe.missing_grants.empty());
}
