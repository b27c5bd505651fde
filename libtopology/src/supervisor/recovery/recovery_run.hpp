// Carries out one recovery with the supervisor's journal, hooks and publication.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "policy/deposed_master.hpp"
#include "policy/failure_scope.hpp"
#include "policy/recovery_history.hpp"
#include "supervisor/state/context.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/live_steps.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/discovery.hpp"
#include "topology/supervisor/master_monitor.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/ports.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

// One run of a recovery: its order, and the callbacks for its progress.
struct RecoveryRun {
  RecoveryOrder order{};
  std::shared_ptr<const UnfinishedRecovery> unfinished{};  // that another node began; null for a new one
  // Servers that must be fenced: at the promotion, and again when the claim has ended.
  std::function<void(const std::vector<DeposedMaster>&)> on_old_master = [](const auto&) {};
  // The claim has ended, and only hooks are left. Not called when the recovery is left unfinished.
  std::function<void(const recovery::RecoveryReport&)> on_claim_ended = [](const auto&) {};
  // Awaits a list of hooks that runs before the first change. May be empty.
  std::function<boost::asio::awaitable<HookOutcome>(HookMoment, boost::asio::awaitable<HookOutcome>)>
      around_pre_hooks{};
};

// Reads the server's promotion rule and holds again, because a hook may have registered another candidate.
void renew(recovery::Contender& contender, Context& context);

// Calls the operation for the kind of failure. The references outlive it.
[[nodiscard]] boost::asio::awaitable<recovery::RecoveryReport> carry_out(const FleetView& view,
                                                                         const FailureDetails& details,
                                                                         const RecoveryRun& run, std::string uid,
                                                                         recovery::RecoveryOptions options,
                                                                         recovery::Ports ports);

// Returns when the recovery has ended, its hooks included. The context outlives it.
[[nodiscard]] boost::asio::awaitable<recovery::RecoveryReport> run_recovery(Context& context, Finding finding,
                                                                            RecoveryRun run);

// Runs the hooks that are left of a recovery which has ended.
[[nodiscard]] boost::asio::awaitable<void> finish_hooks(Context& context,
                                                        std::shared_ptr<const UnfinishedRecovery> unfinished);

// Runs OnFailureDetectionProcesses for a failure that is not recovered, once.
[[nodiscard]] boost::asio::awaitable<void> announce_failure(Context& context, Finding finding);

}  // namespace topology::supervisor
