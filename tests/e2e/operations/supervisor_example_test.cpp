// The example program of topology::Supervisor, against real servers and Consul.
#include "catch.hpp"
#include "failover/published_masters.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

TEST_CASE("the example fails over, publishes, and after a restart fences the old master and refuses to flap") {
  using namespace std::chrono_literals;
  static_cast<void>(sandbox::found_or_skip(sandbox::find_mariadb()));
  const sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  auto layout = sandbox::star(3);
  layout.flavour = sandbox::Flavour::mariadb;
  sandbox::Topology servers(layout);
  const auto account = sandbox::recovery_account();
  sandbox::ProcessOptions options{
      .command = {EXAMPLE_PROGRAM, "state", consul.address(), "shop", servers[0].endpoint(), servers[1].endpoint(),
                  servers[2].endpoint()},
      .log = servers.directory() / "first.log",
      .working_directory = servers.directory(),
      .environment = {{"ORCHESTRATOR_USER", account.name}, {"ORCHESTRATOR_PASSWORD", account.password}}};
  const auto says = [&](const std::string& text) {
    const bool has_said =
        support::wait_until([&] { return e2e::contains(sandbox::last_lines(options.log, 200), text); }, 30s);
    if (!has_said) UNSCOPED_INFO(sandbox::last_lines(options.log, 200));
    return has_said;
  };

  sandbox::Process first(options);
  REQUIRE(says("watching shop"));
  servers[0].kill();
  REQUIRE(says("has taken the place of"));
  const std::size_t master = servers[1].query("SELECT @@read_only").scalar() == "0" ? 1 : 2;
  CHECK(e2e::published_master(consul, "shop") == servers[master].endpoint());

  first.kill();
  options.log = servers.directory() / "second.log";
  const sandbox::Process second(options);
  REQUIRE(says("watching shop"));
  servers[0].start();
  REQUIRE(says("answers and is read-only now"));
  CHECK(servers[0].query("SELECT @@read_only").scalar() == "1");

  servers[master].kill();
  REQUIRE(says("has succeeded a short time ago"));
  CHECK(servers[3 - master].query("SELECT @@read_only").scalar() == "1");
}
