// Follows the health of the protected clusters, for the metrics and for the record of their protection.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <utility>

#include "api/health_query.hpp"
#include "health/protection_events.hpp"
#include "logging/logged_tasks.hpp"
#include "metrics/node_figures.hpp"
#include "net/periodic_task.hpp"
#include "node/api_ports.hpp"

namespace orchestrator {

// Reads it every few seconds while this node leads. Confined to one executor, whose last handler it outlives; what it
// refers to outlives it.
class RecoveryWatch {
 public:
  RecoveryWatch(const boost::asio::any_io_executor& executor, LeaderServicesNow leader_services,
                api::OperatorStore& operators)
      : leader_services_(std::move(leader_services)),
        operators_(operators),
        task_(logged_tasks(executor), "the check of failover protection", shortest_pause, [this] { return read(); }) {}

  void start(std::shared_ptr<const api::ApiServices> api) {
    api_ = std::move(api);
    task_.start();
  }
  void stop() { task_.stop(); }
  [[nodiscard]] const RecoveryFigures& figures() const { return figures_; }
  [[nodiscard]] state::AnnotationsPtr annotations() const { return operators_.annotations(); }

 private:
  static constexpr std::chrono::milliseconds shortest_pause{3000};

  boost::asio::awaitable<void> read();
  boost::asio::awaitable<void> record(std::vector<api::ProtectionEvent> events);

  LeaderServicesNow leader_services_;
  api::OperatorStore& operators_;
  std::shared_ptr<const api::ApiServices> api_;
  api::ProtectionEvents events_;
  net::PeriodicTask task_;
  RecoveryFigures figures_;
};

}  // namespace orchestrator
