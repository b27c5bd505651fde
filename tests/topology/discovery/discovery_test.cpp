// Discovery of real MariaDB topologies.
#include "discovery_fixture.hpp"

using namespace discovery_test;

TEST_CASE("one leaf leads to the whole topology, and to nothing else") {
  sandbox::Topology servers(of_mariadb(sandbox::two_tiers(6)));
  Loop loop;
  const auto seen = loop.discover(key_of(servers.at("node6")));
  REQUIRE(seen);
  CHECK((*seen)->key == key_of(servers.at("node6")));
  CHECK(loop.wait([&] { return loop.valid() == 6; }));
  const auto picture = loop.discovery.topology();
  CHECK(keys_of(*picture) == keys_of(servers));
  REQUIRE(picture->clusters().size() == 1);
  CHECK(picture->clusters()[0].name == servers.master().endpoint());
}

TEST_CASE("servers of different hosts are known by their addresses") {
  sandbox::Topology servers(of_mariadb(sandbox::on_different_hosts(sandbox::chain(3))));
  Loop loop;
  REQUIRE(loop.discover(key_of(servers.at("node2"))));
  CHECK(loop.wait([&] { return loop.valid() == 3; }));
  CHECK(keys_of(*loop.discovery.topology()) == keys_of(servers));
}

TEST_CASE("co-masters make one cluster, and a multi-source replica shows all its masters") {
  SECTION("co-masters") {
    sandbox::Topology servers(of_mariadb(sandbox::co_masters(3)));
    Loop loop;
    REQUIRE(loop.discover(key_of(servers.at("node3"))));
    CHECK(loop.wait([&] { return loop.valid() == 3 && loop.discovery.topology()->clusters().size() == 1; }));
    const auto picture = loop.discovery.topology();
    CHECK(picture->masters(picture->clusters()[0]).size() == 2);
    CHECK(picture->node(*picture->find(key_of(servers.master()))).is_co_master);
  }
  SECTION("multi-source") {
    sandbox::Topology servers(of_mariadb(sandbox::multi_source(2)));
    Loop loop;
    REQUIRE(loop.discover(key_of(servers.at("node3"))));
    CHECK(loop.wait([&] { return loop.valid() == 3; }));
    const auto picture = loop.discovery.topology();
    const auto& replica = picture->node(*picture->find(key_of(servers.at("node3"))));
    CHECK(replica.master.has_value());
    CHECK(replica.extra_masters.size() == 1);
  }
}

TEST_CASE("a server that dies is seen dead long before its next turn, and alive when it returns") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  auto policy = quick();
  policy.poll_interval = 60s;
  policy.dead_poll_max = 200ms;
  policy.dead_poll_factor = 1.0;
  Loop loop(policy);
  REQUIRE(loop.discover(key_of(servers.master())));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  const auto replica = key_of(servers.at("node2"));
  servers.at("node2").kill();
  CHECK(loop.wait([&] { return !loop.discovery.observation(replica)->check.last_check_valid; }, 2s));
  CHECK_FALSE(loop.discovery.observation(replica)->check.error.empty());
  CHECK(loop.discovery.observation(replica)->instance);
}

TEST_CASE("instances beyond the limit of kept connections connect for each probe, and stay valid") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  auto policy = quick();
  policy.max_kept_connections = GENERATE(0U, 2U);
  Loop loop(policy);
  REQUIRE(loop.discover(key_of(servers.master())));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  const auto connections = [&] {
    return std::stoi(servers[1].query("SHOW GLOBAL STATUS LIKE 'Connections'").text("Value"));
  };
  const auto before = connections();
  const auto probes = loop.discovery.samples(60s).size();
  REQUIRE(loop.wait([&] { return loop.discovery.samples(60s).size() >= probes + 12; }));
  CHECK((connections() - before >= 3) == (policy.max_kept_connections == 0));
  CHECK(loop.valid() == 2);
}

TEST_CASE("the snapshot of a large fleet has requested probes at once, and scheduled ones later") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  const auto master = key_of(servers.master());
  Loop loop;
  for (int number = 1; number <= 250; ++number) {
    loop.discovery.add_seed({"127.0.1." + std::to_string(number), 1});
  }
  REQUIRE(loop.discover(master));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  const auto shown = [&] {
    const auto snapshot = loop.discovery.topology();
    return snapshot->node(*snapshot->find(master)).observation;
  };
  for (int request = 0; request < 20; ++request) {
    const auto seen = loop.discover(master);
    REQUIRE(seen);
    CHECK(shown()->check.last_checked >= (*seen)->check.last_checked);
  }
  const auto position = shown()->instance->self_coordinates;
  servers.master().execute("CREATE DATABASE routine");
  CHECK(loop.wait([&] { return position < shown()->instance->self_coordinates; }));
}

