// The leader is lost at every moment of an operation, and a tool repeats its request with the same id.
#include "logged_cluster.hpp"

namespace orchestrator::testing {
namespace {

namespace operations = topology::operations;
using std::chrono::milliseconds;

// Restarts the node later and later into the call, until the call was complete before. `check` gets the last result.
template <class Call, class Check>
void lose_leader_at_each_step(Cluster& cluster, milliseconds step, Call call, Check check) {
  constexpr int settled = 8;  // An operation without steps is complete when it was found done this often in a row.
  int interruptions = 0;
  int found_done = 0;
  for (auto moment = 0ms;; moment += step, ++interruptions) {
    CAPTURE(moment.count());
    const auto id = "at-" + std::to_string(moment.count());
    cluster.restart_node({.during_next_change = moment});
    REQUIRE(error_of(call(id)).is_outcome_unknown());
    const auto recorded = blocking(cluster.control().operation(id));
    const bool is_done = recorded && recorded->state == OperationState::done;
    const bool was_complete =
        is_done && (recorded->drain_report || (recorded->report && !recorded->report->steps.empty()));
    found_done = is_done ? found_done + 1 : 0;
    cluster.advance(5s);
    const auto result = blocking(call(id));
    CAPTURE(result ? "" : result.error().message);
    const auto state = must(cluster.control().operation(id)).state;
    CHECK(state == (result ? OperationState::done : OperationState::failed));
    CHECK(blocking(call(id)).has_value() == result.has_value());
    cluster.advance(5s);
    check(result);
    if (was_complete || found_done == settled) break;
    REQUIRE(moment < 5s);
  }
  CHECK(interruptions > 2);
}

}  // namespace

TEST_CASE("A switchover whose leader is lost has moved the master once if it is done, and otherwise not at all") {
  Cluster cluster(logged({.vendor = GENERATE(Vendor::mysql, Vendor::mariadb)}));
  auto master = cluster.server(1);
  const auto call = [&](const std::string& id) {
    SwitchoverOptions options;
    options.id = id;
    return cluster.control().switchover("shop", options);
  };
  lose_leader_at_each_step(cluster, 10ms, call, [&](const auto& report) {
    const auto before = std::exchange(master, cluster.writable_server().value());
    CHECK(master == (report ? report->successor : before));
    CHECK((master != before) == report.has_value());
  });
}

TEST_CASE("A move whose leader is lost has taken effect if it is done, and otherwise not") {
  Cluster cluster(logged());
  auto& control = cluster.control();
  const auto source = [&] { return must(control.health("shop")).at(0).members.at(2).source; };
  const auto call = [&](const std::string& id) {
    auto move = operations::relocate(cluster.server(3), cluster.server(2));
    move.id = id;
    return control.run(move);
  };
  lose_leader_at_each_step(cluster, 4ms, call, [&](const auto& report) {
    CHECK(source() == cluster.server(report ? 2 : 1));
    if (report) must(control.run(operations::relocate(cluster.server(3), cluster.server(1))));
    cluster.advance(5s);
  });
}

TEST_CASE("An operation on a replica whose leader is lost has taken effect if it is done, and otherwise not") {
  struct Case {
    std::string name;
    std::string inverse;
    bool InstanceSummary::* ended;  // A detached replica leaves the cluster, which ends every fact.
  };
  const auto each = GENERATE(values<Case>({
      {"stop-replica", "start-replica", &InstanceSummary::is_replicating},
      {"detach-replica-master-host", "reattach-replica-master-host", &InstanceSummary::is_reachable},
  }));
  CAPTURE(each.name);
  Cluster cluster(logged());
  auto& control = cluster.control();
  const auto replica = cluster.server(3);
  const auto call = [&](const std::string& id) {
    operations::Request request(each.name, replica);
    request.id = id;
    return control.run(request);
  };
  lose_leader_at_each_step(cluster, 4ms, call, [&](const auto& report) {
    const auto is_unchanged = [&](const auto& server) { return server.key == replica && server.*each.ended; };
    CHECK(std::ranges::any_of(must(control.topology("shop")), is_unchanged) != report.has_value());
    if (report) must(control.run(operations::Request(each.inverse, replica)));
    cluster.advance(10s);
  });
}

TEST_CASE("A drain whose leader is lost is completed by its repetition") {
  Cluster cluster(logged());
  auto& control = cluster.control();
  auto drained = cluster.server(1);
  const auto call = [&](const std::string& id) {
    DrainOptions options;
    options.id = id;
    return control.drain({drained}, options);
  };
  lose_leader_at_each_step(cluster, 20ms, call, [&](const auto& report) {
    REQUIRE(report);
    CHECK(cluster.writable_server() != drained);
    must(control.undrain({drained}));
    cluster.advance(5s);
    drained = cluster.writable_server().value();
  });
}

TEST_CASE("A call for events outlasts the time without a leader") {
  Cluster cluster(logged());
  auto& control = cluster.control();
  const auto start = must(control.events("", 0s)).revision;
  cluster.restart_node({.unavailable_calls = 3});
  CHECK(error_of(control.health()).is_retryable());
  cluster.kill(cluster.server(3));
  CHECK_FALSE(must(control.events(start, 1min)).events.empty());
}

TEST_CASE("A subscription gives the present state first, and again after a restore") {
  Cluster cluster(logged());
  Subscription subscription(cluster.control(), "shop");
  const auto first = must(subscription.next(0s));
  CHECK(first.replaces_state);
  REQUIRE(first.events.size() == 4);
  CHECK(std::get<MemberChanged>(first.events[0].what).role == MemberChanged::Role::master);
  CHECK(std::get<MemberChanged>(first.events[2].what).state == MemberChanged::State::ok);
  CHECK(std::get<MasterChanged>(first.events[3].what).master == cluster.server(1));

  cluster.restart_node();
  const auto idle = must(subscription.next(20s));
  CHECK_FALSE(idle.replaces_state);
  CHECK(idle.events.empty());

  cluster.restart_node({.restores_backup = true});
  CHECK(error_of(cluster.control().events(idle.revision, 0s)).code == ControlErrc::not_found);
  const auto restored = must(subscription.next(0s));
  CHECK(restored.replaces_state);
  CHECK(restored.events.size() == 4);
}

TEST_CASE("A statement that is not simulated is named as such") {
  Cluster cluster(logged());
  CHECK_THAT(error_of(cluster.control().run(operations::delay(cluster.server(3), 60s))).message,
             Catch::Matchers::Contains("error 1235"));
}

}  // namespace orchestrator::testing
