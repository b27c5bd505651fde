// A tool follows, aborts and repeats switchovers of real servers under writes, also while the leader dies.
#include "catch.hpp"
#include "operations/hook_gate.hpp"
#include "orchestrator/client.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using orchestrator::blocking;
using orchestrator::ControlErrc;
using orchestrator::OperationState;

auto switch_over(orchestrator::Control& control, const std::string& id) {
  orchestrator::SwitchoverOptions options;
  options.id = id;
  return blocking(control.switchover("shop", options));
}

std::size_t writable_one(e2e::SupervisedCluster& shop) {
  std::vector<std::size_t> numbers{0, 1, 2};
  std::erase_if(numbers, [&](std::size_t number) { return !shop.is_writable(number); });
  REQUIRE(numbers.size() == 1);
  return numbers.front();
}

}  // namespace

TEST_CASE("a switchover is undone by an abort, and a repetition does not start it again") {
  const e2e::HookGate gate;
  const auto* const moment = GENERATE("PreGracefulTakeoverProcesses", "PreFailoverProcesses");
  e2e::SupervisedCluster shop({}, {{moment, gate.hook()}});
  const auto control = orchestrator::Client::create({.urls = shop.server().url()}).value();
  e2e::Client client(shop.consul, "shop");
  REQUIRE(client.makes_progress(10, 20s));
  auto first = std::async(std::launch::async, [&] { return switch_over(*control, "patch"); });
  REQUIRE(gate.is_reached());
  CHECK_THAT(shop.server().answer({"operations"}), Contains("patch\t") && Contains("\trunning\t"));

  auto aborting = std::async(std::launch::async, [&] { return shop.server().client({"abort-operation", "patch"}); });
  REQUIRE(shop.server().logs("auditType:abort-operation"));
  gate.open();
  const auto aborted = aborting.get();
  CAPTURE(moment, aborted.errors, shop.server().log());
  CHECK(aborted.exit_status == 0);
  CHECK_THAT(aborted.output, Contains("\taborted\t") && Contains("aborted by"));
  CHECK_FALSE(first.get());
  CHECK_THAT(switch_over(*control, "patch").error().message, Contains("aborted by"));
  CHECK(shop.server().client({"follow-operation", "patch"}).exit_status == 1);
  CHECK(writable_one(shop) == 0);
  REQUIRE(client.makes_progress(10, 20s));
  client.stop();
  CHECK(shop.has_rows_of(client, 2));
}

TEST_CASE("a switchover that has promoted its successor cannot be aborted") {
  const e2e::HookGate gate;
  e2e::SupervisedCluster shop({}, {{"PostGracefulTakeoverProcesses", gate.hook()}});
  const auto control = orchestrator::Client::create({.urls = shop.server().url()}).value();
  auto first = std::async(std::launch::async, [&] { return switch_over(*control, "patch"); });
  REQUIRE(gate.is_reached());
  CHECK(blocking(control->abort("patch")).error().code == ControlErrc::refused);
  gate.open();
  std::vector<std::string> steps;
  const auto followed =
      blocking(control->follow("patch", [&](const auto& step) { steps.push_back(step.message); })).value();
  CHECK(followed.state == OperationState::done);
  const auto report = first.get().value();
  REQUIRE_FALSE(report.steps.empty());
  for (const auto& step : report.steps) CHECK_THAT(steps, Catch::VectorContains(step.message));
  CHECK(shop.server().client({"follow-operation", "patch"}).exit_status == 0);
  CHECK(writable_one(shop) != 0);
}

