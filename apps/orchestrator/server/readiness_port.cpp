// Only the leader has a view of the fleet that is fresh enough.
#include "server/readiness_port.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "configuration/hook_check.hpp"
#include "consensus/error.hpp"

namespace orchestrator {
namespace {

constexpr std::array failover_moments{HookMoment::on_failure_detection, HookMoment::pre_failover,
                                      HookMoment::post_master_failover, HookMoment::post_failover};

// The lists are those of failover_moments.
std::vector<api::ReadinessPoint> hook_points(const std::vector<HookList>& lists,
                                             const std::optional<std::vector<std::string>>& reasons) {
  using Point = api::ReadinessPoint;
  if (!reasons) {
    return {{Point::Severity::unknown,
             Point::Kind::hook,
             {},
             "the hooks cannot be checked: the file system does not respond",
             "check the mounts that hold the hooks and the directories in PATH"}};
  }
  std::vector<Point> points;
  for (std::size_t at = 0; at < lists.size(); ++at) {
    if ((*reasons)[at].empty()) {
      continue;
    }
    const bool can_refuse = failover_moments.at(at) == HookMoment::pre_failover;
    points.push_back({can_refuse ? Point::Severity::prevents : Point::Severity::weakens,
                      Point::Kind::hook,
                      {},
                      lists[at].name + ": " + (*reasons)[at],
                      "orchestrator check-config"});
  }
  return points;
}

}  // namespace

LeaderReadiness::LeaderReadiness(const boost::asio::any_io_executor& executor, LeaderServicesNow leader_services,
                                 const HookSettings& hooks)
    : leader_services_(std::move(leader_services)),
      hooks_(hooks),
      examiner_(
          executor, [](const HookList& list) { return why_hooks_cannot_run(list.shell, list.commands); },
          std::chrono::seconds(1)) {}

boost::asio::awaitable<topology::Result<api::FailoverReadiness::Clusters>> LeaderReadiness::readiness(
    std::optional<topology::ClusterId> cluster, Settings settings) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  auto clusters = co_await services->supervisor().readiness(std::move(cluster), settings);
  if (!clusters) {
    co_return clusters;
  }
  std::vector<HookList> lists;
  for (const auto moment : failover_moments) {
    lists.push_back(hook_list(hooks_, moment));
  }
  const auto reasons = co_await examiner_.examine(lists);
  for (const auto& point : hook_points(lists, reasons)) {
    for (auto& each : *clusters) {
      each.points.insert(
          std::ranges::upper_bound(each.points, point.severity, std::less(), &api::ReadinessPoint::severity), point);
    }
  }
  co_return clusters;
}

}  // namespace orchestrator
