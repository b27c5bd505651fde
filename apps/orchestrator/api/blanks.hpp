// Trims what people type.
#pragma once

#include <string_view>

namespace orchestrator::api {

[[nodiscard]] constexpr std::string_view without_blanks_around(std::string_view text) noexcept {
  constexpr std::string_view blanks = " \t\r\n\v\f";
  const auto first = text.find_first_not_of(blanks);
  return first == std::string_view::npos ? "" : text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

}  // namespace orchestrator::api
