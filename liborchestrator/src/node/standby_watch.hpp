// Tells the monitor of masters whom to watch while another node leads, so that the leader has a second view.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "logging/logged_tasks.hpp"
#include "net/periodic_task.hpp"
#include "recovery/supervisor_events.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives; what it refers to outlives it. Knows the masters from the
// state, which it reads a second after it has changed; in a large fleet, that soon only if a cluster has another
// master. While this node leads, the supervisor says whom to watch.
class StandbyWatch {
 public:
  StandbyWatch(const boost::asio::any_io_executor& executor, StateClient& state, const Configuration& configuration,
               MasterMonitor& monitor)
      : state_(state),
        configuration_(configuration),
        monitor_(monitor),
        task_(logged_tasks(executor), "the follower's check of masters", std::chrono::seconds(1),
              [this] { return check(); }) {}

  void start() { task_.start(); }
  void stop() { task_.stop(); }

 private:
  boost::asio::awaitable<void> check();
  boost::asio::awaitable<void> watch_recorded_masters();

  StateClient& state_;
  const Configuration& configuration_;
  MasterMonitor& monitor_;
  net::PeriodicTask task_;
  std::uint64_t seen_ = 0;  // up to where the state had been applied when it was read
  std::chrono::steady_clock::time_point next_read_;
  std::vector<std::string> cluster_names_;  // as of that read
};

}  // namespace orchestrator
