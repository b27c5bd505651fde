// A server outside a cluster from which the cluster's master replicates.
#pragma once

#include <string>

#include "topology/instance_key.hpp"
#include "topology/replication_channel.hpp"

namespace topology {

// What set-source has declared. The account is not stored: it comes from the configuration of the source.
struct OutsideSource {
  InstanceKey server{};  // may be a proxy
  std::string channel{};
  ReplicationTls tls{};
  bool is_standby = false;  // the cluster takes no writes until it is promoted
  // The source has the transactions that this member wrote, so the member continues after them.
  InstanceKey former_master{};
  bool is_closing = false;  // the standby's master has not been seen read-only yet

  friend bool operator==(const OutsideSource&, const OutsideSource&) = default;
};

}  // namespace topology
