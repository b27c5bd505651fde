// A server's name is gone, and another server has taken its address.
#include "cut_proxy.hpp"
#include "detection_fixture.hpp"
#include "sandbox/private_names.hpp"
#include "sandbox/replication.hpp"

namespace test {
namespace {

sandbox::NameServer& name_service() {
  static auto& names =
      sandbox::private_names({.hosts = {{"db1.example", "127.0.0.1"}, {"db2.example", "127.0.0.1"}}, .aliases = {}});
  names.thaw();
  return names;
}

std::string dump_thread_of(sandbox::Server& master) {
  return master.query("SELECT MAX(id) FROM information_schema.processlist WHERE command = 'Binlog Dump'").scalar();
}

}  // namespace

TEST_CASE("Another server at a dead master's old address is no sign of its life") {
  auto& dns = name_service();
  sandbox::Topology servers(of_flavour(sandbox::star(2)));
  sandbox::Topology strangers(of_flavour(sandbox::star(1)));
  Detection detection;
  CutProxy address(detection.loop.context(), servers.master().port());
  auto master = first_of(servers);
  master.key = {"db1.example", address.key().port};
  detection.watch(master);
  dns.freeze();
  servers.master().kill();
  address.lead_to(strangers.master().port());
  CHECK(detection.wait([&] { return !detection.dead.empty(); }));
}

TEST_CASE("Another server at a replica's address neither testifies nor has its receiver restarted") {
  auto& dns = name_service();
  sandbox::Topology servers(of_flavour(sandbox::star(3)));
  sandbox::Topology strangers(of_flavour(sandbox::star(2)));
  Detection detection(sandbox::root_account());
  CutProxy address(detection.loop.context(), servers[2].port());
  auto master = first_of(servers);
  master.replicas.back() = {"db2.example", address.key().port};
  // Clusters that are set up from one template have the same server ids.
  strangers.master().execute("SET GLOBAL server_id = " + std::to_string(servers.master().server_id()));
  change_source_option(strangers[1], "CONNECT_RETRY = 1");
  REQUIRE(support::wait_until([&] { return sandbox::replication_runs(strangers[1]); }, 20s));
  detection.watch(master);
  const auto dump_thread = dump_thread_of(strangers.master());
  dns.freeze();
  address.lead_to(strangers[1].port());
  servers.master().kill();
  CHECK(detection.wait([&] { return !detection.dead.empty(); }, 10s));
  CHECK(dump_thread_of(strangers.master()) == dump_thread);
}

}  // namespace test
