// Which list runs when: docs/how-to/hooks.md.
#include "supervisor/recovery_hooks.hpp"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <utility>
#include <vector>

#include "core/format.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::RecoveryEnd;
using recovery::RecoveryReport;
using recovery::Step;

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

bool has_post_hooks(const HookPort& port, RecoveredKind kind) {
  const bool has_own =
      (kind == RecoveredKind::master && port.has_commands(HookMoment::post_master_failover)) ||
      (kind == RecoveredKind::intermediate_master && port.has_commands(HookMoment::post_intermediate_master_failover));
  return has_own || port.has_commands(HookMoment::post_failover) ||
         port.has_commands(HookMoment::post_unsuccessful_failover);
}

void RecoveryHooks::set_successor(const InstanceKey& successor, std::string coordinates) {
  terms_.values.successor = {successor, terms_.alias_of(successor), std::move(coordinates)};
}

asio::awaitable<Result<bool>> RecoveryHooks::run_list(HookMoment moment) {
  if (!terms_.port.has_commands(moment) || terms_.ended.contains(std::string(to_string(moment)))) {
    co_return false;
  }
  auto values = terms_.values;
  values.is_successful = values.is_successful || moment == HookMoment::pre_graceful_takeover;  // as in the Go program
  HookPort::Show show = [this](std::vector<RecoveryStep> steps) { live_.show_hooks(std::move(steps)); };
  auto outcome = co_await terms_.port.run(moment, std::move(values), std::move(show));
  was_cut_off_ = (!std::exchange(is_canceling_, false) && outcome.is_cut_off) || was_cut_off_;
  output_ = std::move(outcome.output);
  if (terms_.on_ended && !outcome.is_cut_off) {
    co_await terms_.on_ended(moment, std::move(outcome.remarks));
  }
  live_.hooks_ended();
  if (!outcome.failure.empty()) {
    co_return make_error(Errc::canceled, outcome.failure);
  }
  co_return true;
}

void RecoveryHooks::cancel_donor() {
  if (terms_.values.rescue) {
    is_canceling_ = true;
    terms_.port.cancel(terms_.values.recovery_uid);
  }
}

// The last line that is an address counts, because the output includes what ssh and others write to stderr.
asio::awaitable<Result<std::optional<InstanceKey>>> RecoveryHooks::start_donor(recovery::DonorRequest request) {
  terms_.ended.erase(std::string(to_string(HookMoment::rescue)));  // an earlier leader's donor may be gone
  set_successor(request.successor, "");
  terms_.values.rescue = {request.transactions.to_string(), request.binlog_file};
  const auto ran = co_await run_list(HookMoment::rescue);
  terms_.values.successor.reset();
  terms_.values.rescue.reset();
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
  const bool can_veto = terms_.detection_can_veto && report.epoch != 0;  // without a claim there is nothing to veto
  if (can_veto) {
    // An earlier leader's run may have been a veto.
    terms_.ended.erase(std::string(to_string(HookMoment::on_failure_detection)));
  } else if (!terms_.is_news()) {
    co_return false;
  }
  auto ran = co_await run_list(HookMoment::on_failure_detection);
  if (ran || was_cut_off_) {
    co_return ran;
  }
  if (can_veto) {
    co_return make_error(Errc::canceled, ran.error().context + "; --force overrides this veto");
  }
  terms_.log.warning({}, "{}; this prevents no recovery", ran.error().context);
  co_return true;
}

asio::awaitable<Result<bool>> RecoveryHooks::run(Step step, const RecoveryReport& report) {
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
    set_successor(*report.successor, report.successor_coordinates);
  }
  // One that fails does not keep the next from running.
  Result<bool> result = false;
  auto moments = moments_after(report, terms_.kind);
  if (terms_.is_takeover && report.successful()) {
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
