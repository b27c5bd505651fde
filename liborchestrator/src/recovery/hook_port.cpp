// The forms of the remarks are read by web/src/timeline.ts.
#include "recovery/hook_port.hpp"

#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>

#include "logging/log.hpp"
#include "net/as_result.hpp"
#include "net/tasks.hpp"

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

// Returns its failure. A function that ignores the cancellation at its time limit is left running.
boost::asio::awaitable<std::string> run_function(NodePorts::Hook function, const HookCall& call) {
  namespace asio = boost::asio;
  struct Run {
    explicit Run(const asio::any_io_executor& executor) : limit(executor, asio::steady_timer::time_point::max()) {}
    asio::steady_timer limit;
    asio::cancellation_signal cancellation;
    std::optional<std::string> failure;
  };
  const auto executor = co_await asio::this_coro::executor;
  const auto run = std::make_shared<Run>(executor);
  if (call.list.time_limit.count() > 0) run->limit.expires_after(call.list.time_limit);
  const auto end = [run](const std::exception_ptr& thrown, const std::string& failure) {
    run->failure = thrown ? "exception: " + net::message_of(thrown) : failure;
    run->limit.cancel();
  };
  asio::co_spawn(executor, std::bind_front(std::move(function), call.values),
                 asio::bind_cancellation_slot(run->cancellation.slot(), end));
  if (!run->failure) co_await run->limit.async_wait(net::as_result);
  if (run->failure) co_return *run->failure;
  run->cancellation.emit(asio::cancellation_type::terminal);
  co_return fmt::format("did not end within {} ms", call.list.time_limit.count());
}

boost::asio::awaitable<supervisor::HookOutcome> run_function_and_call(NodePorts::Hook function, HookRunner& runner,
                                                                      HookCall call, supervisor::HookPort::Show show) {
  using std::chrono::milliseconds;
  state::RecoveryStep remark{.recovery_uid = call.values.recovery_uid, .at = supervisor::stored_now(), .name = "hook"};
  const auto start = std::chrono::steady_clock::now();
  const auto failure = co_await run_function(std::move(function), call);
  remark.phase = failure.empty() ? "done" : "failed";
  remark.message = fmt::format("{} function: {}", call.list.name, failure.empty() ? "succeeded" : failure);
  log_info({.recovery_uid = remark.recovery_uid}, "hook: {}", remark.message);
  auto& list = call.list;
  if (list.shares_time_limit && list.time_limit.count() > 0) {
    const auto used = std::chrono::floor<milliseconds>(std::chrono::steady_clock::now() - start);
    list.time_limit = std::max(milliseconds(1), list.time_limit - used);
  }
  if (!failure.empty() && list.failure == HookFailure::ends_the_list) list.commands.clear();
  auto outcome = co_await run_call(runner, std::move(call), std::move(show));
  if (!failure.empty()) outcome.failure = remark.message;
  outcome.remarks.insert(outcome.remarks.begin(), std::move(remark));
  co_return outcome;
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

supervisor::HookPort hook_port(HookRunner& runner, const HookSettings& settings,
                               const std::shared_ptr<const NodePorts>& functions) {
  const auto function_of = [functions](HookMoment moment) {
    return functions && functions->hooks.contains(moment) ? functions->hooks.at(moment) : nullptr;
  };
  supervisor::HookPort port;
  port.has_commands = [&settings, function_of](HookMoment moment) {
    return function_of(moment) || !hook_list(settings, moment).commands.empty();
  };
  port.run = [&runner, &settings, function_of](HookMoment moment, HookValues values, supervisor::HookPort::Show show) {
    auto call = moment == HookMoment::post_take_master && values.successor
                    ? take_master_hooks(settings, values.successor->key, values.failed)
                    : HookCall{hook_list(settings, moment), std::move(values)};
    if (moment == HookMoment::rebuild) {
      call.list.on_progress = [show](std::string line) {
        show({{.phase = supervisor::output_phase, .message = std::move(line)}});
      };
    }
    if (auto function = function_of(moment)) {
      return run_function_and_call(std::move(function), runner, std::move(call), std::move(show));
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
