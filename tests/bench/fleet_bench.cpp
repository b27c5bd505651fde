// Prints what a fleet costs when it is idle, and how fast the server still acts.
// Usage: fleet_bench [--baseline PROGRAM] [real:SERVERS | replayed:INSTANCES[:POLL_SECONDS] | group:...]...
// group is the same as replayed, in the recommended deployment instead of on one node.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <atomic>
#include <cstdio>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <thread>

#include "group_of_servers.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"
#include "replayed_fleet.hpp"
#include "running_server.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using namespace bench;

constexpr std::size_t cluster_size = 3;
constexpr std::size_t real_clusters = 9;  // each fails over once

// The masters are in data center 101, by their address.
e2e::Settings fleet_settings(const sandbox::Account& account) {
  return {{"MySQLTopologyUser", '"' + account.name + '"'},
          {"MySQLTopologyPassword", '"' + account.password + '"'},
          {"RecoverMasterClusterFilters", R"(["*"])"},
          {"DataCenterPattern", R"json("[.]([0-9]+)$")json"}};
}

void await_instances(const e2e::RunningServer& server, std::size_t count) {
  const auto are_known = [&] {
    return count_of(server.get("all-instances").body, R"("IsLastCheckValid":true)") == count;
  };
  if (!support::wait_until(are_known, 300s, 2s)) {
    throw std::runtime_error("not all instances were discovered:\n" +
                             sandbox::last_lines(server.directory() / "log", 20));
  }
}

void let_pass(std::chrono::seconds time) {
  static_cast<void>(support::wait_until([] { return false; }, time, 100ms));
}

// Prints the CPU time and the memory of each named process, over the same period.
void print_idle_costs(const std::vector<std::pair<std::string, pid_t>>& processes, std::chrono::seconds time) {
  const auto start = Clock::now();
  std::map<pid_t, double> before;
  for (const auto& [name, pid] : processes) before[pid] = cpu_milliseconds(pid);
  let_pass(time);
  for (const auto& [name, pid] : processes) {
    print_figure(name + " CPU", {100 * (cpu_milliseconds(pid) - before[pid]) / milliseconds_since(start)},
                 "% of a core");
    print_figure(name + " memory", {resident_megabytes(pid)}, "MB");
  }
}

std::string path_of(const sandbox::Server& server) {
  return server.host() + "/" + std::to_string(server.port());
}

void measure_real(std::size_t servers, const std::vector<std::string>& programs) {
  std::deque<sandbox::Topology> clusters;
  while (clusters.size() < servers / cluster_size) {
    clusters.emplace_back(sandbox::star(cluster_size));
  }
  const auto connections = [&] {
    return std::stol(clusters.front().master().query("SHOW STATUS LIKE 'Connections'").text("Value"));
  };
  std::deque<e2e::RunningServer> running;
  for (const auto& program : programs) {
    auto& server = running.emplace_back(fleet_settings(sandbox::recovery_account()));
    server.use_program(program);
    server.start();
    for (auto& cluster : clusters) {
      static_cast<void>(server.get("discover/" + path_of(cluster.master())));
    }
    await_instances(server, clusters.size() * cluster_size);
  }
  let_pass(5s);
  const auto before = connections();
  // At the same time, because the speed of a virtual machine varies by more than the programs differ.
  std::vector<std::pair<std::string, pid_t>> processes{{"leader", running.front().pid()}};
  if (running.size() > 1) processes.emplace_back("baseline", running.back().pid());
  std::printf("%zu real servers\n", servers);
  print_idle_costs(processes, 60s);
  std::printf("  new connections to a master in 60 s: %ld\n", connections() - before);
}

// Until a replica is writable.
double failover_milliseconds(sandbox::Topology& cluster) {
  const auto is_writable = [&](std::size_t number) {
    return cluster[number].query("SELECT @@read_only + 0").scalar() == "0";
  };
  const auto start = Clock::now();
  cluster.master().kill();
  if (!support::wait_until([&] { return is_writable(1) || is_writable(2); }, 60s, 2ms)) {
    throw std::runtime_error("no failover within 60 s");
  }
  return milliseconds_since(start);
}

