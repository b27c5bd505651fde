// Prints the start of a node, an election and a failover for an empty state and for a year's history.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <stdexcept>

#include "failover/installation.hpp"
#include "process_figures.hpp"
#include "provisioning/large_state.hpp"
#include "sandbox/accounts.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using bench::Clock;

constexpr std::size_t rounds = 5;

double time_until(Clock::time_point start, const char* what, const std::function<bool()>& condition) {
  if (!support::wait_until(condition, 120s, 1ms)) throw std::runtime_error(std::string(what) + " did not happen");
  return bench::milliseconds_since(start);
}

void print_median(const char* what, std::vector<double> times) {
  std::ranges::sort(times);
  std::printf("  %s: median %.0f ms, worst %.0f ms\n", what, times.at(times.size() / 2), times.back());
}

void add_history(e2e::GroupOfServers& group) {
  orchestrator::group::GroupOptions options;
  options.name = "node0";
  options.listen = options.address = group.raft_address(0);
  options.folder = group.raft_directory(0);
  options.core.trailing_entries = 0;
  auto backend = orchestrator::state::open_sqlite({.file = group[0].state_file().string()});
  if (!backend) throw std::runtime_error(backend.error().message());
  bench::fill_with_history(std::move(options), std::move(*backend));
}

// A node that has just started gives no vote for an election timeout.
void let_settle() {
  static_cast<void>(support::wait_until([] { return false; }, 2s, 100ms));
}

// Until a replica is writable. The leader may be killed at the same moment.
double time_failover(e2e::GroupOfServers& group, e2e::DatabaseCluster& cluster, e2e::RunningServer* leader) {
  const auto view = "master-view/" + cluster[0].host() + "/" + std::to_string(cluster[0].port());
  static_cast<void>(group[group.leader()].get("discover" + view.substr(view.find('/'))));
  for (std::size_t number = 0; number < group.size(); ++number) {
    time_until(Clock::now(), "the watch", [&] { return group[number].get(view).body == "answers\n"; });
  }
  let_settle();
  const auto start = Clock::now();
  if (leader != nullptr) leader->signal(SIGKILL);
  ::kill(cluster[0].pid(), SIGKILL);
  return time_until(start, "the failover", [&] { return cluster[1].query("SELECT @@read_only + 0").scalar() == "0"; });
}

void measure(e2e::GroupOfServers& group) {
  const e2e::Network network(0, e2e::Network::Use::loopback);
  std::deque<e2e::DatabaseCluster> clusters;
  const auto next_cluster = [&]() -> e2e::DatabaseCluster& {
    const auto number = clusters.size();
    return clusters.emplace_back(
        network, e2e::ClusterPlan{.alias = "shop" + std::to_string(number), .servers = 2, .first_host = 2 * number});
  };
  std::vector<double> starts;
  std::vector<double> elections;
  std::vector<double> failovers;
  std::vector<double> double_failures;
  const auto restart = [&](e2e::RunningServer& node) {
    const auto start = Clock::now();
    node.start();
    starts.push_back(time_until(start, "the start", [&] { return node.get("health").status == 200; }));
    let_settle();
  };
  group.start();
  for (std::size_t round = 0; round < rounds; ++round) {
    failovers.push_back(time_failover(group, next_cluster(), nullptr));
    let_settle();
    const auto killed = group.leader();
    const auto leads = [&](std::size_t step) { return group[(killed + step) % 3].get("leader-check").status == 200; };
    const auto start = Clock::now();
    group[killed].kill();
    elections.push_back(time_until(start, "the election", [&] { return leads(1) || leads(2); }));
    restart(group[killed]);
    auto& leader = group[group.leader()];
    double_failures.push_back(time_failover(group, next_cluster(), &leader));
    leader.kill();
    restart(leader);
  }
  print_median("from a node's start until it is healthy", starts);
  print_median("leader killed until another leads", elections);
  print_median("master killed until a replica is writable", failovers);
  print_median("the same with the leader killed too", double_failures);
}

}  // namespace

int main() {
  try {
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    const auto account = sandbox::recovery_account();
    const e2e::Settings settings{{"MySQLTopologyUser", '"' + account.name + '"'},
                                 {"MySQLTopologyPassword", '"' + account.password + '"'},
                                 {"RecoverMasterClusterFilters", R"(["*"])"},
                                 {"AuditPurgeDays", "400"}};
    for (const bool has_history : {false, true}) {
      e2e::GroupOfServers group(3, settings);
      if (has_history) add_history(group);
      std::puts(has_history ? "10,000 recoveries and a million audit entries" : "an empty state");
      measure(group);
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "history_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
