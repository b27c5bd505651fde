// The steps that promote(), resume_promotion() and hand_over() share.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "operations/failover/failover.hpp"

namespace topology::recovery {

// ---- promotion.cpp -------------------------------------------------------------------------------------------------

// Whether the write term names the server. No other replica is tried from then on.
[[nodiscard]] bool is_writer(const Failover& failover, const NewMaster& master);
// Whether the write term lists the replica, which must then follow with the semi-sync role.
[[nodiscard]] bool is_listed(const Failover& failover, const NewMaster& master, const ReplicaSession& replica);
// Makes the server writable if its promotion is pending. False if this node may no longer act.
[[nodiscard]] boost::asio::awaitable<bool> finish_promotion(Failover& failover, NewMaster& master);
// Removes the channel from the old master, unless that has been done.
[[nodiscard]] boost::asio::awaitable<Result<void>> forget_old_master(NewMaster& master);
// Waits three seconds at most for a server that may have been made writable, and does not answer.
boost::asio::awaitable<void> await_return(Failover& failover, ReplicaSession& server);
// Makes such a server read-only before another one is promoted, or else reports that it may take writes.
boost::asio::awaitable<void> confirm_read_only(Failover& failover, ReplicaSession& server);
void report_promoted(Failover& failover, const NewMaster& master, RecoveryContext::Clock::time_point begun,
                     std::string message);
// A server that fails after it was stored as the writer may have acknowledged commits. The other replicas follow it,
// and it is then recovered like any failed master.
void keep_failed_successor(Failover& failover, const NewMaster& master, RecoveryContext::Clock::time_point begun,
                           const std::string& cause);

// ---- successor_semi_sync.cpp ---------------------------------------------------------------------------------------

// The replicas that will follow with the semi-sync role. Those that lack the role get it when they are moved.
[[nodiscard]] std::vector<ServerState> plan_semi_sync_replicas(const Failover& failover, const NewMaster& master);
// Makes the server wait for as many replicas as it may, given that so many will acknowledge.
boost::asio::awaitable<void> configure_semi_sync(Failover& failover, NewMaster& master, std::uint32_t replicas);
// The same, with the replicas that have been seen to follow it.
boost::asio::awaitable<void> match_semi_sync_to_followers(Failover& failover, NewMaster& master);

// ---- followers.cpp -------------------------------------------------------------------------------------------------

// Why the replica cannot follow the new master without losing something; "" if it can.
[[nodiscard]] std::string why_cannot_repoint(const Failover& failover, const NewMaster& master,
                                             const ReplicaSession& replica);
// Moves the replica below the new master, or reports it as lost.
boost::asio::awaitable<void> repoint_replica(Failover& failover, const NewMaster& master, ReplicaSession& replica);

}  // namespace topology::recovery
