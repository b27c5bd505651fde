// The example program of topology::Supervisor, against real servers and Consul.
#include <optional>

#include "catch.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/consul.hpp"
#include "sandbox/http.hpp"
#include "sandbox/topology.hpp"
#include "wait_until.hpp"

TEST_CASE("the example fails over, publishes, and after a restart fences the old master and refuses to flap") {
  const bool is_restarted_during_outage = GENERATE(false, true);
  CAPTURE(is_restarted_during_outage);
  using namespace std::chrono_literals;
  static_cast<void>(sandbox::found_or_skip(sandbox::find_mariadb()));
  sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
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
        support::wait_until([&] { return sandbox::last_lines(options.log, 200).find(text) != std::string::npos; }, 30s);
    if (!has_said) UNSCOPED_INFO(sandbox::last_lines(options.log, 200));
    return has_said;
  };

  const auto published = [&] {
    return sandbox::http_request({.port = consul.http_port(), .target = "/v1/kv/mysql/master/shop?raw"}).body;
  };
  const auto publishes = [&](std::size_t index) {
    return support::wait_until([&] { return published() == servers[index].endpoint(); }, 30s);
  };

  std::optional<sandbox::Process> first(options);
  REQUIRE(says("watching shop"));
  CHECK(publishes(0));
  if (is_restarted_during_outage) {
    first->kill();
    consul.kill();
    servers[0].kill();
    first.emplace(options);
  } else {
    servers[0].kill();
  }
  REQUIRE(says("has taken the place of"));
  const std::size_t master = servers[1].query("SELECT @@read_only").scalar() == "0" ? 1 : 2;
  if (is_restarted_during_outage) {
    consul.restart();
    CHECK(publishes(master));
    CHECK(servers[3 - master].query("SHOW SLAVE STATUS").text("Master_Port") == std::to_string(servers[master].port()));
    return;
  }
  CHECK(published() == servers[master].endpoint());

  first->kill();
  options.log = servers.directory() / "second.log";
  const sandbox::Process second(options);
  REQUIRE(says("watching shop"));
  servers[0].start();
  REQUIRE(says("answers and is read-only now"));
  CHECK(servers[0].query("SELECT @@read_only").scalar() == "1");
  CHECK(published() == servers[master].endpoint());

  servers[master].kill();
  REQUIRE(says("has succeeded a short time ago"));
  CHECK(servers[3 - master].query("SELECT @@read_only").scalar() == "1");
}
