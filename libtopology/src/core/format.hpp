// Puts values into a text, for messages; the library does not depend on fmt.
#pragma once

#include <concepts>
#include <string>
#include <string_view>

namespace topology {

template <class Value>
[[nodiscard]] std::string as_text(const Value& value) {
  if constexpr (std::convertible_to<const Value&, std::string_view>) {
    return std::string(std::string_view(value));
  } else if constexpr (std::integral<Value>) {
    return std::to_string(value);
  } else {
    return value.to_string();
  }
}

// Replaces each "{}" by the next value; values beyond them are left out.
// An object, because argument-dependent lookup would otherwise also find std::format.
inline constexpr auto format = [](std::string_view pattern, const auto&... values) -> std::string {
  std::string text;
  [[maybe_unused]] const auto add = [&](const std::string& value) {
    const auto at = pattern.find("{}");
    if (at != std::string_view::npos) {
      text.append(pattern.substr(0, at)).append(value);
      pattern.remove_prefix(at + 2);
    }
  };
  (add(as_text(values)), ...);
  return text.append(pattern);
};

template <class Range>
[[nodiscard]] std::string join(const Range& values, std::string_view separator) {
  std::string text;
  std::string_view before;
  for (const auto& value : values) {
    text.append(before).append(as_text(value));
    before = separator;
  }
  return text;
}

}  // namespace topology
