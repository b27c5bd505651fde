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
