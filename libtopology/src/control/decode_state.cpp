// The sets of transactions come from different variables on MySQL and MariaDB; the rest is decoded as by the probe.
#include "control/decode_state.hpp"

#include <algorithm>
#include <charconv>

#include "control/slave_position.hpp"
#include "core/gtid_list.hpp"
#include "core/outside_channels.hpp"
#include "mysql/decode.hpp"

namespace topology::mysql {
namespace {

// A replica's own writes say nothing about its source's transactions before them, so that only domains that it never
// received count by what it wrote. A server without a source, and one that follows from gtid_current_pos, has all that
// it wrote.
Result<MariadbGtidPosition> executed_position(const Row& variables, const std::vector<ReplicationChannel>& channels) {
  auto executed = MariadbGtidPosition::parse(variables.text("gtid_slave_pos"));
  const bool owns_all = std::ranges::all_of(
      channels, [](const ReplicationChannel& channel) { return channel.mariadb_using_gtid == "Current_Pos"; });
  auto logged = MariadbGtidPosition::parse(variables.text("gtid_binlog_pos"));
  if (!executed || !logged) {
    return executed ? logged : executed;
  }
  for (const auto& gtid : gtids_of(*logged)) {
    if (owns_all || !executed->domain(gtid.domain) || is_applied_by_client(gtid, *executed, channels)) {
      MariadbGtidPosition one;
      one.add(gtid);
      executed = executed->united(one);
    }
  }
  return executed;
}

Result<TransactionSet> executed_set(const Row& variables, const ServerState& state) {
  if (!state.version.is_mariadb()) {
    return TransactionSet::parse(state.version.flavour, variables.text("gtid_executed"));
  }
  const auto position = executed_position(variables, state.channels);
  return position ? Result<TransactionSet>(TransactionSet(*position)) : Result<TransactionSet>(position.error());
}

std::chrono::seconds uptime_of(const ResultSet& status) noexcept {
  for (std::size_t i = 0; i < status.size(); ++i) {
    if (const auto row = status.row(i); row.text(std::size_t{0}) == "Uptime") {
      return std::chrono::seconds(row.number<std::int64_t>("Value").value_or(0));
    }
  }
  return std::chrono::seconds(0);
}

// "uuid:5#12:6#13": each GTID with the session that owns it.
std::vector<std::uint64_t> owners_in(std::string_view owned) {
  std::vector<std::uint64_t> sessions;
  for (auto at = owned.find('#'); at != std::string_view::npos; at = owned.find('#', at + 1)) {
    std::from_chars(owned.data() + at + 1, owned.data() + owned.size(), sessions.emplace_back());
  }
  return sessions;
}

// No separator stands between the entries of two UUIDs (Owned_gtids::to_string in MySQL's source). A GTID of another
// server belongs to an applier, which may still roll back.
TransactionSet own_gtids_in(std::string_view owned, const std::string& uuid) {
  auto text = uuid;
  const auto start = owned.find(uuid);
  auto rest = start == std::string_view::npos ? "" : owned.substr(start + uuid.size());
  while (rest.starts_with(':') && rest.contains('#')) {
    const auto session = rest.find('#');
    text += rest.substr(0, session);
    rest.remove_prefix(std::min(rest.find_first_not_of("0123456789", session + 1), rest.size()));
  }
  const auto set = TransactionSet::parse(Flavour::mysql, text == uuid ? "" : text);
  return set ? *set : TransactionSet();
}

ServerState without_sets(const InstanceKey& key, const ServerVersion& version, const StateRows& rows) {
  const auto variables = rows.variables.row(0);
  const auto server = decode_server(variables);
  ServerState state;
  state.key = key;
  state.version = version;
  state.server_uuid = variables.text("server_uuid");
  state.server_id = server.server_id;
  state.uptime = uptime_of(rows.status);
  state.started = decode_start(rows.variables, state.uptime);
  state.read_only = server.read_only;
  state.super_read_only = server.super_read_only;
  state.log_bin = server.log_bin;
  state.log_replica_updates = server.log_replica_updates;
  state.channels = decode_channels(rows.channels);
  add_skip_filter(variables, state.channels);
  state.gtid_owners = owners_in(variables.text("gtid_owned"));
  if (!state.gtid_owners.empty()) {
    state.committing = own_gtids_in(variables.text("gtid_owned"), state.server_uuid);
  }
  state.event_scheduler = variables.flag("event_scheduler");
  state.semi_sync = decode_semi_sync(rows.variables, rows.status);
  state.lacks_semi_sync_source = server.lacks_semi_sync_source;
  state.lacks_semi_sync_replica = state.semi_sync.available && !variables.get("rpl_semi_sync_replica_enabled") &&
                                  !variables.get("rpl_semi_sync_slave_enabled");
  state.offline_mode = server.offline_mode;
  state.transaction_read_only = server.transaction_read_only;
  state.semi_sync_waits_without_replicas =
      variables.flag("rpl_semi_sync_master_wait_no_slave") || variables.flag("rpl_semi_sync_source_wait_no_replica");
  return state;
}

}  // namespace

Result<ServerState> decode_state(const InstanceKey& key, const ServerVersion& version, const StateRows& rows,
                                 const std::function<bool(const InstanceKey&)>& is_outside) {
  if (rows.variables.empty()) {
    return make_error(Errc::unsupported, key.to_string() + ": the server does not show its variables");
  }
  auto state = without_sets(key, version, rows);
  if (is_outside) {
    set_apart(state, [&, is_named = has_only_named_channel(state)](const ReplicationChannel& channel) {
      return is_named || is_outside(channel.source);
    });
  }
  const auto variables = rows.variables.row(0);
  auto executed = executed_set(variables, state);
  auto purged = TransactionSet::parse(version.flavour, variables.text("gtid_purged"));
  auto binlog_state = MariadbGtidPosition::parse(variables.text("gtid_binlog_state"));
  if (!executed || !purged || !binlog_state) {
    const auto& error = !executed ? executed.error() : !purged ? purged.error() : binlog_state.error();
    return Error{error.code, key.to_string() + ": " + error.context};
  }
  state.executed = std::move(*executed);
  state.purged = std::move(*purged);
  state.binlog_state = std::move(*binlog_state);
  state.received = state.executed;
  for (const auto& channel : state.channels) {
    const auto retrieved = TransactionSet::parse(version.flavour, channel.retrieved_gtid_set);
    if (!retrieved) {
      return Error{retrieved.error().code, key.to_string() + ": " + retrieved.error().context};
    }
    state.received = state.received.united(*retrieved);
  }
  return state;
}

}  // namespace topology::mysql
