// Which sessions of replicas the leader ends on a master.
#include "failover/watched_cluster.hpp"

namespace {

// On loopback, all replicas connect from an address that no probe shows, as they do behind NAT.
TEST_CASE("A switchover does not lose its candidate's session when replicas cannot be told apart") {
  e2e::WatchedCluster shop(
      {.semi_sync = sandbox::SemiSync::on, .settings = {"sync-binlog=1", "innodb-flush-log-at-trx-commit=1"}});
  auto& servers = shop.servers;
  shop.start({{"Clusters", R"([{"Match": "*", "Durability": "wait"}])"}});
  const std::array addresses{servers[0].endpoint(), servers[1].endpoint(), servers[2].endpoint()};
  std::atomic<std::size_t> master = 0;
  e2e::Client client([&] { return addresses.at(master); });
  for (int round = 0; round < 12; ++round) {
    REQUIRE(client.makes_progress(10, e2e::patience));
    REQUIRE(shop.shows({"failover-readiness", "shop"}, 0, ""));
    const auto next = (master + 1) % addresses.size();
    const auto ran = shop.node.client({"switchover", "shop", addresses.at(next)});
    INFO(ran.errors << shop.node.log());
    REQUIRE(ran.exit_status == 0);
    master = next;
  }
  CHECK_FALSE(e2e::contains(shop.node.log(), "ending the session of the absent replica"));
}

}  // namespace
