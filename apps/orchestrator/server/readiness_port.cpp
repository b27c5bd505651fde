// Only the leader has a picture of the fleet that is fresh enough.
#include "server/readiness_port.hpp"

#include <utility>

#include "consensus/error.hpp"

namespace orchestrator {

boost::asio::awaitable<topology::Result<api::FailoverReadiness::Clusters>> LeaderReadiness::readiness(
    std::optional<topology::ClusterId> cluster, Settings settings) {
  const auto services = leader_services_();
  if (!services) {
    co_return topology::Error{consensus::make_error_code(consensus::Errc::not_leader), "this node"};
  }
  auto clusters = co_await services->supervisor().readiness(std::move(cluster), settings);
  co_return clusters;
}

}  // namespace orchestrator
