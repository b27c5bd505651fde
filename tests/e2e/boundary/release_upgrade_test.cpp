// Upgrades groups node by node under writes, as the changelog describes it. ORCHESTRATOR_TEST_RELEASE names the server
// program of the previous release.
#include <cstdlib>

#include "boundary/boundary.hpp"
#include "group_of_servers.hpp"
#include "sandbox/topology.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

constexpr auto wait_for_replicas = R"([{"Match": "*", "Durability": "wait"}])";

e2e::ClusterPlan plan(sandbox::Flavour flavour, sandbox::SemiSync semi_sync, const std::string& alias = "shop",
                      std::size_t first_host = 0) {
  return e2e::WatchedCluster::available({.alias = alias,
                                         .flavour = flavour,
                                         .first_host = first_host,
                                         .semi_sync = semi_sync,
                                         .settings = {"sync-binlog=1", "innodb-flush-log-at-trx-commit=1"}});
}

// Three nodes that begin with the previous release.
struct UpgradedGroup {
  UpgradedGroup(e2e::DatabaseCluster& servers, e2e::Settings settings)
      : nodes(3, e2e::WatchedCluster::with_recovery(std::move(settings))) {
    const char* const earlier = std::getenv("ORCHESTRATOR_TEST_RELEASE");
    REQUIRE(earlier != nullptr);
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      nodes[node].configure({{"RecoveryPeriodBlockSeconds", "0"}});
      nodes[node].use_program(earlier);
    }
    nodes.start();
    REQUIRE(nodes[nodes.leader()].discover(servers[0], servers.size()));
  }

  void restart(std::size_t node, const e2e::Settings& changes) {
    REQUIRE(nodes[node].stop() == 0);
    nodes[node].configure(changes);
    nodes[node].start();
    REQUIRE(nodes.has_members(3));
  }

  // Runs `check` after each node: under a new leader of old nodes, an old leader of new nodes, and with new nodes only.
  void upgrade(const std::function<void()>& check) {
    for (const auto& [node, leader] : {std::pair(0U, 0U), std::pair(1U, 2U), std::pair(2U, 1U)}) {
      CAPTURE(node);
      nodes[node].use_program(e2e::program("orchestrator"));
      restart(node, {{"AuthenticationMethod", R"("none")"}});
      REQUIRE(nodes.let_lead(leader));
      check();
      for (std::size_t each = 0; each < nodes.size(); ++each) {
        CHECK(nodes[each].get("enable-global-recoveries").status == 200);
      }
    }
  }

  // The changelog's last step.
  void close_api(e2e::Settings changes = {}) {
    changes.emplace("AuthenticationMethod", R"("")");
    for (std::size_t node = 0; node < nodes.size(); ++node) restart(node, changes);
  }

  e2e::GroupOfServers nodes;
  Operator dba{[this](const Command& command) { return nodes.client(command); },
               [this] { return nodes[nodes.leader()].log(); }};
};

void check_failovers(sandbox::Flavour flavour, sandbox::SemiSync semi_sync, const e2e::Settings& settings) {
  e2e::WatchedCluster cluster(plan(flavour, semi_sync));
  UpgradedGroup group(cluster.servers, settings);
  const bool has_semi_sync = semi_sync == sandbox::SemiSync::on;
  const auto is_ready = [&] {
    return group.dba.sees({"failover-readiness", "shop"}, 0, settings.empty() ? "shop" : "while semi-sync holds");
  };
  std::atomic<std::size_t> master = 0;
  const std::array addresses{cluster.servers[0].endpoint(), cluster.servers[1].endpoint(),
                             cluster.servers[2].endpoint()};
  e2e::Client client([&] { return addresses.at(master); });
  group.upgrade([&] {
    REQUIRE(is_ready());
    REQUIRE(client.makes_progress(10, patience));
    const std::size_t dead = master;
    if (!has_semi_sync) {  // the client tries a replica until that one has all rows
      const auto refusals = client.read_only_errors();
      master = (dead + 1) % addresses.size();
      const auto has_all_rows = [&] {
        return client.read_only_errors() > refusals &&
               rows_of(cluster.servers[master]) == rows_of(cluster.servers[dead]);
      };
      REQUIRE(support::wait_until(has_all_rows, patience));
    }
    cluster.servers[dead].kill();
    master = cluster.master();
    REQUIRE(client.makes_progress(10, patience));
    cluster.servers.rebuild(dead, master);
    cluster.servers.keep_roles(master);
    REQUIRE(group.nodes[group.nodes.leader()].discover(cluster.servers[dead], 3));
  });
  group.close_api();
  REQUIRE(is_ready());
  REQUIRE(client.makes_progress(10, patience));
  client.stop();
  CHECK(cluster.has_rows_of(client, master));
}

