// Prints the longest gap between acknowledged writes of a client that follows Consul, for each of many takeovers, and
// beside it what the servers' own statements take.
// ORCHESTRATOR_SANDBOX_MYSQL chooses the version of MySQL.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <optional>

#include "busy_cluster.hpp"
#include "matrix/conflicting_clients.hpp"
#include "operations/supervised_cluster.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"
#include "sandbox/packet_delay.hpp"

namespace {

using namespace std::chrono_literals;
using bench::milliseconds_since;
using bench::print_figure;
using Nodes = e2e::SupervisedCluster::Nodes;

constexpr const char* usage =
    "usage: takeover_bench [--runs N] [--mariadb | --mysql] [--semi-sync | --wait | --recommended]\n"
    "         [--conflicts | --busy | --lagging] [--round-trip MS] [--server PROGRAM]";

struct Options {
  std::size_t runs = 30;
  e2e::ClusterPlan cluster{};
  e2e::Settings settings{};
  Nodes nodes = Nodes::one;
  std::string program{};
  const e2e::Network* network = nullptr;
  Load load = Load::light;
  std::size_t rows_between_runs = 50;
};

// A cluster that is ready for a switchover.
struct ReadyCluster : e2e::SupervisedCluster {
  explicit ReadyCluster(const Options& options)
      : SupervisedCluster(options.cluster, options.settings, options.nodes, {}, options.program, options.network) {
    if (options.settings.contains("Clusters")) await_durability(server(), "shop");
  }

  // Switches from the first server to the second, or to the one that orchestrator chooses.
  void switch_over(const std::vector<std::size_t>& servers) {
    const auto answer = order("graceful-master-takeover-auto", servers);
    if (answer.starts_with(R"({"Code":"OK")")) return;
    throw std::runtime_error(answer + "\nThe leader's log:\n" + sandbox::last_lines(server().directory() / "log", 20) +
                             "\nThe master's log:\n" + sandbox::last_lines((*this)[servers.front()].log_file(), 20));
  }
};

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
  return milliseconds_since(begun);
}

void measure(const Options& options) {
  const auto runs = options.runs;
  const auto rows = options.rows_between_runs;
  ReadyCluster shop(options);
  std::vector<double> gaps;
  std::vector<double> commands;
  for (std::size_t run = 0; run < runs; ++run) {
    e2e::Client client(shop.consul, "shop",
                       {.lookup = e2e::ClientOptions::Lookup::after_errors,
                        .first_row = 1 + run * 1'000'000,
                        .pause_between_rows = 1ms});
    if (!client.makes_progress(rows, 60s)) throw std::runtime_error("no writes");
    const auto begun = std::chrono::steady_clock::now();
    shop.switch_over({run % 3, (run + 1) % 3});
    commands.push_back(milliseconds_since(begun));
    if (!client.makes_progress(rows, 20s)) throw std::runtime_error("no writes after the switchover");
    client.stop();
    if (!shop.has_rows_of(client, (run + 1) % 3)) throw std::runtime_error("an acknowledged row is lost");
    gaps.push_back(static_cast<double>(client.longest_pause().count()));
  }
  print_figure("longest gap", gaps);
  print_figure("whole command", commands);
  print_figure("bare statements", {bare_statements(shop, runs % 3, (runs + 1) % 3)});
}

// Each run has a new cluster, and orchestrator chooses the successor.
void measure_busy(Options options) {
  options.cluster.settings = e2e::Workload::server_settings();
  std::vector<double> gaps;
  for (std::size_t run = 0; run < options.runs; ++run) {
    ReadyCluster shop(options);
    const auto workload = make_busy(shop.cluster(), shop.consul, options.load);
    e2e::Client client(shop.consul, "shop",
                       {.lookup = e2e::ClientOptions::Lookup::after_errors, .pause_between_rows = 5ms});
    if (!client.makes_progress(50, 60s)) throw std::runtime_error("no writes");
    shop.switch_over({0});
    if (!client.makes_progress(50, 20s)) throw std::runtime_error("no writes after the switchover");
    client.stop();
    if (!shop.has_rows_of(client, shop.is_writable(1) ? 1 : 2)) throw std::runtime_error("an acknowledged row is lost");
    gaps.push_back(static_cast<double>(client.longest_pause().count()));
  }
  print_figure("longest gap", gaps);
}

