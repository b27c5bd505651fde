// One server is one instance, whatever it is called; with real MariaDB servers.
#include <map>

#include "detection/cut_proxy.hpp"
#include "discovery_fixture.hpp"
#include "sandbox/port_lease.hpp"

using namespace discovery_test;

namespace {

InstanceKey identified(Loop& loop, const InstanceKey& name) {
  std::optional<Result<InstanceKey>> answer;
  boost::asio::co_spawn(
      loop.context, loop.discovery.resolve(name),
      [&answer](const std::exception_ptr&, Result<InstanceKey> result) { answer = std::move(result); });
  REQUIRE(loop.wait([&] { return answer.has_value(); }));
  REQUIRE(*answer);
  return **answer;
}

void follow(sandbox::Server& replica, const InstanceKey& source) {
  replica.execute("STOP SLAVE");
  replica.execute("CHANGE MASTER TO MASTER_HOST='" + source.hostname + "', MASTER_PORT=" + std::to_string(source.port));
  replica.execute("START SLAVE");
}

}  // namespace

TEST_CASE("every name that leads to a server finds the one instance") {
  sandbox::Topology servers(of_mariadb(sandbox::star(1)));
  const auto port = servers.master().port();
  const InstanceKey first{"LocalHost", port};
  std::vector<InstanceKey> forgotten;
  DiscoveryEvents events;
  events.on_forgotten = [&forgotten](const InstanceKey& key) { forgotten.push_back(key); };
  Loop loop(quick(), events);
  REQUIRE(loop.discover(first));
  for (const std::string name : {"localhost", "LOCALHOST.", "127.0.0.1", "::ffff:127.0.0.1", "0:0::FFFF:7f00:1"}) {
    CAPTURE(name);
    const auto seen = loop.discover({name, port});
    REQUIRE(seen);
    CHECK((*seen)->key == first);
    CHECK(loop.discovery.resolved({name, port}) == first);
    CHECK(loop.discovery.observation({name, port}));
  }
  CHECK(keys_of(*loop.discovery.topology()) == std::set{first});
  CHECK(forgotten.empty());
  CHECK(loop.discovery.forget({"127.0.0.1", port}));
  CHECK(loop.discovery.topology()->nodes().empty());
}

TEST_CASE("a name that nobody has used yet is looked up, and the instance at its address found") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  Loop loop;
  REQUIRE(loop.discover(key_of(servers.master())));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  CHECK(identified(loop, {"localhost", servers.master().port()}) == key_of(servers.master()));
  CHECK(identified(loop, {"localhost", servers.at("node2").port()}) == key_of(servers.at("node2")));
  const InstanceKey nobody{"127.0.0.77", servers.master().port()};
  CHECK(identified(loop, nobody) == nobody);
}

TEST_CASE("a server's extra port is no second instance, and its usual port is the one that is shown") {
  const sandbox::PortLease extra;
  auto layout = of_mariadb(sandbox::star(1));
  layout.settings = {"extra-port=" + std::to_string(extra.port()), "extra-max-connections=5"};
  sandbox::Topology servers(layout);
  const auto usual = key_of(servers.master());
  const InstanceKey other{usual.hostname, extra.port()};
  Loop loop;
  SECTION("discovered after the usual one") {
    REQUIRE(loop.discover(usual));
    CHECK(identified(loop, other) == usual);
    REQUIRE(loop.discover(other));
  }
  SECTION("discovered first") {
    REQUIRE(loop.discover(other));
    REQUIRE(loop.discover(usual));
  }
  CHECK(keys_of(*loop.discovery.topology()) == std::set{usual});
  CHECK(loop.discovery.resolved(other) == usual);
}

TEST_CASE("replicas that call their master differently are in one cluster") {
  sandbox::Topology servers(of_mariadb(sandbox::star(3)));
  const auto master = key_of(servers.master());
  follow(servers.at("node3"), {"LOCALHOST", master.port});
  Loop loop;
  REQUIRE(loop.discover(key_of(servers.at("node3"))));
  CHECK(loop.wait([&] { return loop.valid() == 3 && loop.discovery.topology()->clusters().size() == 1; }));
  const auto picture = loop.discovery.topology();
  CHECK(picture->nodes().size() == 3);
  const auto root = picture->find(loop.discovery.resolved(master));
  REQUIRE(root);
  CHECK(picture->node(*root).replicas.size() == 2);
}

TEST_CASE("a name that moves to another server means that one from then on") {
  sandbox::Topology servers(of_mariadb(sandbox::star(3)));
  Loop loop;
  test::CutProxy floating(loop.context, servers.master().port());
  REQUIRE(loop.discover(key_of(servers.master())));
  REQUIRE(loop.wait([&] { return loop.valid() == 3; }));
  REQUIRE(loop.discover(floating.key()));
  REQUIRE(loop.discovery.resolved(floating.key()) == key_of(servers.master()));

  SECTION("when a user discovers it") {
    floating.lead_to(servers.at("node2").port());
    const auto seen = loop.discover(floating.key());
    REQUIRE(seen);
    CHECK((*seen)->key == key_of(servers.at("node2")));
  }
  SECTION("when its server dies") {
    floating.lead_to(servers.at("node2").port());
    servers.master().kill();
  }
  SECTION("when a replica tells that its source has changed") {
    floating.lead_to(servers.at("node2").port());
    follow(servers.at("node3"), floating.key());
  }
  CHECK(loop.wait([&] { return loop.discovery.resolved(floating.key()) == key_of(servers.at("node2")); }));
  CHECK(loop.discovery.topology()->nodes().size() == 3);
}

