// Connects the routes of planned operations with the leader's supervisor.
#pragma once

#include "api/operations.hpp"
#include "node/api_ports.hpp"

namespace orchestrator {

class LeaderOperations final : public api::Operations {
 public:
  explicit LeaderOperations(LeaderServicesNow leader_services) : leader_services_(std::move(leader_services)) {}

  [[nodiscard]] bool leads() const override { return leader_services_() != nullptr; }
  [[nodiscard]] std::shared_ptr<topology::Supervisor> supervisor() const override;
  [[nodiscard]] bool has_background_hook(const std::string& recovery_uid) const override;
  boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> run(
      topology::operations::Request request, api::RunMode mode) override;
  [[nodiscard]] std::vector<topology::supervisor::RunningOperation> running() const override;
  [[nodiscard]] topology::Result<void> abort(const std::string& id, const std::string& reason) override;
  boost::asio::awaitable<topology::Result<std::set<std::string>>> journaled_ids() override;
  boost::asio::awaitable<WhatIf> what_if(std::set<topology::InstanceKey> dead) override;
  boost::asio::awaitable<topology::Result<topology::supervisor::DrainResult>> drain(
      topology::supervisor::DrainRequest request) override;
  boost::asio::awaitable<topology::Result<std::string>> acknowledge_errant(topology::InstanceKey replica) override;
  boost::asio::awaitable<topology::Result<void>> add_member(topology::InstanceKey server,
                                                            topology::InstanceKey master) override;
  [[nodiscard]] std::optional<topology::ClusterId> cluster_joined_by(
      const topology::InstanceKey& server) const override;

 private:
  LeaderServicesNow leader_services_;
};

}  // namespace orchestrator
