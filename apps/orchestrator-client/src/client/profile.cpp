// Finds the assignments in a shell script.
#include "client/profile.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string>

#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

constexpr std::string_view prefix = "ORCHESTRATOR_";
constexpr std::string_view name_characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

constexpr std::array<std::string_view, 7> keywords{"then", "else", "do", "{", "}", "!", "time"};
constexpr std::array<std::string_view, 5> declarations{"export", "readonly", "declare", "typeset", "local"};
// They may name a variable, and leave it as it is.
constexpr std::array<std::string_view, 12> harmless{"if", "elif", "while", "until",  "case",  "[",
                                                    "[[", "test", "echo",  "printf", "alias", ":"};

template <std::size_t size>
bool is_one_of(const std::array<std::string_view, size>& set, std::string_view text) {
  return std::find(set.begin(), set.end(), text) != set.end();
}

// The name before the equals sign; empty when the word is no assignment.
std::string_view assigned_name(std::string_view word) {
  const auto name = word.substr(0, std::min(word.find('='), word.size()));
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
  const bool is_name = !name.empty() && is_letter(name.front()) && std::all_of(name.begin(), name.end(), [&](char c) {
    return is_letter(c) || (c >= '0' && c <= '9');
  });
  return is_name && name.size() < word.size() ? name : std::string_view();
}

bool is_ours(std::string_view name) {
  return name.starts_with(prefix) && name.find_first_not_of(name_characters) == std::string_view::npos;
}

class Script {
 public:
  explicit Script(const ShellValues& outside) : values_(outside) {
    // What the script has set before comes first.
    values_.variable = [this, &outside](std::string_view name) {
      const auto known = all_.find(name);
      return known == all_.end() ? outside.variable(name) : std::optional(known->second);
    };
    values_.assign = [this](std::string_view name, const std::string& value) { set(std::string(name), value); };
  }

  Profile read(std::string_view text) {
    ShellReader reader(text, values_);
    while (const auto command = reader.next()) take(*command);
    return std::move(profile_);
  }

 private:
  void take(const ShellCommand& command) {
    std::span<const ShellWord> words(command.words);
    while (!words.empty() && is_one_of(keywords, words.front().text)) words = words.subspan(1);
    const auto is_assignment = [](const ShellWord& word) { return !assigned_name(word.text).empty(); };
    const auto program = std::find_if_not(words.begin(), words.end(), is_assignment);
    const bool assigns = program == words.end() || is_one_of(declarations, program->text);
    if (command.after == ShellCommand::After::any) {
      condition_.clear();
      is_certain_ = true;
    }
    if (assigns) {
      for (const ShellWord& word : words) assign(word, command);
    } else if (program->text == "unset") {
      for (const ShellWord& word : words) profile_.variables.erase(word.text);
    } else if (program == words.begin() && !is_one_of(harmless, program->text)) {
      tell_of_names(command);
    }
    condition_ += command.source;
    is_certain_ = is_certain_ && (assigns || program->text == ":" || program->text == "true");
  }

  void assign(const ShellWord& word, const ShellCommand& command) {
    const std::string name(assigned_name(word.text));
    if (name.empty()) return;
    if (command.after == ShellCommand::After::failure && is_certain_) return;  // never carried out
    if (!word.is_whole || (!is_certain_ && !condition_.contains(name))) return refuse(name, command);
    set(name, word.text.substr(name.size() + 1));
  }

  // setenv, read, eval and whatever else there is.
  void tell_of_names(const ShellCommand& command) {
    for (auto at = command.source.find(prefix); at != std::string_view::npos;) {
      const auto end = std::min(command.source.find_first_not_of(name_characters, at), command.source.size());
      const bool is_used = at > 0 && (command.source[at - 1] == '$' || command.source[at - 1] == '{');
      if (!is_used) refuse(std::string(command.source.substr(at, end - at)), command);
      at = command.source.find(prefix, end);
    }
  }

  void refuse(const std::string& name, const ShellCommand& command) {
    if (is_ours(name)) profile_.not_taken[name] = "line " + std::to_string(command.line);
  }

  void set(const std::string& name, const std::string& value) {
    all_[name] = value;
    if (!is_ours(name)) return;
    profile_.variables[name] = value;
    profile_.not_taken.erase(name);
  }

  ShellValues values_;
  Variables all_;
  Profile profile_;
  std::string condition_;   // the commands before, joined with this one by && and ||
  bool is_certain_ = true;  // they succeed
};

}  // namespace

Profile parse_profile(std::string_view text, const ShellValues& values) {
  auto decoded = decode_text(text);
  if (!decoded) return {{}, {}, decoded.error().context};
  if (!decoded->contains('\n')) std::replace(decoded->begin(), decoded->end(), '\r', '\n');
  return Script(values).read(*decoded);
}

}  // namespace orchestrator::client
