// Discovery can be awaited, stored and shut down.
#include <boost/asio/ip/tcp.hpp>
#include <fstream>

#include "discovery_fixture.hpp"
#include "event_loop.hpp"
#include "topology/stored_observation.hpp"

using namespace discovery_test;

TEST_CASE("A settled discovery has every replica, also one that reports a wrong host, and its memory restores it") {
  auto layout = of_mariadb(sandbox::star(3));
  layout.nodes[1].settings = {"report-host=127.0.0.77"};
  sandbox::Topology servers(layout);
  const auto master = key_of(servers.master());
  test::Loop loop;
  for (const auto probing : {Probing::continuous, Probing::on_request}) {
    Discovery discovery(loop.executor(), {.probing = probing, .poll_interval = 1h}, settings(), {});
    CHECK(loop.run(discovery.settled(test::in(20s))).error().code == Errc::invalid_argument);
    discovery.discover_later(master);
    REQUIRE(loop.run(discovery.settled(test::in(20s))));
    CHECK(keys_of(*discovery.topology()) == keys_of(servers));

    const auto id = discovery.topology()->clusters().front().id;
    discovery.set_alias_overrides({{id, "shop"}});
    REQUIRE(save_memory(servers.directory() / "memory", discovery.memory()));
    Discovery next(loop.executor(), {.probing = Probing::on_request}, settings(), {});
    next.restore(load_memory(servers.directory() / "memory").value());
    REQUIRE(next.topology()->clusters().size() == 1);
    CHECK(keys_of(*next.topology()) == keys_of(servers));
    CHECK(next.topology()->clusters().front().id == id);
    CHECK(next.topology()->clusters().front().alias == "shop");
    CHECK(*next.observation(master)->instance == *discovery.observation(master)->instance);
    CHECK(next.observation(master)->check.last_seen == discovery.observation(master)->check.last_seen);

    loop.run(discovery.shutdown());
    CHECK(loop.run(discovery.discover(master)).error().code == Errc::canceled);
    CHECK(loop.run(discovery.settled(test::in(20s))).error().code == Errc::canceled);
  }
}

TEST_CASE("A server that hangs delays only those who wait for it, and an exception restarts its poll loop") {
  test::Loop loop;
  namespace ip = boost::asio::ip;
  const ip::tcp::acceptor silent(loop.context(), {ip::address_v4::loopback(), 0});
  const ip::tcp::socket closed(loop.context(), {ip::address_v4::loopback(), 0});
  const InstanceKey hanging{"127.0.0.1", silent.local_endpoint().port()};
  const InstanceKey down{"127.0.0.1", closed.local_endpoint().port()};
  auto patient = std::make_shared<mysql::ProbeSettings>(*settings());
  patient->connect_timeout = 1h;
  int probes = 0;
  std::string error;
  DiscoveryEvents events;
  events.on_observed = [&](const auto&, const auto*) {
    if (++probes == 1) throw std::runtime_error("a bug");
  };
  events.on_error = [&](const std::string& message) { error = message; };
  Discovery discovery(loop.executor(), {.poll_interval = 10ms, .probe_deadline = 1h}, patient, events);
  discovery.add_seed(hanging);
  discovery.add_seed(down);

  CHECK(loop.run(discovery.settled(down, test::in(20s))));
  const auto all = loop.run(discovery.settled(test::in(20ms)));
  CHECK(all.error().code == Errc::timeout);
  CHECK_THAT(all.error().context, Catch::Contains(hanging.to_string()));
  CHECK(loop.wait_until([&] { return probes > 1; }));
  CHECK(error == "polling failed: a bug");
}

TEST_CASE("A missing memory file is an empty memory, and a damaged one is an error") {
  const sandbox::TemporaryDirectory directory;
  const auto file = directory.path() / "memory";
  CHECK(load_memory(file).value().observations.empty());
  std::ofstream(file) << GENERATE("", "{}", R"({"version": 1, "instances": [{"observation": "[]"}]})");
  CHECK(load_memory(file).error().code == Errc::parse_error);
  CHECK_FALSE(load_memory(directory.path()));
  CHECK(save_memory(directory.path() / "missing/memory", {}).error().code == std::errc::no_such_file_or_directory);
}
