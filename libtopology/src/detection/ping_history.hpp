// The answered pings of a master's last seconds.
#pragma once

#include <vector>

#include "topology/master_watch.hpp"

namespace topology {

// Holds some ten seconds, and never more than 52 pings or, of long GTID sets, 256 KiB and the newest ping: what it
// costs depends neither on the interval between pings nor on the number of transactions.
class PingHistory {
 public:
  // Later than all before.
  void add(const MasterLastSeen& ping);
  // Replaces the latest ping, which must exist, with what has been learned about it since.
  void amend(const MasterLastSeen& ping) { pings_.back() = ping; }
  // The oldest first; the last one is the latest that was added.
  [[nodiscard]] const std::vector<MasterLastSeen>& pings() const noexcept { return pings_; }
  // What one ping showed and the next did not. Kept beyond the ten seconds, until another server answers.
  [[nodiscard]] const TransactionSet& lost_commits() const noexcept { return lost_commits_; }
  void forget_lost_commits() { lost_commits_ = {}; }
  // Keeps only the latest.
  void forget_earlier_pings() { pings_.erase(pings_.begin(), pings_.end() - (pings_.empty() ? 0 : 1)); }

 private:
  void compare_with_previous(const MasterLastSeen& ping);

  std::vector<MasterLastSeen> pings_;
  TransactionSet committed_;  // at the latest ping
  TransactionSet lost_commits_;
};

}  // namespace topology