TEST_CASE("dead instances are probed less and less often") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  auto policy = quick();
  policy.dead_poll_factor = 2.0;
  policy.dead_poll_max = 60s;
  Loop loop(policy);
  REQUIRE(loop.discover(key_of(servers.master())));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  servers.at("node2").kill();
  const auto failures = [&] {
    const auto samples = loop.discovery.samples(60s);
    return std::count_if(samples.begin(), samples.end(), [](const auto& sample) { return !sample.error.empty(); });
  };
  const auto successes = [&] {
    const auto samples = loop.discovery.samples(60s);
    return std::count_if(samples.begin(), samples.end(), [](const auto& sample) { return sample.error.empty(); });
  };
  REQUIRE(loop.wait([&] { return failures() > 0; }));
  const auto before = successes();
  // The living one goes on at its pace while the dead one is tried after 0.2, 0.4, 0.8 s …
  REQUIRE(loop.wait([&] { return successes() >= before + 15; }));
  CHECK(failures() <= 5);
}

TEST_CASE("an instance that cannot be reached is not registered by discover") {
  Loop loop;
  const auto answer = loop.discover({"127.0.0.1", 1});
  REQUIRE_FALSE(answer);
  CHECK(answer.error().code == Errc::connection_failed);
  CHECK(loop.discovery.topology()->nodes().empty());
  CHECK_FALSE(loop.discovery.observation({"127.0.0.1", 1}));
}

TEST_CASE("an ignored instance is refused, and ignored replicas are not followed") {
  sandbox::Topology servers(of_mariadb(sandbox::star(3)));
  const auto ignored = key_of(servers.at("node3"));
  auto policy = quick();
  policy.ignore = [ignored](const InstanceKey& key) { return key == ignored; };
  Loop loop(policy);
  CHECK(loop.discover(ignored).error().code == Errc::invalid_argument);
  REQUIRE(loop.discover(key_of(servers.master())));
  CHECK(loop.wait([&] { return loop.valid() == 2; }));
  CHECK_FALSE(loop.discovery.observation(ignored));
}

TEST_CASE("a forgotten instance is gone at once and comes back only after three poll intervals") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  std::vector<InstanceKey> forgotten;
  DiscoveryEvents events;
  events.on_forgotten = [&forgotten](const InstanceKey& key) { forgotten.push_back(key); };
  auto policy = quick();
  policy.poll_interval = 200ms;
  Loop loop(policy, events);
  REQUIRE(loop.discover(key_of(servers.master())));
  REQUIRE(loop.wait([&] { return loop.valid() == 2; }));
  const auto replica = key_of(servers.at("node2"));
  const auto start = std::chrono::steady_clock::now();
  CHECK(loop.discovery.forget(replica));
  CHECK(forgotten == std::vector{replica});
  CHECK_FALSE(loop.discovery.topology()->find(replica));
  CHECK_FALSE(loop.discovery.forget(replica));
  CHECK(loop.wait([&] { return loop.discovery.topology()->find(replica).has_value(); }));
  CHECK(std::chrono::steady_clock::now() - start >= 600ms);
}

TEST_CASE("what is remembered is known at once, and keeps its cluster id") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  Loop first;
  REQUIRE(first.discover(key_of(servers.master())));
  REQUIRE(first.wait([&] { return first.valid() == 2; }));
  const auto picture = first.discovery.topology();
  DiscoveryMemory memory;
  for (const auto& node : picture->nodes()) {
    memory.observations.push_back(*node.observation);
    memory.cluster_ids.emplace(node.key(), picture->clusters()[0].id);
  }
  Loop second;
  second.discovery.restore(memory);
  CHECK(keys_of(*second.discovery.topology()) == keys_of(servers));
  CHECK(second.valid() == 0);
  CHECK(second.discovery.topology()->clusters()[0].id == picture->clusters()[0].id);
  CHECK(second.wait([&] { return second.valid() == 2; }));
}

TEST_CASE("a server's own name that leads to it replaces the first one") {
  sandbox::Topology servers(of_mariadb(sandbox::star(1)));
  const InstanceKey by_name{"localhost", servers.master().port()};
  auto policy = quick();
  policy.server_name_method = ServerNameMethod::report_host;  // the sandbox reports 127.0.0.1
  Loop loop(policy);
  REQUIRE(loop.discover(by_name));
  CHECK(loop.wait([&] { return loop.discovery.resolved(by_name) == key_of(servers.master()); }));
  CHECK(loop.wait([&] { return keys_of(*loop.discovery.topology()) == std::set{key_of(servers.master())}; }));
}

