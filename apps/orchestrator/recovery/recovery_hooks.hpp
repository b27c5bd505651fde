// Runs the operators' commands at the moments that a recovery names.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "hooks/hook_runner.hpp"
#include "recovery/live_steps.hpp"
#include "recovery/recovered_kind.hpp"
#include "topology/recovery/ports.hpp"

namespace orchestrator {

struct HookTerms {
  HookSettings settings;
  HookValues values;  // what is known before the recovery
  RecoveredKind kind = RecoveredKind::master;
  // Whether the failure is news: OnFailureDetectionProcesses run once for each.
  std::function<bool()> is_news = [] { return true; };
  // FailureDetectionHooksCanVeto: these run at every attempt, and one that fails ends it.
  bool detection_can_veto = false;
  // What people call an instance; "" for none.
  std::function<std::string(const topology::InstanceKey&)> alias_of = [](const auto&) { return std::string(); };
  // Names of lists that have ended before another node went on with the recovery; they are not run again.
  std::set<std::string> ended = {};
  // Called when another one has.
  std::function<boost::asio::awaitable<void>(const HookReport&)> on_ended = {};
  // Called once, before the lists of the time after a recovery.
  std::function<void(const topology::recovery::RecoveryReport&)> on_claim_ended = {};
};

// Whether there are commands for the time after a recovery.
[[nodiscard]] bool has_post_hooks(const HookSettings& settings, RecoveredKind kind);

// Belongs to one recovery; what it refers to outlives it.
class RecoveryHooks final : public topology::recovery::Hooks {
 public:
  RecoveryHooks(HookRunner& runner, LiveRecovery& live, HookTerms terms)
      : runner_(runner), live_(live), terms_(std::move(terms)) {}

  boost::asio::awaitable<topology::Result<bool>> run(topology::recovery::Step step,
                                                     const topology::recovery::RecoveryReport& report) override;
  // A list was ended because the server stops.
  [[nodiscard]] bool was_cut_off() const noexcept { return was_cut_off_; }

 private:
  boost::asio::awaitable<topology::Result<bool>> run_detection_hooks(const topology::recovery::RecoveryReport& report);
  // True when there were commands to run.
  boost::asio::awaitable<topology::Result<bool>> run_list(HookMoment moment);

  HookRunner& runner_;
  LiveRecovery& live_;
  HookTerms terms_;
  bool was_cut_off_ = false;
};

}  // namespace orchestrator
