// Writes Pseudo-GTID markers into the binary logs of the masters.
#pragma once

#include <map>

#include "supervisor/active_recoveries.hpp"

namespace topology::supervisor {

// Confined to one executor.
class MarkerInjection : public std::enable_shared_from_this<MarkerInjection> {
 public:
  using IsBusy = std::function<bool(const ClusterId&)>;

  MarkerInjection(boost::asio::any_io_executor executor, std::shared_ptr<ActiveRecoveries> active, IsBusy is_busy)
      : executor_(std::move(executor)), active_(std::move(active)), is_busy_(std::move(is_busy)) {}

  // Every five seconds, in the background, for each writable master that has replicas and no operation in its cluster.
  void look_at(const FleetView& view);

 private:
  static boost::asio::awaitable<void> inject(std::shared_ptr<MarkerInjection> self,
                                             std::shared_ptr<const Instance> master, ClusterId cluster);

  boost::asio::any_io_executor executor_;
  std::shared_ptr<ActiveRecoveries> active_;
  IsBusy is_busy_;
  std::chrono::steady_clock::time_point next_{};
  std::map<InstanceKey, std::string> errors_;  // that the log has
};

}  // namespace topology::supervisor
