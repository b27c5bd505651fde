// WriteAloneAfterSeconds on a pair of real servers.
#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;

TEST_CASE("a master that has written alone is replaced only after its replica has caught up") {
  e2e::SupervisedCluster shop({.servers = 2,
                               .semi_sync = sandbox::SemiSync::on,
                               .settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"}});
  auto& node = shop.server();
  const auto protect = [&](const char* durability, const char* seconds) {
    return node.client({"protect", shop[0].endpoint(), "--durability", durability, "--write-alone-after", seconds})
        .exit_status;
  };
  const auto await_protection = [&] {
    REQUIRE(support::wait_until([&] { return e2e::contains(node.client({"status"}).output, "commits would wait if"); },
                                60s, 100ms));
  };
  CHECK(protect("wait", "soon") != 0);
  CHECK(protect("lose", "1") != 0);
  REQUIRE(protect("wait", "1") == 0);
  await_protection();

  shop[1].kill();
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  shop.cluster().set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  shop[0].kill();
  shop.cluster().start(1);
  REQUIRE(support::wait_until([&] { return e2e::contains(node.log(), "the failover waits"); }, 60s, 100ms));
  CHECK_FALSE(shop.is_writable(1));

  shop.cluster().start(0);
  REQUIRE(support::wait_until([&] { return shop.is_writable(0) && sandbox::caught_up(shop[1], shop[0]); }, 60s));
  await_protection();
  shop[0].kill();
  REQUIRE(shop.publishes(1));
  CHECK(shop[1].query("SELECT COUNT(*) FROM app.written").scalar() == "1");
}

// While two commits wait, a MariaDB master answers no probe. The first one times out before the master may write alone.
TEST_CASE("a master writes alone in time when its replica falls silent") {
  e2e::SupervisedCluster shop({.servers = 2, .semi_sync = sandbox::SemiSync::on},
                              {{"InstancePollSeconds", "1"}, {"MySQLDiscoveryReadTimeoutSeconds", "4"}});
  auto& node = shop.server();
  REQUIRE(
      node.client({"protect", shop[0].endpoint(), "--durability", "wait", "--write-alone-after", "7"}).exit_status ==
      0);
  REQUIRE(support::wait_until([&] { return e2e::contains(node.client({"status"}).output, "commits would wait if"); },
                              60s, 100ms));
  constexpr auto lookup = e2e::ClientOptions::Lookup::never;
  const e2e::Client first(shop.consul, "shop", {.lookup = lookup, .server = shop[0].endpoint()});
  const e2e::Client second(shop.consul, "shop",
                           {.lookup = lookup, .first_row = 1'000'000, .server = shop[0].endpoint()});
  REQUIRE(second.makes_progress(3, 30s));
  shop[1].freeze();
  REQUIRE(first.makes_progress(5, 30s));
  CHECK(first.makes_progress(80, 6s));  // semi-sync is not turned on again for the silent replica
  CHECK(first.longest_pause() > 6s);
  CHECK(first.longest_pause() < 11s);
}

}  // namespace
