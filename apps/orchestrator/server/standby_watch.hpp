// Tells the monitor of masters whom to watch while another node leads, so that the leader has a second view.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>

#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "recovery/supervisor_events.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives; what it refers to outlives it. Knows the masters from the
// state, which it reads a second after it has changed. While this node leads, the supervisor says whom to watch.
class StandbyWatch {
 public:
  StandbyWatch(boost::asio::any_io_executor executor, StateClient& state, const Configuration& configuration,
               MasterMonitor& monitor)
      : executor_(executor), state_(state), configuration_(configuration), monitor_(monitor), timer_(executor) {}
  StandbyWatch(const StandbyWatch&) = delete;
  StandbyWatch& operator=(const StandbyWatch&) = delete;

  void start();
  void stop();

 private:
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> watch_recorded_masters();

  boost::asio::any_io_executor executor_;
  StateClient& state_;
  const Configuration& configuration_;
  MasterMonitor& monitor_;
  boost::asio::steady_timer timer_;
  std::uint64_t seen_ = 0;  // up to where the state had been applied when it was read
  bool stopped_ = false;
};

}  // namespace orchestrator
