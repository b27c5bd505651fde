// Watches the masters of the fleet and recovers what fails: one of the leader's services.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>
#include <vector>

#include "recovery/recovery_run.hpp"

namespace orchestrator {

// What a dry run, or an operator who asks, is told.
struct RecoveryPlan {
  topology::Finding finding;
  std::vector<api::Blocker> obstacles;  // why nothing happens by itself; empty: it would
  topology::recovery::Choice choice;    // from the latest observations; a recovery reads the replicas anew
};

// Confined to one executor, which must run one handler at a time. Recoveries of different clusters run side by side,
// one for each cluster. See RecoveryPace for how often they may begin by themselves.
class RecoveryService {
 public:
  RecoveryService(boost::asio::any_io_executor executor, const Configuration& configuration, RecoveryParts parts);
  ~RecoveryService();
  RecoveryService(const RecoveryService&) = delete;
  RecoveryService& operator=(const RecoveryService&) = delete;

  // Begins with what the state tells of recoveries: those that another node did not finish are finished.
  void start();
  // A recovery that runs goes on until it asks whether this node may still act.
  void stop();
  void reconfigure(const Configuration& configuration);
  // Somebody has got or lost a replica, or takes writes or none: that counts at once, not at the next look.
  void fleet_has_changed();

  enum class Healthy { left_out, included };
  // What is wrong now, downtimed instances included.
  [[nodiscard]] std::vector<topology::Finding> findings(Healthy healthy = Healthy::left_out) const;
  // See api::Recoveries::live_steps().
  [[nodiscard]] std::vector<state::RecoveryStep> live_steps() const;

  // Another server has taken its place, and it has not been seen as a replica, or read-only, since.
  [[nodiscard]] bool is_replaced(const topology::InstanceKey& instance) const;

  // See ActiveRecoveries::reason_not_to_replace().
  [[nodiscard]] std::string reason_not_to_replace(const topology::InstanceKey& master) const;
  // See read_deposed_masters().
  [[nodiscard]] boost::asio::awaitable<state::Result<std::vector<DeposedMaster>>> deposed_masters();

  // Errors: a recovery of the cluster runs. Returns when the recovery has ended.
  [[nodiscard]] boost::asio::awaitable<topology::Result<topology::recovery::RecoveryReport>> recover(
      topology::Finding finding, RecoveryOrder order);
  [[nodiscard]] boost::asio::awaitable<RecoveryPlan> plan(topology::Finding finding, RecoveryOrder order);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace orchestrator
