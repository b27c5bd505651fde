// Counts blocked recoveries and clusters by their readiness.
#include "server/recovery_watch.hpp"

#include <algorithm>
#include <chrono>

namespace orchestrator {

namespace asio = boost::asio;

namespace {

void count_readiness(const api::ClusterReadiness& cluster, ReadinessFigures& figures) {
  using Point = api::ReadinessPoint;
  const auto is_fault = [](const Point& point) {
    return point.severity == Point::Severity::prevents && !is_intended(point.kind);
  };
  const auto has = [&](Point::Kind kind) { return std::ranges::count(cluster.points, kind, &Point::kind) > 0; };
  if (cluster.is_ready()) {
    ++figures.ready;
  } else if (has(Point::Kind::recent_recovery)) {
    ++figures.recovered;
  } else if (has(Point::Kind::downtime) || std::ranges::none_of(cluster.points, is_fault)) {
    ++figures.exempt;
  } else {
    ++figures.not_ready;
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
    co_return;
  }
  const auto disabled = co_await operators_.recoveries_disabled();
  if (disabled) figures_.are_disabled = *disabled;
  const auto blocked = co_await operators_.blocked_recoveries();
  if (task_.is_stopped() || services != leader_services_()) co_return;
  if (blocked) figures_.blocked = count_still_failed(*blocked, services->supervisor());
  const auto clusters = co_await services->supervisor().readiness_of_recovered_clusters();
  if (!clusters) co_return;
  figures_.clusters = {};
  for (const auto& cluster : *clusters) count_readiness(cluster, figures_.clusters);
}

}  // namespace orchestrator
