// The routes' way to the state: writes with their audit lines, and a picture of what operators have said.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "api/services.hpp"
#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "node/audit_file.hpp"
#include "node/event_reader.hpp"

namespace orchestrator {

// Confined to the state's executor; the state outlives it.
class GroupOperatorStore final : public api::OperatorStore {
 public:
  GroupOperatorStore(StateClient& state, const GeneralSettings& settings);

  // Audit lines go where the settings say (AuditToBackendDB, AuditLogFile, AuditToSyslog), else to the log.
  Outcome<std::vector<state::Answer>> apply(std::vector<state::Command> commands) override;
  [[nodiscard]] state::AnnotationsPtr annotations() const override { return annotations_; }
  [[nodiscard]] std::uint64_t revision() const override { return state_.applied(); }
  Outcome<std::vector<state::Audit>> audit(state::AuditQuery query) override;
  Outcome<bool> recoveries_disabled() override;
  Outcome<std::optional<state::AccessToken>> access_token(std::string public_token) override;
  Outcome<std::optional<std::string>> stored_value(std::string key) override;
  Outcome<std::vector<state::KeyValue>> stored_values(std::string prefix) override;
  Outcome<std::vector<state::Detection>> detections(state::DetectionQuery query) override;
  Outcome<std::vector<state::Recovery>> recoveries(state::RecoveryQuery query) override;
  Outcome<std::vector<state::RecoveryStep>> recovery_steps(std::string recovery_uid) override;
  Outcome<std::vector<state::BlockedRecovery>> blocked_recoveries() override;
  Outcome<std::vector<state::TopologyEvent>> topology_events(std::string cluster_id) override;
  Outcome<std::vector<state::Operation>> operations(state::OperationQuery query) override;
  Outcome<state::EventPage> events_after(std::uint64_t id, std::chrono::steady_clock::time_point deadline) override {
    return events_.read(id, deadline);
  }
  Outcome<state::EventPage> present_events() override;

  // Looks at the state again: for when others may have changed it (this node begins to lead, time has passed).
  [[nodiscard]] boost::asio::awaitable<state::Result<void>> refresh();
  void reconfigure(const GeneralSettings& settings);

  // Called after each look. Must not block.
  std::function<void(const state::Annotations&)> on_look = [](const state::Annotations&) {};

 private:
  void tell(const state::Audit& audit);

  StateClient& state_;
  EventReader events_{state_};
  GeneralSettings settings_;
  AuditFile audit_file_;
  std::shared_ptr<state::Annotations> annotations_ = std::make_shared<state::Annotations>();
};

}  // namespace orchestrator
