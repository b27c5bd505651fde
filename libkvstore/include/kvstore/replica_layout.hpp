// Which keys tell clients the replicas of a cluster.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "kvstore/transaction.hpp"

namespace kvstore {

// The addresses are empty when they are not known.
struct ReplicaEndpoint {
  std::string hostname{};
  std::uint16_t port = 0;
  std::string ipv4{};
  std::string ipv6{};
  friend bool operator==(const ReplicaEndpoint&, const ReplicaEndpoint&) = default;
};

struct ClusterReplicas {
  std::string alias{};
  std::vector<ReplicaEndpoint> replicas{};
  std::uint64_t epoch = 0;  // see ClusterMaster
  friend bool operator==(const ClusterReplicas&, const ClusterReplicas&) = default;
};

// With P the prefix and A the alias, three lists that are separated by commas and may be empty:
//   PA = host:port,…   PA/ipv4 = address:port,…   PA/ipv6 = [address]:port,…
[[nodiscard]] std::vector<KeyValue> replica_pairs(std::string_view prefix, const ClusterReplicas& cluster);

}  // namespace kvstore
