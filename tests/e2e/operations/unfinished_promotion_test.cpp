// Kills the successor of a failover just after it has become writable, under Durability "lose".
#include <filesystem>
#include <fstream>

#include "catch.hpp"
#include "failover/cluster_state.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;

TEST_CASE("a successor that crashes before its promotion has ended becomes the master when it returns") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  const sandbox::TemporaryDirectory directory;
  const std::string gate = directory.path() / "gate";
  e2e::SupervisedCluster shop(
      {.flavour = flavour,
       .servers = 2,
       .semi_sync = sandbox::SemiSync::on,
       .settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"}},
      {{"Clusters", R"([{"Match": "*", "Durability": "lose"}])"}, {"AutoRejoinDeposedMaster", "true"}},
      e2e::SupervisedCluster::Nodes::one,
      {"/usr/bin/env", "LD_PRELOAD=" STATEMENT_GATE_LIBRARY, "STATEMENT_GATE=" + gate,
       "ASAN_OPTIONS=verify_asan_link_order=0"});
  auto& node = shop.server();
  REQUIRE(support::wait_until([&] { return e2e::contains(node.client({"status"}).output, "semi-sync  yes"); }, 30s));

  std::ofstream(gate) << "1 SET GLOBAL read_only = 0\n";
  shop[0].kill();
  REQUIRE(support::wait_until([&] { return std::filesystem::exists(gate + ".reached"); }, 30s));
  shop[1].execute("SET GLOBAL read_only = 0");  // the statement takes effect, and its answer is lost
  shop[1].execute("CREATE DATABASE later");
  CHECK(shop[1].query("SHOW REPLICA STATUS").rows.empty());  // a restart would start that channel again
  shop[1].kill();
  std::filesystem::remove(gate);
  REQUIRE(support::wait_until(
      [&] {
        const auto log = node.log();
        return e2e::contains(log, "has taken the place of") || e2e::contains(log, "is not replaced");
      },
      30s));

  // The old master starts writable, as its option file says.
  shop.cluster().start(0);
  CHECK(support::wait_until([&] { return !shop.is_writable(0); }, 30s));
  shop.cluster().start(1);
  e2e::ClusterState state;
  const auto is_whole = [&] {
    state = e2e::look_at(shop.cluster(), shop[1].endpoint(), {});
    return state.defects.empty();
  };
  const bool has_healed = support::wait_until(is_whole, 60s, 100ms);
  INFO(e2e::joined(state.defects) << '\n' << node.log());
  REQUIRE(has_healed);
  CHECK(shop.publishes(1));
  CHECK(shop[0].query("SHOW DATABASES LIKE 'later'").rows.size() == 1);
}

}  // namespace
