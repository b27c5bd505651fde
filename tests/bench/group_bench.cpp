// Prints the figures of a group of three servers that know real MariaDB servers: take-over, provisioning, memory,
// new addresses, backup and restore. Usage: group_bench [servers] [rounds] [megabytes]; 0 megabytes skip the backup.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <future>
#include <stdexcept>
#include <string>
#include <vector>

#include "group_of_servers.hpp"
#include "process_figures.hpp"
#include "provisioning/large_state.hpp"
#include "recommended_deployment.hpp"
#include "sandbox/topology.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using namespace bench;

// Milliseconds until the condition holds.
template <class Condition>
double time_until(const char* what, Condition condition) {
  const auto start = Clock::now();
  if (!support::wait_until(condition, 30s, 1ms)) throw std::runtime_error(std::string(what) + " did not happen");
  return milliseconds_since(start);
}

bool leads(e2e::GroupOfServers& group, std::size_t number) {
  return group[number].get("leader-check").status == 200;
}

// The baseline of the figures that include a start.
void print_start(int rounds) {
  std::vector<double> times;
  for (int round = 0; round < rounds; ++round) {
    e2e::RunningServer server;
    const auto start = Clock::now();
    server.start();
    times.push_back(milliseconds_since(start));
  }
  print_figure("single node, from its start to serving", times);
}

void print_take_over(e2e::GroupOfServers& group, int rounds) {
  std::vector<double> times;
  for (int round = 0; round < rounds; ++round) {
    const auto killed = group.leader();
    const auto first = (killed + 1) % group.size();
    const auto second = (killed + 2) % group.size();
    group[killed].kill();
    times.push_back(time_until("the take-over", [&] { return leads(group, first) || leads(group, second); }));
    group[killed].start();
    if (!group.has_members(3)) throw std::runtime_error("the killed leader did not come back");
    // A node that has just started gives no votes for an election timeout, because it may have promised not to.
    const auto settled = Clock::now() + 1s;
    static_cast<void>(support::wait_until([&] { return Clock::now() >= settled; }, 2s, 50ms));
  }
  print_figure("leader killed to leader-check on another", times);
}

void print_provisioning(e2e::GroupOfServers& group, int rounds) {
  std::vector<double> times;
  for (int round = 0; round < rounds; ++round) {
    const auto number = group.follower();
    group[number].kill();
    group.wipe(number);
    const auto start = Clock::now();
    group[number].start();
    static_cast<void>(time_until("provisioning", [&] { return group[number].get("health").status == 200; }));
    times.push_back(milliseconds_since(start));
    if (!group.has_members(3)) throw std::runtime_error("the blank node is no member");
  }
  print_figure("blank node, from its start to healthy in the group", times);
}

void print_new_addresses(e2e::GroupOfServers& group, int rounds) {
  std::vector<double> times;
  for (int round = 0; round < rounds; ++round) {
    group.kill_all();
    group.move_all();
    const auto start = Clock::now();
    for (std::size_t number = 0; number < group.size(); ++number) group[number].start();
    static_cast<void>(group.leader());
    times.push_back(milliseconds_since(start));
    if (!group.has_members(3)) throw std::runtime_error("not all members were found at their new addresses");
  }
  print_figure("all addresses changed, from the first start to leader-check", times);
}

void require(const e2e::ProgramRun& run) {
  if (run.exit_status != 0) throw std::runtime_error("a program failed: " + run.errors);
}

void fill_first_node(e2e::GroupOfServers& group, std::size_t megabytes) {
  orchestrator::group::GroupOptions options;
  options.name = "node0";
  options.listen = options.address = group.raft_address(0);
  options.folder = group.raft_directory(0);
  options.core.trailing_entries = 0;
  auto backend = orchestrator::state::open_sqlite({.file = group[0].state_file().string()});
  if (!backend) throw std::runtime_error(backend.error().message());
  bench::fill(std::move(options), std::move(*backend), megabytes);
}

double megabytes_of(const std::filesystem::path& file) {
  return static_cast<double>(std::filesystem::file_size(file)) / 1e6;
}

// The backup is taken from the leader, which is given commands all the while.
void print_backup_and_restore(std::size_t megabytes) {
  e2e::GroupOfServers group(3);
  fill_first_node(group, megabytes);
  group.start();
  auto& leader = group[group.leader()];
  const auto file = (group[0].directory() / "backup").string();
  auto backup = std::async(std::launch::async, [&] { return leader.client({"-c", "backup", "--file", file}); });
  std::vector<double> times;
  do {
    const auto start = Clock::now();
    if (leader.get("disable-global-recoveries").status != 200) throw std::runtime_error("the group did not serve");
    times.push_back(milliseconds_since(start));
  } while (backup.wait_for(10ms) != std::future_status::ready);
  const auto taken = backup.get();
  require(taken);
  std::printf("backup of %.0f MB of state to a file of %.0f MB: %lld ms\n", megabytes_of(group[0].state_file()),
              megabytes_of(file), static_cast<long long>(taken.duration.count()));
  print_figure("a command during the backup", times);

  group.kill_all();
  for (std::size_t number = 0; number < group.size(); ++number) group.wipe(number);
  const auto start = Clock::now();
  require(group.command(0, {"restore", file}));
  group[0].start();
  static_cast<void>(group.leader());
  std::printf("restore, from the command to leader-check: %.0f ms\n", milliseconds_since(start));
}

}  // namespace

int main(int argc, char* argv[]) {
  const std::size_t servers = argc > 1 ? std::strtoul(argv[1], nullptr, 10) : 40;
  const int rounds = argc > 2 ? std::stoi(argv[2]) : 20;
  const std::size_t megabytes = argc > 3 ? std::strtoul(argv[3], nullptr, 10) : 100;
  try {
    auto layout = sandbox::two_tiers(servers);
    layout.flavour = sandbox::Flavour::mariadb;
    sandbox::Topology topology(layout);
    e2e::GroupOfServers group(3, recommended_settings("^$"));
    group.start();
    if (!group[group.leader()].discover(topology.master(), servers)) throw std::runtime_error("not all were found");
    print_start(rounds);
    print_take_over(group, rounds);
    print_provisioning(group, rounds);
    std::printf("resident memory of the leader: %.1f MB, of a follower: %.1f MB\n",
                resident_megabytes(group[group.leader()].pid()), resident_megabytes(group[group.follower()].pid()));
    print_new_addresses(group, rounds);
    group.kill_all();
    if (megabytes > 0) print_backup_and_restore(megabytes);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "group_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
