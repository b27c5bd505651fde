// Records an event when the master of a cluster changes.
#pragma once

#include <functional>
#include <memory>
#include <unordered_map>

#include "group/state_client.hpp"
#include "net/tasks.hpp"
#include "topology/topology.hpp"

namespace orchestrator {

// The master is the one that would be published. The state adds no event for a master that it has already, so a new
// leader may repeat everything. Confined to one executor; the state outlives it.
class MasterEvents {
 public:
  using IsReplaced = std::function<bool(const topology::InstanceKey&)>;

  MasterEvents(const boost::asio::any_io_executor& executor, StateClient& state);

  // For a promotion, which the topology does not show yet.
  void record(const topology::Topology& topology, const std::string& alias, const topology::InstanceKey& master);
  // For all other changes, and for a promotion that could not be recorded. Call it regularly.
  void record_changes(const topology::Topology& topology, const IsReplaced& is_replaced);

 private:
  using Masters = std::unordered_map<topology::ClusterId, topology::InstanceKey>;

  void send(const Masters& changed);

  StateClient& state_;
  net::Tasks tasks_;
  std::shared_ptr<Masters> sent_ = std::make_shared<Masters>();  // a write that fails takes its entries out
};

}  // namespace orchestrator
