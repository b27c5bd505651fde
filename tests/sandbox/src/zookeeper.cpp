// A real ZooKeeper ensemble.
#include "sandbox/zookeeper.hpp"

#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <fstream>
#include <stdexcept>

#include "wait_until.hpp"

namespace sandbox {
namespace {

constexpr std::chrono::seconds zookeeper_start_timeout{60};

std::string folder_of(std::size_t server) {
  return "server" + std::to_string(server + 1);
}

// What a server on this machine answers to one of ZooKeeper's four-letter words.
std::string ask(std::uint16_t port, const std::string& word) {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const timeval limit{1, 0};
  ::setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  std::string answer;
  if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
      ::send(descriptor, word.data(), word.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(word.size())) {
    char piece[1024];
    for (ssize_t size = 0; (size = ::recv(descriptor, piece, sizeof piece, 0)) > 0;) {
      answer.append(piece, static_cast<std::size_t>(size));
    }
  }
  ::close(descriptor);
  return answer;
}

}  // namespace

ZooKeeperEnsemble::ZooKeeperEnsemble(const ZooKeeperProgram& program, std::size_t servers)
    : program_(program), servers_(servers) {
  for (std::size_t server = 0; server < servers; ++server) {
    const auto folder = directory_.path() / folder_of(server);
    std::filesystem::create_directory(folder);
    std::ofstream(folder / "myid") << server + 1 << "\n";
    std::ofstream file(folder / "zoo.cfg");
    file << "tickTime=500\ninitLimit=40\nsyncLimit=20\nadmin.enableServer=false\n4lw.commands.whitelist=srvr\n"
         << "dataDir=" << folder.string()
         << "\nclientPortAddress=127.0.0.1\nclientPort=" << servers_[server].client.port() << "\n";
    for (std::size_t i = 0; servers > 1 && i < servers; ++i) {
      file << "server." << i + 1 << "=127.0.0.1:" << servers_[i].peer.port() << ":" << servers_[i].election.port()
           << "\n";
    }
  }
  for (std::size_t server = 0; server < servers; ++server) start(server);
  for (std::size_t server = 0; server < servers; ++server) wait_until_serving(server);
}

ZooKeeperEnsemble::~ZooKeeperEnsemble() = default;

std::string ZooKeeperEnsemble::address(std::size_t server) const {
  return "127.0.0.1:" + std::to_string(servers_.at(server).client.port());
}

std::string ZooKeeperEnsemble::addresses() const {
  std::string all;
  for (std::size_t server = 0; server < servers_.size(); ++server) all += (server > 0 ? "," : "") + address(server);
  return all;
}

std::filesystem::path ZooKeeperEnsemble::data_directory(std::size_t server) const {
  return directory_.path() / folder_of(server) / "version-2";
}

std::string ZooKeeperEnsemble::state_of(std::size_t server) const {
  return ask(servers_.at(server).client.port(), "srvr");
}

std::optional<std::size_t> ZooKeeperEnsemble::leader() const {
  for (std::size_t server = 0; server < servers_.size(); ++server) {
    if (state_of(server).find("Mode: leader") != std::string::npos) return server;
  }
  return std::nullopt;
}

void ZooKeeperEnsemble::start(std::size_t server) {
  const auto folder = directory_.path() / folder_of(server);
  servers_.at(server).process.emplace(ProcessOptions{
      .command = {program_.java, "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", program_.jar,
                  "org.apache.zookeeper.server.quorum.QuorumPeerMain", (folder / "zoo.cfg").string()},
      .log = folder / "log",
      .working_directory = folder,
      .environment = {}});
}

void ZooKeeperEnsemble::wait_until_serving(std::size_t server) {
  const auto log = directory_.path() / folder_of(server) / "log";
  const auto is_serving = [&] {
    if (servers_.at(server).process->ended()) {
      throw std::runtime_error("ZooKeeper ended while starting:\n" + last_lines(log, 20));
    }
    return state_of(server).find("Mode: ") != std::string::npos;
  };
  if (!support::wait_until(is_serving, zookeeper_start_timeout)) {
    throw std::runtime_error("ZooKeeper does not serve in time:\n" + last_lines(log, 20));
  }
}

void ZooKeeperEnsemble::kill(std::size_t server) {
  servers_.at(server).process->kill();
}

void ZooKeeperEnsemble::freeze(std::size_t server) {
  servers_.at(server).process->freeze();
}

void ZooKeeperEnsemble::thaw(std::size_t server) {
  servers_.at(server).process->signal(SIGCONT);
}

void ZooKeeperEnsemble::restart(std::size_t server) {
  kill(server);
  start(server);
  wait_until_serving(server);
}

}  // namespace sandbox
