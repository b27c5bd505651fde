// Connects the routes of failover readiness with the leader's service.
#pragma once

#include <utility>

#include "api/readiness.hpp"
#include "server/api_ports.hpp"

namespace orchestrator {

class LeaderReadiness final : public api::FailoverReadiness {
 public:
  // The settings, which may change, outlive it.
  LeaderReadiness(LeaderServicesNow leader_services, const HookSettings& hooks)
      : leader_services_(std::move(leader_services)), hooks_(hooks) {}

  boost::asio::awaitable<topology::Result<Clusters>> readiness(std::optional<topology::ClusterId> cluster,
                                                               Settings settings) override;

 private:
  LeaderServicesNow leader_services_;
  const HookSettings& hooks_;
};

}  // namespace orchestrator
