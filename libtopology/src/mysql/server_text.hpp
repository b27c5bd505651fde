// Makes text from servers valid UTF-8.
#pragma once

#include <string>
#include <string_view>

#include "topology/mysql/result_set.hpp"
#include "topology/text.hpp"

namespace topology::mysql {

// Each invalid byte becomes an escape such as \xE9, as in the servers' own messages, so different values stay
// different. Servers send such bytes when they quote binary data or cut a message in the middle of a character.
[[nodiscard]] inline std::string as_utf8(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string repaired;
  while (true) {
    const auto valid = find_invalid_utf8(text).value_or(text.size());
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
