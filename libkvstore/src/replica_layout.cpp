// Which keys tell clients the replicas of a cluster.
#include "kvstore/replica_layout.hpp"

#include "kvstore/master_layout.hpp"

namespace kvstore {

std::vector<KeyValue> replica_pairs(std::string_view prefix, const ClusterReplicas& cluster) {
  const auto list_of = [&cluster](std::string ReplicaEndpoint::* host) {
    std::string list;
    for (const ReplicaEndpoint& replica : cluster.replicas) {
      if ((replica.*host).empty()) continue;
      list += (list.empty() ? "" : ",") + master_pairs("", {"any", replica.*host, replica.port}).front().value;
    }
    return list;
  };
  const std::string key = master_key(prefix, cluster.alias);
  return {{key, list_of(&ReplicaEndpoint::hostname)},
          {key + "/ipv4", list_of(&ReplicaEndpoint::ipv4)},
          {key + "/ipv6", list_of(&ReplicaEndpoint::ipv6)}};
}

}  // namespace kvstore
