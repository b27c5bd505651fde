// A trial node beside another tool.
#include "boundary/boundary.hpp"

namespace {

using namespace e2e::boundary;

void check_trial(const sandbox::Account& account) {
  e2e::WatchedCluster shop({.semi_sync = sandbox::SemiSync::on, .settings = {"general-log=ON", "log-output=TABLE"}});
  const auto ran = shop.directory.path() / "ran";
  const auto hook = e2e::one_command("touch " + ran.string());
  shop.servers[2].execute("SET GLOBAL read_only = OFF");
  shop.start({{"ObserveOnly", "true"},
              {"MySQLTopologyUser", e2e::quoted(account.name)},
              {"MySQLTopologyPassword", e2e::quoted(account.password)},
              {"RepairDriftClusterFilters", R"(["*"])"},
              {"AutoPseudoGTID", "true"},
              {"OnFailureDetectionProcesses", hook},
              {"PublishMasterProcesses", hook}});
  const auto dba = operator_of(shop.node);
  const auto name = [&](std::size_t number) { return shop.servers[number].endpoint(); };
  REQUIRE(dba.sees({"status"}, 1, "ObserveOnly is set"));
  for (const auto& command : std::vector<Command>{{"switchover", "shop"},
                                                  {"stop-replica", name(1)},
                                                  {"drain", name(1)},
                                                  {"force-master-failover", "shop"},
                                                  {"set-read-only", name(2)}}) {
    CHECK(dba.gets(command, 1, "ObserveOnly is set"));
  }
  shop.servers[0].freeze();
  REQUIRE(shop.logs("UnreachableMaster"));
  shop.servers[0].thaw();
  const auto changes = [&](std::size_t number) {
    return shop.servers[number]
        .query("SELECT IFNULL(GROUP_CONCAT(argument), '') FROM mysql.general_log WHERE user_host LIKE '" +
               account.name +
               "[%' AND argument RLIKE '(^|; )(STOP|START|CHANGE|RESET|KILL|FLUSH|DROP|ALTER|SET GLOBAL) '")
        .scalar();
  };
  CHECK(changes(0).empty());
  shop.servers[0].kill();
  CHECK(dba.sees({"audit"}, 0, "DeadMaster of " + name(0) + ": " + name(1) + " would have been chosen"));
  CHECK(changes(1).empty());
  CHECK(changes(2).empty());
  CHECK(is_read_only(shop.servers[1]));
  CHECK_FALSE(std::filesystem::exists(ran));
}

TEST_CASE("Under ObserveOnly no server gets a change, although the account could make one") {
  check_trial(sandbox::recovery_account());
}

TEST_CASE("ObserveOnly needs only the privileges for discovery") {
  check_trial(sandbox::topology_account());
}

}  // namespace
