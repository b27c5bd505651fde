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
  CHECK(first.get().error().is_outcome_unknown());
  REQUIRE(awaits(std::type_identity<orchestrator::OperationEnded>()));
  const auto repeated = switch_over(*control, "patch");
  const auto state = blocking(control->follow("patch")).value().state;
  const bool has_switched = moment == "PostGracefulTakeoverProcesses";
  CHECK(state == (moment == "PreFailoverProcesses" ? OperationState::failed : OperationState::unknown));
  CHECK(repeated.error().is_outcome_unknown() == (state == OperationState::unknown));
  CHECK((writable_one(shop) != 0) == has_switched);

  events.append_range(blocking(control->events(revision, 2s, "shop")).value().events);
  const auto count = [&](std::size_t kind) {
    return std::ranges::count(events, kind, [](const auto& each) { return each.what.index(); });
  };
  CHECK(count(decltype(orchestrator::Event::what)(orchestrator::MasterChanged()).index()) == (has_switched ? 1 : 0));
  CHECK(count(decltype(orchestrator::Event::what)(orchestrator::OperationEnded()).index()) == 1);
}
