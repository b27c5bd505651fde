// Sends the Go program's metrics to Graphite.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <utility>

#include "configuration/configuration.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives. The settings, which may change, outlive it.
class GraphiteSender {
 public:
  // `figures` gives a JSON object of numbers by name.
  GraphiteSender(const boost::asio::any_io_executor& executor, const GraphiteSettings& settings, std::string hostname,
                 std::function<std::string()> figures)
      : settings_(settings), hostname_(std::move(hostname)), figures_(std::move(figures)), timer_(executor) {}

  void start();
  void stop();

 private:
  boost::asio::awaitable<void> run();
  // The error; "" when there is none.
  boost::asio::awaitable<std::string> send();
  [[nodiscard]] std::string lines() const;

  const GraphiteSettings& settings_;
  std::string hostname_;
  std::function<std::string()> figures_;
  boost::asio::steady_timer timer_;
  bool is_stopped_ = false;
};

}  // namespace orchestrator
