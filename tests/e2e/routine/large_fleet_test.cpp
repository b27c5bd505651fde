// Fails over in a fleet of more than 200 servers, where a node builds and analyzes only the changed clusters.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "catch.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"
#include "replayed_fleet.hpp"

using namespace std::chrono_literals;

TEST_CASE("A cluster fails over beside 300 servers, and its old master is fenced") {
  constexpr std::size_t clusters = 100;
  const std::string account = "replay";
  static_cast<void>(sandbox::found_or_skip(sandbox::find_database(sandbox::Flavour::mariadb)));
  const bench::ReplayedFleet fleet({.clusters = clusters}, account);
  auto layout = sandbox::star(3);
  layout.semi_sync = sandbox::SemiSync::on;
  sandbox::Topology shop(layout);
  shop[0].execute("CREATE USER " + account);
  shop[0].execute("GRANT ALL ON *.* TO " + account);
  const auto is_copied = [&] { return sandbox::caught_up(shop[1], shop[0]) && sandbox::caught_up(shop[2], shop[0]); };
  REQUIRE(support::wait_until(is_copied, 60s));

  std::vector<std::string> seeds{shop[0].endpoint()};
  for (std::size_t cluster = 0; cluster < clusters; ++cluster) seeds.push_back(fleet.server(cluster, 0));
  // A replayed server cannot change a variable.
  auto settings = wait_durability("^" + shop[0].host() + ":");
  settings.insert({{"MySQLTopologyUser", e2e::quoted(account)},
                   {"MySQLTopologyPassword", e2e::quoted("")},
                   {"RecoverMasterClusterFilters", R"(["*"])"},
                   {"DiscoverySeeds", fmt::format("{}", seeds)}});
  e2e::RunningServer node(settings);
  node.start();
  const auto are_reached = [&] { return bench::count_of(node.log(), " is reachable: ") >= 3 * (clusters + 1); };
  REQUIRE(support::wait_until(are_reached, 60s, 200ms));
  await_durability(node, shop[0].endpoint());

  const auto is_writable = [&](std::size_t number) {
    return shop[number].query("SELECT @@read_only + 0").scalar() == "0";
  };
  shop[0].kill();
  REQUIRE(support::wait_until([&] { return is_writable(1) || is_writable(2); }, 60s));
  CHECK(support::wait_until([&] { return node.answer({"audit-recovery"}).contains("LOSSLESS"); }, 60s));
  CHECK(is_writable(1) != is_writable(2));

  shop[0].start();
  CHECK(support::wait_until([&] { return !is_writable(0); }, 60s));
  CHECK(bench::count_of(node.answer({"audit-recovery"}), "DeadMaster of ") == 1);
}
