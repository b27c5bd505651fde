// The applier logs a transaction before it advances gtid_slave_pos, so only what no channel has received counts.
#include "control/slave_position.hpp"

#include <algorithm>

#include "core/format.hpp"
#include "core/gtid_list.hpp"

namespace topology::mysql {

bool is_applied_by_client(const MariadbGtid& logged, const MariadbGtidPosition& slave_position,
                          std::span<const ReplicationChannel> channels) {
  const auto may_be_applying = [&](const ReplicationChannel& channel) {
    const auto received = MariadbGtidPosition::parse(channel.retrieved_gtid_set);
    return channel.uses_mariadb_gtid()
               ? !received || received->domain(logged.domain).value_or(MariadbGtid()).sequence >= logged.sequence
               : channel.exec_coordinates != channel.read_coordinates;
  };
  const auto applied = slave_position.domain(logged.domain);
  return applied && applied->sequence < logged.sequence && std::ranges::none_of(channels, may_be_applying) &&
         std::ranges::count(channels, logged.server_id, &ReplicationChannel::source_server_id) > 0;
}

// Other domains may advance until the applier has stopped, so the server itself edits the position.
ControlStatements with_slave_position(ControlStatements change, const ServerState& state,
                                      std::string_view slave_position) {
  const auto position = MariadbGtidPosition::parse(slave_position);
  const auto is_change = [](const ControlStatement& each) { return each.text.starts_with("CHANGE MASTER"); };
  for (const auto& gtid : gtids_of(state.binlog_state.united({}))) {
    if (position && is_applied_by_client(gtid, *position, state.channels)) {
      change.insert(
          std::ranges::find_if(change, is_change),
          {.text = format("SET GLOBAL gtid_slave_pos = REGEXP_REPLACE(@@gtid_slave_pos, '(?<![^,]){}-[^,]*', '{}')",
                          gtid.domain, gtid.to_string()),
           .need = Need::replication_threads});
    }
  }
  return change;
}

}  // namespace topology::mysql
