// Finds the servers of a cluster whose server_id, server_uuid or gtid_domain_id keeps them from replicating.
//
// A replica silently skips the events that carry its own server_id, from whichever source they come (tried on MariaDB
// 10.11 and MySQL 8.4), or one that IGNORE_SERVER_IDS or a domain filter excludes (tried on MariaDB). Two replicas of
// one source disconnect each other if they share a server_id on MariaDB, or a server_uuid on MySQL.
#pragma once

#include <memory>
#include <vector>

#include "safety/rules.hpp"
#include "topology/topology.hpp"

namespace topology::safety {

// The value of Contender::id_conflicts; empty for an unknown server. With a source, the servers of that one's cluster
// are compared.
[[nodiscard]] std::vector<std::shared_ptr<const Instance>> id_conflicts_of(const Topology& topology,
                                                                           const InstanceKey& server,
                                                                           const InstanceKey* source = nullptr);

// The parts of may_succeed() and may_replicate() that concern these conflicts. `master`, which the server
// replaces, may be null.
void add_ignoring_replicas(const Contender& server, const Instance* master, Objections& found);
void add_id_conflicts(const Contender& replica, const Contender& source, const SourceFacts& facts, Objections& found);

}  // namespace topology::safety
