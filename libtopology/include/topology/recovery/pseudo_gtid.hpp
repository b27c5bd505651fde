// Finds a replica's position in another server's binary log by the markers that both have logged.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/binlog_coordinates.hpp"
#include "topology/error.hpp"

namespace topology::mysql {
class ServerControl;
}

namespace topology::recovery {

struct PseudoGtid {
  // Whether the text of an event is a marker; empty when there are none. Must not block or throw.
  std::function<bool(std::string_view)> is_marker{};
  std::size_t chunk_events = 10'000;               // BinlogEventsChunkSize
  std::vector<std::string> skipped_texts{};        // SkipBinlogEventsContaining
  std::chrono::milliseconds read_timeout{10'000};  // for one chunk
};

// The end of what a server has applied.
struct LogEnd {
  BinlogCoordinates coordinates;  // in its binary log, or in the relay log of the channel
  std::string channel{};
  std::uint32_t own_server_id = 0;  // of a replica: what it wrote itself is not expected elsewhere
};

struct Marker {
  BinlogCoordinates coordinates;
  std::string text;
  std::vector<std::size_t> following;  // digests of the events between it and the end
  std::uint32_t own_server_id = 0;     // see LogEnd
};

// The sessions and settings outlive the calls.

// The last event before the end for which is_marker holds. Errors: also Errc::unsupported when there is none.
[[nodiscard]] boost::asio::awaitable<Result<Marker>> find_last_marker(mysql::ServerControl& server, LogEnd end,
                                                                      const PseudoGtid& settings);

// Where the target's binary log continues after the marker and the same events. Errors: Errc::timeout when it does not
// have all of them yet, Errc::unsupported with the position when its events differ.
[[nodiscard]] boost::asio::awaitable<Result<BinlogCoordinates>> match_marker(mysql::ServerControl& target,
                                                                             const Marker& marker,
                                                                             const PseudoGtid& settings);

// What AutoPseudoGTID logs. `random` makes it unique.
[[nodiscard]] std::string marker_name(std::chrono::system_clock::time_point now, std::uint32_t server_id,
                                      std::uint64_t random);
[[nodiscard]] bool is_own_marker(std::string_view text) noexcept;

}  // namespace topology::recovery
