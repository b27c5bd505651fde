// Runs the automatic recoveries of a cluster on a model of its servers.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <set>

#include "policy/readiness.hpp"
#include "topology/supervisor/order.hpp"

namespace topology::supervisor {

// The model is built from the latest probes and pings, so no server is contacted. Confined to one executor. The
// arguments outlive each call.
class Predictions {
 public:
  explicit Predictions(const FailureDetector& detector) : detector_(detector) {}

  // Makes the successor of each ready cluster that of the model, or adds a point if the failover fails there. With
  // SettingsAge::recent, a success counts for some minutes, unless the cluster changes.
  [[nodiscard]] boost::asio::awaitable<void> confirm(std::vector<ClusterReadiness>& clusters,
                                                     const ReadinessFacts& facts, SettingsAge age);
  // One result for each of the clusters. What prevents a failover there is an obstacle if the master is among the dead.
  [[nodiscard]] boost::asio::awaitable<std::vector<WhatIf>> what_if(const std::vector<ClusterReadiness>& clusters,
                                                                    const std::set<InstanceKey>& dead,
                                                                    const ReadinessFacts& facts) const;
  void forget() noexcept { confirmed_.clear(); }

 private:
  struct Confirmation {
    std::size_t fingerprint = 0;
    std::chrono::steady_clock::time_point expires{};
    InstanceKey successor{};
  };

  const FailureDetector& detector_;
  std::map<ClusterId, Confirmation> confirmed_;
};

}  // namespace topology::supervisor
