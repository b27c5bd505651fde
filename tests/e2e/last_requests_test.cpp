// A server that is told to stop finishes what it carries out, says what it waits for, and does not wait longer than it
// may.
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <future>
#include <stdexcept>
#include <string>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "running_server.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using e2e::contains;
using e2e::RunningServer;

// Lets everybody connect and says nothing: a probe of it takes as long as MySQLConnectTimeoutSeconds allows.
class SilentHost {
 public:
  SilentHost() : descriptor_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    if (::bind(descriptor_, any, size) != 0 || ::listen(descriptor_, 16) != 0 ||
        ::getsockname(descriptor_, any, &size) != 0) {
      throw std::runtime_error("a listening socket");
    }
    port_ = ntohs(address.sin_port);
  }
  ~SilentHost() {
    if (probe_ >= 0) ::close(probe_);
    ::close(descriptor_);
  }
  SilentHost(const SilentHost&) = delete;
  SilentHost& operator=(const SilentHost&) = delete;

  [[nodiscard]] std::string route() const { return "discover/127.0.0.1/" + std::to_string(port_); }
  [[nodiscard]] bool is_probed() {
    return support::wait_until(
        [this] { return (probe_ = ::accept4(descriptor_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0; }, 10s);
  }

 private:
  int descriptor_;
  int probe_ = -1;
  std::uint16_t port_ = 0;
};

e2e::Settings patient_with_hosts(const std::string& seconds) {
  return {{"MySQLConnectTimeoutSeconds", seconds}, {"MySQLDiscoveryReadTimeoutSeconds", seconds}};
}

auto ask(const RunningServer& server, const SilentHost& host) {
  return std::async(std::launch::async, [&] { return server.get(host.route()); });
}

}  // namespace

TEST_CASE("what takes longer than clients are waited for is finished and answered before the server ends") {
  SilentHost host;
  RunningServer server(patient_with_hosts("4"));
  server.start();
  auto answer = ask(server, host);
  REQUIRE(host.is_probed());
  CHECK(server.stop() == 0);  // one signal: a second one would end the waiting
  const auto reply = answer.get();
  CHECK(reply.status == 500);
  CHECK(contains(reply.body, "\"Code\":\"ERROR\""));
  INFO(server.log());
  CHECK(server.logs("orchestrator still carries out, and waits for at most 5"));
  CHECK(server.logs("GET /api/" + host.route() + " of 127.0.0.1:"));
  CHECK_FALSE(contains(server.log(), "waits no longer"));
}

TEST_CASE("what takes too long is cut off, and the log says what it was") {
  SilentHost host;
  auto settings = patient_with_hosts("60");
  const bool is_hasty = GENERATE(false, true);
  if (!is_hasty) settings["StopGraceSeconds"] = "1";
  RunningServer server(settings);
  server.start();
  auto answer = ask(server, host);
  REQUIRE(host.is_probed());
  server.signal(SIGTERM);
  if (is_hasty) {
    REQUIRE(support::wait_until([&] { return contains(server.log(), "orchestrator still carries out"); }, 10s));
    server.signal(SIGINT);
  }
  REQUIRE(support::wait_until([&] { return !server.running(); }, 10s));
  CHECK(answer.get().status == 0);
  INFO(server.log());
  CHECK(server.logs("GET /api/" + host.route() + " of 127.0.0.1:"));
  CHECK(server.logs("orchestrator waits no longer for what it is carrying out, which may be done or not: "));
  CHECK(contains(server.log(), "orchestrator stops at once") == is_hasty);
}

TEST_CASE("the leader finishes what it carries out before it hands leadership over") {
  SilentHost host;
  e2e::GroupOfServers group(3, patient_with_hosts("3"));
  group.start();
  auto& leader = group[group.leader()];
  auto answer = ask(leader, host);
  REQUIRE(host.is_probed());
  leader.signal(SIGTERM);
  const bool waits = support::wait_until([&] { return contains(leader.log(), "orchestrator still carries out"); }, 10s);
  INFO(leader.log());
  REQUIRE(waits);
  CHECK(leader.get("raft-state").body == "\"Leader\"");
  CHECK(leader.get("leader-check").status == 200);
  CHECK(answer.get().status == 500);
  REQUIRE(support::wait_until([&] { return !leader.running(); }, 10s));
  std::vector<std::size_t> others;
  for (std::size_t number = 0; number < group.size(); ++number) {
    if (&group[number] != &leader) others.push_back(number);
  }
  CHECK(group.leads_among(others));
}
