// Compares the open records with the journals.
#include "recovery/lost_operations.hpp"

#include "state/operation_end.hpp"

namespace orchestrator {

boost::asio::awaitable<state::Result<void>> end_lost_operations(StateClient& state, std::set<std::string> journaled) {
  const auto open = co_await state.ask(
      [](state::State& copy) { return copy.operations({.is_running = true, .page = {.size = 100'000}}); });
  if (!open) {
    co_return open.error().code == state::Errc::group_too_old ? state::Result<void>() : open.error();
  }
  std::vector<state::Command> commands;
  for (const auto& each : *open) {
    if (journaled.contains(each.id)) continue;
    commands.emplace_back(state::RecordOperation{
        state::ended_operation(each.id, ControlErrc::outcome_unknown,
                               "the leader has changed during the operation; check the cluster with status")});
  }
  if (commands.empty()) co_return state::Result<void>();
  const auto written = co_await state.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  co_return written ? state::Result<void>() : written.error();
}

}  // namespace orchestrator
