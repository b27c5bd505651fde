// The duty of forgetting what has had its time: downtimes, candidates, maintenance, pools, tokens, history.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>

#include "configuration/configuration.hpp"
#include "logging/logged_tasks.hpp"
#include "net/periodic_task.hpp"
#include "node/operator_store.hpp"
#include "state/annotations.hpp"

namespace orchestrator {

// What has had its time by now.
[[nodiscard]] state::Expire limits(const Configuration& configuration, topology::SystemTime now);
// Whether forgetting by these limits would forget any of the annotations.
[[nodiscard]] bool is_due(const state::Annotations& annotations, const state::Expire& limits);

// The leader proposes the removal of expired annotations once a minute, and of old audit and history rows every five
// minutes. A follower reloads its annotations once a minute, to answer requests while there is no leader.
// Confined to one executor, and must outlive its last handler. The store and the configuration must outlive it.
class Housekeeping {
 public:
  Housekeeping(const boost::asio::any_io_executor& executor, GroupOperatorStore& operators, std::function<bool()> leads,
               const Configuration& configuration)
      : operators_(operators),
        leads_(std::move(leads)),
        configuration_(configuration),
        task_(logged_tasks(executor), "housekeeping", interval, [this] { return look(); }) {}

  void start() { task_.start(net::PeriodicTask::FirstRound::after_pause); }
  void stop() { task_.stop(); }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::minutes interval{1};
  static constexpr std::chrono::minutes interval_of_the_rest{5};

  boost::asio::awaitable<void> look();

  GroupOperatorStore& operators_;
  std::function<bool()> leads_;
  const Configuration& configuration_;
  net::PeriodicTask task_;
  Clock::time_point next_of_the_rest_ = Clock::now() + interval;
  Clock::time_point last_picture_ = Clock::now();
};

}  // namespace orchestrator
