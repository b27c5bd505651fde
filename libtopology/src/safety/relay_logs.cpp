// May this relay log be deleted? Only if a server has its transactions in a binary log.
#include <algorithm>

#include "core/message_text.hpp"
#include "safety/rules.hpp"

namespace topology::safety {

Objections may_delete_relay_log(const ServerState& replica, const ReplicationChannel& channel,
                                std::span<const LogHolder> holders) {
  const auto retrieved = TransactionSet::parse(replica.version.flavour, channel.retrieved_gtid_set);
  const bool has_other_channels = retrieved && replica.channels.size() > 1;
  const auto unapplied = (has_other_channels ? *retrieved : replica.received).subtracted(replica.executed);
  // Without GTIDs, only the position in the source's binary log tells what a relay log holds.
  const auto has_received_as_much = [&](const ReplicationChannel& other) {
    const bool is_sibling = other.source == channel.source ||
                            (other.source_server_id != 0 && other.source_server_id == channel.source_server_id);
    return is_sibling && other.read_coordinates >= channel.read_coordinates;
  };
  const auto has_them = [&](const LogHolder& holder) {
    return holder.transactions.contains(unapplied) &&
           (!unapplied.empty() || channel.uses_gtid() || !holder.is_downstream ||
            std::ranges::any_of(holder.state.channels, has_received_as_much));
  };
  const auto can_send = [&](const LogHolder& holder) {
    const bool has_logs = holder.continues_at.empty() ? replica.executed.contains(holder.state.purged)
                                                      : holder.oldest_log.empty() ||
                                                            holder.continues_at >= BinlogCoordinates{holder.oldest_log};
    return has_them(holder) && has_logs;
  };
  if (std::ranges::any_of(holders, can_send)) {
    return {};
  }
  return {{Refusal::relay_log,
           format("{} would delete its relay log, whose transactions {} {}cannot send again", replica.key,
                  channel.source.reattached(), std::ranges::any_of(holders, has_them) ? "has purged and " : "")}};
}

}  // namespace topology::safety
