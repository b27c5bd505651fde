// Runs the operators' commands at the moments that a recovery names.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "policy/recovered_kind.hpp"
#include "supervisor/state/live_steps.hpp"
#include "supervisor/state/log.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

struct HookOptions {
  HookPort port;
  HookValues values;  // what is known before the recovery
  RecoveredKind kind = RecoveredKind::master;
  // Whether the failure is new. OnFailureDetectionProcesses run once for each failure.
  std::function<bool()> is_news = [] { return true; };
  // FailureDetectionHooksCanVeto: these run at every attempt, and one that fails ends it.
  bool detection_can_veto = false;
  // Returns the alias of an instance; "" if it has none.
  std::function<std::string(const InstanceKey&)> alias_of = [](const auto&) { return std::string(); };
  // The names of the lists that ended before this node resumed the recovery. They are not run again.
  std::set<std::string> ended = {};
  // Is called when a list has ended.
  std::function<boost::asio::awaitable<void>(HookMoment, std::vector<RecoveryStep>)> on_ended = {};
  // Is called once, before the hooks that follow a recovery.
  std::function<void(const recovery::RecoveryReport&)> on_claim_ended = {};
  bool is_takeover = false;
  Log log{};
};

// Whether any hook follows a recovery.
[[nodiscard]] bool has_post_hooks(const HookPort& port, RecoveredKind kind);

// Belongs to one recovery; what it refers to outlives it.
class RecoveryHooks final : public recovery::Hooks {
 public:
  enum class Wait { to_the_end, briefly };

  RecoveryHooks(LiveRecovery& live, HookOptions options) : live_(live), options_(std::move(options)) {}

  boost::asio::awaitable<Result<bool>> run(recovery::Step step, const recovery::RecoveryReport& report) override;
  // True when there were commands to run.
  boost::asio::awaitable<Result<bool>> run_list(HookMoment moment, Wait wait = Wait::to_the_end);
  // Runs RescueProcesses; see RecoveryOptions::start_donor.
  boost::asio::awaitable<Result<std::optional<InstanceKey>>> start_donor(recovery::DonorRequest request);
  void cancel_donor();
  void set_successor(const InstanceKey& successor, std::string coordinates);

  // Whether a list was interrupted because the node is stopping.
  [[nodiscard]] bool was_cut_off() const noexcept { return was_cut_off_; }

 private:
  boost::asio::awaitable<Result<bool>> run_detection_hooks(const recovery::RecoveryReport& report);

  LiveRecovery& live_;
  HookOptions options_;
  bool was_cut_off_ = false;
  bool is_canceling_ = false;
  std::string output_;  // of the latest list
};

}  // namespace topology::supervisor
