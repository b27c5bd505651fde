// Prints a line whenever the master or the health of a cluster changes, also across elections.
#include <iostream>
#include <map>
#include <orchestrator/client.hpp>
#include <thread>

int main(int argc, char** argv) try {
  using namespace std::chrono_literals;
  using orchestrator::blocking;
  if (argc != 2) throw std::runtime_error("usage: watch_clusters URLS");
  auto access = orchestrator::ClientOptions::from_environment();  // as set by the file client.env of setup
  access.urls = argv[1];
  const auto group = orchestrator::Client::create(access).value();

  std::map<std::string, std::string> printed;
  for (std::string cursor;;) {
    const auto earliest_retry = std::chrono::steady_clock::now() + 1s;
    const auto changes = blocking(group->watch(cursor, 1min));
    const auto clusters = changes ? blocking(group->health()) : changes.error();
    if (!clusters && clusters.error().is_retryable() && !cursor.empty()) {  // the group has lost its leader
      std::cerr << clusters.error() << '\n';
      std::this_thread::sleep_until(earliest_retry);
      continue;
    }
    for (const auto& health : clusters.value()) {
      const auto master = health.master ? health.master->to_string() : "none";
      const auto line = "master " + master + ", " + std::string(name_of(health.level));
      if (std::exchange(printed[health.cluster.alias], line) != line) {
        std::cout << health.cluster.alias << ": " << line << std::endl;
      }
    }
    cursor = changes->cursor;
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
