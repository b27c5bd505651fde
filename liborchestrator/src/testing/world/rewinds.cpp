// The binary log events of the simulated servers, and the statements of a rewind. All rows are in one table with one
// INT column.
#include <algorithm>
#include <utility>

#include "world/statements.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {
namespace {

// MySQL's source, libbinlogevents/include/binlog_event.h; MariaDB Knowledge Base, "Replication Protocol".
enum EventType : std::uint8_t {
  query = 2,
  stop = 3,
  format_description = 15,
  xid = 16,
  table_map = 19,
  write_rows_v1 = 23,
  delete_rows_v1 = 25,
  write_rows_v2 = 30,
  delete_rows_v2 = 32,
  gtid_of_mysql = 33,
  gtid_of_mariadb = 162,
  gtid_list = 163,
};

std::string bytes_of(std::uint64_t number, std::size_t count) {
  std::string bytes;
  for (; bytes.size() < count; number >>= 8U) bytes += static_cast<char>(number & 0xFFU);
  return bytes;
}

std::size_t number_in(std::string_view bytes) {
  return bytes.empty() ? 0 : static_cast<unsigned char>(bytes.front()) | number_in(bytes.substr(1)) << 8U;
}

std::string log_event(EventType type, Host origin, const std::string& body) {
  constexpr std::size_t header_size = 19;
  return bytes_of(1, 4) + bytes_of(type, 1) + bytes_of(origin + 1, 4) + bytes_of(header_size + body.size(), 4) +
         bytes_of(0, 6) + body;
}

// The latest one comes last.
std::string listed_gtids(const Gtids& state) {
  std::map<std::int64_t, std::string> by_sequence;
  for (Host origin = 0; origin < state.size(); ++origin) {
    if (state[origin] > 0) {
      by_sequence[state[origin]] +=
          bytes_of(0, 4) + bytes_of(origin + 1, 4) + bytes_of(static_cast<std::uint64_t>(state[origin]), 8);
    }
  }
  std::string list;
  for (const auto& [sequence, gtid] : by_sequence) list += gtid;
  return bytes_of(list.size() / 16, 4) + list;
}

// Each transaction has a session of its own and depends on no other, so the log never shows a bypass of semi-sync.
void add_events(const World& world, const Transaction& transaction, std::vector<std::string>& events) {
  using namespace std::string_literals;
  const auto add = [&](EventType type, const std::string& body) {
    events.push_back(log_event(type, transaction.origin, body));
  };
  const auto sequence = bytes_of(static_cast<std::uint64_t>(transaction.sequence), 8);
  const bool is_mariadb = world.is_mariadb();
  if (is_mariadb) {
    add(gtid_of_mariadb, sequence + bytes_of(0, 11));
  } else {
    add(gtid_of_mysql, bytes_of(0, 16) + bytes_of(transaction.origin + 1, 1) + sequence + bytes_of(0, 9) + sequence);
    add(query, bytes_of(transaction.row, 4) + bytes_of(0, 10) + "BEGIN");
  }
  const auto table = bytes_of(1, 6) + bytes_of(1, 2);
  add(table_map, table + "\4shop\0\6orders\0\1\3\0\0"s);
  for (const auto& [row, inserts] : world.changes_of(transaction)) {
    add(is_mariadb ? (inserts ? write_rows_v1 : delete_rows_v1) : (inserts ? write_rows_v2 : delete_rows_v2),
        table + (is_mariadb ? "" : bytes_of(2, 2)) + "\1\1\0"s + bytes_of(row, 4));
  }
  add(xid, sequence);
}

std::string from_base64(std::string_view text) {
  constexpr std::string_view digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string bytes;
  std::size_t pending = 0;
  std::size_t bits = 0;
  for (const char digit : text.substr(0, text.find('='))) {
    pending = pending << 6U | digits.find(digit);
    bits += 6;
    if (bits >= 8) {
      bits -= 8;
      bytes += static_cast<char>(pending >> bits & 0xFFU);
    }
  }
  return bytes;
}

Reply replay(const Call& call) {
  if (call.process.settings.super_read_only != 0) return {.error = 1290};
  auto rows = call.server.rows;
  for (const auto& [row, inserts] : call.session.replayed) rows.set(row, inserts);
  const auto events = from_base64(literals(call.text).front());
  for (std::string_view rest = events; !rest.empty();) {
    const auto event = rest.substr(0, number_in(rest.substr(9, 4)));
    rest.remove_prefix(event.size());
    const auto type = number_in(event.substr(4, 1));
    if (type == format_description || type == table_map) continue;
    const RowChange change{number_in(event.substr(event.size() - 4)), type == write_rows_v1 || type == write_rows_v2};
    if (rows.test(change.row) == change.inserts) return {.error = change.inserts ? 1062U : 1032U};
    rows.set(change.row, change.inserts);
    call.session.replayed.push_back(change);
  }
  return {};
}

Reply commit_replay(const Call& call) {
  if (std::exchange(call.session.has_gtid_next, false)) return {};
  if (call.process.settings.super_read_only != 0) return {.error = 1290};
  const auto transaction = call.world.next_transaction(call.host);
  for (const auto& change : call.session.replayed) call.world.undone.set(change.row);
  call.world.undos[transaction.row] = std::exchange(call.session.replayed, {});
  call.world.commit(call.host, transaction, WaitingCommit::Owner::server);
  return {.is_change = true};
}

// MariaDB refuses while a log is being sent.
Reply reset_logs(const Call& call) {
  if (call.world.is_mariadb() && !call.process.dumps.empty()) return {.error = 4185, .is_change = true};
  call.world.reset_logs(call.host);
  return {.is_change = true};
}

Reply set_purged(const Call& call) {
  if (!call.server.log.empty()) throw NotSimulated(std::string(call.text));
  const auto texts = literals(call.text);
  for (const auto& each : parse_gtids(call.world.options.vendor, texts.empty() ? "" : texts.back())) {
    call.server.purged.at(each.origin) = each.sequence;
  }
  call.server.logged = call.process.executed = call.server.purged;
  return {.is_change = true};
}

Reply unlock(const Call& call) {
  call.session.holds_global_lock = false;
  return {};
}

Reply settings_for_rewind(const Call& call) {
  return {{{"account", "has_full_images", "is_durable", "max_packet", "slave_position"},
           {{"orchestrator@%", "1", call.process.settings.flush_log_at_commit == 1 ? "1" : "0", "16777216",
             variable(call, "gtid_slave_pos").value_or("")}}}};
}

Reply dump_ids(const Call& call) {
  Table table{{"ID"}};
  for (const auto& dump : call.process.dumps) table.rows.push_back({std::to_string(dump.id)});
  return {std::move(table)};
}

Reply no_effect(const Call& /*call*/) {
  return {};
}

constexpr auto rewind_statements = std::to_array<Rule>({
    {"SELECT CURRENT_USER() AS account", "", settings_for_rewind},
    {"SELECT (SELECT MIN(ENGINE", "", [](const Call&) { return Reply{{{"is_plain", "column_count"}, {{"1", "1"}}}}; }},
    {"SELECT ORDINAL_POSITION", "", no_effect},
    {"SELECT CONSTRAINT_NAME", "", no_effect},
    {"SELECT ID ", "WHERE COMMAND = 'Binlog Dump'", dump_ids},
    {"BEGIN", "", no_effect},
    {"BINLOG '", "", replay},
    {"COMMIT", "", commit_replay},
    {"FLUSH LOCAL ENGINE LOGS", "", no_effect},
    {"RESET MASTER", "", reset_logs},
    {"RESET BINARY LOGS", "", reset_logs},
    {"SET GLOBAL gtid_purged", "", set_purged},
    {"SET GLOBAL gtid_binlog_state", "", set_purged},
    {"UNLOCK TABLES", "", unlock},
});

}  // namespace

std::span<const Rule> rewind_rules() {
  return rewind_statements;
}

std::vector<std::string> log_events(const World& world, Host host, std::string_view first_file) {
  const auto& server = world.servers[host];
  const auto first = static_cast<std::size_t>(leading_number(after(first_file, "log.")));
  auto state = server.purged;
  std::vector<std::string> events;
  for (std::size_t file = 1, at = 0; file <= server.file_starts.size(); ++file) {
    events.resize(file == first ? 0 : events.size());
    events.push_back(log_event(format_description, host, bytes_of(0, 8)));
    if (world.is_mariadb()) events.push_back(log_event(gtid_list, host, listed_gtids(state)));
    for (; at < (file < server.file_starts.size() ? server.file_starts[file] : server.log.size()); ++at) {
      state[server.log[at].origin] = server.log[at].sequence;
      if (file >= first) add_events(world, server.log[at], events);
    }
    if (server.stopped_files.contains(file)) events.push_back(log_event(stop, host, ""));
  }
  return events;
}

}  // namespace orchestrator::simulation
