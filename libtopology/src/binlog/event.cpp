// Decodes the events that hold no rows. The layouts are checked against real servers by rewind_test.cpp.
#include "binlog/event.hpp"

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <boost/crc.hpp>

#include "core/message_text.hpp"

namespace topology::binlog {
namespace {

std::string checksum_of(std::string_view bytes) {
  boost::crc_32_type crc;
  crc.process_bytes(bytes.data(), bytes.size());
  return little_endian(crc.checksum(), checksum_bytes);
}

std::uint64_t stated_length(std::string_view event) noexcept {
  return number_at(event, 9, 4);
}

}  // namespace

std::string_view Event::body() const noexcept {
  const auto frame = header_bytes + (has_checksum ? checksum_bytes : 0);
  return bytes.size() < frame ? std::string_view() : bytes.substr(header_bytes, bytes.size() - frame);
}

bool Event::is_intact() const {
  return bytes.size() >= header_bytes && stated_length(bytes) == bytes.size() &&
         (!has_checksum || bytes.ends_with(checksum_of(bytes.substr(0, bytes.size() - checksum_bytes))));
}

bool Event::is_artificial() const noexcept {
  const auto timestamp = number_at(bytes, 0, 4);
  return (type() == Type::rotate && timestamp == 0) || type() == Type::heartbeat || type() == Type::heartbeat_v2;
}

bool Event::begins_transaction() const noexcept {
  const auto kind = type();
  return kind == Type::mysql_gtid || kind == Type::mariadb_gtid || kind == Type::tagged_gtid ||
         kind == Type::anonymous_gtid;
}

bool Event::closes_file() const noexcept {
  return type() == Type::stop || (type() == Type::rotate && !is_artificial());
}

std::string_view take_event(std::string_view& events) noexcept {
  const auto length = stated_length(events);
  const auto event = length < header_bytes ? events : events.substr(0, length);
  events.remove_prefix(event.size());
  return event;
}

// It ends with the algorithm and the room for a checksum, even if there is none.
bool announces_checksums(const Event& description) noexcept {
  return Event{description.bytes, true}.body().ends_with('\1');
}

std::string make_event(const Event& description, Type type, std::string_view body) {
  const bool has_checksum = announces_checksums(description);
  auto event = little_endian(number_at(description.bytes, 0, 4), 4);
  event += static_cast<char>(type);
  event += little_endian(description.server_id(), 4);
  event += little_endian(header_bytes + body.size() + (has_checksum ? checksum_bytes : 0), 4);
  event.resize(header_bytes);  // no position, no flags
  event += body;
  event += has_checksum ? checksum_of(event) : "";
  return event;
}

TransactionSet gtid_of(const Event& event) {
  if (event.type() == Type::mariadb_gtid) {
    MariadbGtidPosition position;
    position.add(mariadb_gtid_of(event));
    return TransactionSet(std::move(position));
  }
  if (event.type() != Type::mysql_gtid) {
    return {};
  }
  Cursor body(event.body());
  body.take(1);  // flags
  const auto uuid = boost::algorithm::hex(std::string(body.take(16)));
  auto gtid = TransactionSet::parse(Flavour::mysql, format("{}:{}", uuid, body.number(8)));
  return gtid ? std::move(*gtid) : TransactionSet();
}

MariadbGtid mariadb_gtid_of(const Event& event) noexcept {
  return {.domain = static_cast<std::uint32_t>(number_at(event.body(), 8, 4)),
          .server_id = event.server_id(),
          .sequence = number_at(event.body(), 0, 8)};
}

std::vector<MariadbGtid> listed_gtids(const Event& event) {
  constexpr std::uint64_t without_flags = 0x0FFF'FFFF;
  constexpr std::size_t gtid_bytes = 16;
  Cursor body(event.body());
  const auto count = body.number(4) & without_flags;
  std::vector<MariadbGtid> gtids(std::min<std::size_t>(count, body.rest().size() / gtid_bytes));
  for (auto& gtid : gtids) {
    gtid.domain = static_cast<std::uint32_t>(body.number(4));
    gtid.server_id = static_cast<std::uint32_t>(body.number(4));
    gtid.sequence = body.number(8);
  }
  return gtids;
}

LogicalClock logical_clock_of(const Event& mysql_gtid) noexcept {
  return {number_at(mysql_gtid.body(), 26, 8), number_at(mysql_gtid.body(), 34, 8)};
}

std::uint64_t session_of(const Event& query) noexcept {
  return number_at(query.body(), 0, 4);
}

std::string_view statement_of(const Event& query) noexcept {
  Cursor body(query.body());
  body.take(8);  // session and duration
  const auto schema_length = body.number(1);
  body.take(2);               // error number
  body.take(body.number(2));  // status variables
  body.take(schema_length + 1);
  return body.rest();
}

// The data follows a list of fields, each with a type, a length and a value.
std::optional<std::string> expand_payload(const Event& event, const Decompress& decompress) {
  constexpr std::uint64_t uncompressed_size = 3;
  Cursor body(event.body());
  std::uint64_t size = 0;
  while (const auto field = body.packed_number()) {
    Cursor value(body.take(body.packed_number()));
    size = field == uncompressed_size ? value.packed_number() : size;
  }
  return decompress(LogCompression::zstd, body.rest(), size);
}

}  // namespace topology::binlog
