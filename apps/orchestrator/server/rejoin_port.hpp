// Connects the route of rejoining with the record of recoveries and the leader's picture.
#pragma once

#include "api/rejoin.hpp"
#include "configuration/configuration.hpp"
#include "server/api_ports.hpp"

namespace orchestrator {

// The configuration, which may change, outlives it.
class LeaderRejoining final : public api::Rejoining {
 public:
  LeaderRejoining(LeaderServicesNow leader_services, const Configuration& configuration)
      : leader_services_(std::move(leader_services)), configuration_(configuration) {}

  boost::asio::awaitable<topology::Result<api::RejoinOutcome>> rejoin(api::RejoinOrder order) override;

 private:
  LeaderServicesNow leader_services_;
  const Configuration& configuration_;
};

}  // namespace orchestrator
