// What a replica's latest measurement says about its source.
#pragma once

#include "topology/topology.hpp"

namespace topology {

enum class ReplicaWord {
  unreachable,     // nothing: the replica's own last check failed
  replicating,     // both threads run
  receiving,       // the IO thread runs, the SQL thread does not
  connecting,      // the IO thread tries to connect, and no attempt has ended yet
  cannot_connect,  // its attempts fail, or failed until it gave up
  refused,         // the same, but the source answered them with an error number
  stopped,         // nothing: the IO thread was stopped, or stopped itself over something else
};

// Of one of its channels, which may be null.
[[nodiscard]] ReplicaWord word_of(const Node& replica, const ReplicationChannel* channel) noexcept;
// Of a reachable instance's channel.
[[nodiscard]] ReplicaWord word_of(const ReplicationChannel& channel) noexcept;

}  // namespace topology
