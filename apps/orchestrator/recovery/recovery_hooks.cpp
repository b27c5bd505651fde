// Which list runs when: docs/how-to/hooks.md.
#include "recovery/recovery_hooks.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace orchestrator {

namespace asio = boost::asio;
using topology::recovery::RecoveryEnd;
using topology::recovery::RecoveryReport;
using topology::recovery::Step;

namespace {

std::vector<HookMoment> moments_after(const RecoveryReport& report, RecoveredKind kind) {
  if (report.end == RecoveryEnd::refused) {
    return {};  // nothing has happened that anybody would have to be told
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

}  // namespace

bool has_post_hooks(const HookSettings& settings, RecoveredKind kind) {
  const bool has_own =
      (kind == RecoveredKind::master && !settings.post_master_failover.empty()) ||
      (kind == RecoveredKind::intermediate_master && !settings.post_intermediate_master_failover.empty());
  return has_own || !settings.post_failover.empty() || !settings.post_unsuccessful_failover.empty();
}

asio::awaitable<topology::Result<bool>> RecoveryHooks::run_list(HookMoment moment) {
  auto list = hook_list(terms_.settings, moment);
  if (list.commands.empty() || terms_.ended.contains(list.name)) {
    co_return false;
  }
  auto values = terms_.values;
  HookRunner::BeforeCommand show = [this, commands = list.commands.size()](const HookReport& earlier) {
    const auto now = std::chrono::time_point_cast<state::Time::duration>(std::chrono::system_clock::now());
    live_.hook_begins(earlier, commands, now);
  };
  const auto report = co_await runner_.run(std::move(list), std::move(values), std::move(show));
  // What the server's own end has cut off is for the next one to run.
  const bool is_cut_off = std::ranges::count(report.results, HookEnding::cancelled, &HookResult::ending) > 0;
  was_cut_off_ = was_cut_off_ || is_cut_off;
  if (terms_.on_ended && !is_cut_off) {
    co_await terms_.on_ended(report);
  }
  live_.hooks_ended();
  if (!report.succeeded()) {
    co_return topology::make_error(topology::Errc::canceled, report.first_failure());
  }
  co_return true;
}

asio::awaitable<topology::Result<bool>> RecoveryHooks::run_detection_hooks(const RecoveryReport& report) {
  const bool can_veto = terms_.detection_can_veto && report.epoch != 0;  // without a claim there is nothing to veto
  if (can_veto) {
    // An earlier leader's run may have been a veto.
    terms_.ended.erase(hook_list(terms_.settings, HookMoment::on_failure_detection).name);
  } else if (!terms_.is_news()) {
    co_return false;
  }
  auto ran = co_await run_list(HookMoment::on_failure_detection);
  if (ran || was_cut_off_) {
    co_return ran;
  }
  if (can_veto) {
    co_return topology::make_error(topology::Errc::canceled, ran.error().context + "; --force overrides this veto");
  }
  spdlog::warn("{}; this prevents no recovery", ran.error().context);
  co_return true;
}

asio::awaitable<topology::Result<bool>> RecoveryHooks::run(Step step, const RecoveryReport& report) {
  if (step == Step::detection_hooks) {
    const auto detected = co_await run_detection_hooks(report);
    co_return detected;
  }
  if (step == Step::pre_hooks) {
    const auto agreed = co_await run_list(HookMoment::pre_failover);
    co_return agreed;
  }
  if (terms_.on_claim_ended) {
    terms_.on_claim_ended(report);
  }
  auto& values = terms_.values;
  values.is_successful = report.successful();
  values.lost_replicas = report.lost;
  if (report.successor) {
    values.successor = {.key = *report.successor,
                        .alias = terms_.alias_of(*report.successor),
                        .binlog_coordinates = report.successor_coordinates};
  }
  // One that fails does not keep the next from running.
  topology::Result<bool> result = false;
  for (const auto moment : moments_after(report, terms_.kind)) {
    const auto ran = co_await run_list(moment);
    if (!ran) {
      result = ran;
    } else if (result) {
      result = *result || *ran;
    }
  }
  co_return result;
}

}  // namespace orchestrator
