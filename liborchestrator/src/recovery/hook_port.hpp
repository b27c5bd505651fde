// Runs the configured hook commands for the supervisor.
#pragma once

#include "hooks/hook_runner.hpp"
#include "metrics/metrics.hpp"
#include "orchestrator/node_ports.hpp"
#include "state/records.hpp"
#include "topology/supervisor/ports.hpp"

namespace orchestrator {

// Logs and counts each command. The metrics outlive the runner.
[[nodiscard]] HookRunnerOptions hook_options(Metrics& metrics);

// Runner and settings outlive the port; the settings may change. The functions may be null.
[[nodiscard]] topology::supervisor::HookPort hook_port(HookRunner& runner, const HookSettings& settings,
                                                       const std::shared_ptr<const NodePorts>& functions = nullptr);

// One for each command, dated when it began, with its exit status and the end of its output. The commands themselves,
// which may hold secrets, are only numbered.
[[nodiscard]] std::vector<state::RecoveryStep> hook_remarks(const std::string& uid, const HookReport& hooks,
                                                            state::Time ended_at);
// The same, and the command that runs now.
[[nodiscard]] std::vector<state::RecoveryStep> running_hook_remarks(const std::string& uid, const HookReport& earlier,
                                                                    std::size_t commands, state::Time now);

}  // namespace orchestrator
