// Prints how many commands a group commits in a second, with its state in SQLite and in MariaDB.
// Usage: command_bench [SECONDS]
#include <cstdio>
#include <deque>
#include <future>

#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "process_figures.hpp"
#include "recommended_deployment.hpp"

namespace {

using namespace bench;

// Each client sets a tag of its own again and again, with a new connection for each request.
double commands_a_second(const e2e::RunningServer& leader, const sandbox::Server& instance, std::size_t clients,
                         std::chrono::seconds time) {
  const auto path = "tag/" + instance.host() + "/" + std::to_string(instance.port()) + "/client";
  const auto start = Clock::now();
  const auto send = [&](std::size_t client) {
    int sent = 0;
    for (; Clock::now() < start + time; ++sent) {
      const auto answer = leader.get(path + std::to_string(client) + "/" + std::to_string(sent));
      if (answer.status != 200) throw std::runtime_error("a command failed: " + answer.body);
    }
    return sent;
  };
  std::vector<std::future<int>> senders;
  while (senders.size() < clients) senders.push_back(std::async(std::launch::async, send, senders.size()));
  double commands = 0;
  for (auto& sender : senders) commands += sender.get();
  return 1000 * commands / milliseconds_since(start);
}

enum class Backend { sqlite, mariadb };

void measure(Backend backend, const sandbox::Server& instance, std::chrono::seconds time) {
  std::deque<sandbox::Topology> databases;
  e2e::GroupOfServers group(3, recommended_settings("^$"));
  for (std::size_t number = 0; backend == Backend::mariadb && number < group.size(); ++number) {
    auto layout = e2e::mariadb_star(1);
    layout.settings = {"innodb-flush-log-at-trx-commit=1"};  // the server's default
    auto& database = databases.emplace_back(layout).master();
    e2e::make_backend_account(database, "ALL ON orchestrator.*");
    group[number].configure(e2e::backend_settings(database));
  }
  group.start();
  auto& leader = group[group.leader()];
  if (!leader.discover(instance, 1)) throw std::runtime_error("the server was not discovered:\n" + leader.log());
  const std::string name = backend == Backend::sqlite ? "SQLite" : "MariaDB";
  print_figure(name + ", one client", {commands_a_second(leader, instance, 1, time)}, "a second");
  print_figure(name + ", 16 clients", {commands_a_second(leader, instance, 16, time)}, "a second");
}

}  // namespace

int main(int argc, char* argv[]) {
  try {
    const std::chrono::seconds time(argc > 1 ? std::stoul(argv[1]) : 5);
    sandbox::Topology topology(e2e::mariadb_star(1));
    for (const auto backend : {Backend::sqlite, Backend::mariadb}) measure(backend, topology.master(), time);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "command_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
