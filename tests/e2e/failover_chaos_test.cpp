// Servers of two clusters and of the group that looks after them are disturbed at random, while clients write to
// every server that lets them.
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "failover/chaos_run.hpp"
#include "failover/installation.hpp"
#include "failover/recorded_recoveries.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/packet_delay.hpp"

namespace {

using Clock = std::chrono::steady_clock;

std::string from_environment(const char* name, const char* otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : text;
}

// The servers' own replication timers, as most people have them.
std::vector<e2e::ClusterPlan> two_clusters(sandbox::Flavour flavour) {
  return {{.alias = "bank", .flavour = flavour, .servers = 4, .semi_sync = sandbox::SemiSync::on},
          {.alias = "shop", .flavour = flavour, .servers = 4, .semi_sync = sandbox::SemiSync::off}};
}

// A cluster may fail again at once, and old masters may come back.
e2e::Settings always_ready() {
  const auto account = sandbox::replication_account();
  return {{"RecoveryPeriodBlockSeconds", "0"},
          {"AutoRejoinDeposedMaster", "true"},
          {"ReplicationCredentialsQuery", "\"SELECT '" + account.name + "', '" + account.password + "'\""}};
}

std::string what_the_nodes_say(e2e::GroupOfServers& group) {
  std::string text;
  for (std::size_t number = 0; number < group.size(); ++number) {
    text += "node" + std::to_string(number) + ":\n" + e2e::telling_lines(group[number].log()) + "\n";
  }
  return text;
}

}  // namespace

// Environment: CHAOS_SEED, CHAOS_SECONDS, CHAOS_DATABASE (mariadb or mysql). CHAOS_ROUND_TRIP, in milliseconds, delays
// the packets of the database servers and drops one in a hundred; no network is cut then.
TEST_CASE("whatever is disturbed, clients soon write again to one master, and every verdict is true") {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);                             // whoever waits for a long run sees where it is
  const auto seed = std::stoull(from_environment("CHAOS_SEED", "23"));  // begins with the hardest case
  const std::chrono::seconds length(std::stol(from_environment("CHAOS_SECONDS", "45")));
  const bool is_mysql = from_environment("CHAOS_DATABASE", "mariadb") == "mysql";
  const auto plans = two_clusters(is_mysql ? sandbox::Flavour::mysql : sandbox::Flavour::mariadb);
  const std::chrono::milliseconds round_trip(std::stol(from_environment("CHAOS_ROUND_TRIP", "0")));
  std::optional<sandbox::PacketDelay> delay;
  if (round_trip.count() > 0) delay.emplace(round_trip, sandbox::PacketDelay::Options{.loss = 0.01});
  e2e::Network network(e2e::Installation::hosts_for(plans),
                       delay ? e2e::Network::Use::loopback : e2e::Network::Use::if_allowed);
  std::printf("seed %llu, %lld s, %s%s\n", seed, static_cast<long long>(length.count()), is_mysql ? "MySQL" : "MariaDB",
              network.can_cut() ? "" : ("; no network is cut: " + network.obstacle()).c_str());
  e2e::Installation installation(network, plans, always_ready());
  e2e::ChaosRun run(installation, seed);
  const auto end = Clock::now() + length;
  bool goes_on = true;
  std::size_t explained = 0;
  const auto explain_new_faults = [&] {
    if (std::exchange(explained, run.faults().size()) == run.faults().size()) return;
    std::printf("%s", what_the_nodes_say(installation.group).c_str());
  };
  while (goes_on && Clock::now() < end) {
    goes_on = run.round();
    explain_new_faults();
  }
  run.finish();
  explain_new_faults();
  std::printf("seed %llu: %s\n", seed, run.summary().c_str());
  CAPTURE(seed, run.summary());
  CHECK(run.faults() == std::vector<std::string>());
}
