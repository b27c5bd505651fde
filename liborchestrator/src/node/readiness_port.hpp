// Connects the routes of failover readiness with the leader's service.
#pragma once

#include "api/readiness.hpp"
#include "node/api_ports.hpp"

namespace orchestrator {

class LeaderReadiness final : public api::FailoverReadiness {
 public:
  explicit LeaderReadiness(LeaderServicesNow leader_services) : leader_services_(std::move(leader_services)) {}

  boost::asio::awaitable<topology::Result<Clusters>> readiness(std::optional<topology::ClusterId> cluster,
                                                               Settings settings) override;
  boost::asio::awaitable<topology::Result<Clusters>> readiness_of_recovered_clusters() override;
  [[nodiscard]] std::vector<api::PublishedEndpoint> endpoints() const override;

 private:
  LeaderServicesNow leader_services_;
};

}  // namespace orchestrator