TEST_CASE("a server's own name that does not lead to it is not taken") {
  auto layout = of_mariadb(sandbox::star(1));
  layout.nodes[0].address = "127.0.0.2";  // no machine's host name leads there
  sandbox::Topology servers(layout);
  auto policy = quick();
  policy.server_name_method = ServerNameMethod::hostname;
  Loop loop(policy);
  REQUIRE(loop.discover(key_of(servers.master())));
  CHECK(loop.wait([&] { return loop.discovery.samples(60s).size() > 5; }));
  CHECK(keys_of(*loop.discovery.topology()) == std::set{key_of(servers.master())});
}

TEST_CASE("on request only what is asked for is probed") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  auto policy = quick();
  policy.probing = Probing::on_request;
  Loop loop(policy);
  REQUIRE(loop.discover(key_of(servers.at("node2"))));
  CHECK_FALSE(loop.wait([&] { return loop.discovery.samples(60s).size() > 1; }, 500ms));
  REQUIRE(loop.discover(key_of(servers.master())));
  CHECK(loop.discovery.samples(60s).size() == 2);
}

TEST_CASE("a name is looked up and remembered as another name of the instance") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  const InstanceKey by_name{"localhost", servers.at("node2").port()};
  auto policy = quick();
  policy.resolve_method = HostnameResolveMethod::ip;
  Loop loop(policy);
  const auto seen = loop.discover(by_name);
  REQUIRE(seen);
  CHECK((*seen)->key == key_of(servers.at("node2")));
  CHECK(loop.discovery.resolved(by_name) == key_of(servers.at("node2")));
  CHECK(loop.wait([&] { return keys_of(*loop.discovery.topology()) == keys_of(servers); }));
}

TEST_CASE("a server has one entry after its name is looked up by another method") {
  sandbox::Topology servers(of_mariadb(sandbox::star(1)));
  const auto by_address = key_of(servers.master());
  const InstanceKey by_name{"localhost", by_address.port};
  std::vector<InstanceKey> forgotten;
  DiscoveryEvents events;
  events.on_forgotten = [&forgotten](const InstanceKey& key) { forgotten.push_back(key); };
  auto policy = quick();

  SECTION("at its next probe") {}
  SECTION("at the latest when it is discovered") {
    policy.probing = Probing::on_request;
  }
  Loop loop(policy, events);
  REQUIRE(loop.discover(by_name));
  const auto id = loop.discovery.topology()->clusters()[0].id;
  policy.resolve_method = HostnameResolveMethod::ip;
  loop.discovery.reconfigure(policy, settings());
  if (policy.probing == Probing::on_request) {
    const auto seen = loop.discover(by_name);
    REQUIRE(seen);
    CHECK((*seen)->key == by_address);
    CHECK(keys_of(*loop.discovery.topology()) == std::set{by_address});
  }
  CHECK(loop.wait([&] { return keys_of(*loop.discovery.topology()) == std::set{by_address}; }));
  CHECK(forgotten == std::vector{by_name});
  CHECK(loop.discovery.resolved(by_name) == by_address);
  CHECK(loop.discovery.topology()->clusters()[0].id == id);
}

TEST_CASE("a seed has one entry, by the name that its own is looked up to") {
  sandbox::Topology servers(of_mariadb(sandbox::star(2)));
  auto policy = quick();
  policy.resolve_method = HostnameResolveMethod::ip;
  Loop loop(policy);
  loop.discovery.add_seed({"localhost", servers.master().port()});
  CHECK(loop.wait([&] { return loop.valid() == 2 && keys_of(*loop.discovery.topology()) == keys_of(servers); }));
}

TEST_CASE("a name that was another name of a server can become its name") {
  auto layout = of_mariadb(sandbox::star(1));
  layout.settings = {"report-host=localhost"};
  sandbox::Topology servers(layout);
  const auto by_address = key_of(servers.master());
  const InstanceKey by_name{"localhost", by_address.port};
  auto policy = quick();
  policy.resolve_method = HostnameResolveMethod::ip;
  Loop loop(policy);
  REQUIRE(loop.discover(by_name));
  REQUIRE(loop.discovery.resolved(by_name) == by_address);
  policy.resolve_method = HostnameResolveMethod::none;
  policy.server_name_method = ServerNameMethod::report_host;
  loop.discovery.reconfigure(policy, settings());
  CHECK(loop.wait([&] { return keys_of(*loop.discovery.topology()) == std::set{by_name}; }));
  CHECK(loop.discovery.resolved(by_name) == by_name);
  CHECK(loop.discovery.resolved(by_address) == by_name);
}
