// Keeps the service manager informed from the event loop.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <string>

#include "systemd/notify_socket.hpp"

namespace orchestrator {

// Confined to the executor, whose last handler it outlives. As long as the event loop runs it says so, well within the
// time that the watchdog gives, and asks for more time while the server starts or stops. A loop that hangs is silent,
// and the service manager ends the process. What could not be delivered is part of the next message.
class ServiceNotifier {
 public:
  // `status` says in one line what a server that serves does at the moment, or "" for no change. It is asked before
  // each message, so nothing is sent while it blocks.
  ServiceNotifier(const boost::asio::any_io_executor& executor, const NotifySettings& settings,
                  std::function<std::string()> status);

  // Does nothing when no service manager listens, as all others then.
  void start();
  void stop();

  // The node restarts.
  void on_starting() { enter(Phase::starting); }
  void on_ready() { enter(Phase::serving); }
  // The configuration is being read again; on_ready() ends that.
  void on_reloading() { enter(Phase::reloading); }
  // Nothing but the end comes after it.
  void on_stopping() { enter(Phase::stopping); }
  // It cannot start.
  void on_failed(const std::string& reason);

 private:
  enum class Phase { starting, serving, reloading, stopping };

  void enter(Phase phase);
  void report();
  void wait();
  [[nodiscard]] std::string phase_lines() const;
  [[nodiscard]] std::string status_now() const;

  NotifySocket socket_;
  std::chrono::microseconds pause_;
  std::function<std::string()> status_;
  boost::asio::steady_timer timer_;
  Phase phase_ = Phase::starting;
  std::string failure_;
  // What the service manager knows.
  Phase told_phase_ = Phase::starting;
  std::string told_status_;
  bool runs_ = false;
  bool is_heard_ = true;
};

}  // namespace orchestrator
