// When a read-only master is opened, decided from the picture alone.
#include "policy/read_only_masters.hpp"

#include "catch.hpp"
#include "fleet.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;
using topology_test::Fleet;
using topology_test::key;

Fleet read_only_master_of_two() {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  fleet["db1"].read_only = true;
  return fleet;
}

}  // namespace

TEST_CASE("A master that has just started is opened at once, any other after a while") {
  auto fleet = read_only_master_of_two();
  fleet["db1"].uptime = 3s;
  CHECK(read_only_patience(fleet.build(), key("db1")) == 0s);
  fleet["db1"].uptime = 24h;
  CHECK(read_only_patience(fleet.build(), key("db1")) == 3s);
}

TEST_CASE("A read-only master has no rival unless another server could be meant by its cluster's name") {
  auto fleet = read_only_master_of_two();
  CHECK(rival_of(fleet.build(), key("db1")).empty());
  CHECK_FALSE(rival_of(fleet.build(), key("db9")).empty());

  fleet["db1"].attributes.cluster_alias = "shop";
  static_cast<void>(fleet.build());
  fleet.add("db4");  // a person has promoted it, and has left the rest behind
  fleet["db4"].attributes.cluster_alias = "shop";
  const auto picture = fleet.build();
  const auto& closed = picture.cluster_of(picture.node(*picture.find(key("db1"))));
  const auto& open = picture.cluster_of(picture.node(*picture.find(key("db4"))));
  CHECK(closed.alias != open.alias);
  CHECK(rival_of(picture, key(closed.claimed_alias.empty() ? "db4" : "db1")) == "another cluster is called shop");
}

TEST_CASE("All replicas of a read-only master are asked whether they have been promoted") {
  auto fleet = read_only_master_of_two();
  const FleetView view{std::make_shared<const topology::Topology>(fleet.build()), std::make_shared<const Annotations>(),
                       topology_test::now};
  topology::Finding finding;
  finding.key = key("db1");
  finding.evidence = {"it is read-only", "two replicas follow it"};
  const SupervisorPolicy settings;
  FailureDetails details{finding, settings};
  details.pings.lost_commits = topology::TransactionSet::parse(topology::Flavour::mariadb, "0-1-7").value();
  const auto master = read_only_master(view, details);
  CHECK(master.last_seen.contains(details.pings.lost_commits));
  CHECK(master.key == key("db1"));
  CHECK(master.replicas == std::vector{key("db2"), key("db3")});
  CHECK(master.evidence == "it is read-only; two replicas follow it");
}

}  // namespace topology::supervisor
