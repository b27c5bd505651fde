// Prints a node's memory over many switchovers, and fails unless it levels off.
// Usage: switchover_memory_bench [SWITCHOVERS]
#include <cstdio>

#include "operations/supervised_cluster.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"

namespace {

// The resident megabytes after each tenth of the switchovers.
std::vector<double> measure(std::size_t switchovers) {
  e2e::SupervisedCluster shop({.semi_sync = sandbox::SemiSync::on}, wait_durability());
  await_durability(shop.server(), "shop");
  const e2e::Client client(shop.consul, "shop");
  std::printf("at the start: %.1f MB\n", bench::resident_megabytes(shop.server().pid()));
  std::vector<double> sizes;
  for (std::size_t done = 1; done <= switchovers; ++done) {
    const auto answer = shop.order("graceful-master-takeover-auto", {(done - 1) % 3, done % 3});
    if (!answer.starts_with(R"({"Code":"OK")") || !client.makes_progress(2, std::chrono::seconds(20)))
      throw std::runtime_error(answer);
    if (done % (switchovers / 10) == 0) {
      sizes.push_back(bench::resident_megabytes(shop.server().pid()));
      std::printf("after %zu switchovers: %.1f MB\n", done, sizes.back());
    }
  }
  return sizes;
}

}  // namespace

int main(int argc, char* argv[]) {
  constexpr double tolerated_megabytes = 2;
  try {
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    const auto sizes = measure(argc > 1 ? std::max(10UL, std::stoul(argv[1])) : 1000);
    const auto half = sizes.begin() + 5;
    const auto growth = *std::max_element(half, sizes.end()) - *std::max_element(sizes.begin(), half);
    std::printf("growth of the peak in the second half: %.1f MB\n", growth);
    return growth <= tolerated_megabytes ? 0 : 1;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "switchover_memory_bench: %s\n", error.what());
    return 1;
  }
}
