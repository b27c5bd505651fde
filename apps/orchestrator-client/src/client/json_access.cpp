// The checks behind each access.
#include "client/json_access.hpp"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "client/instance_argument.hpp"

namespace orchestrator::client {

namespace json = boost::json;

void stop_at_shape(const std::string& what) {
  throw Stop{Failure{"unexpected answer: " + what}};
}

const json::array& list_of(const json::value& value) {
  static const json::array empty;
  if (value.is_null()) return empty;
  if (const json::array* list = value.if_array()) return *list;
  stop_at_shape("a list was expected");
}

const json::value& member(const json::value& value, std::string_view name) {
  const json::object* object = value.if_object();
  const json::value* found = object == nullptr ? nullptr : object->if_contains(name);
  if (found == nullptr) stop_at_shape("no '" + std::string(name) + "' in it");
  return *found;
}

const json::value& member_or_null(const json::value& value, std::string_view name) {
  static const json::value none;
  const json::value* found = value.is_object() ? value.get_object().if_contains(name) : nullptr;
  return found == nullptr ? none : *found;
}

std::string escaped(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  const auto byte_at = [&](std::size_t at) { return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U; };
  // U+0080 to U+009F in UTF-8; some terminals obey them.
  const auto is_c1 = [&](std::size_t at) { return byte_at(at) == 0xC2 && (byte_at(at + 1) & 0xE0U) == 0x80; };
  std::string shown;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const unsigned byte = byte_at(at);
    if (const auto named = std::string_view("\n\t\r").find(text[at]); named != std::string_view::npos) {
      shown += {'\\', "ntr"[named]};
    } else if (byte < 0x20 || byte == 0x7F || is_c1(at) || (at > 0 && is_c1(at - 1))) {
      shown += {'\\', 'x', digits[byte >> 4U], digits[byte & 0x0FU]};
    } else {
      shown += text[at];
    }
  }
  return shown;
}

std::string escaped_block(std::string_view text) {
  std::string_view rest = text;
  std::string block;
  for (auto end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    block += escaped(rest.substr(0, end)) + "\n";
    rest.remove_prefix(end + 1);
  }
  return block + escaped(rest);
}

std::string text_of(const json::value& value) {
  return escaped(raw_text_of(value));
}

std::string raw_text_of(const json::value& value) {
  if (const json::string* text = value.if_string()) return std::string(*text);
  return json::serialize(value);
}

std::string text_member(const json::value& value, std::string_view name) {
  return text_of(member(value, name));
}

std::string text_if_any(const boost::json::value& value, std::string_view name) {
  const auto* const text = member_or_null(value, name).if_string();
  return text == nullptr ? std::string() : std::string(*text);
}

std::optional<topology::InstanceKey> key_if_any(const boost::json::value& value, std::string_view name) {
  const auto& key = member_or_null(value, name);
  const auto hostname = text_if_any(key, "Hostname");
  if (hostname.empty()) return std::nullopt;
  boost::system::error_code error;
  const auto port = member(key, "Port").to_number<std::uint16_t>(error);
  if (error) stop_at_shape("a port was expected");
  return topology::InstanceKey{hostname, port};
}

std::string lines_or_stop(std::string lines, bool is_success) {
  if (!is_success) throw Stop{Failure{.message = {}, .output = std::move(lines), .speaker = Speaker::server}};
  return lines;
}

std::string key_text(const topology::InstanceKey& key) {
  return display_key(escaped(key.hostname), std::to_string(key.port));
}

std::string key_text(const json::value& key) {
  return display_key(text_member(key, "Hostname"), text_member(key, "Port"));
}

}  // namespace orchestrator::client
