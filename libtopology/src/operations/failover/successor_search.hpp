// Finds the replica that takes the master's place, and brings it up to date.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <vector>

#include "operations/failover/failover.hpp"

namespace topology::recovery {

class SuccessorSearch {
 public:
  // `previous` is the replica that an earlier leader had chosen, or null.
  SuccessorSearch(Failover& failover, const ReplicaSession* previous) : failover_(failover), previous_(previous) {}

  // Call it again after a failed promotion. Nothing if the failover ends: no replica is fit, the master is back, or
  // this node may no longer act.
  [[nodiscard]] boost::asio::awaitable<std::optional<ChosenReplica>> next();

 private:
  struct Selection {
    ReplicaSession* replica;
    LivenessCheck::FirstCheck next_check;
  };

  boost::asio::awaitable<void> begin();
  [[nodiscard]] boost::asio::awaitable<std::optional<Selection>> select();
  [[nodiscard]] bool is_rescue_pending() const;

  Failover& failover_;
  const ReplicaSession* previous_;
  bool has_begun_ = false;
  std::optional<TransactionSet> rescued_;  // a rescue is tried once
  std::vector<Contender> frozen_late_;
};

// ---- unread_replicas.cpp -------------------------------------------------------------------------------------------

// Waits for the replicas whose logins are slow. False if the failover ends.
[[nodiscard]] boost::asio::awaitable<bool> read_slow_replicas(Failover& failover);
// Ends the failover if a replica that cannot be read may have transactions that the others lack.
[[nodiscard]] bool refuse_for_unreachable_replica(Failover& failover);
// Whether one of those two has something to do.
[[nodiscard]] bool has_unreachable_replica(const Failover& failover);

// ---- catch_up.cpp --------------------------------------------------------------------------------------------------

// Applies the relay logs whose contents are known only afterwards.
boost::asio::awaitable<void> apply_uncounted_relay_logs(Failover& failover);
// Nothing if the choice must be made again.
[[nodiscard]] boost::asio::awaitable<std::optional<ChosenReplica>> bring_up_to_date(Failover& failover,
                                                                                    ReplicaSession& successor,
                                                                                    LivenessCheck::FirstCheck first);

// ---- rescue.cpp ----------------------------------------------------------------------------------------------------

// Returns the transactions that came from the donor. The choice must be made again afterwards.
[[nodiscard]] boost::asio::awaitable<TransactionSet> rescue_last_transactions(Failover& failover,
                                                                              const ChosenReplica& chosen);

// ---- remaining_receivers.cpp ---------------------------------------------------------------------------------------

struct LateFreeze {
  std::vector<Contender> frozen;
  bool is_choice_valid = false;
};

// The replicas that would still acknowledge a commit of the old master.
[[nodiscard]] std::vector<const ReplicaSession*> find_remaining_receivers(const Failover& failover,
                                                                          const ChosenReplica& chosen);
// Stops those receivers, and any that have joined them since.
[[nodiscard]] boost::asio::awaitable<LateFreeze> freeze_remaining_receivers(
    Failover& failover, const ChosenReplica& chosen, std::vector<const ReplicaSession*> remaining);

}  // namespace topology::recovery
