// Writes Pseudo-GTID markers into the binary logs of the masters.
#pragma once

#include <map>

#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Confined to one executor.
class MarkerInjection : public std::enable_shared_from_this<MarkerInjection> {
 public:
  explicit MarkerInjection(Context& context) : context_(context) {}

  // Writes a marker every five seconds, in the background, on each writable master that has replicas and no operation
  // in its cluster.
  void inject_due(const FleetView& view);

 private:
  static boost::asio::awaitable<void> inject(std::shared_ptr<MarkerInjection> self,
                                             std::shared_ptr<const Instance> master, ClusterId cluster);

  Context& context_;
  std::chrono::steady_clock::time_point next_{};
  std::map<InstanceKey, std::string> errors_;  // that the log has
};

}  // namespace topology::supervisor
