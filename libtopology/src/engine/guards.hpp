// Gathers the facts for safety/rules.hpp from the servers of an operation.
//
// The engine calls guard() for each change that it is given, so that no operation can omit a rule. An operation asks
// earlier where a refusal should come before its first change. The calls may read servers again.
#pragma once

#include "engine/operation.hpp"
#include "safety/rules.hpp"

namespace topology::operations {

using safety::SourceRole;

// The channel on which the replica has this source; null when there is none.
[[nodiscard]] const ReplicationChannel* channel_from(Operation& operation, const Server& replica, const Server& source);
// A flag of MySQL's replication_connection_configuration; false if that cannot be read.
[[nodiscard]] boost::asio::awaitable<bool> has_channel_option(Server& replica, ReplicationChannel channel,
                                                              std::string name);
[[nodiscard]] recovery::Contender described(const Operation& operation, const Server& server);
// The sources of a server and theirs, nearest first: as they were read, else as the topology has them.
[[nodiscard]] std::vector<Server*> servers_above(Operation& operation, const Server& server);

// For cluster::assess_writes(). A server that the operation has not read is known by its last probe. Reads nothing.
[[nodiscard]] cluster::Readings readings_of(Operation& operation, const Server& server);
// By the last readings. `master` is the server itself unless it takes over.
[[nodiscard]] safety::Objections objections_to_writer(Operation& operation, const Server& server, const Server& master);

// Refuses to continue from a read-only server that lacks commits of its cluster's last master, while that master takes
// no writes.
[[nodiscard]] Done check_abandoned_commits(Operation& operation, Server& server);
// The other rules for a server that is to take writes.
[[nodiscard]] Result<void> check_writer(Operation& operation, const Server& server);

struct SourceUse {
  std::string channel{};
  SourceRole role = SourceRole::as_it_is;
  bool by_gtid = true;       // from where it is now
  bool is_compared = false;  // the source is the master that it is meant to join, and has all of its transactions
};
// By the last readings; for a ranking.
[[nodiscard]] safety::Objections objections_to_source(Operation& operation, const Server& replica, const Server& source,
                                                      const SourceUse& use);
// After a success the engine does not ask again for this pair. The error's text follows the replica's name.
[[nodiscard]] Done check_source(Operation& operation, Server& replica, Server& source, SourceUse use);

[[nodiscard]] Done check_stoppable(Operation& operation, Server& replica, ReplicationChannel channel, Stop stop);

// Whether the channel's source still commits without the replica, and without those that were let go before it.
[[nodiscard]] Done check_departure(Operation& operation, Server& replica, std::string channel);

[[nodiscard]] Done check_relay_log(Operation& operation, Server& replica, mysql::Change change);

// For a planned change, before it is journaled.
[[nodiscard]] Done guard(Operation& operation, Server& server, mysql::Change change);

}  // namespace topology::operations
