// Finds the servers of a cluster whose server_id or server_uuid keeps them from replicating.
//
// A replica silently skips the events that carry its own server_id, from whichever source they come (tried on MariaDB
// 10.11 and MySQL 8.4), or one in IGNORE_SERVER_IDS (tried on MariaDB). Two replicas of one source disconnect each
// other if they share a server_id on MariaDB, or a server_uuid on MySQL.
#pragma once

#include <memory>
#include <vector>

#include "safety/rules.hpp"
#include "topology/topology.hpp"

namespace topology::safety {

// The value of Contender::id_conflicts; empty for an unknown server.
[[nodiscard]] std::vector<std::shared_ptr<const Instance>> id_conflicts_of(const Topology& topology,
                                                                           const InstanceKey& server);

// The parts of may_take_writes() and may_replicate() that concern these conflicts.
void add_ignoring_replicas(const Contender& server, Objections& found);
void add_id_conflicts(const Contender& replica, const Contender& source, SourceRole role, Objections& found);

}  // namespace topology::safety
