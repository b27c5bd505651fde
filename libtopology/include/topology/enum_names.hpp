// Names the values of a described enumeration: `old_master` is "old-master".
#pragma once

#include <algorithm>
#include <array>
#include <boost/describe/enum.hpp>
#include <boost/describe/enumerators.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace topology {
namespace enum_detail {

template <class Enumerator>
inline constexpr auto dashed_name = [] {
  std::array<char, std::char_traits<char>::length(Enumerator::name) + 1> text{};
  std::replace_copy(Enumerator::name, Enumerator::name + text.size(), text.begin(), '_', '-');
  return text;
}();

template <template <class...> class List, class... Enumerator>
constexpr auto dashed_names(List<Enumerator...>) {
  return std::array{std::string_view(dashed_name<Enumerator>.data())...};
}

}  // namespace enum_detail

// In the order of the enumerators, whose values must count from 0. Renaming an enumerator changes the API.
template <class Enum>
inline constexpr auto enum_names = enum_detail::dashed_names(boost::describe::describe_enumerators<Enum>());

// "" for a value that has no enumerator.
template <class Enum>
[[nodiscard]] constexpr std::string_view enum_name(Enum value) noexcept {
  const auto index = static_cast<std::size_t>(value);
  return index < enum_names<Enum>.size() ? enum_names<Enum>[index] : "";
}

template <class Enum>
[[nodiscard]] constexpr std::optional<Enum> parse_enum(std::string_view name) noexcept {
  const auto& names = enum_names<Enum>;
  const auto found = std::find(names.begin(), names.end(), name);
  return found == names.end() ? std::nullopt : std::optional(static_cast<Enum>(found - names.begin()));
}

}  // namespace topology
