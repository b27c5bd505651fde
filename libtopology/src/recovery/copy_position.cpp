// Looks for proof of the position in each replication domain.
#include "recovery/copy_position.hpp"

#include <algorithm>

#include "recovery/transactions.hpp"

namespace topology::recovery {

bool may_apply_twice(const ServerState& server, const ServerState& source, const SlavePositions& positions) {
  const auto is_proved = [&](const MariadbGtid& newest) {
    const auto in_domain = [&](const MariadbGtidPosition& position) {
      return position.domain(newest.domain).value_or(MariadbGtid());
    };
    const auto claimed = in_domain(positions.server);
    const bool fetches_nothing = claimed.sequence >= newest.sequence;
    const bool is_logged = !server.binlog_state.empty() && in_domain(server.binlog_state).sequence >= claimed.sequence;
    // Only the source has written since then, and a copy of the source itself would have an earlier position.
    const bool is_from_replica =
        claimed.server_id == source.server_id && claimed.sequence > in_domain(positions.source).sequence;
    return fetches_nothing || is_logged || is_from_replica;
  };
  return !std::ranges::all_of(gtids_of(source.binlog_state.united(positions.source)), is_proved);
}

}  // namespace topology::recovery
