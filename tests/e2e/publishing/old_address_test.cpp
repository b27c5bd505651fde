// While a name cannot be resolved, its old address counts only if the known server answers there.
#include <string>

#include "detection/cut_proxy.hpp"
#include "discovery/discovery_fixture.hpp"
#include "sandbox/private_names.hpp"

using namespace discovery_test;

TEST_CASE("a server is probed at its old address, and another server there is not taken for it") {
  const auto layout = of_mariadb(sandbox::star(1));
  auto& dns = sandbox::private_names({.hosts = {{"db1.example", "127.0.0.1"}}, .aliases = {}});
  sandbox::Topology known(layout);
  sandbox::Topology stranger(layout);
  Loop loop;
  test::CutProxy address(loop.context, known.master().port());
  const InstanceKey name{"db1.example", address.key().port};
  REQUIRE(loop.discover(name));
  const auto seen = [&] { return loop.discovery.observation(name); };

  dns.freeze();
  address.lead_to(stranger.master().port());
  CHECK(loop.wait([&] { return seen()->check.error.find("leads to another server") != std::string::npos; }));
  CHECK(seen()->instance->server_id == known.master().server_id());

  address.lead_to(known.master().port());
  CHECK(loop.wait([&] { return seen()->check.last_check_valid; }));
  dns.thaw();
}
