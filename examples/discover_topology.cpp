// Discovers a replication topology from one seed and prints its tree:
//   ORCHESTRATOR_USER=… ORCHESTRATOR_PASSWORD=… example_discover_topology HOST:PORT
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <topology/discovery.hpp>
#include <topology/topology_text.hpp>
#include <utility>

using namespace std::chrono_literals;

namespace {

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

boost::asio::awaitable<topology::Result<void>> discover_all(topology::Discovery& discovery,
                                                            topology::InstanceKey seed) {
  const auto seen = co_await discovery.discover(std::move(seed));
  if (!seen) {
    co_return seen.error();
  }
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  co_return co_await discovery.settled(deadline);
}

}  // namespace

int main(int argc, char* argv[]) {
  const auto seed = topology::parse_instance_key(argc > 1 ? argv[1] : "127.0.0.1:3306");
  if (!seed) {
    std::fprintf(stderr, "%s\n", seed.error().message().c_str());
    return 1;
  }
  auto settings = std::make_shared<topology::mysql::ProbeSettings>();
  settings->credentials = {environment("ORCHESTRATOR_USER"), environment("ORCHESTRATOR_PASSWORD")};

  // A discovery lives on one event loop; this program lends it its only thread.
  boost::asio::io_context loop(1);
  topology::Discovery discovery(loop.get_executor(), {}, settings, {});
  auto discovered = boost::asio::co_spawn(loop, discover_all(discovery, *seed), boost::asio::use_future);
  while (discovered.wait_for(0s) != std::future_status::ready) {
    loop.run_one();
  }
  if (const auto result = discovered.get(); !result) {
    std::fprintf(stderr, "%s\n", result.error().message().c_str());
    return 1;
  }
  const auto snapshot = discovery.topology();
  for (const auto& cluster : snapshot->clusters()) {
    topology::TopologyTextOptions options;
    options.now = std::chrono::system_clock::now();
    std::puts(topology::topology_text(*snapshot, cluster, options).c_str());
  }
  return 0;
}
