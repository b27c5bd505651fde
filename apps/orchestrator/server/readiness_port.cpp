// Only the leader has a picture of the fleet that is fresh enough.
#include "server/readiness_port.hpp"

#include <algorithm>
#include <utility>

#include "configuration/hook_check.hpp"
#include "consensus/error.hpp"

namespace orchestrator {

boost::asio::awaitable<topology::Result<api::FailoverReadiness::Clusters>> LeaderReadiness::readiness(
    std::optional<topology::ClusterId> cluster, Settings settings) {
  const auto services = leader_services_();
  if (!services) {
    co_return topology::Error{consensus::make_error_code(consensus::Errc::not_leader), "this node"};
  }
  auto clusters = co_await services->supervisor().readiness(std::move(cluster), settings);
  if (!clusters) {
    co_return clusters;
  }
  using Point = api::ReadinessPoint;
  for (const auto moment : {HookMoment::on_failure_detection, HookMoment::pre_failover,
                            HookMoment::post_master_failover, HookMoment::post_failover}) {
    const auto list = hook_list(hooks_, moment);
    const auto reason = why_hooks_cannot_run(list.shell, list.commands);
    if (reason.empty()) {
      continue;
    }
    const auto severity = moment == HookMoment::pre_failover ? Point::Severity::prevents : Point::Severity::weakens;
    for (auto& each : *clusters) {
      const auto place = std::ranges::upper_bound(each.points, severity, std::less(), &Point::severity);
      each.points.insert(place,
                         {severity, Point::Kind::hook, {}, list.name + ": " + reason, "orchestrator check-config"});
    }
  }
  co_return clusters;
}

}  // namespace orchestrator
