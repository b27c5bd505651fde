// Reads the counters and binary logs of an old master.
//
// Each start begins a new log file. A rotation ends the old one with a Rotate event. A shutdown, which may release
// waiting commits to their clients, ends it with a Stop event. This, and what a master logs while its commits wait, was
// tried on MariaDB 10.11 and MySQL 8.4.
#include "supervisor/fence/evidence.hpp"

#include <boost/asio/this_coro.hpp>
#include <set>

#include "binlog/event.hpp"
#include "control/failed_commits.hpp"
#include "mysql/log_reader.hpp"
#include "net/try.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {

boost::asio::awaitable<void> FenceEvidence::begin(mysql::Deadline deadline) {
  acknowledgements_ = co_await mysql::read_acknowledgement_count(control_, deadline);
}

boost::asio::awaitable<void> FenceEvidence::before_fence(const ServerState& state, mysql::Deadline deadline) {
  if (acknowledgements_ && state.version.is_mariadb() && waits_indefinitely(state.semi_sync)) {
    committed_to_ = co_await mysql::read_commit_position(control_, deadline);
  }
}

// Nothing if all may be complete. With a semi-sync timeout, the certificate judges a MariaDB master by the time.
boost::asio::awaitable<std::optional<TransactionSet>> FenceEvidence::find_completed(const ServerState& before,
                                                                                    mysql::Deadline deadline) {
  if (!acknowledgements_) {
    co_return std::nullopt;
  }
  const auto acknowledgements = co_await mysql::read_acknowledgement_count(control_, deadline);
  if (acknowledgements != acknowledgements_) {
    co_return std::nullopt;
  }
  if (!committed_to_ && before.version.is_mariadb() && waits_indefinitely(before.semi_sync)) {
    co_return std::nullopt;
  }
  if (!committed_to_) {
    co_return before.version.is_mariadb() || before.read_only ? TransactionSet() : before.executed;
  }
  co_return co_await mysql::read_transactions_before(control_, *committed_to_, deadline);
}

boost::asio::awaitable<FencedMaster> FenceEvidence::after_fence(const ServerState& before,
                                                                const recovery::FenceReport& fence,
                                                                mysql::Deadline deadline) {
  FencedMaster master{.state = fence.state,
                      .read_at = std::chrono::system_clock::now(),
                      .was_writable = !before.read_only,
                      .had_left_semi_sync = !before.read_only && !before.semi_sync.master_status,
                      .bypass_count = before.semi_sync.bypass_count()};
  std::optional<TransactionSet> completed;
  if (before.read_only || (fence.has_interrupted_commits && !fence.may_have_acknowledged)) {
    completed = co_await find_completed(before, deadline);
  }
  master.completed = completed.value_or(recovery::ended_master(fence.state, master.read_at).transactions);
  co_return master;
}

namespace {

struct FirstFileEnd {
  std::size_t files = 0;
  bool is_commit = false;

  void take(std::string_view bytes) {
    const binlog::Event event{bytes};
    files += event.type() == binlog::Type::format_description ? 1 : 0;
    if (files == 1 && !event.is_artificial()) {
      is_commit = event.type() == binlog::Type::xid || event.type() == binlog::Type::transaction_payload;
    }
  }
};

// The usual place of the last commit is tried first: that takes no time, and on MariaDB no REPLICATION SLAVE. The
// commit is elsewhere with MySQL's encryption or compression, and without checksums.
boost::asio::awaitable<bool> ends_with_commit(mysql::ServerControl& server, BinlogCoordinates end,
                                              mysql::ConnectOptions login, mysql::Deadline deadline) {
  constexpr std::uint64_t xid_event_bytes = binlog::header_bytes + 8 + binlog::checksum_bytes;
  if (end.position <= xid_event_bytes) {
    co_return false;
  }
  const mysql::LogRange usual{{end.file, end.position - xid_event_bytes}, "", 1};
  const auto last = co_await server.read_log_events(usual, deadline);
  if (last && !last->empty() && last->front().type == "Xid" && last->front().end == end.position) {
    co_return true;
  }
  const auto file_end = std::make_shared<FirstFileEnd>();
  const auto read = co_await mysql::stream_binary_logs(std::move(login), end.file, file_end);
  co_return read.has_value() && file_end->files > 1 && file_end->is_commit;
}

}  // namespace

boost::asio::awaitable<std::optional<TransactionSet>> find_crashed_log(mysql::ServerControl& server,
                                                                       const ServerState& state,
                                                                       mysql::ConnectOptions login,
                                                                       mysql::Deadline deadline) {
  constexpr std::size_t most_files = 20;
  const std::string listing = "SHOW BINARY LOGS";
  const auto files = co_await server.select(listing, listing, deadline);
  for (std::size_t back = 1; files && back <= std::min(files->size(), most_files); ++back) {
    const auto file = files->row(files->size() - back);
    const std::string name(file.text("Log_name"));
    const auto before = co_await server.read_logged_before(name, deadline);
    if (before && before->united(state.purged).contains(recovery::logged_by(state))) {
      continue;
    }
    if (!before || back == 1) {
      break;
    }
    const BinlogCoordinates end{name, file.number<std::uint64_t>("File_size").value_or(0)};
    if (co_await ends_with_commit(server, end, login, deadline)) {
      co_return before->united(state.purged);
    }
    break;
  }
  co_return std::nullopt;
}

