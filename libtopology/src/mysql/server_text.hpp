// Makes text from servers valid UTF-8.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "topology/mysql/result_set.hpp"

namespace topology::mysql {

// The length of the longest prefix that is well-formed UTF-8. Source: RFC 3629, section 4.
[[nodiscard]] constexpr std::size_t valid_utf8_length(std::string_view text) noexcept {
  const auto byte = [text](std::size_t at) { return at < text.size() ? static_cast<unsigned char>(text[at]) : 0; };
  std::size_t at = 0;
  while (at < text.size()) {
    const int first = byte(at);
    if (first < 0x80) {
      ++at;
      continue;
    }
    const std::size_t length = 2 + (first >= 0xe0 ? 1 : 0) + (first >= 0xf0 ? 1 : 0);
    const int lowest = 0x80 + (first == 0xe0 ? 0x20 : 0) + (first == 0xf0 ? 0x10 : 0);
    const int highest = 0xbf - (first == 0xed ? 0x20 : 0) - (first == 0xf4 ? 0x30 : 0);
    bool is_valid = first >= 0xc2 && first <= 0xf4 && byte(at + 1) >= lowest && byte(at + 1) <= highest;
    for (std::size_t next = 2; next < length; ++next) {
      is_valid = is_valid && byte(at + next) >= 0x80 && byte(at + next) <= 0xbf;
    }
    if (!is_valid) {
      break;
    }
    at += length;
  }
  return at;
}

[[nodiscard]] constexpr bool is_valid_utf8(std::string_view text) noexcept {
  return valid_utf8_length(text) == text.size();
}

// Each invalid byte becomes an escape such as \xE9, as in the servers' own messages, so different values stay
// different. Servers send such bytes when they quote binary data or cut a message in the middle of a character.
[[nodiscard]] inline std::string as_utf8(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string repaired;
  while (true) {
    const auto valid = valid_utf8_length(text);
    repaired.append(text.substr(0, valid));
    if (valid == text.size()) {
      return repaired;
    }
    const auto byte = static_cast<unsigned char>(text[valid]);
    repaired += {'\\', 'x', digits[byte >> 4U], digits[byte & 0xfU]};
    text.remove_prefix(valid + 1);
  }
}

// The same for every cell.
[[nodiscard]] ResultSet as_utf8(ResultSet rows);

}  // namespace topology::mysql
