// Gives replicas another source: by GTID, by coordinates that are known to match, or by Pseudo-GTID.
#pragma once

#include "engine/guards.hpp"

namespace topology::operations {

// What a server has applied of its source, and where its own binary log ends, at one moment.
struct Sample {
  BinlogCoordinates applied;
  BinlogCoordinates logged;
};
// Stops the applier for as long as two readings take.
[[nodiscard]] boost::asio::awaitable<Result<Sample>> take_sample(Operation& operation, Server& server,
                                                                 std::string channel);

// The change that points a channel at the source: by GTID unless there are coordinates. It starts no thread.
[[nodiscard]] mysql::SourceChange source_change(const Operation& operation, const std::string& channel,
                                                const Server& source, BinlogCoordinates coordinates = {});

// Makes the change, starts the threads that run in `before`, and verifies that the source accepts the replica. Until
// then it can be undone; afterwards too, if old and new source are followed by GTID.
[[nodiscard]] Done switch_source(Operation& operation, Server& replica, mysql::SourceChange change,
                                 ReplicationChannel before);
// The same by GTID, for a replica whose threads are as they were.
[[nodiscard]] Done move_by_gtid(Operation& operation, Server& replica, ReplicationChannel channel, Server& target);

// What move_below() asks before it changes a replica, for an operation that makes several moves.
[[nodiscard]] Done check_move(Operation& operation, Server& replica, Server& target, SourceUse use);

// Replica by replica, in parallel: each is moved or stays as it was, and has its line in Report::replicas. With
// `master` the channel from that server is meant. An error means that none was moved.
[[nodiscard]] Done move_below(Operation& operation, std::vector<Server*> replicas, Server& target,
                              Server* master = nullptr);

}  // namespace topology::operations
