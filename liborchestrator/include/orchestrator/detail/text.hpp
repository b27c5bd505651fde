// Reads and writes text as the programs and the API do.
#pragma once

#include <charconv>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/error.hpp"

namespace orchestrator {

[[nodiscard]] std::string_view without_blanks_around(std::string_view text, std::string_view blanks = " \t\r\n\v\f");

// ASCII control characters become blanks, so that the text cannot forge a line or a field.
[[nodiscard]] std::string without_control_characters(std::string text);

// Whether it has only visible ASCII characters. A token must, or it could forge a header.
[[nodiscard]] bool is_one_word(std::string_view text);

// Like std::getline(): empty parts count, except after the last separator. Both return views into the text.
[[nodiscard]] std::vector<std::string_view> split(std::string_view text, char separator);
// The parts between any of the separators, without empty ones.
[[nodiscard]] std::vector<std::string_view> words_of(std::string_view text, std::string_view separators);

// Nothing unless the whole text is a decimal number that fits the type.
template <class Number>
[[nodiscard]] std::optional<Number> parse_number(std::string_view text) {
  Number number{};
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  return code == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

// Reads "90s", "10m", "2h", "3d" or "1w", up to a hundred years. Errors: Errc::parse_error.
[[nodiscard]] topology::Result<std::chrono::seconds> parse_simple_duration(std::string_view text);

// Encodes one path segment or query value: everything but unreserved characters and ':' becomes %XX (RFC 3986).
[[nodiscard]] std::string percent_encode(std::string_view text);
// Encodes a whole path that a user has written. It keeps what a request target may contain, such as '%', '/' and '?'.
[[nodiscard]] std::string percent_encode_target(std::string_view path);

// The number of insertions, deletions, replacements and swaps of neighbors that turn a into b.
[[nodiscard]] std::size_t edit_distance(std::string_view a, std::string_view b);

// The text of a file, without its byte order mark. UTF-16 needs that mark, and becomes UTF-8; other bytes are kept.
// Errors: Errc::parse_error, which quotes nothing of the file.
[[nodiscard]] topology::Result<std::string> decode_text(std::string_view bytes);

}  // namespace orchestrator
