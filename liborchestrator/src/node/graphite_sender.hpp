// Sends the Go program's metrics to Graphite.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <utility>

#include "configuration/configuration.hpp"
#include "logging/logged_tasks.hpp"
#include "net/periodic_task.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives. The settings, which may change, outlive it.
class GraphiteSender {
 public:
  // `figures` gives a JSON object of numbers by name.
  GraphiteSender(const boost::asio::any_io_executor& executor, const GraphiteSettings& settings, std::string hostname,
                 std::function<std::string()> figures)
      : settings_(settings),
        hostname_(std::move(hostname)),
        figures_(std::move(figures)),
        task_(logged_tasks(executor), "sending metrics to Graphite", idle_pause,
              [this] { return send_if_configured(); }) {}

  void start() { task_.start(); }
  void stop() { task_.stop(); }

 private:
  static constexpr std::chrono::seconds idle_pause{10};

  boost::asio::awaitable<void> send_if_configured();
  // The error; "" when there is none.
  boost::asio::awaitable<std::string> send();
  [[nodiscard]] std::string lines() const;

  const GraphiteSettings& settings_;
  std::string hostname_;
  std::function<std::string()> figures_;
  std::string last_error_;
  net::PeriodicTask task_;
};

}  // namespace orchestrator
