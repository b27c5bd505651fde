// The state as the server's parts use it: commands go through the group, queries to this node's copy.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "group/group.hpp"
#include "state/command.hpp"
#include "state/state_service.hpp"

namespace orchestrator {

// One call of StateClient::apply() that reached the group.
struct StateWrite {
  std::chrono::system_clock::time_point begun;
  std::chrono::nanoseconds wait{0};       // for the state's thread
  std::chrono::nanoseconds execution{0};  // from the proposal until it was applied
  std::size_t instances = 0;              // RecordInstance commands
  std::string error;
};

// Confined to the group's executor; what it refers to outlives it.
class StateClient {
 public:
  static constexpr std::chrono::seconds patience{10};
  static constexpr std::chrono::seconds patience_for_majority{2};

  StateClient(group::Group& group, state::StateService& copy) : group_(group), copy_(copy) {}

  // All of these commands or none; one answer for each. Comes back when the leader has applied them, which is not yet
  // to say that this node has. Errors: those of the group; invalid_argument names the command at fault.
  [[nodiscard]] boost::asio::awaitable<state::Result<state::Answers>> apply(
      std::vector<state::Command> commands, group::Repetition repetition = group::Repetition::harmless,
      group::Proposer proposer = group::Proposer::anybody);

  // The last 4,096, oldest first.
  [[nodiscard]] const std::deque<StateWrite>& recent_writes() const { return writes_; }

  // Whether this node leads, as far as it knows at once.
  [[nodiscard]] bool leads() const { return group_.leads(); }
  // Up to where this node has applied the group's log.
  [[nodiscard]] std::uint64_t applied() const { return group_.status().applied; }
  [[nodiscard]] std::uint64_t term() const { return group_.status().term; }
  // The id of the last `restore` or `refound`; "" if there was none. Release 0.8 wrote it only to the group's record.
  [[nodiscard]] std::string restoration() const {
    if (auto stored = copy_.restoration()) return std::move(*stored);
    auto status = group_.status();
    return status.is_restored ? std::move(status.group_id) : std::string();
  }
  // See Group::still_leads().
  [[nodiscard]] boost::asio::awaitable<bool> still_leads() { return group_.still_leads(patience_for_majority); }

  // Calls query(State&), which returns a Result, on the state's thread.
  template <class Query>
  [[nodiscard]] auto ask(Query query) {
    return copy_.ask(std::move(query));
  }

  // Called when commands of apply() have taken effect. Must not block.
  std::function<void()> on_applied = [] {};

 private:
  group::Group& group_;
  state::StateService& copy_;
  std::deque<StateWrite> writes_;
};

}  // namespace orchestrator