void measure_with_conflicts(const Options& options) {
  ReadyCluster shop(options);
  shop[0].execute("CREATE DATABASE side");
  for (const auto& statement : e2e::ConflictingClients::schema()) shop[0].execute(statement);
  std::vector<double> gaps;
  for (std::size_t run = 0; run < options.runs; ++run) {
    e2e::ConflictingClients clients({.find_master = [&] { return e2e::published_master(shop.consul, "shop"); },
                                     .clients = 8,
                                     .lock_time = 5ms,
                                     .backoff = 10ms,
                                     .first_number = 1 + run * 1'000'000});
    if (!clients.make_progress(100, 20s)) throw std::runtime_error("no writes");
    shop.switch_over({run % 3, (run + 1) % 3});
    if (!clients.make_progress(50, 20s)) throw std::runtime_error("no writes after the switchover");
    clients.stop();
    std::string question = "SELECT id FROM app.orders WHERE id IN (0";
    for (const auto& row : clients.acknowledged()) question += "," + std::to_string(row.number);
    if (shop[(run + 1) % 3].query(question + ")").rows.size() != clients.acknowledged().size())
      throw std::runtime_error("an acknowledged row is lost");
    gaps.push_back(std::chrono::duration<double, std::milli>(clients.longest_gap()).count());
  }
  print_figure("longest gap", gaps);
}

}  // namespace

int main(int argc, char* argv[]) {
  try {
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    Options options;
    bool has_conflicts = false;
    std::vector flavours{sandbox::Flavour::mariadb, sandbox::Flavour::mysql};
    std::optional<sandbox::PacketDelay> delay;
    for (int at = 1; at < argc; ++at) {
      const std::string_view word = argv[at];
      if (word == "--runs" && at + 1 < argc) {
        options.runs = std::max(1UL, std::stoul(argv[++at]));
      } else if (word == "--busy" || word == "--lagging") {
        options.load = word == "--busy" ? Load::busy : Load::lagging;
      } else if (word == "--conflicts") {
        has_conflicts = true;
      } else if (word == "--semi-sync" || word == "--wait" || word == "--recommended") {
        options.cluster.semi_sync = sandbox::SemiSync::on;
        if (word != "--semi-sync") options.settings = word == "--wait" ? wait_durability() : recommended_settings();
        if (word == "--recommended") options.nodes = Nodes::three;
      } else if (word == "--mariadb" || word == "--mysql") {
        flavours = {word == "--mysql" ? sandbox::Flavour::mysql : sandbox::Flavour::mariadb};
      } else if (word == "--server" && at + 1 < argc) {
        options.program = argv[++at];
      } else if (word == "--round-trip" && at + 1 < argc && !delay) {
        delay.emplace(std::chrono::milliseconds(std::stoul(argv[++at])));
        options.rows_between_runs = 20;  // each takes a round trip
      } else {
        throw std::invalid_argument(usage);
      }
    }
    if ((!options.program.empty() && options.nodes != Nodes::one) || (has_conflicts && options.load != Load::light))
      throw std::invalid_argument(usage);
    // On loopback, all replicas connect from one address, and the leader cannot tell their sessions apart.
    const e2e::Network network(options.cluster.servers,
                               delay ? e2e::Network::Use::loopback : e2e::Network::Use::if_allowed);
    options.network = &network;
    for (const auto flavour : flavours) {
      options.cluster.flavour = flavour;
      std::printf("%s\n", sandbox::to_string(flavour).c_str());
      if (has_conflicts) {
        measure_with_conflicts(options);
      } else if (options.load != Load::light) {
        measure_busy(options);
      } else {
        measure(options);
      }
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "takeover_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
