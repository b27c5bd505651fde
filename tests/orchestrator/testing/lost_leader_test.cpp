// The leader is lost at every moment of an operation, and a tool repeats its request with the same id.
#include "logged_cluster.hpp"

namespace orchestrator::testing {
namespace {

namespace operations = topology::operations;
using std::chrono::milliseconds;

// Restarts the node later and later into the call, until the call was complete before. `check` gets the last result.
template <class Call, class Check>
void lose_leader_at_each_step(Cluster& cluster, milliseconds step, Call call, Check check) {
  int interruptions = 0;
  for (auto moment = 0ms;; moment += step, ++interruptions) {
    CAPTURE(moment.count());
    const auto id = "at-" + std::to_string(moment.count());
    cluster.restart_node({.during_next_change = moment});
    REQUIRE(error_of(call(id)).is_outcome_unknown());
    const auto recorded = blocking(cluster.control().operation(id));
    const bool was_complete =
        recorded && recorded->report && !recorded->report->steps.empty() && recorded->state == OperationState::done;
    const bool was_drained = recorded && recorded->drain_report && recorded->state == OperationState::done;
    cluster.advance(5s);
    const auto result = blocking(call(id));
    CAPTURE(result ? "" : result.error().message);
    const auto state = must(cluster.control().operation(id)).state;
    CHECK(state == (result ? OperationState::done : OperationState::failed));
    CHECK(blocking(call(id)).has_value() == result.has_value());
    cluster.advance(5s);
    check(result);
    if (was_complete || was_drained) break;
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

TEST_CASE("Any operation on a replica whose leader is lost has taken effect if it is done") {
  using Facts = std::function<bool(const InstanceSummary&)>;
  struct Case {
    std::string name;
    std::string inverse;
    Facts has_effect;
  };
  const Facts is_stopped = [](const auto& replica) { return !replica.is_replicating; };
  const auto each = GENERATE_COPY(values<Case>({
      {"stop-replica", "start-replica", is_stopped},
      {"detach-replica-master-host", "reattach-replica-master-host", is_stopped},
      {"disable-semi-sync-replica", "enable-semi-sync-replica",
       [](const auto& replica) { return !replica.is_semi_sync_replica; }},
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
  lose_leader_at_each_step(cluster, 2ms, call, [&](const auto& report) {
    const auto servers = must(control.topology("shop"));
    CHECK((!report || each.has_effect(*std::ranges::find(servers, replica, &InstanceSummary::key))));
    must(control.run(operations::Request(each.inverse, replica)));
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
