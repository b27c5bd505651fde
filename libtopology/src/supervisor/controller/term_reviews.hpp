// Reads the servers of a cluster again when its write term seems to be out of date.
#pragma once

#include "supervisor/state/context.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

// Probes and pings of different ages only raise the question. The answer comes from readings in the order of
// recovery::term::Review. Confined to one executor.
class TermReviews : public std::enable_shared_from_this<TermReviews> {
 public:
  explicit TermReviews(Context& context) : context_(context) {}

  // Begins a review in the background if one is needed. `writer` is the cluster's serving master.
  void consider(const ClusterId& cluster, const Topology& topology, const Node& writer);
  // Finds out which of the retired replicas can no longer acknowledge. It needs no master.
  void check_retired(const ClusterId& cluster, const FleetView& view);

 private:
  using Task = boost::asio::awaitable<void>;

  static Task review(std::shared_ptr<TermReviews> self, ClusterId cluster, std::set<InstanceKey> replicas);
  boost::asio::awaitable<std::optional<recovery::term::Review>> take_readings(InstanceKey writer,
                                                                              std::set<InstanceKey> replicas);
  Task read_replica(InstanceKey replica, std::vector<ServerState>& readings);
  Task read_replicas(const std::set<InstanceKey>& replicas, std::vector<ServerState>& readings);

  static Task check_port(std::shared_ptr<TermReviews> self, ClusterId cluster, InstanceKey replica);

  Context& context_;
  std::set<InstanceKey> checked_ports_;                            // during an attempt, and a second after it
  std::map<ClusterId, operations::Clock::time_point> not_before_;  // the maximum during a review
};

}  // namespace topology::supervisor
