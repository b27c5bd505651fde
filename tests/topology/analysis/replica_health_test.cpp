// Which replicas may serve reads, and when that changes.
#include "topology/detail/replica_health.hpp"

#include <set>

#include "catch.hpp"
#include "sick_fleet.hpp"

namespace topology_test {
namespace {

// m, its replicas a and b, and c below b.
struct ReaderFleet {
  ReaderFleet() {
    fleet.add("m");
    fleet.add_replicas("m", {"a", "b"}).add_replicas("b", {"c"});
  }

  // The healthy replicas after a probe of all servers at this time.
  std::string probed_at(std::chrono::seconds time) {
    for (const char* name : {"m", "a", "b", "c"}) fleet.check(name).last_checked = now + time;
    return healthy_at(time);
  }

  std::string healthy_at(std::chrono::seconds time) {
    const auto topology = fleet.build();
    health.update(
        topology, [this](const InstanceKey& each) { return downtimed.contains(each.hostname); }, now + time,
        [this](const InstanceKey& each) { return choices[each.hostname]; });
    if (id.empty()) id = topology.cluster(0).id;
    const auto healthy = health.healthy_replicas(id);
    if (!healthy) return "undecided";
    std::string names;
    for (const auto& replica : *healthy) names += replica.hostname;
    return names;
  }

  SickFleet fleet;
  topology::ClusterId id;
  std::set<std::string> downtimed;
  std::map<std::string, topology::ReaderChoice> choices;
  topology::ReplicaHealth health{{.max_lag = 10s, .remove_after = 3s, .add_after = 10s}, now};
};

}  // namespace

TEST_CASE_METHOD(ReaderFleet, "Filtered and excluded replicas get no reads") {
  fleet["b"].channels[0].filters = "replicate_ignore_table=app.t";
  SECTION("nor do those below a filter") {
    CHECK(probed_at(0s) == "a");
  }
  SECTION("unless the master has the same filters") {
    fleet["m"].replication_filters = fleet["b"].channels[0].filters;
    CHECK(probed_at(0s) == "abc");
  }
  SECTION("an operator decides") {
    choices = {{"a", topology::ReaderChoice::excluded}, {"b", topology::ReaderChoice::despite_filters}};
    CHECK(probed_at(0s) == "b");
  }
}

TEST_CASE_METHOD(ReaderFleet, "The last readers are not given up for a dead master") {
  REQUIRE(probed_at(0s) == "abc");
  fleet.check("m").last_check_valid = fleet.check("c").last_check_valid = false;
  fleet["a"].lag = fleet["b"].lag = 60s;  // by a heartbeat table
  probed_at(1s);
  CHECK(probed_at(60s) == "ab");
  fleet.check("m").last_check_valid = true;
  probed_at(61s);
  CHECK(probed_at(65s).empty());
}

TEST_CASE_METHOD(ReaderFleet, "A replica is healthy if it and its sources replicate within the lag limit") {
  std::string expected = "bc";
  SECTION("at the limit") {
    fleet["a"].lag = 10s;
    expected = "abc";
  }
  SECTION("lagging") {
    fleet["a"].lag = 11s;
  }
  SECTION("with an unknown lag") {
    fleet["a"].lag.reset();
  }
  SECTION("delayed, while the master is idle") {
    fleet["a"].channels[0].sql_delay = 1h;
  }
  SECTION("stopped") {
    fleet.stop_sql_thread("a");
  }
  SECTION("connecting") {
    fleet.lose_source("a");
  }
  SECTION("unreachable") {
    fleet.fail("a");
  }
  SECTION("below a stopped replica") {
    fleet.stop_sql_thread("b");
    expected = "a";
  }
  CHECK(probed_at(0s) == expected);
  CHECK(health.problem_of(key("m")) == "it is not a replica");
}

TEST_CASE_METHOD(ReaderFleet, "A replica leaves and returns only after the delays") {
  REQUIRE(probed_at(0s) == "abc");
  fleet["a"].lag = 60s;
  CHECK(probed_at(1s) == "abc");
  CHECK(healthy_at(5s) == "abc");  // still the same probe
  CHECK(probed_at(5s) == "bc");
  CHECK(health.problem_of(key("a")) == "it lags by 60 s; the limit is 10 s");
  fleet["a"].lag = 0s;
  CHECK(probed_at(6s) == "bc");
  fleet["a"].lag = 60s;
  CHECK(probed_at(15s) == "bc");
  fleet["a"].lag = 0s;
  CHECK(probed_at(16s) == "bc");
  CHECK(probed_at(25s) == "bc");
  CHECK(probed_at(26s) == "abc");
}

TEST_CASE_METHOD(ReaderFleet, "A downtime removes a replica at once, and a lack of probes after the delay") {
  REQUIRE(probed_at(0s) == "abc");
  downtimed = {"b"};
  CHECK(healthy_at(0s) == "ac");
  CHECK(healthy_at(60s) == "ac");
  CHECK(healthy_at(63s).empty());
}

TEST_CASE_METHOD(ReaderFleet, "While the master is dead, the healthy replicas stay and no other is added") {
  fleet["a"].lag = 60s;
  REQUIRE(probed_at(0s) == "bc");
  fleet.fail("m").lose_source("a").lose_source("b");
  fleet["a"].lag = fleet["b"].lag = std::nullopt;
  CHECK(probed_at(1s) == "bc");
  CHECK(probed_at(60s) == "bc");
  fleet.fail("c");
  CHECK(probed_at(61s) == "bc");
  CHECK(probed_at(64s) == "b");
}

TEST_CASE_METHOD(ReaderFleet, "What an earlier leader has observed decides no list") {
  CHECK(probed_at(-60s) == "undecided");
  CHECK(health.problem_of(key("a")).empty());
  SECTION("until the first probe") {
    fleet.stop_replica("a");
    CHECK(probed_at(0s) == "bc");
  }
  SECTION("or until none is expected any more") {
    CHECK(healthy_at(31s).empty());
  }
}

TEST_CASE_METHOD(ReaderFleet, "A replica stays listed while a failover splits its cluster for a moment") {
  REQUIRE(probed_at(0s) == "abc");
  fleet.fail("m").lose_source("b");
  fleet["a"].channels.clear();
  fleet["a"].read_only = false;
  CHECK(probed_at(1s) == "bc");
  SECTION("and then follows the new master") {
    Fleet::replicate(fleet["b"], "a");
    CHECK(probed_at(2s) == "bc");
    CHECK(probed_at(6s) == "bc");
  }
  SECTION("but not if it is left behind") {
    CHECK(probed_at(4s).empty());
  }
}

}  // namespace topology_test
