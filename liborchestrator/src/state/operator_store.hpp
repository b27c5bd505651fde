// The port through which operators' changes reach the replicated state.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "state/annotations.hpp"
#include "state/answer.hpp"
#include "state/command.hpp"
#include "state/error.hpp"
#include "state/queries.hpp"

namespace orchestrator::api {

// What the group remembers, as the routes use it: commands go to the group, questions to this node's copy.
class OperatorStore {
 public:
  template <class T>
  using Outcome = boost::asio::awaitable<state::Result<T>>;

  virtual ~OperatorStore() = default;
  // All of these commands or none; one answer for each. Once it comes back, annotations() shows what they did.
  // Suspends until the group has applied them, at most for seconds; an error says whether they may be applied yet.
  virtual Outcome<std::vector<state::Answer>> apply(std::vector<state::Command> commands) = 0;
  // Never null.
  [[nodiscard]] virtual state::AnnotationsPtr annotations() const = 0;
  // Another number whenever an answer to the questions below may have changed.
  [[nodiscard]] virtual std::uint64_t revision() const = 0;
  virtual Outcome<std::vector<state::Audit>> audit(state::AuditQuery query) = 0;
  virtual Outcome<bool> recoveries_disabled() = 0;
  virtual Outcome<std::optional<state::AccessToken>> access_token(std::string public_token) = 0;
  // Rows of the state's key_value table: one, and all whose key has the prefix.
  virtual Outcome<std::optional<std::string>> stored_value(std::string key) = 0;
  virtual Outcome<std::vector<state::KeyValue>> stored_values(std::string prefix) = 0;
  // The newest first.
  virtual Outcome<std::vector<state::Detection>> detections(state::DetectionQuery query) = 0;
  virtual Outcome<std::vector<state::Recovery>> recoveries(state::RecoveryQuery query) = 0;
  // In the order in which they were recorded.
  virtual Outcome<std::vector<state::RecoveryStep>> recovery_steps(std::string recovery_uid) = 0;
  virtual Outcome<std::vector<state::BlockedRecovery>> blocked_recoveries() = 0;
  virtual Outcome<std::vector<state::TopologyEvent>> topology_events(std::string cluster_id) = 0;
  virtual Outcome<std::vector<state::Operation>> operations(state::OperationQuery query) = 0;
  // Waits until the deadline if there are none yet.
  virtual Outcome<state::EventPage> events_after(std::uint64_t id, std::chrono::steady_clock::time_point deadline) = 0;
  virtual Outcome<state::EventPage> present_events() = 0;
};

}  // namespace orchestrator::api
