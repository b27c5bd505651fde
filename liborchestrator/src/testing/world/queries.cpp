// The statements that only read a simulated server.
#include <fmt/format.h>

#include <algorithm>

#include "world/statements.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {
namespace {

using std::to_string;

Reply no_rows(const Call& /*call*/) {
  return {};
}

Reply one_row(std::initializer_list<std::pair<std::string_view, std::string>> cells) {
  Table table{{}, {{}}};
  for (const auto& [column, value] : cells) {
    table.columns.emplace_back(column);
    table.rows.front().push_back(value);
  }
  return {std::move(table)};
}

Reply one_value(std::string value) {
  return one_row({{"value", std::move(value)}});
}

std::string whole_seconds(Time time) {
  return to_string(time / std::chrono::seconds(1));
}

Reply select_variables(const Call& call) {
  Table table{{}, {{}}};
  for (const auto item : split(after(call.text, "SELECT "), ',')) {
    const auto name = after(item.substr(0, item.find(" AS ")), "@@GLOBAL.");
    auto value = item.starts_with("UNIX_TIMESTAMP()")
                     ? whole_seconds(call.world.options.start.time_since_epoch() + call.world.now)
                     : variable(call, name);
    if (!value && name.starts_with("clone_")) return {.error = 1193};
    if (!value) throw NotSimulated(std::string(item));
    table.columns.emplace_back(item.substr(item.rfind(' ') + 1));
    table.rows.front().push_back(std::move(*value));
  }
  return {std::move(table)};
}

template <auto read>
Reply show_variables(const Call& call) {
  Table table{{"Variable_name", "Value"}};
  for (const auto name : literals(call.text)) {
    if (auto value = read(call, name)) table.rows.push_back({std::string(name), std::move(*value)});
  }
  return {std::move(table)};
}

Reply channel_status(const Call& call) {
  if (!call.server.channel) return {};
  const auto& channel = *call.server.channel;
  const bool is_mariadb = call.world.is_mariadb();
  const auto word = [&](const char* mysql, const char* mariadb) { return is_mariadb ? mariadb : mysql; };
  const bool is_connected = call.server.is_connected();
  const auto lag = channel.relay_log.empty() ? Time() : call.world.now - channel.relay_log.front().received;
  const auto known = channel.last_connected;
  return one_row({
      {word("Channel_Name", "Connection_name"), channel.is_outside ? "outside" : ""},
      {word("Source_Host", "Master_Host"), channel.source_name},
      {word("Source_Port", "Master_Port"), "3306"},
      {"Source_UUID", known == channel.source ? uuid_of(channel.source) : ""},
      {word("Source_Server_Id", "Master_Server_Id"), to_string(known ? *known + 1 : 0)},
      {word("Source_User", "Master_User"), "orchestrator_repl"},
      {"Connect_Retry", to_string(call.world.options.connect_retry.count())},
      {word("Replica_IO_Running", "Slave_IO_Running"), is_connected       ? "Yes"
                                                       : channel.receiver ? "Connecting"
                                                                          : "No"},
      {word("Replica_SQL_Running", "Slave_SQL_Running"), channel.is_applying ? "Yes" : "No"},
      {word("Source_Log_File", "Master_Log_File"), file_name(channel.read.file)},
      {word("Read_Source_Log_Pos", "Read_Master_Log_Pos"), to_string(channel.read.offset)},
      {word("Relay_Source_Log_File", "Relay_Master_Log_File"), file_name(channel.applied.file)},
      {word("Exec_Source_Log_Pos", "Exec_Master_Log_Pos"), to_string(channel.applied.offset)},
      {"Relay_Log_File", file_name(channel.relay_file)},
      {"Relay_Log_Pos", to_string(channel.applied.offset)},
      {"Replicate_Ignore_Table", call.server.filter == Server::Filter::none ? "" : "shop.orders"},
      {"Last_IO_Errno", to_string(channel.receiver_error)},
      {"Last_IO_Error", channel.receiver_error_text},
      {"Last_SQL_Errno", to_string(channel.applier_error)},
      {word("Seconds_Behind_Source", "Seconds_Behind_Master"),
       is_connected && channel.is_applying ? whole_seconds(lag) : "NULL"},
      {word("Auto_Position", "Using_Gtid"), word("1", channel.is_by_position ? "No" : "Slave_Pos")},
      {word("Retrieved_Gtid_Set", "Gtid_IO_Pos"),
       is_mariadb ? mariadb_gtid(channel.io_position) : mysql_gtids(channel.last_retrieved, channel.first_retrieved)},
      {"Gtid_Slave_Pos", is_mariadb ? mariadb_gtid(call.server.slave_position) : "NULL"},
      {"Slave_heartbeat_period", is_mariadb ? "30.000" : "NULL"},
  });
}

Reply log_status(const Call& call) {
  const auto end = coordinates_after(call.server, call.server.log.size());
  return one_row({{"File", file_name(end.file)}, {"Position", to_string(end.offset)}});
}

Reply commit_position(const Call& call) {
  const auto end = coordinates_after(call.server, call.server.log.size() - call.process.waiting.size());
  return {{{"Variable_name", "Value"},
           {{"Binlog_snapshot_file", file_name(end.file)}, {"Binlog_snapshot_position", to_string(end.offset)}}}};
}

std::size_t transactions_in(const Server& server, std::size_t file) {
  const auto& starts = server.file_starts;
  return (file < starts.size() ? starts[file] : server.log.size()) - starts.at(file - 1);
}

std::size_t named_file(const Call& call) {
  return static_cast<std::size_t>(leading_number(after(call.text, "'log.")));
}

constexpr std::size_t stop_event_bytes = 23;

std::size_t size_of(const Server& server, std::size_t file) {
  return offset_after(transactions_in(server, file)) + (server.stopped_files.contains(file) ? stop_event_bytes : 0);
}

Reply binary_logs(const Call& call) {
  Table table{{"Log_name", "File_size"}};
  for (std::size_t file = 1; file <= call.server.file_starts.size(); ++file) {
    table.rows.push_back({file_name(file), to_string(size_of(call.server, file))});
  }
  return {std::move(table)};
}

Reply logged_before(const Call& call) {
  auto all = call.server.purged;
  auto last = call.server.last_purged();
  const auto file = named_file(call);
  const auto offset = call.text.starts_with("SELECT") ? leading_number(after(call.text, "', ")) : 0;
  std::size_t count = 0;
  while (count < transactions_in(call.server, file) && static_cast<std::int64_t>(offset_after(count)) < offset) ++count;
  for (const auto& each : std::span(call.server.log).first(call.server.file_starts.at(file - 1) + count)) {
    all[each.origin] = each.sequence;
    last = each;
  }
  return one_row({{"Info", call.world.is_mariadb() ? mariadb_gtid(last) : mysql_gtids(all)}});
}

// A shutdown ends a file with a Stop event, and a crash with a commit. No event begins at the place of the other one.
Reply last_log_event(const Call& call) {
  constexpr std::size_t commit_event_bytes = 31;
  const auto file = named_file(call);
  const auto size = size_of(call.server, file);
  const auto length = size - static_cast<std::size_t>(leading_number(after(call.text, " FROM ")));
  if (length != stop_event_bytes && length != commit_event_bytes) return {.error = 1220};
  const bool is_stopped = call.server.stopped_files.contains(file);
  if (is_stopped != (length == stop_event_bytes) || (!is_stopped && transactions_in(call.server, file) == 0))
    return {.error = 1220};
  return one_row({{"Event_type", is_stopped ? "Stop" : "Xid"}, {"End_log_pos", to_string(size)}});
}

Reply log_listing(const Call& call) {
  const auto limit = static_cast<std::size_t>(leading_number(after(call.text, " LIMIT ")));
  if (limit == 1) return last_log_event(call);
  const auto file = named_file(call);
  if (file > call.server.file_starts.size()) return {.error = 1220};
  const auto from = static_cast<std::size_t>(leading_number(after(call.text, " FROM ")));
  const bool is_mariadb = call.world.is_mariadb();
  Table table{{"Pos", "Event_type", "Server_id", "End_log_pos", "Info"}};
  const auto add = [&](std::size_t begin, std::size_t end, const char* type, Host logger, const std::string& info) {
    if (begin >= from && table.rows.size() < limit)
      table.rows.push_back({to_string(begin), type, to_string(logger + 1), to_string(end), info});
  };
  const auto first = call.server.file_starts.at(file - 1);
  auto before = call.server.purged;
  for (const auto& each : std::span(call.server.log).first(first)) before[each.origin] = each.sequence;
  add(4, offset_after(0), is_mariadb ? "Gtid_list" : "Previous_gtids", call.host,
      is_mariadb ? "[" + mariadb_gtids(before) + "]" : mysql_gtids(before));
  for (std::size_t at = 0; at < transactions_in(call.server, file) && table.rows.size() < limit; ++at) {
    using enum Transaction::Kind;
    const auto& each = call.server.log[first + at];
    const auto logger = each.kind == injected ? call.host : each.origin;
    const auto begin = offset_after(at);
    if (begin < from && offset_after(at + 1) <= from) continue;
    add(begin, begin + 40, "Gtid", logger,
        is_mariadb ? "BEGIN GTID " + mariadb_gtid(each)
                   : fmt::format("SET @@SESSION.GTID_NEXT= '{}:{}'", uuid_of(each.origin), each.sequence));
    add(begin + 40, offset_after(at + 1), each.kind == rows ? "Table_map" : "Query", logger,
        each.kind == rows                 ? "table_id: 1 (shop.orders)"
        : each.kind == harmless_statement ? "CREATE USER IF NOT EXISTS exporter"
                                          : "COMMIT");
  }
  return {std::move(table)};
}

// From the applier's position. Each transaction is whole, and only its first and last events are shown.
Reply relay_log_events(const Call& call) {
  Table table{{"Pos", "Event_type", "Server_id", "End_log_pos", "Info"}};
  for (const auto& entry : call.server.channel ? call.server.channel->relay_log : std::deque<RelayEntry>()) {
    const auto origin = to_string(entry.transaction.origin + 1);
    const auto commit = entry.end.offset - 31;
    table.rows.push_back({to_string(commit - 42), "Gtid", origin, to_string(commit), "BEGIN"});
    table.rows.push_back({to_string(commit), "Xid", origin, to_string(entry.end.offset), "COMMIT"});
  }
  return {std::move(table)};
}

Reply replica_hosts(const Call& call) {
  Table table{{"Server_Id", "Host", "Port"}};
  for (const auto& dump : call.process.dumps)
    table.rows.push_back({to_string(dump.replica + 1), name_of(dump.replica), "3306"});
  return {std::move(table)};
}

Reply dump_threads(const Call& call) {
  Table table{{"HOST", "ID"}};
  for (const auto& dump : call.process.dumps)
    table.rows.push_back({address_of(dump.replica) + ":50000", to_string(dump.id)});
  return {std::move(table)};
}

// The commit that waits for the replica is the last.
Reply client_sessions(const Call& call) {
  Table table{{"ID", "USER", "HOST", "COMMAND", "TIME"}};
  for (const auto& commit : call.process.waiting) {
    if (commit.owner == WaitingCommit::Owner::server) continue;
    const std::vector<std::string> row{to_string(commit.session), "app", "client", "Query",
                                       whole_seconds(call.world.now - commit.since)};
    table.rows.insert(table.rows.begin(), row);
  }
  return {std::move(table)};
}

Reply long_writes(const Call& call) {
  auto reply = client_sessions(call);
  std::erase_if(reply.table.rows, [](const auto& row) { return row.back() == "0"; });
  return reply;
}

Reply position_origin(const Call& call) {
  return one_row({{"is_set", call.process.has_set_position ? "1" : "0"}, {"has_tables", "1"}});
}

// No server is a snapshot of another.
Reply file_times(const Call& call) {
  return one_row({{"has_tables", "1"}, {"created", "1"}, {"written", to_string(1 + call.host)}});
}

Reply one_session(const Call& call) {
  const auto id = static_cast<std::uint64_t>(leading_number(after(call.text, "ID = ")));
  return call.process.sessions.contains(id) ? one_row({{"ID", to_string(id)}}) : Reply();
}

Reply earlier_sessions(const Call& call) {
  Table table{{"ID"}};
  for (const auto& [id, session] : call.process.sessions) {
    if (id < call.session.id && session->client != call.host) table.rows.push_back({to_string(id)});
  }
  return {std::move(table)};
}

Reply wait_for_gtids(const Call& call) {
  const bool is_mariadb = call.world.is_mariadb();
  const auto is_applied = [&](const Transaction& each) {
    return each.sequence <= (is_mariadb ? call.server.slave_position.sequence : call.process.executed[each.origin]);
  };
  if (std::ranges::all_of(parse_gtids(call.world.options.vendor, literals(call.text).front()), is_applied))
    return one_value("0");
  return call.waited() < leading_seconds(after(call.text, "', ")) ? Reply{.waits = true}
                                                                  : one_value(is_mariadb ? "-1" : "1");
}

Reply wait_for_coordinates(const Call& call) {
  const auto arguments = split(call.text, ',');
  const Coordinates wanted{named_file(call), static_cast<std::size_t>(leading_number(arguments.at(1)))};
  const auto& channel = call.server.channel;
  if (!channel || !channel->is_applying) return one_value("NULL");
  if (channel->applied >= wanted) return one_value("0");
  return call.waited() < leading_seconds(arguments.at(2)) ? Reply{.waits = true} : one_value("-1");
}

Reply probe_commit(const Call& call) {
  const auto is_locking = [](const auto& each) { return each.second->holds_global_lock; };
  if (std::ranges::none_of(call.process.sessions, is_locking)) return {};
  return call.waited() < call.session.lock_timeout ? Reply{.waits = true} : Reply{.error = 1205};
}

Reply read_only_origin(const Call& call) {
  return one_row({{"VARIABLE_NAME", "read_only"},
                  {"SOURCE", call.world.is_mariadb() ? "SQL" : "DYNAMIC"},
                  {"VALUE", *variable(call, "read_only")}});
}

// The accounts of `orchestrator setup` cannot read these tables.
Reply table_denied(const Call& /*call*/) {
  return {.error = 1142};
}

constexpr auto queries = std::to_array<Rule>({
    {"SELECT @@GLOBAL.rpl_semi_sync_", " AS PERSISTED", no_rows},
    // Only the group of another site would read this lock.
    {"SELECT GET_LOCK('orchestrator.standby'", "", [](const Call&) { return one_row({{"answer", "1"}}); }},
    {"SELECT IS_USED_LOCK('orchestrator.standby')", "", [](const Call&) { return one_row({{"answer", "0"}}); }},
    {"SELECT @@GLOBAL.", "offline_mode", [](const Call&) { return one_value("0"); }},
    {"SELECT @@GLOBAL.", "", select_variables},
    {"SHOW GLOBAL STATUS WHERE Variable_name IN", "", show_variables<status_variable>},
    {"SHOW GLOBAL VARIABLES WHERE Variable_name IN", "", show_variables<variable>},
    {"SHOW REPLICA STATUS", "", channel_status},
    {"SHOW ALL SLAVES STATUS", "", channel_status},
    {"SHOW BINARY LOG STATUS", "", log_status},
    {"SHOW MASTER STATUS", "", log_status},
    {"SHOW REPLICAS", "", replica_hosts},
    {"SHOW SLAVE HOSTS", "", replica_hosts},
    {"SELECT ", "WHERE COMMAND LIKE 'Binlog Dump%'", dump_threads},
    {"SHOW GLOBAL STATUS", "%_wait_sessions",
     [](const Call& call) { return call.process.waiting.empty() ? Reply() : one_value("1"); }},
    {"SHOW GLOBAL STATUS", "Binlog_snapshot_", commit_position},
    {"SHOW BINARY LOGS", "", binary_logs},
    {"SHOW BINLOG EVENTS", "' LIMIT 1, 1", logged_before},
    {"SHOW BINLOG EVENTS", "", log_listing},
    {"SHOW RELAYLOG EVENTS", "", relay_log_events},
    {"SELECT BINLOG_GTID_POS", "", logged_before},
    {"SELECT ", "help_category", file_times},
    {"SELECT GLOBAL_VALUE_ORIGIN", "", position_origin},
    {"SELECT ", " AS has_tables", no_rows},
    {"SELECT ID, USER", "'unauthenticated user'", client_sessions},
    {"SELECT ID, USER", "FOR UPDATE", long_writes},
    {"SELECT ID ", "WHERE ID = ", one_session},
    {"SELECT ID ", "WHERE ID < ", earlier_sessions},
    {"SELECT WAIT_FOR_EXECUTED_GTID_SET", "", wait_for_gtids},
    {"SELECT MASTER_GTID_WAIT", "", wait_for_gtids},
    {"SELECT ", "_POS_WAIT(", wait_for_coordinates},
    {"DO SLEEP(", "",
     [](const Call& call) { return Reply{.waits = call.waited() < leading_seconds(after(call.text, "("))}; }},
    {"XA ROLLBACK", "", probe_commit},
    {"STOP ", "orchestrator-backup-probe", [](const Call&) { return Reply{.error = 3074}; }},  // no such channel
    {"SHOW GRANTS", "", [](const Call&) { return one_value("GRANT ALL PRIVILEGES ON *.* TO `orchestrator`@`%`"); }},
    {"SELECT CURRENT_USER()", "", [](const Call&) { return one_value("orchestrator@%"); }},
    {"SELECT ", " AS PERSISTED", read_only_origin},
    {"SELECT ", "FROM mysql.slave_master_info", table_denied},
    {"SELECT ", "FROM mysql.user", table_denied},
    {"SELECT * FROM performance_schema.replication_", "_configuration", no_rows},  // no channel has options
    {"SELECT ", "FROM performance_schema.replication_", table_denied},
    {"SELECT ", "FROM performance_schema.metadata_locks", table_denied},
    // There are no events, row locks, long reads, XA transactions, full disks, connection limits, plugins or TLS.
    {"SELECT ", "information_schema.EVENTS", no_rows},
    {"SELECT ", "information_schema.PLUGINS", no_rows},
    {"SELECT 1 ", "_COUNTER", no_rows},
    {"SELECT 1 ", "_skip_counter", no_rows},
    {"SELECT ID ", "USER = 'event_scheduler'", no_rows},
    {"SELECT ID", "LOCK WAIT", no_rows},
    {"SELECT ID", "'Waiting for commit lock'", no_rows},
    {"SELECT ID", "INFO LIKE", no_rows},
    {"SELECT ID", "COMMAND = 'Slave_SQL'", no_rows},  // asked only to end a half-received transaction
    {"SHOW OPEN TABLES", "", no_rows},
    {"XA ", "", no_rows},
    {"SHOW PROCESSLIST", "", no_rows},
    {"SHOW GLOBAL STATUS", "Threads_connected", no_rows},
    {"SHOW GLOBAL STATUS", "Ssl_server_not_", no_rows},
    {"SHOW CREATE USER", "", no_rows},
    {"SELECT IF(@@GLOBAL.require_secure_transport", "", no_rows},
    {"DO 0", "", no_rows},
    {"DO GET_LOCK(", "", no_rows},
});

}  // namespace

std::span<const Rule> query_rules() {
  return queries;
}

}  // namespace orchestrator::simulation
