// What a server knows of its lease on the state's database, without asking.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

namespace orchestrator::state {

// Without a database that has leases this is one that is always held. Thread-safe.
class LeaseStatus {
 public:
  // Called on any thread when holds() or is_lost() may say something else.
  explicit LeaseStatus(std::function<void()> on_change = [] {}) : on_change_(std::move(on_change)) {}

  // Others cannot have taken over. Turns false by itself when the lease has run out, also while the program, or the
  // machine, was stopped.
  [[nodiscard]] bool holds() const noexcept;
  // Another server has taken over, for good.
  [[nodiscard]] bool is_lost() const noexcept { return is_lost_; }
  // How often the right to write has gone to a process, this one included; 0 without leases.
  [[nodiscard]] std::uint64_t term() const noexcept { return term_; }
  // The random token of this ownership; "" without leases. It does not change once the state is open.
  [[nodiscard]] const std::string& token() const noexcept { return token_; }

  // For whoever keeps the lease. Times are those of now().
  using Time = std::chrono::nanoseconds;
  [[nodiscard]] static Time now() noexcept;  // since the machine started, sleep included
  void begin(std::uint64_t term, std::string token, Time holds_until);
  void extend(Time holds_until);
  void lose();
  // Tells when it has run out or is held again since it was last told.
  void tell();

 private:
  std::function<void()> on_change_;
  std::string token_;
  std::atomic<Time::rep> holds_until_{Time::max().count()};
  std::atomic<std::uint64_t> term_{0};
  std::atomic<bool> is_lost_{false};
  std::atomic<bool> was_held_{true};
};

}  // namespace orchestrator::state
