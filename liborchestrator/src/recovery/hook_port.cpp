// The forms of the remarks are read by web/src/timeline.ts.
#include "recovery/hook_port.hpp"

#include <algorithm>

#include "logging/log.hpp"

namespace orchestrator {

namespace supervisor = topology::supervisor;

namespace {

boost::asio::awaitable<supervisor::HookOutcome> run_call(HookRunner& runner, HookCall call,
                                                         supervisor::HookPort::Show show) {
  const auto uid = call.values.recovery_uid;
  HookRunner::BeforeCommand before = [&, commands = call.list.commands.size()](const HookReport& earlier) {
    show(running_hook_remarks(uid, earlier, commands, supervisor::stored_now()));
  };
  const auto report = co_await runner.run(std::move(call.list), std::move(call.values), std::move(before));
  const bool is_cut_off = std::ranges::count(report.results, HookEnding::cancelled, &HookResult::ending) > 0;
  co_return supervisor::HookOutcome{report.first_failure(), is_cut_off,
                                    hook_remarks(uid, report, supervisor::stored_now()),
                                    report.results.empty() ? "" : report.results.back().output};
}

}  // namespace

HookRunnerOptions hook_options(Metrics& metrics) {
  HookRunnerOptions options;
  options.progress = [](const std::string& recovery_uid, const std::string& line) {
    log_info({.recovery_uid = recovery_uid}, "hook: {}", line);
  };
  options.ended = [&metrics](const std::string& list, const HookResult& result) { metrics.hook_ended(list, result); };
  return options;
}

supervisor::HookPort hook_port(HookRunner& runner, const HookSettings& settings) {
  supervisor::HookPort port;
  port.has_commands = [&settings](HookMoment moment) { return !hook_list(settings, moment).commands.empty(); };
  port.run = [&runner, &settings](HookMoment moment, HookValues values, supervisor::HookPort::Show show) {
    auto call = moment == HookMoment::post_take_master && values.successor
                    ? take_master_hooks(settings, values.successor->key, values.failed)
                    : HookCall{hook_list(settings, moment), std::move(values)};
    if (moment == HookMoment::rebuild) {
      call.list.on_progress = [show](std::string line) {
        show({{.phase = supervisor::output_phase, .message = std::move(line)}});
      };
    }
    return run_call(runner, std::move(call), std::move(show));
  };
  port.cancel = [&runner](const std::string& recovery_uid) { runner.cancel(recovery_uid); };
  return port;
}

std::vector<state::RecoveryStep> hook_remarks(const std::string& uid, const HookReport& hooks, state::Time ended_at) {
  auto at = ended_at;
  for (const auto& result : hooks.results) {
    at -= result.duration;
  }
  std::vector<state::RecoveryStep> remarks;
  for (const auto& result : hooks.results) {
    remarks.push_back({.recovery_uid = uid,
                       .at = at,
                       .name = "hook",
                       .phase = result.succeeded() ? "done" : "failed",
                       .message = fmt::format("{} {}: {}", hooks.list, remarks.size() + 1, result.to_string())});
    at += result.duration;
  }
  return remarks;
}

std::vector<state::RecoveryStep> running_hook_remarks(const std::string& uid, const HookReport& earlier,
                                                      std::size_t commands, state::Time now) {
  auto remarks = hook_remarks(uid, earlier, now);
  remarks.push_back({.recovery_uid = uid,
                     .at = now,
                     .name = "hook",
                     .phase = supervisor::running_phase,
                     .message = fmt::format("{} {} of {}", earlier.list, earlier.results.size() + 1, commands)});
  return remarks;
}

}  // namespace orchestrator
