// Only the leader has a picture of the fleet that is fresh enough.
#include "server/readiness_port.hpp"

#include <utility>

#include "consensus/error.hpp"
#include "recovery/recovery_service.hpp"

namespace orchestrator {

boost::asio::awaitable<topology::Result<api::FailoverReadiness::Clusters>> LeaderReadiness::readiness(
    std::optional<topology::ClusterId> cluster, Settings settings) {
  const auto services = leader_services_();
  if (!services) {
    co_return topology::Error{consensus::make_error_code(consensus::Errc::not_leader), "this node"};
  }
  auto clusters = co_await services->readiness().readiness(std::move(cluster), settings);
  if (!clusters) {
    co_return clusters;
  }
  using Point = api::ReadinessPoint;
  for (auto& each : *clusters) {
    if (auto reason = services->recoveries().reason_not_to_replace(each.master); !reason.empty()) {
      const Point point{Point::Severity::prevents, Point::Kind::old_master, each.master, std::move(reason),
                        "orchestrator-client -c rejoin -i " + each.master.to_string()};
      each.points.insert(each.points.begin(), point);
    }
  }
  co_return clusters;
}

}  // namespace orchestrator
