// An operation stores a journal or an outcome before its first change, so one that has neither has changed nothing.
#include "recovery/lost_operations.hpp"

#include "net/try.hpp"
#include "state/operation_end.hpp"

namespace orchestrator {
namespace {

// A drain has no journal. Nor do the records of release 0.8 say that they would have an outcome.
state::Operation without_outcome(const state::Operation& open) {
  return open.error == name_of(ControlErrc::unavailable)
             ? state::ended_operation(open.id, ControlErrc::unavailable,
                                      "the leader changed before the operation had changed anything; repeat it")
             : state::ended_operation(open.id, ControlErrc::outcome_unknown,
                                      "the leader changed during the operation; check the cluster with status");
}

state::Result<std::vector<state::Command>> commands_to_end_lost(state::State& state,
                                                                const std::set<std::string>& journaled) {
  TRY_ASSIGN(const auto open, state.operations({.is_running = true, .page = {.size = 100'000}}));
  std::vector<state::Command> commands;
  for (const auto& each : open) {
    if (journaled.contains(each.id)) continue;
    const auto outcome = state.value_of(state::outcome_key(each.id));
    if (!outcome) return outcome.error();
    commands.append_range(
        commands_to_end(*outcome ? state::ended_operation(each.id, **outcome) : without_outcome(each)));
  }
  return commands;
}

}  // namespace

boost::asio::awaitable<state::Result<void>> end_lost_operations(StateClient& state, std::set<std::string> journaled) {
  auto commands = co_await state.ask([journaled](state::State& copy) { return commands_to_end_lost(copy, journaled); });
  if (!commands) {
    co_return commands.error().code == state::Errc::group_too_old ? state::Result<void>() : commands.error();
  }
  if (commands->empty()) co_return state::Result<void>();
  const auto written = co_await state.apply(std::move(*commands), group::Repetition::harmless, group::Proposer::leader);
  co_return written ? state::Result<void>() : written.error();
}

}  // namespace orchestrator
