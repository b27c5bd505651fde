// Prints how long clients are without a master after its loss, with the default settings and the servers' own
// replication timers. With --bare, the benchmark itself sends the statements of a failover, as a baseline.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "failover_run.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"
#include "sandbox/packet_delay.hpp"

namespace {

constexpr const char* usage =
    "usage: failover_bench [--runs N] [--mariadb] [--mysql] [--semi-sync | --wait | --recommended] [--writers N]\n"
    "         [--replicas N] [--busy | --lagging] [--round-trip MS] [--log]\n"
    "         [--freeze | --drop | --large-transaction | --freeze-in-turn | --masters N]\n"
    "         [--with-leader | --server PROGRAM | --bare]";

struct Options {
  int runs = 30;
  std::vector<sandbox::Flavour> flavours{};
  std::chrono::milliseconds round_trip{0};
  RunPlan plan{};
};

Options parse(int argc, char* argv[]) {
  Options options;
  for (int at = 1; at < argc; ++at) {
    const std::string_view word = argv[at];
    if (word == "--mariadb") {
      options.flavours.push_back(sandbox::Flavour::mariadb);
    } else if (word == "--mysql") {
      options.flavours.push_back(sandbox::Flavour::mysql);
    } else if (word == "--runs" && at + 1 < argc) {
      options.runs = std::max(1, std::stoi(argv[++at]));
    } else if (word == "--freeze") {
      options.plan.loss = Loss::frozen;
    } else if (word == "--drop") {
      options.plan.loss = Loss::dropped;
    } else if (word == "--large-transaction") {
      options.plan.loss = Loss::killed_while_sending;
    } else if (word == "--freeze-in-turn") {
      options.plan.loss = Loss::frozen_in_turn;
      options.plan.nodes = Nodes::three_without_leader;
    } else if (word == "--busy" || word == "--lagging") {
      options.plan.load = word == "--busy" ? Load::busy : Load::lagging;
    } else if (word == "--log") {
      options.plan.prints_log = true;
    } else if (word == "--bare") {
      options.plan.nodes = Nodes::none;
    } else if (word == "--semi-sync" || word == "--wait" || word == "--recommended") {
      if (word != "--semi-sync") options.plan.settings = word == "--wait" ? wait_durability() : recommended_settings();
      if (word == "--recommended" && options.plan.nodes == Nodes::one) options.plan.nodes = Nodes::three;
      options.plan.semi_sync = sandbox::SemiSync::on;
    } else if (word == "--writers" && at + 1 < argc) {
      options.plan.writers = std::stoul(argv[++at]);
    } else if (word == "--replicas" && at + 1 < argc) {
      options.plan.replicas = std::max<std::size_t>(2, std::stoul(argv[++at]));
    } else if (word == "--round-trip" && at + 1 < argc) {
      options.round_trip = std::chrono::milliseconds(std::stoul(argv[++at]));
    } else if (word == "--masters" && at + 1 < argc) {
      options.plan.clusters = std::max<std::size_t>(1, std::stoul(argv[++at]));
    } else if (word == "--with-leader") {
      options.plan.nodes = Nodes::three_without_leader;
    } else if (word == "--server" && at + 1 < argc) {
      options.plan.server = argv[++at];
    } else {
      throw std::invalid_argument(usage);
    }
  }
  const auto& plan = options.plan;
  const bool kills_leader = plan.nodes == Nodes::three_without_leader;
  const bool is_idle = plan.writers == 0 && plan.load == Load::light;
  if ((plan.nodes == Nodes::none && (!is_idle || plan.loss != Loss::killed)) ||
      (!plan.server.empty() && plan.nodes != Nodes::one) || (plan.loss == Loss::killed_while_sending && kills_leader) ||
      (plan.clusters > 1 && plan.loss != Loss::killed) ||
      ((options.round_trip.count() > 0 || plan.replicas > 2) && plan.loss == Loss::dropped)) {
    throw std::invalid_argument(usage);
  }
  if (options.flavours.empty()) {
    options.flavours = {sandbox::Flavour::mariadb, sandbox::Flavour::mysql};
  }
  return options;
}

std::string loss_text(const RunPlan& plan) {
  std::string text;
  switch (plan.loss) {
    case Loss::killed:
      text = plan.clusters == 1 ? "SIGKILL of the master" : "SIGKILL of " + std::to_string(plan.clusters) + " masters";
      break;
    case Loss::killed_while_sending:
      return "SIGKILL of the master in the middle of a transaction of 20 MB";
    case Loss::frozen_in_turn:
      return "SIGSTOP of the master, followed by a replica after 1.2 s and the group's leader after 2 s,";
    case Loss::frozen:
      text = "SIGSTOP of the master";
      break;
    case Loss::dropped:
      text = "the first packet that the master's host loses";
      break;
  }
  return text + (plan.nodes == Nodes::three_without_leader ? " and SIGKILL of the group's leader" : "");
}

void print_figures(e2e::Network& network, const RunPlan& plan, int runs) {
  std::vector<double> published;
  std::vector<double> writable;
  std::vector<double> followed;
  for (int run = 0; run < runs; ++run) {
    const auto times = measure_failover(network, plan);
    published.push_back(times.published);
    writable.push_back(times.writable);
    followed.push_back(times.followed);
  }
  std::printf(
      "%s%s, %zu writers, %d runs, from %s until\n", plan.flavour == sandbox::Flavour::mysql ? "MySQL" : "MariaDB",
      plan.semi_sync == sandbox::SemiSync::on ? " with semi-sync" : "", plan.writers, runs, loss_text(plan).c_str());
  bench::print_figure("Consul names another master", published);
  bench::print_figure("a client has written to it", writable);
  if (plan.load == Load::light) bench::print_figure("the other replica has that write", followed);
}

}  // namespace

int main(int argc, char* argv[]) {
  try {
    const auto options = parse(argc, argv);
    std::optional<sandbox::PacketDelay> delay;
    if (options.round_trip.count() > 0) delay.emplace(options.round_trip);
    const bool cuts = options.plan.loss == Loss::dropped;
    e2e::Network network(hosts_of_run, cuts ? e2e::Network::Use::if_allowed : e2e::Network::Use::loopback);
    if (cuts && !network.can_cut()) throw std::runtime_error(network.obstacle());
    for (const auto flavour : options.flavours) {
      auto plan = options.plan;
      plan.flavour = flavour;
      print_figures(network, plan, options.runs);
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "failover_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
