// Scans valid JSON for the names and offsets of object members.
#include "configuration/json_places.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "net/json.hpp"

namespace orchestrator {
namespace {

// Offset after the closing quote of the string that starts at offset.
std::size_t end_of_string(std::string_view text, std::size_t offset) {
  for (std::size_t i = offset + 1; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      return i + 1;
    }
  }
  return text.size();
}

std::string decode(std::string_view token) {
  const auto value = net::parse_json_or_null(token);
  return value.is_string() ? std::string(std::string_view(value.get_string())) : std::string(token);
}

}  // namespace

Place place_of(std::string_view text, std::size_t offset) {
  const auto before = text.substr(0, offset);
  const auto line_start = before.rfind('\n') + 1;  // npos + 1 is 0
  return {static_cast<std::size_t>(std::count(before.begin(), before.end(), '\n')) + 1, before.size() - line_start + 1};
}

std::vector<MemberPlace> find_members(std::string_view text) {
  std::vector<MemberPlace> members;
  if (!text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size())).starts_with('{')) return members;
  std::size_t depth = 0;
  bool name_next = false;
  std::size_t value_start = 0;
  const auto end_value = [&](std::size_t at) {
    if (depth != 1) return;
    if (value_start != 0 && !members.empty()) members.back().value = text.substr(value_start, at - value_start);
    value_start = 0;
  };
  for (std::size_t i = 0; i < text.size(); ++i) {
    switch (text[i]) {
      case '{':
      case '[':
        ++depth;
        name_next = depth == 1;
        break;
      case '}':
      case ']':
        end_value(i);
        if (depth > 0) --depth;
        break;
      case ',':
        end_value(i);
        name_next = depth == 1;
        break;
      case ':':
        if (depth == 1) value_start = i + 1;
        break;
      case '"': {
        const auto end = end_of_string(text, i);
        if (depth == 1 && name_next) {
          name_next = false;
          members.push_back({decode(text.substr(i, end - i)), i, {}});
        }
        i = end - 1;
        break;
      }
      default:
        break;
    }
  }
  return members;
}

}  // namespace orchestrator
