// Counts blocked recoveries and clusters by their verdicts.
#include "node/recovery_watch.hpp"

#include <algorithm>
#include <chrono>

#include "logging/log.hpp"
#include "topology/text.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

void count_verdict(const api::HealthVerdict& verdict, RecoveryFigures& figures) {
  using State = api::HealthVerdict::FailoverState;
  figures.clusters.ready += verdict.failover_state == State::ready ? 1 : 0;
  figures.clusters.not_ready += verdict.failover_state == State::not_ready ? 1 : 0;
  figures.clusters.recovered += verdict.failover_state == State::recovered ? 1 : 0;
  figures.clusters.exempt += verdict.failover_state == State::exempt ? 1 : 0;
  auto& health = figures.health.emplace_back();
  health.cluster = topology::log_text(verdict.readiness.cluster.alias);
  health.level = static_cast<int>(verdict.level());
  health.source_lag = verdict.readiness.source ? verdict.readiness.source->lag : std::nullopt;
  for (const auto& guest : verdict.readiness.guests) {
    if (guest.lag) health.guest_lags.emplace(topology::log_text(guest.key.to_string()), *guest.lag);
  }
  for (const auto& problem : verdict.problems) {
    ++health.problems[{api::name_of(problem.aspect), api::level_name(problem.severity)}];
  }
}

// The record of a blocked recovery outlives the failure.
std::size_t count_still_failed(const std::vector<state::BlockedRecovery>& blocked,
                               const topology::Supervisor& recoveries) {
  if (blocked.empty()) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(recoveries.findings(), [&](const topology::Finding& finding) {
    return finding.is_actionable && !finding.skippable_due_to_downtime &&
           std::ranges::count(blocked, finding.key, &state::BlockedRecovery::key) > 0;
  }));
}

}  // namespace

// What cannot be read keeps its value; a failing state has an alert of its own.
asio::awaitable<void> RecoveryWatch::read() {
  const auto services = leader_services_();
  if (!services) {
    figures_ = {};
    events_ = {};
    co_return;
  }
  const auto disabled = co_await operators_.recoveries_disabled();
  if (disabled) figures_.are_disabled = *disabled;
  const auto blocked = co_await operators_.blocked_recoveries();
  if (task_.is_stopped() || services != leader_services_()) co_return;
  if (blocked) figures_.blocked = count_still_failed(*blocked, services->supervisor());
  api::HealthQuery query{.is_protected_only = true};
  const auto health = co_await api::read_health(*api_, std::move(query));
  if (!health || task_.is_stopped() || services != leader_services_()) co_return;
  // A check judges every cluster, so that of a large fleet is repeated less often.
  task_.set_pause(std::max(shortest_pause, static_cast<int>(health->verdicts.size()) * std::chrono::milliseconds(3)));
  figures_.clusters = {};
  figures_.health.clear();
  for (const auto& verdict : health->verdicts) count_verdict(verdict, figures_);
  auto events = events_.check(*health, *services->discovery().topology());
  if (!events.empty()) co_await record(std::move(events));
}

asio::awaitable<void> RecoveryWatch::record(std::vector<api::ProtectionEvent> events) {
  constexpr std::size_t max_events = 1000;  // in one log entry; the next check finds the others again
  events.resize(std::min(events.size(), max_events));
  auto commands = api::commands_for(events, topology::supervisor::stored_now());
  const auto applied = co_await operators_.apply(std::move(commands));
  if (!applied) {
    log_warning("cannot record the protection of {} clusters: {}; retrying", events.size(), applied.error().message());
  }
  for (const auto& event : events) {
    if (event.type.empty()) continue;
    const auto level = event.protection == api::Protection::lost        ? LogLevel::error
                       : event.protection == api::Protection::suspended ? LogLevel::warning
                                                                        : LogLevel::info;
    log(level, {.cluster = event.cluster.alias}, "cluster " + event.cluster.alias + ": " + event.message);
  }
}

}  // namespace orchestrator
