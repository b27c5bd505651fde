// Runs OnProblemProcesses when the health of a cluster changes.
#pragma once

#include <map>

#include "health/problem_notices.hpp"
#include "hooks/hook_runner.hpp"
#include "net/periodic_task.hpp"
#include "node/api_ports.hpp"

namespace orchestrator {

// Checks every few seconds while this node leads and has such commands. A notice is sent at least once: it is repeated
// until its commands have succeeded. Confined to one executor, whose last handler it outlives; what it refers to
// outlives it.
class ProblemWatch {
 public:
  ProblemWatch(const boost::asio::any_io_executor& executor, LeaderServicesNow leader_services,
               const HookSettings& settings, Metrics& metrics);

  void start(std::shared_ptr<const api::ApiServices> api);
  void stop();

 private:
  boost::asio::awaitable<void> check();
  boost::asio::awaitable<void> send(api::ProblemNotice notice);

  LeaderServicesNow leader_services_;
  const HookSettings& settings_;
  std::shared_ptr<const api::ApiServices> api_;
  api::ProblemNotices notices_;
  std::map<topology::ClusterId, std::chrono::steady_clock::time_point> not_before_;
  std::size_t sending_ = 0;
  HookRunner runner_;
  net::PeriodicTask task_;
};

}  // namespace orchestrator