TEST_CASE("a switchover whose leader dies is never run twice, and its events have no gap") {
  const e2e::HookGate gate;
  // Before its first change, with a journal, and after its last change.
  const std::string moment =
      GENERATE("PreGracefulTakeoverProcesses", "PreFailoverProcesses", "PostGracefulTakeoverProcesses");
  CAPTURE(moment);
  e2e::SupervisedCluster shop({}, {{moment, gate.hook()}}, e2e::SupervisedCluster::Nodes::three);
  auto& group = shop.group();
  const auto control =
      orchestrator::Client::create({.urls = group[0].url() + " " + group[1].url() + " " + group[2].url()}).value();
  std::string revision = "0";
  std::vector<orchestrator::Event> events;
  const auto awaits = [&]<class Kind>(std::type_identity<Kind>) {
    return support::wait_until(
        [&] {
          const auto found = blocking(control->events(revision, 1s, "shop"));
          if (found) events.append_range(found->events);
          if (found) revision = found->revision;
          return std::ranges::any_of(events, [](const auto& each) { return std::holds_alternative<Kind>(each.what); });
        },
        60s);
  };
  REQUIRE(awaits(std::type_identity<orchestrator::MasterChanged>()));
  events.clear();

  auto first = std::async(std::launch::async, [&] { return switch_over(*control, "patch"); });
  REQUIRE(gate.is_reached());
  shop.server().kill();
  gate.open();
  // The client repeats its request at the next leader. That undoes an interrupted switchover.
  const bool has_switched = moment != "PreFailoverProcesses";
  const auto answer = first.get();
  CAPTURE(answer ? "" : answer.error().message);
  CHECK(answer.has_value() == has_switched);
  REQUIRE(awaits(std::type_identity<orchestrator::OperationEnded>()));
  CHECK(switch_over(*control, "patch").has_value() == has_switched);
  CHECK(blocking(control->follow("patch")).value().state ==
        (has_switched ? OperationState::done : OperationState::failed));
  CHECK((writable_one(shop) != 0) == has_switched);

  events.append_range(blocking(control->events(revision, 2s, "shop")).value().events);
  const auto count = [&](std::size_t kind) {
    return std::ranges::count(events, kind, [](const auto& each) { return each.what.index(); });
  };
  CHECK(count(decltype(orchestrator::Event::what)(orchestrator::MasterChanged()).index()) == (has_switched ? 1 : 0));
  CHECK(count(decltype(orchestrator::Event::what)(orchestrator::OperationEnded()).index()) ==
        (moment == "PreGracefulTakeoverProcesses" ? 2 : 1));
}

TEST_CASE("a client gives up a frozen leader, and completes its switchover with the next one") {
  const e2e::HookGate gate;
  e2e::SupervisedCluster shop({}, {{"PreGracefulTakeoverProcesses", gate.hook()}},
                              e2e::SupervisedCluster::Nodes::three);
  auto& group = shop.group();
  auto& leader = shop.server();
  REQUIRE(support::wait_until([&] { return leader.client({"operations"}).exit_status == 0; }, 30s));
  auto switchover = std::async(std::launch::async, [&] {
    return e2e::run(
        {.command = {e2e::program("orchestrator-client"), "switchover", "shop"},
         .environment = {{"ORCHESTRATOR_API", group[0].url() + " " + group[1].url() + " " + group[2].url()}},
         .limit = 60s});
  });
  if (!gate.is_reached()) FAIL(switchover.get().errors);
  leader.freeze();
  gate.open();
  const auto ended = switchover.get();
  leader.kill();
  CAPTURE(ended.errors);
  CHECK(ended.exit_status == 0);
  CHECK(writable_one(shop) != 0);
}

TEST_CASE("a switchover is active until its hooks have ended, also one in the background") {
  const e2e::HookGate gate;
  const bool is_awaited = GENERATE(true, false);
  auto hook = gate.hook();
  if (!is_awaited) hook.insert(hook.size() - 2, " &");
  e2e::SupervisedCluster shop({}, {{"PostGracefulTakeoverProcesses", hook}});
  const auto control = orchestrator::Client::create({.urls = shop.server().url()}).value();
  auto switchover = std::async(std::launch::async, [&] { return switch_over(*control, "patch"); });
  REQUIRE(gate.is_reached());
  if (!is_awaited) switchover.wait();
  const auto answer = [&](const std::string& route) { return blocking(control->get(route)).value().body; };
  for (const auto& route : {std::string("all-active-recoveries"), std::string("audit-recovery?activeOnly=true"),
                            "active-cluster-recovery/" + shop[0].endpoint(),
                            "active-cluster-recovery/" + shop[writable_one(shop)].endpoint()}) {
    CAPTURE(route, is_awaited);
    CHECK_THAT(answer(route), Contains(R"("PostProcessingPending":true)") && !Contains(R"("RecoveryEndTimestamp":"")"));
  }
  gate.open();
  CHECK(switchover.get());
  CHECK(support::wait_until([&] { return answer("all-active-recoveries").starts_with("[]"); }, 20s));
  CHECK_THAT(answer("audit-recovery"), Contains(R"("PostProcessingPending":false)"));
}
