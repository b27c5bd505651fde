// Lists the replicas that lag by more than some seconds, or whose lag is unknown.
#include <cstdlib>
#include <iostream>
#include <topology/inspector.hpp>

int main(int argc, char** argv) try {
  const char* const password = std::getenv("ORCHESTRATOR_PASSWORD");
  if (argc != 4 || password == nullptr) {
    std::cerr << "usage: ORCHESTRATOR_PASSWORD=... list_lagging_replicas HOST:PORT USER SECONDS\n";
    return 2;
  }
  const std::chrono::seconds limit(std::stoi(argv[3]));
  const auto seed = topology::parse_instance_key(argv[1]).value();
  const auto fleet = topology::Inspector::scan(seed, {argv[2], password}).value().topology();
  for (const auto& node : fleet->nodes()) {
    if (!node.master) continue;
    const auto lag = node.instance()->lag;
    if (!lag) std::cout << node.key().to_string() << " unknown\n";
    if (lag > limit) std::cout << node.key().to_string() << ' ' << lag->count() << '\n';
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
