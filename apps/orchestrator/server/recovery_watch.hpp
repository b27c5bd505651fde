// Keeps the figures that say whether a failure would be recovered, so that a scrape need not wait for them.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <utility>

#include "metrics/node_figures.hpp"
#include "server/api_ports.hpp"

namespace orchestrator {

// Reads them every few seconds while this node leads. Confined to one executor, whose last handler it outlives; what it
// refers to outlives it.
class RecoveryWatch {
 public:
  RecoveryWatch(const boost::asio::any_io_executor& executor, LeaderServicesNow leader_services,
                api::OperatorStore& operators)
      : leader_services_(std::move(leader_services)), operators_(operators), timer_(executor) {}
  RecoveryWatch(const RecoveryWatch&) = delete;
  RecoveryWatch& operator=(const RecoveryWatch&) = delete;

  void start();
  void stop();
  [[nodiscard]] const RecoveryFigures& figures() const { return figures_; }
  [[nodiscard]] state::AnnotationsPtr annotations() const { return operators_.annotations(); }

 private:
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> read(std::shared_ptr<LeaderServices> services);

  LeaderServicesNow leader_services_;
  api::OperatorStore& operators_;
  boost::asio::steady_timer timer_;
  RecoveryFigures figures_;
  bool stopped_ = false;
};

}  // namespace orchestrator
