// What Consul has for the stream replica and for a standby.
#include "boundary/boundary.hpp"
#include "sandbox/consul.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

// "" if the key does not exist.
std::string value_of(const sandbox::ConsulAgent& consul, const std::string& key) {
  const auto reply = sandbox::http_request({.port = consul.http_port(), .target = "/v1/kv/" + key + "?raw"});
  return reply.status == 200 ? reply.body : "";
}

TEST_CASE("The stream replica is published in Consul, and a failing target is reported") {
  const sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  e2e::WatchedCluster shop(
      {.semi_sync = sandbox::SemiSync::on, .settings = {"sync-binlog=1", "innodb-flush-log-at-trx-commit=1"}});
  const auto flag = shop.directory.path() / "works";
  shop.start({{"ConsulAddress", e2e::quoted(consul.address())},
              {"Clusters", R"([{"Match": "*", "Durability": "wait"}])"},
              {"KVClusterStreamPrefix", e2e::quoted("mysql/stream")},
              {"PublishStreamProcesses", e2e::one_command("test -e " + flag.string())}});
  const auto dba = operator_of(shop.node);
  const auto stream = [&] { return shop.servers.find(value_of(consul, "mysql/stream/shop")).value_or(0); };
  REQUIRE(support::wait_until([&] { return stream() != 0; }, patience));
  CHECK(dba.sees({"kv-status"}, 1, "exit status 1"));
  CHECK(dba.sees({"status", "shop"}, 1, "the stream replica is not published"));
  CHECK(e2e::contains(dba.run({"status"}).output, "semi-sync  yes"));

  std::ofstream(flag).close();
  CHECK(dba.sees({"kv-status"}, 0, shop.servers[stream()].endpoint()));
  const auto first = stream();
  shop.servers[first].kill();
  CHECK(support::wait_until([&] { return stream() == 3 - first; }, patience));
}

TEST_CASE("A cluster that has always been a standby has a list of replicas, and no master key") {
  const sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  e2e::WatchedCluster shop({.servers = 2});
  const e2e::Network network(3, e2e::Network::Use::loopback);
  e2e::DatabaseCluster legacy(network, {.alias = "legacy", .servers = 1, .first_host = 2});
  forget_history(legacy);
  forget_history(shop.servers);
  shop.servers[0].execute("SET GLOBAL read_only = ON");
  shop.start({{"ConsulAddress", e2e::quoted(consul.address())},
              {"KVClusterReplicasPrefix", e2e::quoted("mysql/replicas")},
              {"HealthyReplicaAddAfterSeconds", "0"}});

  CHECK(operator_of(shop.node).gets({"set-source", "shop", legacy[0].endpoint(), "--standby", "--dry-run"}, 0,
                                    "has no copy of the data"));
  begin_with_shared_history(legacy);
  begin_with_shared_history(shop.servers);
  REQUIRE(operator_of(shop.node).gets({"set-source", "shop", legacy[0].endpoint(), "--standby"}, 0, "replicates from"));
  CHECK(support::wait_until([&] { return value_of(consul, "mysql/replicas/shop") == shop.servers[1].endpoint(); },
                            patience));
  CHECK(value_of(consul, "mysql/master/shop").empty());
}

}  // namespace
