// What has been read of a server and its neighbors, by probes or by an operation. All functions are pure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "topology/server_state.hpp"
#include "topology/topology.hpp"

namespace topology::cluster {

struct Reading {
  std::optional<ServerState> state;  // the latest; nothing if it was never read
  bool is_current = false;
  std::optional<InstanceKey> replaced_by{};  // by the fence list
};

struct Readings {
  using Reader = std::function<Reading(const InstanceKey&)>;

  // With the replicas that the topology knows. It must outlive this.
  Readings(const Topology& fleet, InstanceKey subject, std::vector<InstanceKey> above, Reader reader);

  const Topology& topology;
  InstanceKey server;                // that is made writable, or replaced as the master
  std::vector<InstanceKey> sources;  // and theirs, nearest first
  std::vector<InstanceKey> replicas;
  Reader of;
};

[[nodiscard]] Reading last_probe(const Topology& topology, const InstanceKey& server);

// A server without a source, which the subject replicates from or has just left.
struct Origin {
  InstanceKey key;
  bool is_cut_off = false;              // it is unreachable, or the subject has left it
  std::vector<InstanceKey> replicas{};  // also those that have left it
};
[[nodiscard]] std::vector<Origin> origins_of(const Readings& readings);

}  // namespace topology::cluster
