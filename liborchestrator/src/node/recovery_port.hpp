// Connects the routes of failure analysis and recovery with the leader's service.
#pragma once

#include <memory>

#include "api/recoveries.hpp"
#include "node/api_ports.hpp"

namespace orchestrator {

class LeaderRecoveries final : public api::Recoveries {
 public:
  explicit LeaderRecoveries(LeaderServicesNow leader_services) : leader_services_(std::move(leader_services)) {}

  [[nodiscard]] std::shared_ptr<const Findings> analysis() const override;
  [[nodiscard]] bool is_analyzing() const override { return leader_services_() != nullptr; }
  [[nodiscard]] bool is_lost(const topology::InstanceKey& instance) const override;
  [[nodiscard]] std::optional<topology::InstanceKey> successor_of(const topology::InstanceKey& instance) const override;
  [[nodiscard]] std::vector<state::RecoveryStep> live_steps() const override;
  Outcome<api::RecoveryOutcome> recover(api::RecoveryRequest request) override;
  Outcome<api::Explanation> explain(topology::ClusterId cluster) override;

 private:
  LeaderServicesNow leader_services_;
};

}  // namespace orchestrator
