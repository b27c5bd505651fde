// Each start begins a new file. A rotation ends the old one with a Rotate event, and a shutdown, which may release
// waiting commits to their clients, with a Stop event (tried on MariaDB 10.11 and MySQL 8.4).
#include "supervisor/crash_evidence.hpp"

#include "binlog/event.hpp"
#include "mysql/log_reader.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {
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
    const bool has_crashed = co_await ends_with_commit(server, end, login, deadline);
    if (has_crashed) {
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

}  // namespace topology::supervisor
