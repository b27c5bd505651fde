// Knows whether the state's database answers, without waiting for it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>

#include "group/state_client.hpp"
#include "logging/logged_tasks.hpp"
#include "metrics/metrics.hpp"
#include "net/periodic_task.hpp"

namespace orchestrator {

// Asks once a second, one question at a time. Confined to one executor, whose last handler it outlives; what it refers
// to outlives it.
class BackendWatch {
 public:
  // A database that is silent for longer than this does not answer.
  static constexpr std::chrono::seconds patience{3};

  BackendWatch(const boost::asio::any_io_executor& executor, StateClient& state, Metrics& metrics)
      : state_(state),
        metrics_(metrics),
        task_(logged_tasks(executor), "the check of the backend database", std::chrono::seconds(1),
              [this] { return ask(); }) {}

  void start() { task_.start(); }
  void stop() { task_.stop(); }
  [[nodiscard]] bool answers() const;

 private:
  using Clock = std::chrono::steady_clock;
  boost::asio::awaitable<void> ask();

  StateClient& state_;
  Metrics& metrics_;
  net::PeriodicTask task_;
  Clock::time_point asked_ = Clock::time_point::max();  // max: no question is open
  bool has_failed_ = false;                             // the latest question that was answered
};

}  // namespace orchestrator
