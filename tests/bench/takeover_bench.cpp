// Prints the longest gap between acknowledged writes of a client that follows Consul, for each of many takeovers, and
// beside it what the servers' own statements take; then the same for clients whose transactions conflict.
// ORCHESTRATOR_SANDBOX_MYSQL chooses the version of MySQL.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <optional>

#include "busy_cluster.hpp"
#include "declared_durability.hpp"
#include "matrix/conflicting_clients.hpp"
#include "operations/supervised_cluster.hpp"
#include "sandbox/packet_delay.hpp"

namespace {

using namespace std::chrono_literals;
using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr const char* usage =
    "usage: takeover_bench [--runs N] [--mariadb | --mysql] [--wait [--server PROGRAM] | --busy | --lagging]\n"
    "         [--round-trip MS]";

// Without checks, a journal or publication.
double bare_statements(e2e::SupervisedCluster& shop, std::size_t master, std::size_t candidate) {
  const bool is_mysql = shop[master].flavour() == sandbox::Flavour::mysql;
  const auto begun = std::chrono::steady_clock::now();
  shop[master].execute("SET GLOBAL read_only = 1");
  const auto end = shop[master].query(is_mysql ? "SELECT @@gtid_executed" : "SELECT @@gtid_binlog_pos").scalar();
  static_cast<void>(shop[candidate].query(
      (is_mysql ? "SELECT WAIT_FOR_EXECUTED_GTID_SET('" : "SELECT MASTER_GTID_WAIT('") + end + "', 5)"));
  shop[candidate].execute(is_mysql ? "STOP REPLICA IO_THREAD" : "STOP SLAVE");
  shop[candidate].execute("SET GLOBAL read_only = 0");
  return Milliseconds(std::chrono::steady_clock::now() - begun).count();
}

void measure(const e2e::ClusterPlan& plan, std::size_t runs, const e2e::Settings& durability = {},
             const std::string& program = "") {
  e2e::SupervisedCluster shop(plan, durability, e2e::SupervisedCluster::Nodes::one, {}, program);
  if (!durability.empty()) await_durability(shop.server(), "shop");
  std::vector<double> gaps;
  std::vector<double> commands;
  for (std::size_t run = 0; run < runs; ++run) {
    e2e::Client client(shop.consul, "shop",
                       {.lookup = e2e::ClientOptions::Lookup::after_errors,
                        .first_row = 1 + run * 1'000'000,
                        .pause_between_rows = 1ms});
    if (!client.makes_progress(100, 60s)) throw std::runtime_error("no writes");
    const auto begun = std::chrono::steady_clock::now();
    const auto answer = shop.order("graceful-master-takeover-auto", {run % 3, (run + 1) % 3});
    commands.push_back(Milliseconds(std::chrono::steady_clock::now() - begun).count());
    if (!answer.starts_with(R"({"Code":"OK")") || !client.makes_progress(50, 20s)) throw std::runtime_error(answer);
    client.stop();
    if (!shop.has_rows_of(client, (run + 1) % 3)) throw std::runtime_error("an acknowledged row is lost");
    gaps.push_back(Milliseconds(client.longest_pause()).count());
  }
  std::ranges::sort(gaps);
  std::ranges::sort(commands);
  std::printf(
      "%s, %s, %zu takeovers: median %.0f ms, 90 %% %.0f ms, worst %.0f ms; the bare statements %.1f ms; the whole "
      "command %.0f ms\n",
      plan.flavour == sandbox::Flavour::mysql ? "MySQL" : "MariaDB",
      plan.semi_sync == sandbox::SemiSync::on ? "wait count 1" : "asynchronous", runs, gaps[runs / 2],
      gaps[(runs - 1) * 9 / 10], gaps.back(), bare_statements(shop, runs % 3, (runs + 1) % 3), commands[runs / 2]);
}

// Each run has a new cluster, and orchestrator chooses the successor.
void measure_busy(sandbox::Flavour flavour, Load load, std::size_t runs) {
  std::vector<double> gaps;
  for (std::size_t run = 0; run < runs; ++run) {
    e2e::SupervisedCluster shop(
        {.flavour = flavour, .semi_sync = sandbox::SemiSync::on, .settings = e2e::Workload::server_settings()},
        wait_durability());
    await_durability(shop.server(), "shop");
    const auto workload = make_busy(shop.cluster(), shop.consul, load);
    e2e::Client client(shop.consul, "shop",
                       {.lookup = e2e::ClientOptions::Lookup::after_errors, .pause_between_rows = 5ms});
    if (!client.makes_progress(50, 60s)) throw std::runtime_error("no writes");
    const auto answer = shop.order("graceful-master-takeover-auto", {0});
    if (!answer.starts_with(R"({"Code":"OK")") || !client.makes_progress(50, 20s)) throw std::runtime_error(answer);
    client.stop();
    if (!shop.has_rows_of(client, shop.is_writable(1) ? 1 : 2)) throw std::runtime_error("an acknowledged row is lost");
    gaps.push_back(Milliseconds(client.longest_pause()).count());
  }
  std::ranges::sort(gaps);
  std::printf("%s, busy%s, %zu takeovers: median %.0f ms, worst %.0f ms\n", sandbox::to_string(flavour).c_str(),
              load == Load::lagging ? ", one replica lags" : "", runs, gaps[runs / 2], gaps.back());
}

// A takeover that fails counts with its gap, too.
void measure_with_conflicts(sandbox::Flavour flavour, sandbox::SemiSync semi_sync, std::size_t runs) {
  e2e::SupervisedCluster shop({.flavour = flavour, .semi_sync = semi_sync});
  shop[0].execute("CREATE DATABASE side");
  for (const auto& statement : e2e::ConflictingClients::schema()) shop[0].execute(statement);
  std::vector<double> gaps;
  std::size_t succeeded = 0;
  for (std::size_t run = 0; run < runs; ++run) {
    e2e::ConflictingClients clients({.find_master = [&] { return e2e::published_master(shop.consul, "shop"); },
                                     .clients = 8,
                                     .lock_time = 5ms,
                                     .backoff = 10ms,
                                     .first_number = 1 + run * 1'000'000});
    if (!clients.make_progress(100, 20s)) throw std::runtime_error("no writes");
    const auto answer = shop.order("graceful-master-takeover-auto", {succeeded % 3, (succeeded + 1) % 3});
    if (answer.starts_with(R"({"Code":"OK")")) {
      ++succeeded;
    } else {
      std::fprintf(stderr, "%.300s\n", answer.c_str());
    }
    if (!clients.make_progress(50, 20s)) throw std::runtime_error("no writes after " + answer);
    clients.stop();
    std::string question = "SELECT id FROM app.orders WHERE id IN (0";
    for (const auto& row : clients.acknowledged()) question += "," + std::to_string(row.number);
    if (shop[succeeded % 3].query(question + ")").rows.size() != clients.acknowledged().size())
      throw std::runtime_error("an acknowledged row is lost");
    gaps.push_back(Milliseconds(clients.longest_gap()).count());
  }
  std::ranges::sort(gaps);
  std::printf("  with 8 conflicting clients: %zu of %zu succeeded; median %.0f ms, 90 %% %.0f ms, worst %.0f ms\n",
              succeeded, runs, gaps[runs / 2], gaps[(runs - 1) * 9 / 10], gaps.back());
}

}  // namespace

