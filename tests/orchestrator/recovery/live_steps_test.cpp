// What is shown of recoveries while they run.
#include "supervisor/state/live_steps.hpp"

#include <chrono>
#include <string>

#include "catch.hpp"
#include "recovery/hook_port.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;

constexpr Time live_origin{1000s};

std::string live_lines(const LiveSteps& live) {
  std::string text;
  for (const auto& step : live.all()) {
    text += step.recovery_uid + " +" + std::to_string((step.at - live_origin) / 1ms) + " " + step.name + "/" +
            step.phase + " " + step.message + "\n";
  }
  return text;
}

}  // namespace

TEST_CASE("steps run side by side for as long as they are held, and their outcomes stay") {
  using topology::recovery::Step;
  LiveSteps live;
  auto recovery = live.add("a", live_origin);
  auto& progress = recovery->progress();
  auto first = progress.begin({.step = Step::apply, .instance = {"db2", 3306}, .begun_after = 5ms, .message = "x\ny"});
  const auto second = progress.begin({.step = Step::publish, .begun_after = 6ms, .message = "writing"});
  CHECK(live_lines(live) == "a +5 apply/running db2:3306: x\\ny\na +6 publish/running writing\n");

  progress.add_outcome({.step = Step::apply, .begun_after = 5ms, .lasted = 20ms, .message = "stuck", .failed = true});
  first.reset();
  CHECK(live_lines(live) == "a +5 /failed apply: stuck (after 25 ms)\na +6 publish/running writing\n");

  recovery.reset();
  CHECK(live_lines(live).empty());
}

TEST_CASE("a hook is shown by its number after the results of the earlier ones") {
  LiveSteps live;
  const auto recovery = live.add("a", live_origin);
  const orchestrator::HookResult result{.duration = 30ms, .output = "sent\n"};
  recovery->show_hooks(orchestrator::running_hook_remarks("a", {.list = "PreFailoverProcesses", .results = {result}}, 3,
                                                          live_origin + 40ms));
  CHECK(live_lines(live) ==
        "a +10 hook/done PreFailoverProcesses 1: exit status 0 after 0.030 s: sent\n"
        "a +40 hook/running PreFailoverProcesses 2 of 3\n");
  recovery->hooks_ended();
  CHECK(live_lines(live).empty());
}

TEST_CASE("an error that names its server does not get the name again") {
  LiveSteps live;
  const auto recovery = live.add("a", live_origin);
  recovery->progress().add_outcome({.instance = {"db2", 3306}, .message = "db2:3306: refused"});
  CHECK(live_lines(live) == "a +0 /done claim: db2:3306: refused (after 0 ms)\n");
}

}  // namespace topology::supervisor
