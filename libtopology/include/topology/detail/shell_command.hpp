// Builds the commands that messages offer for pasting.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>

namespace topology {

// Only a literal, so that no value can reach a command without its quotes.
struct CommandPattern {
  consteval CommandPattern(const char* literal) : text(literal) {}  // NOLINT(*-explicit-*)
  std::string_view text;
};

[[nodiscard]] std::string fill_command(CommandPattern pattern, std::span<const std::string_view> values);

// Replaces each "{}" with the next value, as one word for a POSIX shell. After a long option, a value that looks like
// an option is attached with '='. shell_command("rm -- {}", "a b") is "rm -- 'a b'".
template <class... Values>
[[nodiscard]] std::string shell_command(CommandPattern pattern, const Values&... values) {
  return fill_command(pattern, std::array<std::string_view, sizeof...(Values)>{values...});
}

}  // namespace topology