void measure_failovers(const e2e::RunningServer& server, std::deque<sandbox::Topology>& clusters) {
  std::atomic<int> answers = 0;
  std::atomic<int> refusals = 0;
  const auto read = [&](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      const bool is_refused = server.get("all-instances").status == 503;
      ++answers;
      refusals += is_refused ? 1 : 0;
      if (is_refused) let_pass(1s);  // as Retry-After says
    }
  };
  std::vector<std::jthread> readers;
  while (readers.size() < 8) readers.emplace_back(read);
  if (!support::wait_until([&] { return answers >= 16; }, 60s)) throw std::runtime_error("the readers get no answers");
  std::vector<double> times;
  for (auto& cluster : clusters) {
    times.push_back(failover_milliseconds(cluster));
    let_pass(1s);  // the rest of that recovery is not a part of the next one
  }
  print_figure("failover while 8 clients read all-instances", times);
  std::printf("  %d of their %d requests were refused\n", refusals.load(), answers.load());
}

// A session keeps the global privileges that its account had at the login, so the replicas are awaited.
void add_account(std::deque<sandbox::Topology>& clusters, const std::string& name) {
  for (auto& cluster : clusters) {
    cluster.master().execute("CREATE USER " + name);
    cluster.master().execute("GRANT ALL ON *.* TO " + name);
  }
  const auto has_grant = [](sandbox::Topology& cluster) {
    return sandbox::caught_up(cluster[1], cluster[0]) && sandbox::caught_up(cluster[2], cluster[0]);
  };
  if (!support::wait_until([&] { return std::ranges::all_of(clusters, has_grant); }, 60s)) {
    throw std::runtime_error("the replicas do not catch up");
  }
}

void measure_what_if(const e2e::RunningServer& server, std::size_t clusters) {
  let_pass(2s);  // an overloaded node admits one such request a second
  const auto start = Clock::now();
  const auto answer = server.get("what-if?kill-dc=101");
  const auto outcome =
      answer.status == 200 ? fmt::format("{} keep a master", count_of(answer.body, R"("Survives":true)")) : "no result";
  std::printf("  what-if for %zu clusters: %s after %.0f ms\n", clusters, outcome.c_str(), milliseconds_since(start));
}

// The successor loads the whole fleet at once.
void measure_successor(e2e::GroupOfServers& group) {
  const auto old_leader = group.leader();
  const auto start = Clock::now();
  group[old_leader].kill();
  const auto& successor = group[group.leader()];
  const auto time = milliseconds_since(start);
  print_figure("leader killed, until another node serves", {time});
  let_pass(10s);
  std::printf("  it lost leadership %zu times in 10 s\n", count_of(successor.log(), "is no longer the leader"));
}

