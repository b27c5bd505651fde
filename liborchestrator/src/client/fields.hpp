// Reads the members of an answer. One that earlier releases lack gives a default.
#pragma once

#include <algorithm>
#include <boost/json/value.hpp>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"

namespace orchestrator::client {

// Null if there is none.
inline const boost::json::value& field(const boost::json::value& from, std::string_view name) {
  static const boost::json::value none;
  const auto* const found = from.is_object() ? from.get_object().if_contains(name) : nullptr;
  return found == nullptr ? none : *found;
}

inline std::string text_at(const boost::json::value& from, std::string_view name) {
  const auto* const text = field(from, name).if_string();
  return text == nullptr ? std::string() : std::string(*text);
}

inline bool flag_at(const boost::json::value& from, std::string_view name) {
  return field(from, name) == true;
}

// In UTC, with a blank or a T between date and time.
inline std::optional<std::chrono::sys_seconds> time_at(const boost::json::value& from, std::string_view name) {
  auto text = text_at(from, name);
  std::ranges::replace(text, 'T', ' ');
  std::tm parts{};
  if (::strptime(text.c_str(), "%Y-%m-%d %H:%M:%S", &parts) == nullptr) return std::nullopt;
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

template <class Number = std::uint64_t>
std::optional<Number> number_at(const boost::json::value& from, std::string_view name) {
  return field(from, name).is_number() ? std::optional(from.at(name).to_number<Number>()) : std::nullopt;
}

template <class Convert>
auto list_at(const boost::json::value& from, std::string_view name, Convert convert) {
  std::vector<decltype(convert(from))> list;
  if (const auto* const elements = field(from, name).if_array()) {
    for (const auto& element : *elements) list.push_back(convert(element));
  }
  return list;
}

inline std::vector<std::string> texts_at(const boost::json::value& from, std::string_view name) {
  return list_at(from, name, [](const boost::json::value& text) { return std::string(text.as_string()); });
}

inline topology::InstanceKey key_from(const boost::json::value& key) {
  return {text_at(key, "Hostname"), key.at("Port").to_number<std::uint16_t>()};
}

inline std::optional<topology::InstanceKey> key_at(const boost::json::value& from, std::string_view name) {
  if (text_at(field(from, name), "Hostname").empty()) return std::nullopt;
  return key_from(from.at(name));
}

}  // namespace orchestrator::client
