// What the leader reports and does while the probes of a master fail or mislead.
#include <future>

#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::SupervisedCluster;

// The output of `status` once it has the text, or else the last one.
std::string await_status(SupervisedCluster& shop, const std::string& text) {
  std::string output;
  const auto has_text = [&] { return e2e::contains(output = shop.server().client({"status"}).output, text); };
  static_cast<void>(support::wait_until(has_text, 40s, 200ms));
  return output;
}

bool await_probe(SupervisedCluster& shop, std::size_t server, const std::string& is_valid) {
  return support::wait_until(
      [&] { return e2e::contains(shop.order("instance", {server}), "\"IsLastCheckValid\":" + is_valid); }, 10s, 100ms);
}

TEST_CASE("a dead replica is probed without a backoff while commits wait") {
  SupervisedCluster shop({.servers = 2, .semi_sync = sandbox::SemiSync::on, .settings = {"skip-slave-start"}},
                         {{"DeadInstancePollSecondsMultiplyFactor", "600"}, {"DeadInstancePollSecondsMax", "600"}});
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_timeout = 600000");
  shop[1].kill();
  REQUIRE(await_probe(shop, 1, "false"));
  [[maybe_unused]] const auto writer = std::async(std::launch::async, [&] {
    sandbox::SqlConnection({shop[0].host(), shop[0].port(), sandbox::root_account(), 120s})
        .execute("INSERT INTO app.written VALUES (1)");
  });
  CHECK_THAT(await_status(shop, "takes no writes"), Contains("takes no writes"));
  shop.cluster().start(1);
  CHECK(await_probe(shop, 1, "true"));
  shop[0].kill();
}

TEST_CASE("a silent master of a paused cluster is critical before its replicas notice, and the remedy works") {
  SupervisedCluster shop({.servers = 2});
  REQUIRE(shop.server().client({"pause", shop[0].endpoint(), "-r", "work"}).exit_status == 0);
  shop[0].freeze();
  REQUIRE_THAT(await_status(shop, "have not noticed"),
               Contains(shop[0].endpoint() + ": writes have probably stopped") && Contains("critical") &&
                   Contains("recover " + shop[0].endpoint()));
  CHECK(shop.server().client({"recover", shop[0].endpoint()}).exit_status == 0);
  CHECK(shop.publishes(1));
}

TEST_CASE("a successor stays the master while it has a stopped channel from the old one") {
  SupervisedCluster shop({.servers = 3});
  shop[0].kill();
  REQUIRE(shop.publishes(1));
  REQUIRE_THAT(await_status(shop, "is not acknowledged"), Contains("is not acknowledged"));
  shop[1].execute("CHANGE MASTER TO MASTER_HOST = '" + shop[0].host() +
                  "', MASTER_PORT = " + std::to_string(shop[0].port()));
  CHECK_THAT(await_status(shop, "still has a channel"),
             Contains("still has a channel") && !Contains("takes no writes") && !Contains("start-replica"));
  CHECK(shop.server().answer({"which-cluster-master", shop[2].endpoint()}).starts_with(shop[1].endpoint()));
  CHECK(shop.server().client({"reset-replica", shop[1].endpoint()}).exit_status == 0);
}

TEST_CASE("status says why a stopped replica is not the successor although it is preferred") {
  SupervisedCluster shop({.servers = 3});
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  const auto preferred = shop[2].endpoint();
  REQUIRE(shop.server().client({"register-candidate", preferred, "--promotion-rule", "prefer"}).exit_status == 0);
  shop[2].execute("STOP SLAVE");
  shop[2].execute("CHANGE MASTER TO MASTER_DELAY = 60");
  CHECK_THAT(await_status(shop, "is preferred"),
             Contains("is preferred, but would not be promoted") && Contains("delay"));
}

}  // namespace
