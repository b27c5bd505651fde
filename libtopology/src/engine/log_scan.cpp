// With SHOW BINLOG EVENTS and SHOW RELAYLOG EVENTS, in chunks.
#include "engine/log_scan.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <format>
#include <ranges>
#include <string_view>
#include <utility>

#include "mysql/server_error.hpp"
#include "net/try.hpp"

namespace topology::recovery {

namespace {

using mysql::LogEvent;

constexpr std::uint64_t first_event_position = 4;
constexpr std::size_t usual_bytes = 8UZ << 20U;  // of an answer

// "relay.000008" after "relay.000007".
std::string file_after(const std::string& file) {
  const auto suffix = file.rfind('.') + 1;
  std::uint64_t number = 0;
  std::from_chars(file.data() + suffix, file.data() + file.size(), number);
  return std::format("{}{:06}", file.substr(0, suffix), number + 1);
}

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
  const auto most_events = std::max<std::size_t>(settings.chunk_events, 2);
  range.events = most_events;
  std::size_t least_events = 2;                       // with which the next transaction may end
  std::unique_ptr<mysql::ServerControl> replacement;  // an answer that is too large ends its session
  for (auto* session = &server;;) {
    const auto deadline = std::chrono::steady_clock::now() + settings.read_timeout;
    if (!session->is_alive()) {
      CO_TRY_ASSIGN(auto connected, co_await server.connect_again(deadline));
      replacement = std::move(connected);
      session = replacement.get();
    }
    const auto events = co_await session->read_log_events(range, deadline);
    if (!events && events.error().number == mysql::server_errno::client_answer_too_large &&
        range.events > least_events) {
      range.events = std::max(range.events / 16, least_events);
      continue;
    }
    if (!events) {
      co_return events.error();
    }
    // The events of a compressed transaction share its position, and can be read only from its start.
    const bool is_last = events->size() < range.events;
    auto whole = is_last ? events->size() : events->size() - 1;
    while (!is_last && whole > 0 &&
           (((*events)[whole].end != 0 && (*events)[whole].end == (*events)[whole - 1].end) ||
            (*events)[whole].position == (*events)[whole - 1].position)) {
      --whole;
    }
    const auto end = events->begin() + static_cast<std::ptrdiff_t>(whole);
    if (!std::all_of(events->begin(), end, std::cref(visit)) || is_last) {
      co_return Result<void>();
    }
    range.from.position = end->position;
    least_events = whole == 0 ? 2 * range.events : 2;
    const auto bytes = std::ranges::fold_left(
        *events | std::views::transform([](const auto& each) { return each.info.size(); }), 0UZ, std::plus());
    range.events =
        std::max(least_events, std::min({most_events, 2 * range.events, range.events * usual_bytes / (bytes + 1)}));
  }
}

boost::asio::awaitable<bool> has_only_partial_transaction(mysql::ServerControl& replica, ReplicationChannel channel,
                                                          std::uint32_t own_server_id, const PseudoGtid& settings) {
  if (is_started(channel.io_thread) || channel.exec_coordinates == channel.read_coordinates) {
    co_return false;
  }
  TransactionBoundary boundary;
  bool is_whole = false;
  std::optional<std::uint64_t> end;  // in the source's binary log
  std::string file;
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
    file = range.from.file;
    if (!co_await scan_log(replica, range, settings, visit)) {
      co_return false;
    }
  }
  // MariaDB 11.4 logs no position within a transaction (MariaDB Knowledge Base, "binlog_legacy_event_pos"). Then the
  // relay log must end here; after a crash, it continues in a file that no Rotate event names.
  if (!is_whole && end == 0U) {
    const mysql::LogRange range{{file_after(file), first_event_position, LogType::relay}, channel.name, 1};
    const auto more = co_await replica.read_log_events(range, std::chrono::steady_clock::now() + settings.read_timeout);
    co_return more ? more->empty() : replica.is_alive() && more.error().code == Errc::query_failed;
  }
  // The header of an event has 32 bits for its position.
  co_return !is_whole && end == static_cast<std::uint32_t>(channel.read_coordinates.position);
}

}  // namespace topology::recovery
