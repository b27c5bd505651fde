// Each of these may fail without harm to the recovery, and says so in the log.
#include "supervisor/aftermath.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "policy/fleet_evidence.hpp"
#include "policy/recovered_kind.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::hours a_year{24 * 365};

asio::awaitable<void> propose(OperationStore& store, Log log, std::vector<Command> commands) {
  const auto applied = co_await store.apply(std::move(commands));
  if (!applied) {
    log.warning({}, "downtimes of instances that a recovery lost cannot be recorded: {}", applied.error().message());
  }
}

}  // namespace

std::vector<Command> lost_downtimes(const SupervisorPolicy& policy, const Finding& finding,
                                    const recovery::RecoveryReport& report) {
  auto lost = report.lost;
  if (kind_of(finding) == RecoveredKind::master) {
    lost.push_back(finding.key);
  }
  const auto now = stored_now();
  const std::chrono::minutes wanted = policy.lost_instances_downtime;
  std::vector<Command> commands;
  for (const auto& key : lost) {
    Downtime downtime{.key = key, .owner = "orchestrator", .reason = lost_in_recovery, .begins_at = now};
    downtime.ends_at = now + (wanted.count() > 0 ? wanted : std::chrono::minutes(a_year));
    commands.emplace_back(BeginDowntime{std::move(downtime)});
  }
  return commands;
}

void clean_up_after(const RecoveryParts& parts, const SupervisorPolicy& policy, const Finding& finding,
                    const recovery::RecoveryReport& report) {
  if (!report.successful()) {
    return;
  }
  if (report.successor) {
    parts.discovery.discover_later(*report.successor);
  }
  for (const auto& follower : report.followers) {
    parts.discovery.discover_later(follower);
  }
  auto commands =
      kind_of(finding) == RecoveredKind::master ? std::vector<Command>() : lost_downtimes(policy, finding, report);
  if (!commands.empty()) {
    parts.tasks.spawn("downtime update", propose(parts.store, parts.log, std::move(commands)));
  }
}

void end_lost_downtimes(const RecoveryParts& parts, const std::vector<InstanceKey>& found_again) {
  std::vector<Command> commands;
  // Only a probe after its beginning ends such a downtime, and an earlier leader's clock may have been hours ahead.
  const auto now = stored_now();
  const auto annotations = parts.store.annotations();
  for (const auto& [key, downtime] : annotations->downtimes) {
    if (downtime.reason == lost_in_recovery && downtime.begins_at > now) {
      auto corrected = downtime;
      corrected.begins_at = now;
      commands.emplace_back(BeginDowntime{std::move(corrected)});
    }
  }
  for (const auto& key : found_again) {
    parts.log.info({.instance = key.to_string()},
                   "{} has a place in its cluster again: its downtime as lost in a recovery ends", key.to_string());
    commands.emplace_back(EndDowntime{key});
  }
  if (!commands.empty()) {
    parts.tasks.spawn("downtime update", propose(parts.store, parts.log, std::move(commands)));
  }
}

}  // namespace topology::supervisor
