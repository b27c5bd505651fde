// Tells whether a master without semi-sync acknowledgements is waiting or stuck, and tries to release it.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <unordered_map>

#include "supervisor/active_recoveries.hpp"
#include "supervisor/planned_operations.hpp"

namespace topology::supervisor {

// A master is waiting while no replica is ready to acknowledge, or while one is still receiving. Otherwise an
// acknowledgement or a connection was lost. In a cluster with a declared durability the replicas are then reconnected
// in turn, and after AnalysisPolicy::stuck_master_timeout the master counts as stuck.
//
// Belongs to one term of leadership, and is confined to one executor.
class StalledMasters : public std::enable_shared_from_this<StalledMasters> {
 public:
  StalledMasters(std::shared_ptr<ActiveRecoveries> active, std::shared_ptr<PlannedOperations> operations)
      : active_(std::move(active)), operations_(std::move(operations)), tools_(active_->tools()) {}

  // Call it about once a second.
  void look_at(const FleetView& view);
  [[nodiscard]] std::unordered_map<InstanceKey, CommitStall> stalls() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Episode {
    BinlogCoordinates received{};  // the farthest of any ready replica
    Clock::time_point idle_since = Clock::now();
    Clock::time_point next_release{};
    std::size_t releases = 0;
    bool is_stuck = false;
  };

  [[nodiscard]] std::optional<CommitStall> stall_of(const InstanceKey& master) const;
  void follow(Episode& episode, const Node& master, const FleetView& view);
  static boost::asio::awaitable<void> release(std::shared_ptr<StalledMasters> self, ClusterInfo cluster,
                                              operations::Request request);

  std::shared_ptr<ActiveRecoveries> active_;
  std::shared_ptr<PlannedOperations> operations_;
  RecoveryTools tools_;
  std::map<InstanceKey, Episode> episodes_;
};

}  // namespace topology::supervisor
