// The applier logs a transaction before it advances gtid_slave_pos, so only what no channel has received counts.
#include "control/slave_position.hpp"

#include <algorithm>

#include "core/gtid_list.hpp"
#include "core/message_text.hpp"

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

namespace {

// Other domains may advance until the applier has stopped, so the server itself edits the position. With
// gtid_strict_mode it refuses one that lacks its own last GTID of any domain (error 1948), so all are set at once.
void continue_after(const std::vector<MariadbGtid>& gtids, ControlStatements& change) {
  std::vector<std::string> domains;
  MariadbGtidPosition position;
  for (const auto& gtid : gtids) {
    domains.push_back(std::to_string(gtid.domain));
    position.add(gtid);
  }
  const auto is_change = [](const ControlStatement& each) { return each.text.starts_with("CHANGE MASTER"); };
  change.insert(std::ranges::find_if(change, is_change),
                {.text = format("SET GLOBAL gtid_slave_pos = TRIM(LEADING ',' FROM "
                                "CONCAT(REGEXP_REPLACE(@@gtid_slave_pos, '(^|,)({})-[^,]*', ''), ',{}'))",
                                join(domains, "|"), position.to_string()),
                 .need = Need::replication_threads});
}

}  // namespace

ControlStatements with_slave_position(ControlStatements change, const ServerState& state,
                                      std::string_view slave_position) {
  const auto position = MariadbGtidPosition::parse(slave_position);
  auto gtids = gtids_of(state.binlog_state.united({}));
  std::erase_if(gtids,
                [&](const auto& gtid) { return !position || !is_applied_by_client(gtid, *position, state.channels); });
  if (!gtids.empty()) {
    continue_after(gtids, change);
  }
  return change;
}

// MASTER_DEMOTE_TO_SLAVE and current_pos take only the server's own GTIDs from its binary log. The position cannot be
// set while another channel runs. A running applier advances beyond `state`, and would be set back.
ControlStatements with_logged_position(ControlStatements change, const ServerState& state, std::string_view channel) {
  const bool is_running = std::ranges::any_of(state.channels, [&](const ReplicationChannel& each) {
    return is_started(each.sql_thread) || (each.name != channel && is_started(each.io_thread));
  });
  auto gtids = gtids_of(state.binlog_state.united({}));
  std::erase_if(gtids, [executed = state.executed.mariadb()](const MariadbGtid& gtid) {
    const auto applied = executed == nullptr ? std::nullopt : executed->domain(gtid.domain);
    return applied && applied->sequence > gtid.sequence;
  });
  if (!is_running && std::ranges::any_of(gtids, [&](const auto& gtid) { return gtid.server_id != state.server_id; })) {
    continue_after(gtids, change);
  }
  return change;
}

// By file and position MariaDB keeps the relay log of stopped threads (tried on 10.11).
ControlStatement keep_relay_log_statement(const ReplicationChannel& channel) {
  return {.text = format("CHANGE MASTER{} TO MASTER_USE_GTID = no, RELAY_LOG_FILE = {}, RELAY_LOG_POS = {}",
                         mariadb_connection(channel.name), mysql::quoted(channel.relay_coordinates.file),
                         channel.relay_coordinates.position),
          .need = Need::replication_threads};
}

}  // namespace topology::mysql
