// Looks for proof of the position in each replication domain.
#include "recovery/copy_position.hpp"

#include <algorithm>

#include "recovery/transactions.hpp"

namespace topology::recovery {

CopyPosition judge_position(const ServerState& server, const ServerState& source, const SlavePositions& positions) {
  // The gtid_slave_pos of a later master includes all that this server wrote, so this is no copy of one.
  const bool has_written = std::ranges::any_of(gtids_of(server.binlog_state), [&](const MariadbGtid& gtid) {
    return gtid.server_id == server.server_id &&
           gtid.sequence > positions.server.domain(gtid.domain).value_or(MariadbGtid()).sequence;
  });
  const auto judge_domain = [&](const MariadbGtid& newest) {
    const auto in_domain = [&](const MariadbGtidPosition& position) {
      return position.domain(newest.domain).value_or(MariadbGtid());
    };
    const auto claimed = in_domain(positions.server);
    const auto logged = in_domain(server.binlog_state).sequence;
    const auto promoted = in_domain(positions.source).sequence;
    if (logged > claimed.sequence) {
      return has_written ? CopyPosition::proved : CopyPosition::behind_log;
    }
    const bool fetches_nothing = claimed.sequence >= newest.sequence;
    // Only the source has written since then, and a copy of the source itself would have an earlier position.
    const bool is_from_replica = claimed.server_id == source.server_id && claimed.sequence > promoted;
    if (fetches_nothing || is_from_replica) {
      return CopyPosition::proved;
    }
    if (server.binlog_state.empty() || logged < claimed.sequence) {
      return CopyPosition::unknown;
    }
    const bool has_writer_continued = claimed.sequence != promoted && sequence_of(source.binlog_state, newest.domain,
                                                                                  claimed.server_id) > claimed.sequence;
    return has_written || has_writer_continued ? CopyPosition::proved : CopyPosition::at_promotion;
  };
  auto worst = CopyPosition::proved;
  for (const auto& newest : gtids_of(source.binlog_state.united(positions.source))) {
    worst = std::max(worst, judge_domain(newest));
  }
  return worst;
}

bool is_only_later_writer(const ServerState& source, const ServerState& server) {
  return std::ranges::all_of(gtids_of(source.binlog_state), [&](const MariadbGtid& gtid) {
    return gtid.server_id == source.server_id ||
           gtid.sequence <= server.binlog_state.domain(gtid.domain).value_or(MariadbGtid()).sequence;
  });
}

}  // namespace topology::recovery
