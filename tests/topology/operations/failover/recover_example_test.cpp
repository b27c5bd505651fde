// The example that recovers a topology does what it says, on real servers.
#include <fstream>
#include <iterator>

#include "catch.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/process.hpp"
#include "sandbox/topology.hpp"
#include "wait_until.hpp"

TEST_CASE("the example replaces a dead master and prints the steps") {
  using namespace std::chrono_literals;
  static_cast<void>(sandbox::found_or_skip(sandbox::find_mariadb()));
  auto layout = sandbox::star(3);
  layout.flavour = sandbox::Flavour::mariadb;
  sandbox::Topology servers(layout);
  servers.master().kill();
  const auto log = servers.directory() / "example.log";
  const auto account = sandbox::recovery_account();
  sandbox::run_program(
      {.command = {EXAMPLE_PROGRAM, servers.master().endpoint(), servers[1].endpoint(), servers[2].endpoint()},
       .log = log,
       .working_directory = servers.directory(),
       .environment = {{"ORCHESTRATOR_USER", account.name}, {"ORCHESTRATOR_PASSWORD", account.password}}},
      30s);
  std::ifstream file(log);
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  INFO(text);
  CHECK(text.find("the master is 127.0.0.1:") != std::string::npos);
  const bool first = servers[1].query("SELECT @@global.read_only").scalar() == "0";
  const bool second = servers[2].query("SELECT @@global.read_only").scalar() == "0";
  CHECK(first != second);
  // Its receiver connects after the statement that starts it.
  CHECK(support::wait_until([&] { return sandbox::replication_runs(first ? servers[2] : servers[1]); }, 20s));
}
