// Lets any number of requests wait for events, with one query of the state at a time.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>
#include <vector>

#include "group/state_client.hpp"

namespace orchestrator {

// The state's queue is bounded, and recoveries need it. Confined to the executor of the state, which outlives it.
class EventReader {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  explicit EventReader(StateClient& state);
  EventReader(const EventReader&) = delete;
  EventReader& operator=(const EventReader&) = delete;
  ~EventReader();

  // See api::OperatorStore::events_after().
  [[nodiscard]] boost::asio::awaitable<state::Result<state::EventPage>> read(std::uint64_t after, Deadline deadline);

 private:
  struct Answer {
    std::uint64_t after = 0;
    std::uint64_t applied = 0;  // before the query
    state::EventPage page;
  };

  [[nodiscard]] boost::asio::awaitable<void> wait(Deadline deadline);
  void wake();

  StateClient& state_;
  std::optional<Answer> latest_;
  std::weak_ptr<const void> query_;  // expires when the running query has ended, in whatever way
  std::vector<std::weak_ptr<boost::asio::steady_timer>> waiting_;
};

}  // namespace orchestrator