TEST_CASE("A group under wait fails over at each step of its upgrade", "[.][release]") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  check_failovers(flavour, sandbox::SemiSync::on, {{"Clusters", wait_for_replicas}});
}

TEST_CASE("A group without a declared durability fails over at each step of its upgrade", "[.][release]") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  check_failovers(flavour, GENERATE(sandbox::SemiSync::on, sandbox::SemiSync::off), {});
}

// Under 0.7, each group needs a filter to leave the other site alone.
e2e::Settings site_settings(const e2e::DatabaseCluster& own, const e2e::DatabaseCluster& other) {
  return {{"ClusterNameToAlias", "{" + e2e::quoted(own.name_pattern()) + ": " + e2e::quoted(own.alias()) + "}"},
          {"DiscoveryIgnoreReplicaHostnameFilters", "[" + e2e::quoted(other.name_pattern()) + "]"},
          {"Clusters", wait_for_replicas},
          {"AutoRejoinDeposedMaster", "true"}};
}

void check_follows(e2e::DatabaseCluster& standby, sandbox::Server& source) {
  for (std::size_t number = 0; number < standby.size(); ++number) {
    REQUIRE(follows(standby[number], source));
    CHECK(is_read_only(standby[number]));
    CHECK(support::wait_until([&] { return count_channels(standby[number]) == 1; }, patience));
  }
}

TEST_CASE("A standby fails over at each step of its upgrade, and then takes over the writes", "[.][release]") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  const e2e::Network network(6, e2e::Network::Use::loopback);
  e2e::DatabaseCluster east(network, plan(flavour, sandbox::SemiSync::on, "east", 0));
  e2e::DatabaseCluster west(network, plan(flavour, sandbox::SemiSync::on, "west", 3));
  for (auto* const site : {&east, &west}) {
    for (const std::size_t replica : {1U, 2U})
      REQUIRE(support::wait_until([&] { return sandbox::caught_up((*site)[replica], (*site)[0]); }, patience));
    begin_with_shared_history(*site);
    site->set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  }
  UpgradedGroup east_group(east, site_settings(east, west));
  UpgradedGroup west_group(west, site_settings(west, east));
  const Command set_source{"set-source", "west", east[0].endpoint(), "--standby"};
  const auto is_standby = [&] { return west_group.dba.sees({"status", "west"}, 0, "is a read-only standby of"); };
  const auto west_master = [&] {
    const auto name = west_group.nodes.client({"which-cluster-master", "west"}).output;
    return west.find(name.substr(0, name.find('\n')));
  };
  REQUIRE(west_group.dba.sees({"status"}, 0, "semi-sync  yes"));
  REQUIRE(west_group.dba.gets(set_source, 0, "read-only standby"));
  std::atomic<const sandbox::Server*> writer = &east[0];
  e2e::Client client([&] { return writer.load()->endpoint(); });

  west_group.upgrade([&] {
    REQUIRE(is_standby());
    const auto dead = west_master().value();
    west[dead].kill();
    REQUIRE(support::wait_until([&] { return west_master().value_or(dead) != dead; }, patience));
    west.start(dead);
    check_follows(west, east[0]);
  });
  east_group.upgrade([&] { check_follows(west, east[0]); });
  for (auto* const group : {&west_group, &east_group}) {
    group->close_api({{"DiscoveryIgnoreReplicaHostnameFilters", "[]"}});
  }
  REQUIRE(is_standby());
  REQUIRE(west_group.dba.gets(set_source, 0, "read-only standby"));
  REQUIRE(east_group.dba.sees({"status", "east"}, 1, "its standby is not paired"));

  auto& successor = west[west_master().value()];
  REQUIRE(east_group.dba.gets(
      {"switch-site", "east", "west", "--source", successor.endpoint(), "--to-api", west_group.nodes[0].url()}, 0,
      "LOSSLESS"));
  writer = &successor;
  check_follows(east, successor);
  client.stop();
  CHECK(e2e::has_rows_of(client, successor));
  CHECK(support::wait_until([&] { return rows_of(east[0]) == rows_of(successor); }, patience));
}

}  // namespace