TEST_CASE("a source is known although its replica has a name for it that leads nowhere from here") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  auto& replica = servers.at("node2");
  Loop loop;
  test::CutProxy of_replicas(loop.context, servers.master().port());
  follow(replica, of_replicas.key());
  REQUIRE(loop.wait([&] { return replica.query("SHOW SLAVE STATUS").text("Slave_IO_Running") == "Yes"; }));
  of_replicas.refuse();
  REQUIRE(loop.discover(key_of(replica)));
  REQUIRE(loop.discover(key_of(servers.master())));
  CHECK(loop.wait([&] { return loop.discovery.topology()->nodes().size() == 2; }));
  const auto picture = loop.discovery.topology();
  CHECK(picture->clusters().size() == 1);
  CHECK(keys_of(*picture) == keys_of(servers));
}

TEST_CASE("discover answers with the final name at once") {
  sandbox::Topology servers(of_mariadb(sandbox::star(1)));
  auto policy = quick();
  policy.server_name_method = ServerNameMethod::report_host;  // the sandbox reports 127.0.0.1
  Loop loop(policy);
  const auto seen = loop.discover({"localhost", servers.master().port()});
  REQUIRE(seen);
  CHECK((*seen)->key == key_of(servers.master()));
  CHECK((*seen)->instance->key == key_of(servers.master()));
}

TEST_CASE("entries that an earlier run made of one server become one, with the cluster's id") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  const auto master = key_of(servers.master());
  Loop first;
  REQUIRE(first.discover(master));
  REQUIRE(first.wait([&] { return first.valid() == 2; }));
  DiscoveryMemory memory;
  for (const auto& node : first.discovery.topology()->nodes()) {
    memory.observations.push_back(*node.observation);
  }
  auto copy = *first.discovery.observation(master);
  for (const std::string name : {"localhost", "LOCALHOST"}) {
    copy.key.hostname = name;
    memory.observations.push_back(copy);
  }
  Loop second;
  second.discovery.restore(memory);
  CHECK(second.wait([&] { return second.valid() == 2 && second.discovery.topology()->nodes().size() == 2; }));
  CHECK(second.discovery.topology()->clusters().size() == 1);
}

TEST_CASE("an instance whose address leads to another cluster's master is unreachable until it leads back") {
  sandbox::Topology shop(of_mariadb(sandbox::star(1)));
  sandbox::Topology blog(of_mariadb(sandbox::star(1)));
  Loop loop;
  test::CutProxy address(loop.context, shop.master().port());
  REQUIRE(loop.discover(address.key()));
  REQUIRE(loop.discover(key_of(blog.master())));
  const auto seen = [&] { return loop.discovery.observation(address.key()); };
  const auto before = seen();

  address.lead_to(blog.master().port());
  CHECK(loop.wait([&] { return seen()->check.error.find("leads to the server known as") != std::string::npos; }));
  CHECK(keys_of(*loop.discovery.topology()) == std::set{address.key(), key_of(blog.master())});
  CHECK(seen()->instance->server_uuid == before->instance->server_uuid);

  address.lead_to(shop.master().port());
  CHECK(loop.wait([&] { return loop.valid() == 2; }));
  CHECK(seen()->instance->server_uuid == before->instance->server_uuid);
}

TEST_CASE("when two masters have swapped addresses for good, each cluster id follows its server") {
  sandbox::Topology shop(of_mariadb(sandbox::star(1)));
  sandbox::Topology blog(of_mariadb(sandbox::star(1)));
  auto policy = quick();
  policy.poll_interval = 5ms;  // the time that a name gets to settle is counted in polls
  Loop loop(policy);
  test::CutProxy first(loop.context, shop.master().port());
  test::CutProxy second(loop.context, blog.master().port());
  REQUIRE(loop.discover(first.key()));
  REQUIRE(loop.discover(second.key()));
  const auto servers_by_id = [&] {
    std::map<ClusterId, std::string> servers;
    const auto picture = loop.discovery.topology();
    for (const auto& node : picture->nodes()) servers[picture->cluster_of(node).id] = node.instance()->server_uuid;
    return servers;
  };
  const auto before = servers_by_id();
  first.lead_to(blog.master().port());
  second.lead_to(shop.master().port());
  REQUIRE(loop.wait([&] { return loop.valid() == 0; }));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  CHECK(servers_by_id() == before);
}

TEST_CASE("a rebuilt server takes over its instance at once") {
  sandbox::Topology old(of_mariadb(sandbox::star(1)));
  sandbox::Topology rebuilt(of_mariadb(sandbox::star(1)));
  Loop loop;
  test::CutProxy address(loop.context, old.master().port());
  REQUIRE(loop.discover(address.key()));
  address.lead_to(rebuilt.master().port());
  CHECK(loop.wait(
      [&] { return loop.discovery.observation(address.key())->instance->server_id == rebuilt.master().server_id(); }));
}
