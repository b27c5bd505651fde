// The function of each Kind in the table of operations.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// Each gets the request's instance, which has been read unless the operation can do without it.

Done take_over(Operation& operation, Server& master);
// After the candidate may have been made writable.
Done resume_takeover(Operation& operation, Server& master);
// See Operation::check_undo.
Done check_way_back(Operation& operation, Server& replica);
Done keep_completed_move(Operation& operation, Server& replica);
Done move_lost_replica(Operation& operation, Server& replica);
Done rejoin(Operation& operation, Server& old_master);
Done rebuild(Operation& operation, Server& server);

// placements.cpp
Done move_one(Operation& operation, Server& replica);
Done move_replicas(Operation& operation, Server& master);
Done move_up(Operation& operation, Server& replica);
Done move_up_replicas(Operation& operation, Server& master);
Done regroup(Operation& operation, Server& master);
Done take_siblings(Operation& operation, Server& replica);
Done take_master(Operation& operation, Server& replica);
Done make_local_master(Operation& operation, Server& replica);
Done make_co_master(Operation& operation, Server& replica);

// switches.cpp
Done change_replication(Operation& operation, Server& replica);
Done change_role(Operation& operation, Server& server);
Done repair(Operation& operation, Server& server);
Done kill_query(Operation& operation, Server& server);

// sites/
Done declare_source(Operation& operation, Server& master);
Done end_source(Operation& operation, Server& master);
Done promote_standby(Operation& operation, Server& master);

// binary_logs.cpp
Done flush_logs(Operation& operation, Server& server);
Done purge_logs(Operation& operation, Server& server);

// errant_gtids.cpp
Done reset_errant_gtids(Operation& operation, Server& replica);
Done inject_errant_gtids(Operation& operation, Server& replica);
Done locate_errant_gtids(Operation& operation, Server& replica);

// questions.cpp
Done can_replicate(Operation& operation, Server& replica);
Done wait_for_position(Operation& operation, Server& replica);
Done find_equivalents(Operation& operation, Server& master);
Done list_restart_statements(Operation& operation, Server& replica);
Done search_log(Operation& operation, Server& server);

[[nodiscard]] Done rehearse_rescue(Operation& operation, Server& server);

}  // namespace topology::operations
