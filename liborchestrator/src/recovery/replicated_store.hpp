// Keeps the supervisor's records in the replicated state.
#pragma once

#include "group/state_client.hpp"
#include "state/operator_store.hpp"
#include "topology/supervisor/store.hpp"

namespace orchestrator {

[[nodiscard]] state::Command state_command(topology::supervisor::Command command);

// What it refers to outlives it.
class ReplicatedStore final : public topology::supervisor::OperationStore {
 public:
  ReplicatedStore(StateClient& state, api::OperatorStore& operators) : state_(state), operators_(operators) {}

  boost::asio::awaitable<state::Result<state::Answers>> apply(
      std::vector<topology::supervisor::Command> commands) override;
  boost::asio::awaitable<state::Result<void>> read(
      std::function<void(topology::supervisor::StoreView&)> reader) override;
  [[nodiscard]] topology::supervisor::AnnotationsPtr annotations() const override { return operators_.annotations(); }
  [[nodiscard]] bool leads() const override { return state_.leads(); }
  [[nodiscard]] std::uint64_t term() const override { return state_.term(); }
  boost::asio::awaitable<bool> still_leads() override { return state_.still_leads(); }
  [[nodiscard]] std::string restoration() const override { return state_.restoration(); }

 private:
  StateClient& state_;
  api::OperatorStore& operators_;
};

}  // namespace orchestrator
