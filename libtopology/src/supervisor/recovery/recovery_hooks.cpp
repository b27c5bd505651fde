// Runs the hooks of a recovery in the order that docs/how-to/hooks.md describes.
#include "supervisor/recovery/recovery_hooks.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <sstream>
#include <utility>
#include <vector>

#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "net/tasks.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::RecoveryEnd;
using recovery::RecoveryReport;
using recovery::Step;

namespace {

std::vector<HookMoment> moments_after(const RecoveryReport& report, RecoveredKind kind) {
  if (report.end == RecoveryEnd::refused) {
    return {};  // nothing has happened that a hook would report
  }
  if (!report.successful()) {
    return {HookMoment::post_unsuccessful_failover};
  }
  switch (kind) {
    case RecoveredKind::master:
      return {HookMoment::post_master_failover, HookMoment::post_failover};
    case RecoveredKind::intermediate_master:
      return {HookMoment::post_intermediate_master_failover, HookMoment::post_failover};
    case RecoveredKind::read_only_master:
      return {HookMoment::post_failover};
  }
  return {};
}

// The commands go on when the time is over.
asio::awaitable<HookOutcome> run_briefly(HookPort port, HookMoment moment, HookValues values, HookPort::Show show) {
  constexpr std::chrono::seconds patience{3};
  struct Run {
    asio::steady_timer limit;
    HookPort::Show show;
    std::optional<HookOutcome> outcome{};
  };
  const auto executor = co_await asio::this_coro::executor;
  const auto run = std::make_shared<Run>(Run{asio::steady_timer(executor, patience), std::move(show)});
  const auto show_while_awaited = [run](std::vector<RecoveryStep> steps) {
    if (run->show) {
      run->show(std::move(steps));
    }
  };
  const auto end = [run](const std::exception_ptr& thrown, HookOutcome outcome) {
    run->outcome = thrown ? HookOutcome{net::message_of(thrown)} : std::move(outcome);
    run->limit.cancel();
  };
  const auto stop_showing = net::on_release([run] { run->show = nullptr; });
  asio::co_spawn(executor, port.run(moment, std::move(values), show_while_awaited), end);
  if (!run->outcome) {
    co_await wait_on(run->limit);
  }
  co_return run->outcome.value_or(HookOutcome{
      format("{} has not ended within {} s, and is no longer awaited", to_string(moment), patience.count())});
}

}  // namespace

bool has_post_hooks(const HookPort& port, RecoveredKind kind) {
  const bool has_own =
      (kind == RecoveredKind::master && port.has_commands(HookMoment::post_master_failover)) ||
      (kind == RecoveredKind::intermediate_master && port.has_commands(HookMoment::post_intermediate_master_failover));
  return has_own || port.has_commands(HookMoment::post_failover) ||
         port.has_commands(HookMoment::post_unsuccessful_failover);
}

void RecoveryHooks::set_successor(const InstanceKey& successor, std::string coordinates) {
  options_.values.successor = {successor, options_.alias_of(successor), std::move(coordinates)};
}

asio::awaitable<Result<bool>> RecoveryHooks::run_list(HookMoment moment, Wait wait) {
  if (!options_.port.has_commands(moment) || options_.ended.contains(std::string(to_string(moment)))) {
    co_return false;
  }
  auto values = options_.values;
  values.is_successful = values.is_successful || moment == HookMoment::pre_graceful_takeover;  // as in the Go program
  HookPort::Show show = [this](std::vector<RecoveryStep> steps) { live_.show_hooks(std::move(steps)); };
  auto running = wait == Wait::briefly ? run_briefly(options_.port, moment, std::move(values), std::move(show))
                                       : options_.port.run(moment, std::move(values), std::move(show));
  auto outcome = co_await std::move(running);
  was_cut_off_ = (!std::exchange(is_canceling_, false) && outcome.is_cut_off) || was_cut_off_;
  output_ = std::move(outcome.output);
  if (options_.on_ended && !outcome.is_cut_off) {
    co_await options_.on_ended(moment, std::move(outcome.remarks));
  }
  live_.hooks_ended();
  if (!outcome.failure.empty()) {
    co_return make_error(Errc::canceled, outcome.failure);
  }
  co_return true;
}

void RecoveryHooks::cancel_donor() {
  if (options_.values.rescue) {
    is_canceling_ = true;
    options_.port.cancel(options_.values.recovery_uid);
  }
}

// The last line that is an address counts, because the output includes what ssh and others write to stderr.
asio::awaitable<Result<std::optional<InstanceKey>>> RecoveryHooks::start_donor(recovery::DonorRequest request) {
  options_.ended.erase(std::string(to_string(HookMoment::rescue)));  // an earlier leader's donor may be gone
  set_successor(request.successor, "");
  options_.values.rescue = {request.transactions.to_string(), request.binlog_file};
  const auto ran = co_await run_list(HookMoment::rescue);
  options_.values.successor.reset();
  options_.values.rescue.reset();
  if (!ran) {
    co_return ran.error();
  }
  std::optional<InstanceKey> donor;
  std::istringstream lines(output_);
  for (std::string line; std::getline(lines, line);) {
    std::string word;
    std::string rest;
    std::istringstream(line) >> word >> rest;
    if (const auto key = parse_instance_key(word); key && rest.empty() && word.ends_with(format(":{}", key->port))) {
      donor = *key;
    }
  }
  co_return donor;
}

asio::awaitable<Result<bool>> RecoveryHooks::run_detection_hooks(const RecoveryReport& report) {
  const bool can_veto = options_.detection_can_veto && report.epoch != 0;  // without a claim there is nothing to veto
  if (can_veto) {
    // An earlier leader's run may have been a veto.
    options_.ended.erase(std::string(to_string(HookMoment::on_failure_detection)));
  } else if (!options_.is_news()) {
    co_return false;
  }
  const auto wait = options_.detection_can_veto ? Wait::to_the_end : Wait::briefly;
  auto ran = co_await run_list(HookMoment::on_failure_detection, wait);
  if (ran || was_cut_off_) {
    co_return ran;
  }
  if (can_veto) {
    co_return make_error(Errc::canceled, ran.error().context + "; --force overrides this veto");
  }
  options_.log.warning({}, "{}; this prevents no recovery", ran.error().context);
  co_return true;
}

asio::awaitable<Result<bool>> RecoveryHooks::run(Step step, const RecoveryReport& report) {
  if (step == Step::detection_hooks) {
    co_return co_await run_detection_hooks(report);
  }
  if (step == Step::pre_hooks) {
    co_return co_await run_list(HookMoment::pre_failover);
  }
  if (options_.on_claim_ended) {
    options_.on_claim_ended(report);
  }
  auto& values = options_.values;
  values.is_successful = report.successful();
  values.lost_replicas = report.lost;
  if (report.successor) {
    set_successor(*report.successor, report.successor_coordinates);
  }
  // A list that fails does not keep the next one from running.
  Result<bool> result = false;
  auto moments = moments_after(report, options_.kind);
  if (options_.is_takeover && report.successful()) {
    moments.push_back(HookMoment::post_graceful_takeover);
  }
  for (const auto moment : moments) {
    const auto ran = co_await run_list(moment);
    if (!ran) {
      result = ran;
    } else if (result) {
      result = *result || *ran;
    }
  }
  co_return result;
}

}  // namespace topology::supervisor
