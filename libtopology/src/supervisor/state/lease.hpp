// Asks the store, before each change of a server, whether this program may still act.
#pragma once

#include <algorithm>
#include <optional>

#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

// Belongs to one term of leadership. Once may_act() has returned false, it always does.
class Lease {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Lease(OperationStore& store) : store_(store), term_(store.term()) {}

  boost::asio::awaitable<bool> may_act() {
    // No other node is elected so soon after a majority has agreed; a node that was frozen sees that more has passed.
    constexpr std::chrono::milliseconds lifetime{20};
    // An answer that is older may have arrived while this process was suspended.
    constexpr std::chrono::milliseconds election_timeout{500};
    for (int attempt = 0;
         attempt < 2 && !is_lost_ && Clock::now() - confirmed_ > (attempt == 0 ? lifetime : election_timeout);
         ++attempt) {
      const auto asked = Clock::now();
      const bool leads = co_await store_.still_leads();
      is_lost_ = is_lost_ || !leads;
      confirm(asked);
    }
    co_return !is_lost_ && store_.leads() && store_.term() == term_;
  }
  // Records that the store has accepted a command that was sent at that time. The lease starts one round trip later:
  // the shortest seen earlier, so that a pause of this process cannot extend it.
  void confirm(Clock::time_point sent) noexcept {
    constexpr Clock::duration longest_round_trip = std::chrono::milliseconds(300);  // well below an election timeout
    const auto took = std::min(Clock::now() - sent, longest_round_trip);
    confirmed_ = sent + (quickest_ ? std::min(took, *quickest_) : Clock::duration(0));
    quickest_ = std::min(took, quickest_.value_or(took));
  }
  void give_up() noexcept { is_lost_ = true; }
  [[nodiscard]] bool is_lost() const { return is_lost_ || store_.term() != term_; }

 private:
  OperationStore& store_;
  std::uint64_t term_;
  Clock::time_point confirmed_{};
  std::optional<Clock::duration> quickest_;
  bool is_lost_ = false;
};

}  // namespace topology::supervisor
