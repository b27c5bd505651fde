// Encodes commands for the group and decodes its answers.
#include "group/state_client.hpp"

#include <algorithm>
#include <utility>

#include "net/try.hpp"
#include "state/proposal.hpp"

namespace orchestrator {

namespace asio = boost::asio;

asio::awaitable<state::Result<state::Answers>> StateClient::apply(std::vector<state::Command> commands,
                                                                  group::Repetition repetition,
                                                                  group::Proposer proposer) {
  StateWrite write;
  write.begun = std::chrono::system_clock::now();
  const auto begun = std::chrono::steady_clock::now();
  const auto asked_version = [](state::State& state) { return state.version(); };
  CO_TRY_ASSIGN(const auto version, co_await copy_.ask(asked_version));
  CO_TRY_ASSIGN(auto bytes, state::encode_commands(commands, version));
  write.wait = std::chrono::steady_clock::now() - begun;
  auto proposed = co_await group_.propose(std::move(bytes), repetition, patience, proposer);
  write.execution = std::chrono::steady_clock::now() - begun - write.wait;
  write.instances = static_cast<std::size_t>(std::ranges::count_if(
      commands, [](const state::Command& each) { return std::holds_alternative<state::RecordInstance>(each); }));
  write.error = proposed ? "" : proposed.error().message();
  constexpr std::size_t most_writes = 4096;
  if (writes_.size() == most_writes) {
    writes_.pop_front();
  }
  writes_.push_back(std::move(write));
  if (!proposed) {
    co_return state::Error{proposed.error().code, proposed.error().context};
  }
  on_applied();
  CO_TRY_ASSIGN(auto answers, state::decode_answers(*proposed));
  for (const auto& answer : answers) {
    if (answer.outcome == state::Outcome::invalid) {
      co_return state::make_error(state::Errc::invalid_argument, answer.problem);
    }
  }
  co_return std::move(answers);
}

}  // namespace orchestrator
