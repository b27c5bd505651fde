// Changes the values in the recorded answers of a database server.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bench {

inline constexpr std::size_t header_size = 4;

// From the header at the start of the text.
[[nodiscard]] std::size_t payload_size(std::string_view packet);

struct Replacements {
  std::map<std::string, std::string> values;               // whole ones
  std::vector<std::pair<std::string, std::string>> parts;  // in all other values
};

// The answer consists of whole packets. No row may reach 16 MB.
[[nodiscard]] std::string with_replaced_values(std::string_view answer, const Replacements& replacements);

}  // namespace bench
