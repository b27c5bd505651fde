// Builds the text of messages.
#pragma once

#include <format>
#include <string>
#include <string_view>
#include <utility>

#include "topology/error.hpp"

namespace topology {

using std::format;

template <class Range>
[[nodiscard]] std::string join(const Range& values, std::string_view separator) {
  std::string text;
  for (std::string_view before; const auto& value : values) {
    text += format("{}{}", std::exchange(before, separator), value);
  }
  return text;
}

}  // namespace topology
