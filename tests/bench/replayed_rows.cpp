// A row of the text protocol is a list of length-encoded strings: MariaDB Knowledge Base, "Resultset Row".
#include "replayed_rows.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <optional>

namespace bench {

namespace {

constexpr unsigned char null_mark = 0xFB;
constexpr unsigned char two_bytes_mark = 0xFC;
constexpr unsigned char three_bytes_mark = 0xFD;

std::size_t read_number(std::string_view bytes) {
  std::size_t number = 0;
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    number |= std::size_t{static_cast<unsigned char>(bytes[at])} << (8 * at);
  }
  return number;
}

std::string three_bytes(std::size_t number) {
  return {static_cast<char>(number), static_cast<char>(number >> 8U), static_cast<char>(number >> 16U)};
}

std::string replaced(std::string value, const Replacements& replacements) {
  if (const auto whole = replacements.values.find(value); whole != replacements.values.end()) return whole->second;
  for (const auto& [part, replacement] : replacements.parts) boost::replace_all(value, part, replacement);
  return value;
}

// Nothing if the payload is no row. Other packets that look like one have no value to replace, and keep their bytes.
std::optional<std::string> replaced_row(std::string_view payload, const Replacements& replacements) {
  std::string row;
  while (!payload.empty()) {
    const auto mark = static_cast<unsigned char>(payload.front());
    const std::size_t prefix = mark == two_bytes_mark ? 3 : mark == three_bytes_mark ? 4 : 1;
    const auto size = prefix > 1 ? read_number(payload.substr(1, prefix - 1)) : mark == null_mark ? 0 : mark;
    if (mark > three_bytes_mark || prefix + size > payload.size()) return std::nullopt;
    const auto value = payload.substr(prefix, size);
    if (const auto other = replaced(std::string(value), replacements); other == value) {
      row += payload.substr(0, prefix + size);
    } else {
      row += static_cast<char>(three_bytes_mark) + three_bytes(other.size()) + other;
    }
    payload.remove_prefix(prefix + size);
  }
  return row;
}

}  // namespace

std::size_t payload_size(std::string_view packet) {
  return read_number(packet.substr(0, 3));
}

std::string with_replaced_values(std::string_view answer, const Replacements& replacements) {
  std::string result;
  while (!answer.empty()) {
    const auto payload = answer.substr(header_size, payload_size(answer));
    const auto row = replaced_row(payload, replacements).value_or(std::string(payload));
    result += three_bytes(row.size()) + answer[3] + row;
    answer.remove_prefix(header_size + payload.size());
  }
  return result;
}

}  // namespace bench
