// Decides whether gtid_slave_pos describes the data of a MariaDB server that has no source.
#pragma once

#include "topology/server_state.hpp"

namespace topology::recovery {

// A physical copy has the gtid_slave_pos of its donor. That is where the donor last replicated, so it leaves out what
// the donor has written as a master. The copy has no binary log, or adopts the one of the data that it has replaced
// (seen with mariadb-backup 10.11).
struct SlavePositions {
  MariadbGtidPosition server;
  MariadbGtidPosition source;
};

// In the order of growing doubt.
enum class CopyPosition {
  proved,
  // The binary log and gtid_slave_pos both end where the master changed. That is so on a server that has stood still
  // since then, and on a copy of the new master beside such a server's log.
  at_promotion,
  unknown,     // it may already have transactions that it would fetch
  behind_log,  // its binary log has transactions of other servers that its data may lack
};

// Pure.
[[nodiscard]] CopyPosition judge_position(const ServerState& server, const ServerState& source,
                                          const SlavePositions& positions);

// All that the source has beyond the server's binary log is its own, so no other master came between them. Pure.
[[nodiscard]] bool is_only_later_writer(const ServerState& source, const ServerState& server);

}  // namespace topology::recovery
