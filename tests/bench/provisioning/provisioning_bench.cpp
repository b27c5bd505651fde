// Prints how long a blank node of a group of three needs for a large state, beside copying as many bytes.
// Usage: provisioning_bench [megabytes] [rounds]
//
// The state is made by real commands, proposed in bulk to the first node before it starts (large_state.hpp); the others
// get it when they first join. In each round one follower is killed, all it has on disk is removed, and the time runs
// from its start as a process until it says that it is healthy; then its own backend must have as many rows in every
// table as the leader's. "Copying the bytes" is the least that any way of provisioning must do: as many bytes as the
// backend's database file has go from a file (which is in the page cache) over a loopback connection without TLS to
// another file, which ends with fdatasync (byte_copy.hpp). Rounds of both take turns, once the group is at rest.
#include <cstdint>
// SQLiteCpp 3.2 needs that header, and does not include it.
#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <fstream>
#include <map>
#include <stdexcept>

#include "at_rest.hpp"
#include "byte_copy.hpp"
#include "group_of_servers.hpp"
#include "large_state.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "state/tables.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Milliseconds = std::chrono::duration<double, std::milli>;
using Counts = std::map<std::string, std::int64_t>;

Counts count_rows(const std::filesystem::path& file) {
  SQLite::Database database(file.string(), SQLite::OPEN_READONLY, 5000);
  Counts counts;
  for (const auto* table : orchestrator::state::replicated_layouts()) {
    const std::string name(table->name);
    counts[name] = database.execAndGet("SELECT COUNT(*) FROM `" + name + "`").getInt64();
  }
  return counts;
}

std::int64_t total(const Counts& counts) {
  std::int64_t sum = 0;
  for (const auto& [table, rows] : counts) sum += rows;
  return sum;
}

double megabytes(std::uintmax_t bytes) {
  return static_cast<double>(bytes) / 1e6;
}

double peak_megabytes(pid_t pid) {
  std::ifstream stream("/proc/" + std::to_string(pid) + "/status");
  for (std::string line; std::getline(stream, line);) {
    if (line.starts_with("VmHWM:")) return std::stod(line.substr(6)) / 1024.0;
  }
  return 0;
}

Milliseconds median(std::vector<Milliseconds> values) {
  std::sort(values.begin(), values.end());
  return values.at(values.size() / 2);
}

void print(const char* what, std::vector<Milliseconds> values) {
  const auto [least, most] = std::minmax_element(values.begin(), values.end());
  std::printf("%s: median of %zu: %.0f ms (%.0f to %.0f)\n", what, values.size(), median(values).count(),
              least->count(), most->count());
  std::fflush(stdout);
}

// How the state was made has to be cut off the log.
void let_rest(e2e::GroupOfServers& group) {
  std::vector<pid_t> servers;
  for (std::size_t i = 0; i < group.size(); ++i) servers.push_back(group[i].pid());
  support::let_rest(servers);
}

void prepare(e2e::GroupOfServers& group, std::size_t size) {
  orchestrator::group::GroupOptions options;
  options.name = "node0";
  options.listen = group.raft_address(0);
  options.address = options.listen;
  options.folder = group.raft_directory(0);
  options.nodes = {options.address};
  // In bulk it is fewer entries than usual, and a blank node shall not be given those.
  options.core.trailing_entries = 0;
  auto backend = orchestrator::state::open_sqlite({.file = group[0].state_file().string()});
  if (!backend) throw std::runtime_error(backend.error().message());
  bench::fill(std::move(options), std::move(*backend), size);
}

// The blank node's time.
Milliseconds provision(e2e::GroupOfServers& group, std::size_t number) {
  group[number].kill();
  group.wipe(number);
  ::sync();
  const auto start = Clock::now();
  group[number].start();
  const auto is_healthy = [&] { return group[number].get("health").status == 200; };
  if (!support::wait_until(is_healthy, 60s, 5ms)) throw std::runtime_error("the blank node is not healthy");
  const Milliseconds time = Clock::now() - start;
  const auto here = count_rows(group[number].state_file());
  const auto there = count_rows(group[group.leader()].state_file());
  if (here != there) throw std::runtime_error("the node says that it is healthy, and has not all of the state");
  return time;
}

void run(std::size_t size, int rounds) {
  e2e::GroupOfServers group(3);
  prepare(group, size);
  group.start();
  const auto number = group.follower();
  const auto file = group[number].state_file();
  const auto counts = count_rows(file);
  const auto source = group[0].directory() / "copied";
  SQLite::Database(file.string(), SQLite::OPEN_READONLY, 5000).exec("VACUUM INTO '" + source.string() + "'");
  std::printf("the state: %.1f MB in the backend's file, %lld rows\n", megabytes(std::filesystem::file_size(source)),
              static_cast<long long>(total(counts)));
  let_rest(group);
  std::vector<Milliseconds> copies;
  std::vector<Milliseconds> nodes;
  for (int round = 0; round < rounds; ++round) {
    ::sync();
    const auto copy = group[0].directory() / "copy";
    copies.push_back(bench::time_of_copy(source, copy));
    std::filesystem::remove(copy);
    nodes.push_back(provision(group, number));
    if (!group.has_members(3)) throw std::runtime_error("the blank node is no member");
  }
  print("copying the bytes", copies);
  print("blank node, from its start to healthy with all of the state", nodes);
  std::printf("ratio: %.2f; peak memory of the node: %.0f MB\n", median(nodes) / median(copies),
              peak_megabytes(group[number].pid()));
}

}  // namespace

int main(int argc, char* argv[]) {
  const std::size_t size = argc > 1 ? std::strtoul(argv[1], nullptr, 10) : 100;
  const int rounds = argc > 2 ? std::stoi(argv[2]) : 5;
  try {
    run(size, rounds);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "provisioning_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
