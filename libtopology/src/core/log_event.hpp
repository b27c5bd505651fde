// Reads the fields of a raw binary log event.
#pragma once

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <cstdint>
#include <string_view>

#include "core/format.hpp"
#include "topology/server_state.hpp"

namespace topology::log_event {

enum Type : std::uint8_t {
  query = 2,
  stop = 3,
  rotate = 4,
  format_description = 15,
  heartbeat = 27,
  mysql_gtid = 33,
  anonymous_gtid = 34,
  tagged_gtid = 42,
  mariadb_gtid = 162
};
inline constexpr std::size_t header_bytes = 19;

// Little-endian; bytes beyond the event count as zero.
[[nodiscard]] inline std::uint64_t number(std::string_view event, std::size_t offset, std::size_t bytes) {
  std::uint64_t value = 0;
  for (auto at = std::min(offset + bytes, event.size()); at > offset; --at) {
    value = value << 8U | static_cast<unsigned char>(event[at - 1]);
  }
  return value;
}

// Of a mysql_gtid event: a byte of flags, the UUID and the number.
[[nodiscard]] inline Result<TransactionSet> mysql_gtid_of(std::string_view event) {
  const auto uuid = boost::algorithm::hex(std::string(event.substr(std::min(header_bytes + 1, event.size()), 16)));
  return TransactionSet::parse(Flavour::mysql, format("{}:{}", uuid, number(event, header_bytes + 17, 8)));
}

}  // namespace topology::log_event
