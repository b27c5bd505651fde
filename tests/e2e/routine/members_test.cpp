// Health and drains, through Control.
#include <iterator>
#include <regex>

#include "failover/watched_cluster.hpp"
#include "group_of_servers.hpp"
#include "orchestrator/client.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using orchestrator::blocking;
using orchestrator::ClusterHealth;
using MemberState = topology::supervisor::MemberStatus::State;

struct ControlledCluster : e2e::WatchedCluster {
  using WatchedCluster::WatchedCluster;

  void connect(const std::string& urls) { control = orchestrator::Client::create({.urls = urls}).value(); }
  topology::InstanceKey key(std::size_t number) { return {servers[number].host(), servers[number].port()}; }

  void await(const std::function<bool()>& condition) {
    const auto holds = [&] {
      const auto answer = blocking(control->health("shop"));
      if (answer) health = answer->at(0);
      return answer && condition();
    };
    const bool has_held = support::wait_until(holds, e2e::patience, 100ms);
    for (const auto& each : health.problems) UNSCOPED_INFO(each.problem << " -> " << each.remedy);
    REQUIRE(has_held);
  }

  // Returns the remedy.
  std::string await(std::size_t number, MemberState state) {
    const auto find = [&] {
      return std::ranges::find(health.members, key(number), &topology::supervisor::MemberStatus::key);
    };
    await([&] {
      return find() != health.members.end() && find()->state == state &&
             health.can_switch_over != ClusterHealth::Answer::unknown;
    });
    return find()->remedy;
  }

  void follow_remedy(std::size_t number, MemberState state) {
    std::istringstream words(await(number, state));
    CHECK(health.level >= ClusterHealth::Level::warning);
    std::vector<std::string> command(std::istream_iterator<std::string>(words), {});
    INFO(words.str());
    REQUIRE(command.at(0) == "orchestrator-client");
    CHECK(node.client({command.begin() + 1, command.end()}).exit_status == 0);
    await(number, MemberState::ok);
  }

  std::unique_ptr<orchestrator::Client> control;
  ClusterHealth health;
};

void check_members(sandbox::Flavour flavour) {
  ControlledCluster shop({.flavour = flavour});
  shop.start();
  shop.connect(shop.node.url());
  shop.await([&] { return shop.health.level == ClusterHealth::Level::notice; });  // undeclared
  auto& replica = shop.servers[2];

  replica.execute("STOP REPLICA");
  shop.follow_remedy(2, MemberState::stopped);
  replica.execute("SET GLOBAL read_only = OFF");
  shop.follow_remedy(2, MemberState::writable);
  replica.execute("STOP REPLICA");
  replica.execute("RESET REPLICA ALL");
  shop.follow_remedy(2, MemberState::outside);

  for (const std::string name : {"first", "second"}) {
    if (flavour == sandbox::Flavour::mysql) replica.execute("SET GLOBAL super_read_only = OFF");
    replica.execute("DROP DATABASE IF EXISTS " + name);
    CHECK_THAT(shop.await(2, MemberState::diverged), Contains("accept-data") && Contains("rebuild would be refused"));
    REQUIRE(blocking(shop.control->accept_data(shop.key(2), "no such database")));
    shop.await(2, MemberState::ok);
  }

  replica.kill();
  shop.await(2, MemberState::unreachable);
  CHECK(shop.health.can_switch_over == ClusterHealth::Answer::no);
  CHECK_FALSE(blocking(shop.control->run(topology::operations::takeover(shop.key(0)))));
  REQUIRE(blocking(shop.control->forget(shop.key(2))));
  shop.await(
      [&] { return shop.health.members.size() == 2 && shop.health.can_switch_over == ClusterHealth::Answer::yes; });

  shop.servers[0].kill();
  REQUIRE(shop.master() == 1);
  shop.await([&] {
    return blocking(shop.control->recoveries()).value().at(0).has_ended() && shop.health.master == shop.key(1);
  });
  const auto recovery = blocking(shop.control->recoveries()).value().at(0);
  CHECK(std::tuple(recovery.kind, recovery.cluster_alias) == std::tuple("MasterRecovery", "shop"));
  CHECK(recovery.verdict == topology::recovery::CertificateVerdict::bounded);
  CHECK(std::chrono::abs(std::chrono::system_clock::now() - recovery.started_at) < 10min);
  REQUIRE(blocking(shop.control->acknowledge(recovery.uid, "seen")));
  shop.await(0, MemberState::unreachable);
  CHECK(std::regex_search(shop.node.client({"status", "shop"}).output,
                          std::regex(shop.servers[0].endpoint() + " +old-master .* unreachable\n")));
  shop.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  shop.servers.start(0);
  shop.follow_remedy(0, MemberState::outside);
}