void measure_replayed(std::size_t instances, std::size_t slowdown, bool is_group) {
  const sandbox::Account account{"replay", ""};
  const auto clusters = instances / cluster_size;
  const ReplayedFleet fleet({.clusters = clusters}, account.name);
  auto layout = sandbox::star(cluster_size);
  layout.semi_sync = is_group ? sandbox::SemiSync::on : sandbox::SemiSync::off;
  std::deque<sandbox::Topology> real;
  std::vector<std::string> seeds;
  while (real.size() < real_clusters) seeds.push_back(real.emplace_back(layout).master().endpoint());
  add_account(real, account.name);
  auto settings = fleet_settings(account);
  // Only the real clusters run under `wait`, because a replayed server cannot change a variable.
  if (is_group) settings.merge(recommended_settings("^" + real.front().master().host() + ":"));
  settings["InstancePollSeconds"] = std::to_string(slowdown);
  settings["MasterPingIntervalMilliseconds"] = std::to_string(250 * slowdown);
  for (std::size_t cluster = 0; cluster < clusters; ++cluster) seeds.push_back(fleet.server(cluster, 0));
  settings["DiscoverySeeds"] = fmt::format("{}", seeds);
  std::optional<e2e::RunningServer> alone;
  std::optional<e2e::GroupOfServers> group;
  is_group ? group.emplace(3, settings).start() : alone.emplace(settings).start();
  const auto& server = is_group ? (*group)[group->leader()] : *alone;
  const auto elections = [&] { return count_of(server.log(), " leads in term "); };
  const auto first_elections = elections();
  // The log is read instead of all-instances, which would slow the discovery and which an overloaded node may refuse.
  // On a busy machine, the last few instances can take minutes.
  const auto reached = [&] { return static_cast<double>(count_of(server.log(), " is reachable: ")); };
  const auto are_reached = [&] {
    return reached() >= 0.99 * static_cast<double>((clusters + real_clusters) * cluster_size);
  };
  if (!support::wait_until(are_reached, 300s, 500ms)) {
    throw std::runtime_error("too few instances were reached:\n" + sandbox::last_lines(server.directory() / "log", 20));
  }
  // Memory grows until the server holds two minutes of probe samples. Probes come in waves, one for each interval.
  if (clusters > 0) let_pass(100s);
  std::printf("%zu instances, replayed traffic, polled every %zu s\n", clusters * cluster_size, slowdown);
  std::vector<std::pair<std::string, pid_t>> processes{{"leader", server.pid()}};
  if (is_group) processes.emplace_back("follower", (*group)[group->follower()].pid());
  print_idle_costs(processes,
                   std::max<std::chrono::seconds>(clusters > 0 ? 20s : 5s, std::chrono::seconds(2 * slowdown)));
  for (auto& cluster : real) {
    if (is_group) await_durability(server, cluster.master().endpoint());
  }
  measure_failovers(server, real);
  if (clusters > 0) measure_what_if(server, clusters);
  const auto log = server.log();
  print_figure("living masters judged dead",
               {static_cast<double>(count_of(log, " is dead, judged in")) - real_clusters}, "times");
  print_figure("instance became reachable", {reached()}, "times");
  print_figure("instance became unreachable", {static_cast<double>(count_of(log, " cannot be probed: "))}, "times");
  print_figure("overloaded", {static_cast<double>(count_of(log, "this node is overloaded"))}, "times");
  if (is_group) {
    print_figure("changes of the leader", {static_cast<double>(elections() - first_elections)}, "times");
    measure_successor(*group);
  }
}

}  // namespace

int main(int argc, char* argv[]) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const auto file_limit = raise_file_limit();
  try {
    const auto given = std::span(argv, static_cast<std::size_t>(argc)).subspan(1);
    std::deque<std::string> arguments(given.begin(), given.end());
    std::vector<std::string> programs{e2e::program("orchestrator")};
    if (arguments.size() >= 2 && arguments.front() == "--baseline") {
      programs.push_back(arguments[1]);
      arguments.erase(arguments.begin(), arguments.begin() + 2);
    }
    if (arguments.empty()) {
      arguments = {"real:12",          "real:120",          "replayed:1000",    "replayed:2000",    "replayed:1000:30",
                   "replayed:3000:30", "replayed:10000:30", "replayed:10000:5", "replayed:10000:1", "group:4500"};
    }
    for (const auto& argument : arguments) {
      const auto count = std::stoul(argument.substr(argument.find(':') + 1));
      if (argument.starts_with("real:")) {
        measure_real(count, programs);
      } else if (2 * count > file_limit) {
        std::printf("%zu instances: not measured; that needs ulimit -n %zu\n", count, 2 * count);
      } else {
        const auto colon = argument.rfind(':');
        measure_replayed(count, colon == argument.find(':') ? 1 : std::stoul(argument.substr(colon + 1)),
                         argument.starts_with("group:"));
      }
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "fleet_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
