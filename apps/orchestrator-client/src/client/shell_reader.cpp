// Splits commands and expands words.
#include "client/shell_reader.hpp"

#include <algorithm>

namespace orchestrator::client {
namespace {

constexpr std::string_view word_separators = " \t\r";
constexpr std::string_view separators = "\n;&|()";
constexpr std::string_view ends_of_word = " \t\r\n;&|()<>";

bool is_one_of(std::string_view set, char character) {
  return set.contains(character);
}

std::size_t name_length(std::string_view text) {
  const auto is_part = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  const auto end = std::find_if_not(text.begin(), text.end(), is_part);
  const bool is_number = !text.empty() && text.front() >= '0' && text.front() <= '9';
  return is_number ? 0 : static_cast<std::size_t>(end - text.begin());
}

}  // namespace

std::optional<ShellCommand> ShellReader::next() {
  ShellCommand command;
  command.after = skip_separators();
  if (at_ >= text_.size()) return std::nullopt;
  const auto start = at_;
  line_ += static_cast<std::size_t>(std::count(text_.begin() + counted_, text_.begin() + start, '\n'));
  counted_ = start;
  command.line = line_;
  while (at_ < text_.size() && !is_one_of(separators, text_[at_])) {
    command.words.push_back(read_word());
    skip_blanks();
  }
  if (is_broken_) {
    is_broken_ = false;
    at_ = std::min(text_.find('\n', start), text_.size());
  }
  command.source = text_.substr(start, at_ - start);
  return command;
}

ShellCommand::After ShellReader::skip_separators() {
  auto after = ShellCommand::After::any;
  for (skip_blanks(); at_ < text_.size() && is_one_of(separators, text_[at_]); skip_blanks()) {
    const auto operation = text_.substr(at_, 2);
    if (operation == "&&" || operation == "||") {
      after = operation == "&&" ? ShellCommand::After::success : ShellCommand::After::failure;
      at_ += 2;
      while (at_ < text_.size() && is_one_of(" \t\r\n", text_[at_])) ++at_;  // the command may stand on the next line
    } else {
      after = ShellCommand::After::any;
      ++at_;
    }
  }
  return after;
}

// Also continued lines and comments.
void ShellReader::skip_blanks() {
  for (;;) {
    const auto rest = text_.substr(at_);
    if (!rest.empty() && is_one_of(word_separators, rest.front())) {
      ++at_;
    } else if (rest.starts_with("\\\n")) {
      at_ += 2;
    } else if (rest.starts_with("\\\r\n")) {
      at_ += 3;
    } else if (rest.starts_with('#')) {
      at_ = std::min(text_.find('\n', at_), text_.size());
    } else {
      return;
    }
  }
}

ShellWord ShellReader::read_word() {
  ShellWord word;
  if (is_one_of("<>", text_[at_])) {
    at_ += text_.substr(at_ + 1).starts_with('&') ? 2 : 1;
    return word;
  }
  while (at_ < text_.size() && !is_one_of(ends_of_word, text_[at_])) read_character(word, false);
  return word;
}

// False for a double quote within double quotes, which it leaves there.
bool ShellReader::read_character(ShellWord& word, bool in_quotes) {
  const char character = text_[at_];
  if (character == '"' && in_quotes) return false;
  if (character == '"') {
    read_double_quoted(word);
  } else if (character == '\'' && !in_quotes) {
    read_single_quoted(word);
  } else if (character == '$') {
    read_expansion(word);
  } else if (character == '`') {
    const auto command = take_until('\0', '`');
    put(word, command ? values_.output(*command) : std::nullopt);
  } else if (character == '\\' && at_ + 1 < text_.size()) {
    const char next = text_[at_ + 1];
    // Between double quotes a backslash is special only before a few characters.
    if (in_quotes && !is_one_of("$`\"\\\n", next)) word.text += '\\';
    if (next != '\n') word.text += next;
    at_ += 2;
  } else {
    word.text += character;
    ++at_;
  }
  return true;
}

void ShellReader::read_single_quoted(ShellWord& word) {
  const auto quoted = take_until('\0', '\'');
  put(word, quoted ? std::optional<std::string>(*quoted) : std::nullopt);
}

void ShellReader::read_double_quoted(ShellWord& word) {
  ++at_;
  while (at_ < text_.size() && read_character(word, true)) {
  }
  if (at_ < text_.size()) {
    ++at_;
  } else {
    is_broken_ = true;
    word.is_whole = false;
  }
}

void ShellReader::read_expansion(ShellWord& word) {
  const auto rest = text_.substr(at_ + 1);
  if (rest.starts_with('(')) {
    ++at_;
    const auto command = take_until('(', ')');
    return put(word, command ? values_.output(*command) : std::nullopt);
  }
  if (rest.starts_with('{')) return read_braced(word);
  const auto length = name_length(rest);
  if (length > 0) {
    at_ += 1 + length;
    return put(word, values_.variable(rest.substr(0, length)));
  }
  // $1, $$, $'…' and the like.
  if (!rest.empty() && !is_one_of(ends_of_word, rest.front()) && rest.front() != '"') word.is_whole = false;
  word.text += '$';
  ++at_;
}

void ShellReader::read_braced(ShellWord& word) {
  ++at_;
  const auto inside = take_until('{', '}');
  if (!inside) return put(word, std::nullopt);
  const auto length = name_length(*inside);
  const auto name = inside->substr(0, length);
  auto rest = inside->substr(length);
  auto value = length == 0 ? std::nullopt : values_.variable(name);
  if (rest.starts_with(':')) {
    rest.remove_prefix(1);
    if (value && value->empty()) value.reset();
  }
  const bool has_default = rest.starts_with('-') || rest.starts_with('=');
  if (length == 0 || (!rest.empty() && !has_default)) return put(word, std::nullopt);
  if (value || !has_default) return put(word, value);
  const auto other = ShellReader(rest.substr(1), values_).expand_all();
  put(word, other.is_whole ? std::optional(other.text) : std::nullopt);
  if (other.is_whole && rest.starts_with('=')) values_.assign(name, other.text);
}

// What stands between the character here and the one that closes it, and goes behind that.
std::optional<std::string_view> ShellReader::take_until(char open, char close) {
  std::size_t depth = 1;
  for (auto end = at_ + 1; end < text_.size(); ++end) {
    if (open != '\0' && text_[end] == open) ++depth;
    if (text_[end] != close || --depth > 0) continue;
    const auto inside = text_.substr(at_ + 1, end - at_ - 1);
    at_ = end + 1;
    return inside;
  }
  at_ = text_.size();
  is_broken_ = true;
  return std::nullopt;
}

void ShellReader::put(ShellWord& word, const std::optional<std::string>& value) {
  if (value) {
    word.text += *value;
  } else {
    word.is_whole = false;
  }
}

// The whole text as one word, blanks included.
ShellWord ShellReader::expand_all() {
  ShellWord word;
  while (at_ < text_.size()) read_character(word, false);
  return word;
}

}  // namespace orchestrator::client