int main(int argc, char* argv[]) {
  try {
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    std::size_t runs = 30;
    bool declares_wait = false;
    auto load = Load::light;
    std::string program;
    std::vector flavours{sandbox::Flavour::mariadb, sandbox::Flavour::mysql};
    std::optional<sandbox::PacketDelay> delay;
    for (int at = 1; at < argc; ++at) {
      const std::string_view word = argv[at];
      if (word == "--runs" && at + 1 < argc) {
        runs = std::max(1UL, std::stoul(argv[++at]));
      } else if (word == "--busy" || word == "--lagging") {
        load = word == "--busy" ? Load::busy : Load::lagging;
      } else if (word == "--wait") {
        declares_wait = true;
      } else if (word == "--mariadb" || word == "--mysql") {
        flavours = {word == "--mysql" ? sandbox::Flavour::mysql : sandbox::Flavour::mariadb};
      } else if (word == "--server" && at + 1 < argc) {
        program = argv[++at];
      } else if (word == "--round-trip" && at + 1 < argc && !delay) {
        delay.emplace(std::chrono::milliseconds(std::stoul(argv[++at])));
      } else {
        throw std::invalid_argument(usage);
      }
    }
    if (!program.empty() && (!declares_wait || load != Load::light)) throw std::invalid_argument(usage);
    for (const auto flavour : flavours) {
      if (declares_wait || load != Load::light) {
        load == Load::light
            ? measure({.flavour = flavour, .semi_sync = sandbox::SemiSync::on}, runs, wait_durability(), program)
            : measure_busy(flavour, load, runs);
        continue;
      }
      for (const auto semi_sync : {sandbox::SemiSync::off, sandbox::SemiSync::on}) {
        measure({.flavour = flavour, .semi_sync = semi_sync}, runs);
        // At a distance, semi-sync commits hold their locks so long that the gap would be that between transactions.
        if (!delay) measure_with_conflicts(flavour, semi_sync, runs);
      }
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "takeover_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
