// Runs PROGRAM HOST PORT for each server of a cluster while it is drained, the master last.
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <iostream>
#include <orchestrator/client.hpp>
#include <random>

static bool patch(char* program, topology::InstanceKey server) {
  auto port = std::to_string(server.port);
  const std::array<char*, 4> arguments{program, server.hostname.data(), port.data(), nullptr};
  pid_t child = 0;
  int status = 1;
  return ::posix_spawnp(&child, program, nullptr, nullptr, arguments.data(), environ) == 0 &&
         ::waitpid(child, &status, 0) == child && status == 0;
}

int main(int argc, char** argv) try {
  using orchestrator::blocking;
  if (argc != 4) throw std::runtime_error("usage: rolling_patch URLS CLUSTER PROGRAM");
  auto access = orchestrator::ClientOptions::from_environment();  // as set by the file client.env of setup
  access.urls = argv[1];
  const auto group = orchestrator::Client::create(access).value();

  auto servers = blocking(group->health(argv[2])).value().at(0).members;  // the master is first
  std::ranges::reverse(servers);
  // With an id, each call is completed even if the leader is lost meanwhile.
  auto with_id = [run = std::to_string(std::random_device()()), calls = 0]() mutable {
    orchestrator::DrainOptions options;
    options.id = "patch-" + run + "-" + std::to_string(++calls);
    return options;
  };
  for (const auto& server : servers) {
    const auto name = server.key.to_string();
    blocking(group->drain({server.key}, with_id())).value();  // refused if the cluster cannot do without it
    if (!patch(argv[3], server.key)) throw std::runtime_error("the patch failed; " + name + " stays drained");
    blocking(group->undrain({server.key}, with_id())).value();  // waits until it has started and caught up
    std::cout << name << " is patched" << std::endl;
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
