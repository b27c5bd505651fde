// Control::events() of a real node.
#include <set>

#include "logged_cluster.hpp"

namespace orchestrator::testing {
namespace {

template <class Kind>
std::vector<Kind> of_kind(const Events& found) {
  std::vector<Kind> all;
  for (const auto& event : found.events) {
    if (const auto* const own = std::get_if<Kind>(&event.what)) all.push_back(*own);
  }
  return all;
}

}  // namespace

TEST_CASE("An idle cluster has no events") {
  Cluster cluster(logged());
  const auto start = must(cluster.control().events("", 1h));
  CHECK(start.events.empty());
  const auto later = must(cluster.control().events(start.revision, 2min));
  CHECK(later.events.empty());
  CHECK(later.revision == start.revision);
}

TEST_CASE("A failover has one event for its master and one for its end, and they can be read again") {
  Cluster cluster(logged({.vendor = GENERATE(Vendor::mysql, Vendor::mariadb)}));
  auto& control = cluster.control();
  const auto* const filter = GENERATE("", "shop");
  const auto start = must(control.events("", 0s, filter)).revision;
  cluster.kill(cluster.server(1));
  CHECK_FALSE(must(control.events(start, 1min, filter)).events.empty());
  cluster.advance(30s);

  const auto found = must(control.events(start, 0s, filter));
  const auto masters = of_kind<MasterChanged>(found);
  REQUIRE(masters.size() == 1);
  CHECK(masters[0].master == cluster.writable_server());
  CHECK(masters[0].previous == cluster.server(1));
  const auto recoveries = of_kind<RecoveryEnded>(found);
  REQUIRE(recoveries.size() == 1);
  CHECK((recoveries[0].is_successful && recoveries[0].successor == masters[0].master));
  CHECK(must(control.recovery(recoveries[0].uid)).summary.failed == cluster.server(1));
  CHECK(std::ranges::any_of(of_kind<MemberChanged>(found), [&](const MemberChanged& each) {
    return each.server == cluster.server(1) && !each.is_reachable && each.role == MemberChanged::Role::old_master;
  }));
  for (std::size_t at = 0; at < found.events.size(); ++at) {
    CHECK(must(control.events(found.events[at].revision, 0s, filter)).events.size() == found.events.size() - at - 1);
  }

  cluster.start(cluster.server(1));
  cluster.advance(1min);
  const auto returned = must(control.events(found.revision, 0s, filter));
  CHECK(of_kind<MasterChanged>(returned).empty());
  CHECK(std::ranges::any_of(of_kind<MemberChanged>(returned), [&](const MemberChanged& each) {
    return each.server == cluster.server(1) && each.is_member && each.is_replicating &&
           each.source == masters[0].master;
  }));
}

TEST_CASE("A switchover has one event for its master and one for its operation") {
  Cluster cluster(logged({.vendor = GENERATE(Vendor::mysql, Vendor::mariadb)}));
  const auto start = must(cluster.control().events("", 0s)).revision;
  SwitchoverOptions options;
  options.id = "patch-17";
  const auto report = must(cluster.control().switchover("shop", options));
  cluster.advance(30s);
  const auto found = must(cluster.control().events(start, 0s));
  REQUIRE(of_kind<MasterChanged>(found).size() == 1);
  CHECK(of_kind<MasterChanged>(found)[0].master == report.successor);
  REQUIRE(of_kind<OperationEnded>(found).size() == 1);
  CHECK(of_kind<OperationEnded>(found)[0].id == "patch-17");
  CHECK(of_kind<OperationEnded>(found)[0].state == OperationState::done);
  CHECK(std::ranges::count(found.events, "shop", &Event::cluster_alias) == std::ssize(found.events));

  std::set<topology::InstanceKey> writers{cluster.server(1)};
  for (const auto& each : of_kind<MemberChanged>(found)) {
    CHECK(each.is_member);
    writers.erase(each.server);
    if (!each.is_read_only) writers.insert(each.server);
    CHECK(writers.size() <= 1);
  }
  CHECK(writers == std::set{*report.successor});
}

TEST_CASE("The event of a drain precedes its end") {
  Cluster cluster(logged());
  const auto start = must(cluster.control().events("", 0s)).revision;
  const auto drained = cluster.server(GENERATE(1UZ, 3UZ));
  must(cluster.control().drain({drained}));
  const auto found = must(cluster.control().events(start, 0s));
  CHECK(std::holds_alternative<OperationEnded>(found.events.at(found.events.size() - 1).what));
  CHECK(std::ranges::any_of(of_kind<MemberChanged>(found), [&](const MemberChanged& each) {
    return each.server == drained && each.state == MemberChanged::State::drained;
  }));

  must(cluster.control().undrain({drained}));
  CHECK(std::ranges::any_of(
      of_kind<MemberChanged>(must(cluster.control().events(found.revision, 0s))),
      [&](const auto& each) { return each.server == drained && each.state == MemberChanged::State::ok; }));
}

TEST_CASE("A revision that the group has not given is an error, not a silent gap") {
  Cluster cluster(logged());
  const auto now = must(cluster.control().events("", 0s)).revision;
  CHECK(error_of(cluster.control().events(now + "000", 1s)).code == ControlErrc::not_found);
  CHECK(error_of(cluster.control().events(now + "@another-group", 1s)).code == ControlErrc::not_found);
  CHECK(error_of(cluster.control().events("yesterday", 1s)).code == ControlErrc::invalid_argument);
  CHECK(error_of(cluster.control().events(now, 1s, "billing")).code == ControlErrc::not_found);
}

}  // namespace orchestrator::testing
