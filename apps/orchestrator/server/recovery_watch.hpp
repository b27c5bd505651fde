// Keeps the figures that say whether a failure would be recovered, so that a scrape need not wait for them.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <utility>

#include "metrics/node_figures.hpp"
#include "server/api_ports.hpp"
#include "server/periodic_task.hpp"

namespace orchestrator {

// Reads them every few seconds while this node leads. Confined to one executor, whose last handler it outlives; what it
// refers to outlives it.
class RecoveryWatch {
 public:
  RecoveryWatch(const boost::asio::any_io_executor& executor, LeaderServicesNow leader_services,
                api::OperatorStore& operators)
      : leader_services_(std::move(leader_services)),
        operators_(operators),
        task_(executor, std::chrono::seconds(3), [this] { return read(); }) {}

  void start() { task_.start(); }
  void stop() { task_.stop(); }
  [[nodiscard]] const RecoveryFigures& figures() const { return figures_; }
  [[nodiscard]] state::AnnotationsPtr annotations() const { return operators_.annotations(); }

 private:
  boost::asio::awaitable<void> read();

  LeaderServicesNow leader_services_;
  api::OperatorStore& operators_;
  PeriodicTask task_;
  RecoveryFigures figures_;
};

}  // namespace orchestrator
