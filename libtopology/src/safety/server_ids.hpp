// Finds the servers of a cluster whose server_id or server_uuid keeps them from replicating.
//
// A replica silently skips the events that carry its own server_id, or one in IGNORE_SERVER_IDS, from whichever source
// they come. Two replicas of one source disconnect each other if they share a server_id on MariaDB, or a server_uuid on
// MySQL. Source: MySQL Reference Manual, "Replication and Binary Logging Options and Variables"; tried on MariaDB 10.11
// and MySQL 8.4.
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
