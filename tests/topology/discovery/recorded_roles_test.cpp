// When recorded roles make discovery build another topology snapshot.
#include <boost/asio/io_context.hpp>

#include "../fleet.hpp"
#include "catch.hpp"
#include "topology/discovery.hpp"

namespace topology {

using topology_test::key;

TEST_CASE("Recorded roles need another snapshot only if they say something new") {
  topology_test::Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3");
  DiscoveryMemory memory{};
  memory.is_present = true;
  for (const auto& each : fleet.observations()) memory.observations.push_back(*each);
  boost::asio::io_context loop;
  Discovery discovery(loop.get_executor(), {.probing = Probing::on_request},
                      std::make_shared<const mysql::ProbeSettings>(), {});
  discovery.restore(std::move(memory));
  discovery.confirm_roles();
  const auto before = discovery.topology();
  const auto cluster_of = [&](const char* server) {
    const auto now = discovery.topology();
    return now->cluster_of(now->node(now->find(key(server)).value()));
  };
  const auto id = cluster_of("db1").id;

  SECTION("the master that the snapshot shows") {
    discovery.set_roles(id, RecordedRoles{key("db1"), {}});
    CHECK(discovery.topology() == before);
  }
  SECTION("another master") {
    discovery.set_roles(id, RecordedRoles{key("db2"), {key("db1")}});
    CHECK(discovery.topology() != before);
  }
  SECTION("a guest") {
    discovery.set_roles(id, RecordedRoles{key("db1"), {}, {key("db3")}});
    CHECK(cluster_of("db3").is_guest);
  }
}

}  // namespace topology
