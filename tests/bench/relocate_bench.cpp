// Prints how long moves by GTID take through the HTTP API, beside the servers' own statements.
#include <algorithm>
#include <cstdio>

#include "operations/supervised_cluster.hpp"

namespace {

template <class Action>
double median_milliseconds(std::size_t runs, Action action) {
  std::vector<double> times;
  for (std::size_t run = 0; run < runs; ++run) {
    const auto begun = std::chrono::steady_clock::now();
    action(run);
    times.push_back(std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - begun).count());
  }
  std::ranges::sort(times);
  return times[runs / 2];
}

void expect_ok(const std::string& answer) {
  if (!answer.starts_with(R"({"Code":"OK")")) throw std::runtime_error(answer);
}

void measure_one(sandbox::Flavour flavour) {
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  e2e::SupervisedCluster shop({.flavour = flavour});
  const auto moved =
      median_milliseconds(20, [&](std::size_t run) { expect_ok(shop.order("relocate", {2, 1 - run % 2})); });
  const auto bare = median_milliseconds(20, [&](std::size_t run) {
    auto& source = shop[1 - run % 2];
    const auto port = std::to_string(source.port());
    shop[2].execute("STOP REPLICA");
    shop[2].execute(is_mysql ? "CHANGE REPLICATION SOURCE TO SOURCE_HOST='" + source.host() + "', SOURCE_PORT=" + port
                             : "CHANGE MASTER TO MASTER_HOST='" + source.host() + "', MASTER_PORT=" + port);
    shop[2].execute("START REPLICA");
    // As for relocate: the source names its log once it has accepted the replica. MariaDB first ends the dump thread
    // that the same replica has left there.
    const auto is_accepted = [&] {
      return !sandbox::replication_status(shop[2]).text(is_mysql ? "Source_Log_File" : "Master_Log_File").empty();
    };
    if (!support::wait_until(is_accepted, std::chrono::seconds(20), std::chrono::milliseconds(1)))
      throw std::runtime_error("the replica does not connect");
  });
  std::printf("%s: one relocate, median of 20: %.0f ms; the bare statements until the source sends: %.0f ms\n",
              is_mysql ? "MySQL" : "MariaDB", moved, bare);
}

void measure_twenty() {
  e2e::SupervisedCluster shop({.servers = 23});
  expect_ok(shop.order("relocate-replicas", {0, 1}));
  expect_ok(shop.order("relocate", {2, 0}));
  const auto moved = median_milliseconds(
      5, [&](std::size_t run) { expect_ok(shop.order("relocate-replicas", {1 + run % 2, 2 - run % 2})); });
  std::printf("MariaDB: relocate-replicas of 20, median of 5: %.0f ms\n", moved);
}

}  // namespace

int main() {
  try {
    measure_one(sandbox::Flavour::mariadb);
    measure_one(sandbox::Flavour::mysql);
    measure_twenty();
  } catch (const std::exception& error) {
    std::fprintf(stderr, "relocate_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
