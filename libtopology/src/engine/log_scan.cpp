// With SHOW BINLOG EVENTS and SHOW RELAYLOG EVENTS, in chunks.
#include "engine/log_scan.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace topology::recovery {

namespace {

using mysql::LogEvent;

constexpr std::uint64_t first_event_position = 4;

// Follows the events of a relay log until one of them completes something that the applier could commit.
class TransactionBoundary {
 public:
  bool is_reached_by(const LogEvent& event) {
    static constexpr auto framing =
        std::to_array<std::string_view>({"Format_desc", "Rotate", "Stop", "Previous_gtids", "Gtid_list",
                                         "Binlog_checkpoint", "Anonymous_Gtid", "Gtid", "Start_encryption"});
    const std::string_view text = event.info;
    const bool is_statement = event.type.starts_with("Query");
    // MariaDB has no BEGIN statement, and says so in the text of the Gtid event.
    if ((is_statement || event.type == "Gtid") && (text.starts_with("BEGIN") || text.starts_with("XA START"))) {
      return std::exchange(is_in_transaction_, true);
    }
    if (!is_in_transaction_) {
      return std::ranges::count(framing, event.type) == 0;
    }
    return event.type == "Xid" || event.type == "XA_prepare" ||
           (is_statement && (text.starts_with("COMMIT") || text == "ROLLBACK" || text.starts_with("XA COMMIT")));
  }

 private:
  bool is_in_transaction_ = false;
};

}  // namespace

boost::asio::awaitable<Result<void>> scan_log(mysql::ServerControl& server, mysql::LogRange range,
                                              const PseudoGtid& settings,
                                              const std::function<bool(const LogEvent&)>& visit) {
  range.from.position = std::max(range.from.position, first_event_position);
  range.events = std::max<std::size_t>(settings.chunk_events, 2);
  for (;;) {
    const auto deadline = std::chrono::steady_clock::now() + settings.read_timeout;
    const auto events = co_await server.read_log_events(range, deadline);
    if (!events) {
      co_return events.error();
    }
    // The events of a compressed transaction share its position, and can be read only from its start.
    const bool is_last = events->size() < range.events;
    auto whole = is_last ? events->size() : events->size() - 1;
    while (!is_last && whole > 0 &&
           ((*events)[whole].end == (*events)[whole - 1].end ||
            (*events)[whole].position == (*events)[whole - 1].position)) {
      --whole;
    }
    const auto end = events->begin() + static_cast<std::ptrdiff_t>(whole);
    if (!std::all_of(events->begin(), end, std::cref(visit)) || is_last) {
      co_return Result<void>();
    }
    range.from.position = end->position;
    range.events *= whole == 0 ? 2 : 1;
  }
}

boost::asio::awaitable<bool> has_only_partial_transaction(mysql::ServerControl& replica, ReplicationChannel channel,
                                                          std::uint32_t own_server_id, const PseudoGtid& settings) {
  if (is_started(channel.io_thread) || channel.exec_coordinates == channel.read_coordinates) {
    co_return false;
  }
  TransactionBoundary boundary;
  bool is_whole = false;
  std::uint64_t end = 0;  // in the source's binary log
  auto next = channel.relay_coordinates;
  const std::function<bool(const LogEvent&)> visit = [&](const LogEvent& event) {
    if (event.type == "Rotate" && event.server_id == own_server_id) {
      next = {event.info.substr(0, event.info.find(';')), 0, LogType::relay};
    } else if (event.server_id != own_server_id) {
      end = event.end;
    }
    is_whole = boundary.is_reached_by(event);
    return !is_whole;
  };
  while (!next.file.empty() && !is_whole) {
    const mysql::LogRange range{std::exchange(next, {}), channel.name};
    const auto read = co_await scan_log(replica, range, settings, visit);
    if (!read) {
      co_return false;
    }
  }
  // The header of an event has 32 bits for its position.
  co_return !is_whole && end == static_cast<std::uint32_t>(channel.read_coordinates.position);
}

}  // namespace topology::recovery
