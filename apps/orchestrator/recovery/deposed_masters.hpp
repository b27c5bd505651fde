// Keeps every server whose place as master another one has taken from taking writes: one of the leader's services.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "recovery/deposed_master.hpp"
#include "topology/discovery.hpp"

namespace orchestrator {

// An old master loses its clients' sessions and gets read-only, within a second of when it answers again, whenever that
// is. Which servers these are follows from the recorded recoveries, so that a new leader goes on where the last one
// ended. One that was closed and that a person opens by hand is left alone from then on, and so is one that replicates
// from its cluster again; the history of the recovery says so. With AutoRejoinDeposedMaster it is made a replica as
// soon as it is closed, if it has no transactions of its own.
//
// Nothing is changed while recoveries are disabled for all clusters, on servers that discovery has forgotten, or on
// another server at an old master's address. All servers are watched; beyond the sixty that were replaced last,
// attempts to connect are spaced further apart.
//
// Confined to one executor, which must run one handler at a time.
class DeposedMasters {
 public:
  struct Parts {
    StateClient& state;                                             // outlives all that was begun here
    topology::Discovery& discovery;                                 // outlives stop()
    std::function<bool(const topology::ClusterId&)> is_recovering;  // not called after stop()
  };

  DeposedMasters(const boost::asio::any_io_executor& executor, const Configuration& configuration, Parts parts);
  ~DeposedMasters();
  DeposedMasters(const DeposedMasters&) = delete;
  DeposedMasters& operator=(const DeposedMasters&) = delete;

  // Learns from the state whom to look after, once. False when that cannot be read.
  [[nodiscard]] boost::asio::awaitable<bool> load();
  void start();
  void stop();
  void reconfigure(const Configuration& configuration);
  // What deposed_by() says of a recovery, at its promotion and again at its end. They are looked after at once.
  void add(const std::vector<DeposedMaster>& servers);
  // A recovery has given it a place in its cluster.
  void remove(const topology::InstanceKey& instance);
  // Who has taken its place; nothing unless it is kept from writing.
  [[nodiscard]] std::optional<topology::InstanceKey> successor_of(const topology::InstanceKey& instance) const;
  // True also until it is known who was replaced.
  [[nodiscard]] bool may_contain(const topology::InstanceKey& instance) const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace orchestrator
