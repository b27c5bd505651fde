// What operations ask of servers that have been read, before they change any.
#pragma once

#include "engine/operation.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::operations {

// The channel that the request names, else the default one, else the only one.
[[nodiscard]] Result<ReplicationChannel> channel_of(const Operation& operation, const Server& replica);
// The channel on which the replica has this source; null when there is none.
[[nodiscard]] const ReplicationChannel* channel_from(Operation& operation, const Server& replica, const Server& source);

[[nodiscard]] bool can_use_gtid(const Server& server);
// On MariaDB, adds what it has purged to its state. Without an answer a gap shows when a replica is refused.
[[nodiscard]] boost::asio::awaitable<void> read_purged(Server& server);

enum class SourceRole { as_it_is, future_master };
// Why replication from the source would fail or, without Request::force, could break; "" when it would work.
[[nodiscard]] std::string why_cannot_replicate(const Operation& operation, const Server& replica, const Server& source,
                                               SourceRole role = SourceRole::as_it_is);
// The same for what the source has purged.
[[nodiscard]] std::string why_cannot_continue(const Server& replica, const Server& source);

// Why the replica must not be given its siblings or become the master; "" when it may.
[[nodiscard]] std::string why_not_candidate(Operation& operation, const Server& replica, const Server& master,
                                            SourceRole role);
// The best of the replicas for that; of a master that does not answer, the one that has received most.
[[nodiscard]] Result<Server*> choose_candidate(Operation& operation, const std::vector<Server*>& replicas,
                                               const Server& master, SourceRole role);

[[nodiscard]] recovery::Contender described(const Operation& operation, const Server& server);

}  // namespace topology::operations
