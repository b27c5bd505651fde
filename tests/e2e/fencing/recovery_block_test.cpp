// When a recovery stops blocking the next one without an operator.
#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace recovery_block {
namespace {

using namespace std::chrono_literals;

enum class Failure { crash, shutdown };

struct Shop : e2e::SupervisedCluster {
  explicit Shop(const std::string& entry)
      : SupervisedCluster({.servers = 2,
                           .semi_sync = sandbox::SemiSync::on,
                           .settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"}},
                          {{"Clusters", R"([{"Match": "*", )" + entry + "}]"}, {"AutoRejoinDeposedMaster", "true"}}) {}

  bool says(const std::vector<std::string>& command, const std::string& text) {
    std::string last;
    const bool has_said =
        support::wait_until([&] { return e2e::contains(last = server().client(command).output, text); }, 40s, 100ms);
    UNSCOPED_INFO(last << server().log());
    return has_said;
  }

  // A replica that has only just started proves nothing.
  void fail_master(Failure failure) {
    auto& replica = (*this)[1 - master];
    REQUIRE(support::wait_until([&] { return cluster().waits_for_replicas(master); }, 40s));
    (*this)[master].execute("INSERT INTO app.written VALUES (" + std::to_string(++rows) + ")");
    const auto uptime = [&] { return std::stoi(replica.query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")); };
    REQUIRE(support::wait_until([&, then = uptime()] { return uptime() > then + 3; }, 30s));
    failure == Failure::crash ? (*this)[master].kill() : (*this)[master].stop();
  }

  void fail_over_and_rejoin(Failure failure = Failure::crash) {
    fail_master(failure);
    REQUIRE(publishes(1 - master));
    REQUIRE(says({"status"}, "is not acknowledged"));
    cluster().set_role_at_start(master, e2e::DatabaseCluster::Role::replica);
    cluster().start(master);
    master = 1 - master;
  }

  void check_blocked() {
    fail_master(Failure::crash);
    CHECK(says({"api", "blocked-recoveries"}, "BlockingRecoveryId"));
    CHECK_FALSE(is_writable(1 - master));
  }

  std::size_t master = 0;
  int rows = 0;
};

TEST_CASE("three lossless recoveries in an hour stop blocking, and any number after clean shutdowns") {
  Shop shop(R"("Durability": "wait")");
  for (const auto failure : {Failure::shutdown, Failure::crash, Failure::crash, Failure::crash, Failure::shutdown}) {
    shop.fail_over_and_rejoin(failure);
    REQUIRE(shop.says({"status"}, "semi-sync  yes"));
    REQUIRE(shop.server().stop() == 0);
    shop.server().start();
  }
  shop.fail_over_and_rejoin();
  shop.check_blocked();
}

TEST_CASE("a lossless recovery of a pair stops blocking under Durability lose") {
  Shop shop(R"("Durability": "lose")");
  shop.fail_over_and_rejoin(Failure::shutdown);
  REQUIRE(shop.says({"status"}, "semi-sync  yes"));
  shop.fail_master(Failure::crash);
  CHECK(shop.publishes(0));
}

TEST_CASE("a lossless recovery keeps blocking with an explicit period, or without a declared durability") {
  Shop shop(GENERATE(as<std::string>(), R"("Durability": "wait", "RecoveryPeriodBlockSeconds": 3600)",
                     R"("RestoreSettingsAfterRecovery": true)"));
  shop.fail_over_and_rejoin();
  shop.check_blocked();
}

}  // namespace
}  // namespace recovery_block
