// Prints the memory and the descriptors of three nodes over many changes of the master, and fails unless they level
// off. Usage: endurance_bench failovers|switchovers [COUNT] After a failover, the old master is started again and
// rejoins. No node is restarted.
#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <ranges>
#include <span>

#include "failover/cluster_state.hpp"
#include "failover/installation.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"

namespace {

using namespace std::chrono_literals;

// They change their masters at the same time, because most of a round is spent waiting.
constexpr std::size_t cluster_count = 10;
constexpr std::size_t sample_count = 10;

struct Usage {
  double megabytes = 0;
  double descriptors = 0;
  bool has_snapshot = false;
};

Usage usage_of(pid_t process, const std::filesystem::path& raft_directory) {
  const std::filesystem::directory_iterator descriptors(fmt::format("/proc/{}/fd", process));
  const auto is_snapshot = [](const auto& entry) { return entry.path().extension() == ".data"; };
  return {
      .megabytes = bench::resident_megabytes(process),
      .descriptors = static_cast<double>(std::ranges::distance(descriptors)),
      .has_snapshot = std::ranges::any_of(std::filesystem::recursive_directory_iterator(raft_directory), is_snapshot)};
}

std::vector<e2e::ClusterPlan> plans() {
  std::vector<e2e::ClusterPlan> all;
  for (std::size_t number = 0; number < cluster_count; ++number) {
    all.push_back({.alias = fmt::format("shop{}", number), .semi_sync = sandbox::SemiSync::on});
  }
  return all;
}

e2e::Settings settings() {
  auto all = recommended_settings();
  all.insert({{"AutoRejoinDeposedMaster", "true"}, {"RecoveryPeriodBlockSeconds", "1"}});
  return all;
}

class Rounds {
 public:
  Rounds() : network_(e2e::Installation::hosts_for(plans())), installation_(network_, plans(), settings()) {}

  void fail_over() {
    const auto masters = await_whole_clusters();
    for (auto [cluster, master] : std::views::zip(installation_.clusters, masters)) cluster[master].kill();
    for (auto [cluster, master] : std::views::zip(installation_.clusters, masters)) {
      await("a successor in " + cluster.alias(), [&] { return installation_.published(cluster) != &cluster[master]; });
      cluster.start(master);
    }
  }

  void switch_over() {
    static_cast<void>(await_whole_clusters());
    for (const auto& cluster : installation_.clusters) {
      static_cast<void>(leader().answer({"graceful-master-takeover-auto", "-alias", cluster.alias()}));
    }
  }

  // Returns the number of each master. It has taken another row, and all replicas have all rows.
  std::vector<std::size_t> await_whole_clusters() {
    std::vector<std::size_t> masters;
    ++rows_;
    for (auto& cluster : installation_.clusters) {
      e2e::ClusterState state;
      const auto is_whole = [&] {
        const auto* const master = installation_.published(cluster);
        state = e2e::look_at(cluster, master == nullptr ? "" : master->endpoint(), {});
        return state.defects.empty();
      };
      await("all servers of " + cluster.alias(), is_whole);
      await_durability(leader(), cluster.alias());
      if (e2e::rows_of(cluster[state.master]).size() != rows_ - 1) throw std::runtime_error("a row has been lost");
      cluster[state.master].execute(fmt::format("INSERT INTO app.written VALUES ({})", rows_));
      await("the new row of " + cluster.alias(), is_whole);
      masters.push_back(state.master);
    }
    return masters;
  }

  [[nodiscard]] Usage usage_of_node(std::size_t number) {
    return usage_of(installation_.group[number].pid(), installation_.group.raft_directory(number));
  }

 private:
  e2e::RunningServer& leader() { return installation_.group[installation_.group.leader()]; }

  void await(const std::string& what, const auto& condition) {
    if (!support::wait_until(condition, 90s, 20ms)) {
      throw std::runtime_error(
          fmt::format("waited in vain for {}:\n{}", what, sandbox::last_lines(leader().directory() / "log", 40)));
    }
  }

  e2e::Network network_;
  e2e::Installation installation_;
  std::size_t rows_ = 0;
};

// How far the peak of the second half is above that of the first.
double growth_of(std::span<const Usage> samples, double Usage::* figure) {
  const auto peak = [&](std::span<const Usage> half) { return std::ranges::max(half, {}, figure).*figure; };
  return peak(samples.last(samples.size() / 2)) - peak(samples.first(samples.size() / 2));
}

// The first Raft snapshot starts a thread and loads code, which stay. Later snapshots count as growth.
double memory_growth_of(std::span<const Usage> samples) {
  const auto first = std::ranges::find_if(samples, &Usage::has_snapshot);
  const bool is_in_second_half = first != samples.end() && first - samples.begin() >= std::ssize(samples) / 2;
  return growth_of(samples, &Usage::megabytes) -
         (is_in_second_half ? first->megabytes - std::prev(first)->megabytes : 0);
}

bool levels_off(const std::string& kind, std::size_t count) {
  constexpr Usage tolerated{.megabytes = 2, .descriptors = 10};
  const auto rounds_per_sample = std::max(1UZ, count / cluster_count / sample_count);
  Rounds rounds;
  std::array<std::vector<Usage>, e2e::Installation::nodes> samples;
  for (std::size_t sample = 1; sample <= sample_count; ++sample) {
    for (std::size_t round = 0; round < rounds_per_sample; ++round) {
      kind == "failovers" ? rounds.fail_over() : rounds.switch_over();
    }
    static_cast<void>(rounds.await_whole_clusters());
    fmt::print("after {:5} {}:", sample * rounds_per_sample * cluster_count, kind);
    for (std::size_t node = 0; node < samples.size(); ++node) {
      const auto& usage = samples.at(node).emplace_back(rounds.usage_of_node(node));
      fmt::print("  {:5.1f} MB, {:3} descriptors", usage.megabytes, usage.descriptors);
    }
    fmt::print("\n");
  }
  return std::ranges::all_of(samples, [&](const auto& of_node) {
    return memory_growth_of(of_node) <= tolerated.megabytes &&
           growth_of(of_node, &Usage::descriptors) <= tolerated.descriptors;
  });
}

}  // namespace

int main(int argc, char* argv[]) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  try {
    const std::string kind = argc > 1 ? argv[1] : "failovers";
    if (kind != "failovers" && kind != "switchovers") {
      throw std::invalid_argument("the arguments are failovers or switchovers, and their number");
    }
    if (!levels_off(kind, argc > 2 ? std::stoul(argv[2]) : 1000)) {
      throw std::runtime_error("a node has still grown in the second half");
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "endurance_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
