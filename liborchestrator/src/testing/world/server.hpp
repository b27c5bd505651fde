// The state of one simulated database server. It shares no code with the product's model of servers.
#pragma once

#include <algorithm>
#include <array>
#include <bitset>
#include <chrono>
#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace orchestrator::simulation {

using Time = std::chrono::milliseconds;  // since the start of the run
inline constexpr std::chrono::sys_seconds start_of_run{std::chrono::seconds(1'800'000'000)};

enum class Vendor { mysql, mariadb };  // 8.4 and 10.11

// Servers have the numbers from 0, and orchestrator nodes those from first_node.
using Host = std::size_t;
inline constexpr Host most_servers = 5;
inline constexpr Host first_node = most_servers;
inline constexpr Host host_count = first_node + 3;

// Each transaction inserts one row, whose number is unique in the run; see World::undos for the exception. A GTID may
// be used twice after a crash or a rewind.
using Rows = std::bitset<16'384>;

struct Transaction {
  enum class Kind { rows, harmless_statement, empty, injected };  // the last has the server_id of its logger

  Host origin = 0;
  std::int64_t sequence = 0;  // MySQL counts for each origin, and MariaDB for the domain; 0 is no transaction
  std::size_t row = 0;
  Kind kind = Kind::rows;
};

// The last sequence number of each origin: gtid_executed without gaps, or gtid_binlog_state.
using Gtids = std::array<std::int64_t, most_servers>;

struct Coordinates {
  std::size_t file = 0;  // 0: not known
  std::size_t offset = 4;

  friend auto operator<=>(const Coordinates&, const Coordinates&) = default;
};

// The dynamic variables. The defaults are those of an option file from `orchestrator setup`.
struct Settings {
  std::int64_t read_only = 1;
  std::int64_t super_read_only = 0;
  std::int64_t semi_sync_source = 0;
  std::int64_t semi_sync_replica = 0;
  std::int64_t wait_count = 1;
  std::int64_t net_timeout = 60;
  std::int64_t kill_conn_timeout = 5;
  std::int64_t flush_log_at_commit = 1;
  std::int64_t sync_binlog = 1;
  std::int64_t skip_counter = 0;
};

struct Table {
  std::vector<std::string> columns{};
  std::vector<std::vector<std::string>> rows{};  // "NULL" stands for NULL
};

// What a transaction does to one row.
struct RowChange {
  std::size_t row = 0;
  bool inserts = true;
};

// A connection of orchestrator or an operator. Statements that were sent still run after the client has left.
struct Session {
  std::uint64_t id = 0;
  Host client = 0;
  Host server = 0;
  bool is_open = true;  // on the server
  bool has_client = true;
  std::deque<std::string> statements{};
  bool have_arrived = false;
  Time since{};  // when they were sent; after their arrival, when the first of them began
  Time sent_at{};
  std::vector<Table> results{};
  unsigned error = 0;
  Time lock_timeout{std::chrono::hours(1)};
  std::int64_t user_variable = 0;
  bool awaits_global_lock = false;
  bool holds_global_lock = false;
  std::vector<RowChange> replayed{};  // by BINLOG statements, and not committed yet
  bool has_gtid_next = false;
};

struct WaitingCommit {
  enum class Owner { client, killed_client, server };

  Transaction transaction;
  std::size_t log_size = 0;  // with it
  std::uint64_t session = 0;
  Owner owner = Owner::server;
  Time since{};
};

// A source's end of a replica's connection.
struct Dump {
  std::uint64_t id = 0;
  Host replica = 0;
  bool is_semi_sync = false;
  std::size_t sent = 0;          // entries of the binary log, here and below
  std::size_t received = 0;      // whose acknowledgement is on its way
  std::size_t acknowledged = 0;  // as far as the source knows
  Time heard{};
};

struct RelayEntry {
  Transaction transaction;
  Coordinates end;
  Time received{};
};

struct Receiver {
  std::uint64_t dump = 0;  // 0 while it is connecting
  Time attempt_at{};
  Time heard{};
  Time timeout{};
  int attempts = 0;
  bool is_semi_sync = false;
};

// A server has at most one.
struct Channel {
  bool is_outside = false;  // it is named "outside", and is not the default channel
  Host source = 0;
  std::string source_name{};    // begins with "//" when it is detached
  bool is_by_position = false;  // MariaDB
  std::optional<Host> last_connected{};
  std::optional<Receiver> receiver{};
  bool is_applying = false;
  unsigned receiver_error = 0;
  std::string receiver_error_text{};
  unsigned applier_error = 0;
  std::deque<RelayEntry> relay_log{};
  std::size_t relay_file = 1;
  Coordinates read{};
  Coordinates applied{};
  Gtids first_retrieved{};  // MySQL
  Gtids last_retrieved{};
  Transaction io_position{};  // MariaDB
};

// What a crash deletes.
struct Process {
  Time started{};
  Settings settings{};
  Gtids executed{};  // without the waiting commits
  std::map<std::uint64_t, std::shared_ptr<Session>> sessions{};
  std::deque<WaitingCommit> waiting{};
  std::vector<Dump> dumps{};
  std::int64_t acknowledged_commits = 0;
  std::int64_t bypassed_commits = 0;
  std::int64_t times_switched_off = 0;
  bool has_set_position = false;         // by SET GLOBAL gtid_slave_pos
  bool has_timed_out = false;            // semi-sync is off until a replica has caught up
  std::optional<Time> last_unflushed{};  // when it last did not flush each commit
  std::optional<Time> ends_at{};         // it is shutting down

  [[nodiscard]] bool waits_for_replicas() const { return settings.semi_sync_source != 0 && !has_timed_out; }
};

struct Server {
  std::vector<Transaction> log{};
  std::vector<std::size_t> file_starts{0};  // in the log
  std::set<std::size_t> stopped_files{};    // the numbers of those that a shutdown has ended
  Gtids logged{};
  Gtids purged{};                 // before the log, since it was reset
  std::size_t reset_entries = 0;  // that earlier logs had
  Rows rows{};                    // with those of waiting commits, which a crash recovery completes
  Transaction slave_position{};   // MariaDB
  // How much of the log InnoDB has flushed, and gtid_slave_pos at that moment.
  std::size_t flushed = 0;
  Transaction flushed_slave_position{};
  bool has_crashed_unflushed = false;
  std::size_t synced = 0;       // how much of the log would survive a power failure
  std::int64_t log_gap = 0;     // MariaDB: since a crash, the log may be incomplete up to this sequence number
  bool fails_to_apply = false;  // its next transaction, until that is skipped
  enum class Filter { none, unused, drops_rows } filter = Filter::none;
  bool may_lack_rows = false;  // it was exposed to a skip, a filter or reused GTIDs
  std::optional<Channel> channel{};
  std::optional<Process> process{};
  Time applier_lag{};

  // MariaDB's gtid_binlog_pos at the start of the log.
  [[nodiscard]] Transaction last_purged() const {
    const auto* const last = std::ranges::max_element(purged);
    return {static_cast<Host>(last - purged.begin()), *last};
  }
  [[nodiscard]] bool is_writable() const { return process && process->settings.read_only == 0; }
  [[nodiscard]] bool is_connected() const { return channel && channel->receiver && channel->receiver->dump != 0; }
};

}  // namespace orchestrator::simulation
