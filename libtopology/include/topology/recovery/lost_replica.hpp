// Gives the new master to a replica that a recovery could not reach.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "topology/recovery/rejoin.hpp"

namespace topology::recovery {

struct LostReplica {
  InstanceKey key{};
  InstanceKey new_master{};
};

// Points the replica at the new master and starts its threads, if that one takes writes and has every transaction that
// the replica has applied or received; otherwise the replica stays as it was. Its account, delay and TLS settings stay.
//
// Errors: a server that cannot be reached or asked (is_retryable); Errc::unsupported, with the reason, for a replica
// that has transactions of its own, several sources, no GTIDs or a stopped SQL thread, that was detached, or that is of
// an earlier release series; Errc::query_failed when it was moved and does not replicate. Returns within the sum of its
// timeouts. Runs on the caller's executor, which must run one handler at a time; the caller must not be cancelled
// meanwhile. With g++ 12 both arguments need a name (topology/views.hpp).
[[nodiscard]] boost::asio::awaitable<Result<void>> repoint_lost_replica(LostReplica replica, RejoinOptions options);

}  // namespace topology::recovery
