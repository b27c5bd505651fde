// Rebuilds an old master automatically, if no client was told of the transactions that keep it from rejoining.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "supervisor/active_recoveries.hpp"
#include "supervisor/planned_operations.hpp"

namespace topology::supervisor {

// Only in the clusters of SupervisorPolicy::rebuilds, while no other rebuild runs. The copies that were begun are
// counted in the server's note, so their limit holds across elections. Belongs to one term of leadership, and is
// confined to one executor.
class Rebuilds : public std::enable_shared_from_this<Rebuilds> {
 public:
  Rebuilds(std::shared_ptr<ActiveRecoveries> active, std::shared_ptr<PlannedOperations> operations)
      : active_(std::move(active)), operations_(std::move(operations)), tools_(active_->tools()) {}

  // Call it about once a second.
  void look_at(const FleetView& view);
  [[nodiscard]] std::vector<PlannedAction> plan() const;

 private:
  using Clock = std::chrono::steady_clock;

  struct Attempts {
    Clock::time_point next{};
    Clock::duration backoff{};
    std::string obstacle{};
  };

  static boost::asio::awaitable<void> attempt(std::shared_ptr<Rebuilds> self, DeposedMaster master,
                                              ClusterInfo cluster);
  // What may be destroyed; nothing while no rebuild is needed. An error says why none is allowed.
  [[nodiscard]] boost::asio::awaitable<Result<std::optional<TransactionSet>>> find_unacknowledged(
      const DeposedMaster& master);

  std::shared_ptr<ActiveRecoveries> active_;
  std::shared_ptr<PlannedOperations> operations_;
  RecoveryTools tools_;
  std::map<InstanceKey, Attempts> attempts_;
  bool is_busy_ = false;
};

}  // namespace topology::supervisor
