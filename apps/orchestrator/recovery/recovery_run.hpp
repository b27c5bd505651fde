// Carries out one recovery with the server's own journal, hooks and publication.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/services.hpp"
#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "hooks/hook_runner.hpp"
#include "metrics/metrics.hpp"
#include "recovery/deposed_master.hpp"
#include "recovery/failure_scope.hpp"
#include "recovery/live_steps.hpp"
#include "recovery/master_monitor.hpp"
#include "recovery/recovery_history.hpp"
#include "topology/discovery.hpp"

namespace orchestrator {

// Tells the key-value stores now that a cluster has another master.
using PublishMaster =
    std::function<boost::asio::awaitable<topology::Result<void>>(std::string alias, topology::InstanceKey master)>;

// What recoveries need of the server; all of it outlives them.
struct RecoveryParts {
  StateClient& state;
  topology::Discovery& discovery;
  api::OperatorStore& operators;
  PublishMaster publish;
  MasterMonitor& monitor;
  Metrics& metrics;
  std::string hostname;  // of this machine
  // Keeps all of this alive for as long as the result is held: a recovery may outlast this node's leadership.
  std::function<std::shared_ptr<const void>()> hold = [] { return nullptr; };
};

// One run of a recovery: what was asked for, and who is told of its progress.
struct RecoveryRun {
  RecoveryOrder order{};
  std::shared_ptr<const UnfinishedRecovery> unfinished{};  // that another node began; null for a new one
  // Servers that must be fenced: at the promotion, and again when the claim has ended.
  std::function<void(const std::vector<DeposedMaster>&)> on_deposed = [](const auto&) {};
  // The claim has ended, and only hooks are left. Not called when the recovery is left unfinished.
  std::function<void(const topology::recovery::RecoveryReport&)> on_claim_ended = [](const auto&) {};
};

struct RecoveryTools {
  const Configuration& configuration;
  RecoveryParts& parts;
  HookRunner& hooks;
  LiveSteps& live_steps;
};

// Returns when the recovery has ended, its hooks included. The tools outlive it.
[[nodiscard]] boost::asio::awaitable<topology::recovery::RecoveryReport> run_recovery(RecoveryTools tools,
                                                                                      topology::Finding finding,
                                                                                      RecoveryRun run);

// Runs the hooks that are left of a recovery which has ended.
[[nodiscard]] boost::asio::awaitable<void> finish_hooks(RecoveryTools tools,
                                                        std::shared_ptr<const UnfinishedRecovery> unfinished);

// Runs OnFailureDetectionProcesses for a failure that is not recovered, once.
[[nodiscard]] boost::asio::awaitable<void> announce_failure(RecoveryTools tools, topology::Finding finding);

}  // namespace orchestrator
