// Checks periodically whether the clusters could fail over.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "supervisor/state/context.hpp"
#include "topology/discovery.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/ports.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Confined to one executor, which must run one handler at a time.
class ReadinessService {
 public:
  ReadinessService(Context& context, RepairPoints repair_points, SupervisorBlockers blockers);
  ~ReadinessService();
  ReadinessService(const ReadinessService&) = delete;
  ReadinessService& operator=(const ReadinessService&) = delete;

  // Checks the clusters that a recovery filter names: as soon as their servers have been probed, when they get new
  // servers, and every ten minutes. Logs the problems that are new.
  void start();
  void stop();
  void reconfigure(const SupervisorPolicy& policy);

  // See Supervisor.
  using Answer = Result<std::vector<ClusterReadiness>>;
  [[nodiscard]] boost::asio::awaitable<Answer> readiness(std::optional<ClusterId> cluster, SettingsAge settings);
  // Of the clusters that a recovery filter names, without those that a failover left behind. Uses recent settings.
  [[nodiscard]] boost::asio::awaitable<Answer> readiness_of_recovered_clusters();
  [[nodiscard]] boost::asio::awaitable<std::vector<WhatIf>> what_if(std::set<InstanceKey> dead);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace topology::supervisor
