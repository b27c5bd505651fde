// Runs the operators' commands at the moments that a recovery names.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "policy/recovered_kind.hpp"
#include "supervisor/live_steps.hpp"
#include "supervisor/log.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

struct HookTerms {
  HookPort port;
  HookValues values;  // what is known before the recovery
  RecoveredKind kind = RecoveredKind::master;
  // Whether the failure is news: OnFailureDetectionProcesses run once for each.
  std::function<bool()> is_news = [] { return true; };
  // FailureDetectionHooksCanVeto: these run at every attempt, and one that fails ends it.
  bool detection_can_veto = false;
  // What people call an instance; "" for none.
  std::function<std::string(const InstanceKey&)> alias_of = [](const auto&) { return std::string(); };
  // Names of lists that have ended before another node went on with the recovery; they are not run again.
  std::set<std::string> ended = {};
  // Called when another one has.
  std::function<boost::asio::awaitable<void>(HookMoment, std::vector<RecoveryStep>)> on_ended = {};
  // Called once, before the lists of the time after a recovery.
  std::function<void(const recovery::RecoveryReport&)> on_claim_ended = {};
  bool is_takeover = false;
  Log log{};
};

// Whether there are commands for the time after a recovery.
[[nodiscard]] bool has_post_hooks(const HookPort& port, RecoveredKind kind);

// Belongs to one recovery; what it refers to outlives it.
class RecoveryHooks final : public recovery::Hooks {
 public:
  RecoveryHooks(LiveRecovery& live, HookTerms terms) : live_(live), terms_(std::move(terms)) {}

  boost::asio::awaitable<Result<bool>> run(recovery::Step step, const recovery::RecoveryReport& report) override;
  // True when there were commands to run.
  boost::asio::awaitable<Result<bool>> run_list(HookMoment moment);
  // Runs RescueProcesses; see RecoveryOptions::start_donor.
  boost::asio::awaitable<Result<std::optional<InstanceKey>>> start_donor(recovery::DonorRequest request);
  void cancel_donor();
  void set_successor(const InstanceKey& successor, std::string coordinates);

  // A list was ended because the server stops.
  [[nodiscard]] bool was_cut_off() const noexcept { return was_cut_off_; }

 private:
  boost::asio::awaitable<Result<bool>> run_detection_hooks(const recovery::RecoveryReport& report);

  LiveRecovery& live_;
  HookTerms terms_;
  bool was_cut_off_ = false;
  bool is_canceling_ = false;
  std::string output_;  // of the latest list
};

}  // namespace topology::supervisor
