// Only the leader has a view of the fleet that is fresh enough.
#include "node/readiness_port.hpp"

#include <utility>

#include "consensus/error.hpp"

namespace orchestrator {

boost::asio::awaitable<topology::Result<api::FailoverReadiness::Clusters>> LeaderReadiness::readiness(
    std::optional<topology::ClusterId> cluster, Settings settings) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  co_return co_await services->supervisor().readiness(std::move(cluster), settings);
}

boost::asio::awaitable<topology::Result<api::FailoverReadiness::Clusters>>
LeaderReadiness::readiness_of_recovered_clusters() {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  co_return co_await services->supervisor().readiness_of_recovered_clusters();
}

std::vector<api::PublishedEndpoint> LeaderReadiness::endpoints() const {
  const auto services = leader_services_();
  return services ? services->publishing().endpoints(*services->discovery().topology())
                  : std::vector<api::PublishedEndpoint>();
}

}  // namespace orchestrator