void check_pair_is_patched(sandbox::Flavour flavour) {
  ControlledCluster shop({.flavour = flavour, .servers = 2, .semi_sync = sandbox::SemiSync::on});
  e2e::GroupOfServers group(
      3, e2e::WatchedCluster::with_recovery({{"Clusters", R"([{"Match": "*", "Durability": "lose"}])"}}));
  group.start();
  REQUIRE(group[group.leader()].discover(shop.servers[0], 2));
  shop.connect(group[0].url() + "," + group[1].url() + "," + group[2].url());
  shop.await(1, MemberState::ok);
  CHECK(blocking(shop.control->drain({{"unknown.invalid", 3306}})).error().code ==
        orchestrator::ControlErrc::not_found);

  orchestrator::DrainOptions options;
  options.duration = 1s;
  CHECK_THAT(blocking(shop.control->drain({shop.key(0)}, options)).value().steps.back(),
             Contains("turn semi-sync off"));
  CHECK(blocking(shop.control->recoveries()).value().at(0).kind == "Takeover");
  group[group.leader()].kill();
  shop.await([&] {
    return shop.health.members.size() == 2 && e2e::contains(shop.health.members[1].remedy, "client undrain");
  });
  CHECK(group[group.leader()]
            .get("replica-check/" + shop.servers[0].host() + "/" + std::to_string(shop.servers[0].port()))
            .status == 503);
  shop.servers[0].stop();
  shop.await([&] { return shop.health.durability == "asynchronous"; });
  shop.servers[1].execute("INSERT INTO app.written VALUES (1)");

  shop.servers.set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  shop.servers.start(0);
  shop.servers[0].execute("SET GLOBAL read_only = OFF");
  REQUIRE(blocking(shop.control->undrain({shop.key(0)})));
  CHECK(shop.servers[0].query("SELECT CONCAT(COUNT(*), @@read_only + 0) FROM app.written").scalar() == "11");
  const auto servers = blocking(shop.control->topology()).value();
  for (const auto& each : servers) {
    CHECK((each.source ? each.is_semi_sync_replica : each.is_semi_sync_source));
  }
  shop.await([&] { return shop.health.level == ClusterHealth::Level::ok; });
}

}  // namespace

TEST_CASE("Health names each member that differs from the record, with a remedy that works") {
  check_members(sandbox::Flavour::mariadb);
}

TEST_CASE("The drain of a pair outlasts its leader and its downtime") {
  check_pair_is_patched(sandbox::Flavour::mariadb);
}

TEST_CASE("A failover reads a member that was attached since its last probe") {
  ControlledCluster shop;
  shop.start({{"InstancePollSeconds", "600"}});
  shop.connect(shop.node.url());
  auto& returning = shop.servers[2];
  shop.servers[0].execute("SET GLOBAL rpl_semi_sync_master_timeout = 1, GLOBAL rpl_semi_sync_master_enabled = ON");
  REQUIRE(shop.node.discover(shop.servers[0], 3));
  REQUIRE(shop.logs("will get semi-sync"));  // the record has been stored, with the members
  REQUIRE(shop.node.client({"reset-replica", returning.endpoint()}).exit_status == 0);
  shop.await(2, MemberState::outside);

  shop.servers[1].execute("STOP REPLICA IO_THREAD");
  shop.servers.replicate(2, 0);
  shop.servers[0].execute("INSERT INTO app.written VALUES (1)");
  REQUIRE(support::wait_until([&] { return returning.query("SELECT COUNT(*) FROM app.written").scalar() == "1"; },
                              e2e::patience));
  shop.servers[0].kill();
  shop.servers[1].execute("START REPLICA IO_THREAD");
  CHECK(shop.servers[shop.master()].query("SELECT COUNT(*) FROM app.written").scalar() == "1");
}

TEST_CASE("Health and drains work on MySQL", "[.][mysql]") {
  check_members(sandbox::Flavour::mysql);
  check_pair_is_patched(sandbox::Flavour::mysql);
}

TEST_CASE("A read-only master is not made writable beside a replica that was promoted by hand") {
  e2e::WatchedCluster shop({.servers = 2});
  shop.start();
  shop.servers[0].execute("SET GLOBAL read_only = ON");
  shop.servers[1].execute("STOP REPLICA");
  shop.servers[1].execute("SET GLOBAL read_only = OFF");
  CHECK_THAT(shop.node.client({"set-writeable", shop.servers[0].endpoint()}).errors, Contains("--allow second-writer"));
  CHECK(shop.servers[0].query("SELECT @@read_only").scalar() == "1");
}
