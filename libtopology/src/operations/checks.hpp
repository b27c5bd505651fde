// What operations ask of servers that have been read, before they change any.
#pragma once

#include <generator>

#include "engine/guards.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::operations {

// The channel that the request names, else the default one, else the only one.
[[nodiscard]] Result<ReplicationChannel> channel_of(const Operation& operation, const Server& replica);
[[nodiscard]] bool can_use_gtid(const Server& server);

// recovery::errant_in() by the last readings. The master must have been read after the replica.
[[nodiscard]] TransactionSet errant_in(Operation& operation, const Server& replica, const Server& master);

// Whether the replica may be given its siblings or become the master. `errant`: see safety::may_succeed().
[[nodiscard]] Result<void> check_candidate(Operation& operation, const Server& replica, const Server& master,
                                           SourceRole role, const std::string& errant = {});
// The replicas that may. An error when there is none.
[[nodiscard]] Result<std::vector<Server*>> eligible_candidates(Operation& operation,
                                                               const std::vector<Server*>& replicas,
                                                               const Server& master, SourceRole role);
// Yields the candidates in the order of their ranks. If the master does not answer, the best is the one that has
// received most. The arguments must outlive the result.
[[nodiscard]] std::generator<Server*> best_first(Operation& operation, const std::vector<Server*>& candidates,
                                                 const std::vector<Server*>& replicas, const Server& master,
                                                 SourceRole role);

// A server that returns to its cluster may have the last copy of rows that a master in doubt lacks.
[[nodiscard]] Result<void> check_trusted_master(const Operation& operation, const Server& master);

// MariaDB: the last errant transaction of each writer that recovery::find_extra_transactions() leaves out, because the
// master's later ones have overtaken it. It prevents no rejoin, but a rebuild destroys it.
[[nodiscard]] std::vector<MariadbGtid> overtaken_errant(Operation& operation, const Server& server,
                                                        const Server& master);

}  // namespace topology::operations
