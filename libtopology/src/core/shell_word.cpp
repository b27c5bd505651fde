// Single quotes keep everything but themselves.
#include "topology/detail/shell_command.hpp"
#include "topology/text.hpp"

namespace topology {

std::string shell_word(std::string_view text) {
  constexpr std::string_view harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@%+=:,./_-";
  if (!text.empty() && text.find_first_not_of(harmless) == std::string_view::npos) {
    return std::string(text);
  }
  std::string word = "'";
  for (const char letter : text) {
    word += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
  }
  return word + "'";
}

std::string fill_command(CommandPattern pattern, std::span<const std::string_view> values) {
  std::string command;
  for (const auto value : values) {
    const auto at = pattern.text.find("{}");
    const auto before = pattern.text.substr(0, at);
    command += before;
    const auto option = before.rfind("--");
    const bool follows_long_option =
        option != std::string_view::npos && option + 3 < before.size() && before.find(' ', option) == before.size() - 1;
    if (follows_long_option && value.starts_with('-')) {
      command.back() = '=';
    }
    command += shell_word(value);
    pattern.text = pattern.text.substr(before.size() + 2);
  }
  return command.append(pattern.text);
}

}  // namespace topology