boost::asio::awaitable<bool> has_started_after_shutdown(mysql::ServerControl& server, mysql::Deadline deadline) {
  constexpr std::uint64_t stop_event_bytes = binlog::header_bytes + binlog::checksum_bytes;
  const std::string listing = "SHOW BINARY LOGS";
  const auto files = co_await server.select(listing, listing, deadline);
  if (!files || files->size() < 2) {
    co_return false;
  }
  const auto file = files->row(files->size() - 2);
  const auto size = file.number<std::uint64_t>("File_size").value_or(stop_event_bytes);
  const mysql::LogRange end{{std::string(file.text("Log_name")), size - stop_event_bytes}, "", 1};
  const auto last = co_await server.read_log_events(end, deadline);
  co_return last && !last->empty() && last->front().type == "Stop";
}

namespace {

mysql::Deadline log_deadline() {
  return std::chrono::steady_clock::now() + std::chrono::seconds(30);
}

// MySQL logs any number of waiting commits, but one for each session, and none that depends on another.
struct MysqlTail {
  TransactionSet shared;
  std::set<std::uint64_t> sessions{};
  std::uint64_t first_sequence_number = 0;
  bool awaits_query = false;
  bool has_completed = false;

  void take(std::string_view bytes) {
    const binlog::Event event{bytes};
    if (has_completed) {
      return;
    }
    if (event.type() == binlog::Type::mysql_gtid) {
      awaits_query = !shared.contains(gtid_of(event));
      if (awaits_query && first_sequence_number == 0) {
        first_sequence_number = logical_clock_of(event).sequence_number;
      } else if (awaits_query) {
        has_completed = logical_clock_of(event).last_committed >= first_sequence_number;
      }
    } else if (event.type() == binlog::Type::query && std::exchange(awaits_query, false)) {
      has_completed = !sessions.insert(session_of(event)).second;
    }
  }
};

// SHOW BINLOG EVENTS shows neither the session nor the logical clock, and needs the same privilege.
boost::asio::awaitable<Result<bool>> read_mysql_tail(mysql::ConnectOptions login, std::string file,
                                                     TransactionSet shared) {
  const auto tail = std::make_shared<MysqlTail>(MysqlTail{std::move(shared)});
  const auto done = co_await mysql::stream_binary_logs(std::move(login), std::move(file), tail);
  co_return done ? Result<bool>(tail->has_completed) : done.error();
}

// While one commit group of MariaDB waits, a second one is logged, and keeps the log locked.
struct MariadbTail {
  TransactionSet shared;
  std::set<std::string> groups{};

  // "BEGIN GTID 0-1-7 cid=52"; a group of one has no commit id.
  void take(const mysql::LogEvent& event) {
    const auto word_after = [&](std::string_view label) {
      const auto at = event.info.rfind(label);
      const auto rest = at == std::string::npos ? "" : event.info.substr(at + label.size());
      return rest.substr(0, rest.find(' '));
    };
    if (event.type != "Gtid") {
      return;
    }
    if (const auto gtid = TransactionSet::parse(Flavour::mariadb, word_after("GTID "));
        gtid && !shared.contains(*gtid)) {
      const auto commit_id = word_after("cid=");
      groups.insert(commit_id.empty() ? event.info : commit_id);
    }
  }
  [[nodiscard]] bool has_completed() const { return groups.size() > 2; }
};

boost::asio::awaitable<Result<bool>> read_mariadb_tail(mysql::ServerControl& server, std::vector<std::string> files,
                                                       TransactionSet shared, std::function<bool()> is_wanted) {
  constexpr unsigned unreadable_log = 1220;
  MariadbTail tail{std::move(shared)};
  for (const auto& file : files) {
    mysql::LogRange range{{file, 4}, "", 4096};
    while (range.events > 0 && !tail.has_completed()) {
      const auto deadline = log_deadline();
      const auto events = co_await server.read_log_events(range, deadline);
      if (!is_wanted()) {
        co_return make_error(Errc::canceled, "the binary logs are no longer needed");
      }
      if (!events && events.error().number == unreadable_log) {
        range.events /= 2;  // a crash may leave half an event, which fails the whole statement
        continue;
      }
      if (!events) {
        co_return events.error();
      }
      for (const auto& event : *events) {
        tail.take(event);
      }
      if (events->size() < range.events || range.events == 1) {
        break;
      }
      range.from.position = events->back().position;  // an event that is read twice counts once
    }
  }
  co_return tail.has_completed();
}

}  // namespace

boost::asio::awaitable<Result<bool>> has_completed_commits(mysql::ConnectOptions login, TransactionSet shared,
                                                           std::function<bool()> is_wanted) {
  const auto executor = co_await boost::asio::this_coro::executor;
  auto deadline = log_deadline();
  const auto server = co_await mysql::ServerControl::connect(executor, login, deadline);
  if (!server) {
    co_return server.error();
  }
  CO_TRY_ASSIGN(auto files, co_await (*server)->read_binary_logs(deadline));
  for (auto first = files.end(); first != files.begin();) {
    const auto file = *--first;
    deadline = log_deadline();
    CO_TRY_ASSIGN(const auto before, co_await (*server)->read_logged_before(file, deadline));
    if (shared.contains(before)) {
      files.erase(files.begin(), first);
      auto reading = (*server)->version().is_mariadb() ? read_mariadb_tail(**server, files, shared, is_wanted)
                                                       : read_mysql_tail(login, file, shared);
      co_return co_await std::move(reading);
    }
  }
  co_return make_error(Errc::unsupported, "they have been purged");
}

}  // namespace topology::supervisor
