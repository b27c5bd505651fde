// Finds the meaning of the word at the cursor with the parser of the command line.
#include "client/completion.hpp"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <set>

#include "client/arguments.hpp"
#include "client/help.hpp"
#include "client/known_names.hpp"
#include "client/names.hpp"
#include "client/topics.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

using Words = std::vector<std::string>;

constexpr std::string_view bash_script = R"bash(_orchestrator_client() {
  local program before=${COMP_WORDS[*]:0:COMP_CWORD}
  COMPREPLY=()
  if [[ $before == *-file || $before == *'-file =' ]]; then
    compopt -o default
    return
  fi
  program=$(type -P -- "${COMP_WORDS[0]/#\~/$HOME}") || program=orchestrator-client
  mapfile -t COMPREPLY < <(printf '%s\n' "${COMP_WORDS[@]:1:COMP_CWORD}" | "$program" --completion words 2>/dev/null)
}
complete -F _orchestrator_client orchestrator-client
)bash";

// Bash splits words at the characters of COMP_WORDBREAKS, and replaces only the part after the last of them.
struct TypedLine {
  Words words{};
  std::size_t kept = 0;  // characters of the last word that bash does not replace
};

TypedLine join_broken_words(std::string_view lines) {
  TypedLine line;
  bool follows_break = false;
  for (const auto part : split(lines, '\n')) {
    const bool is_break = !part.empty() && part.find_first_not_of(":=@") == std::string_view::npos;
    if (line.words.empty() || !(is_break || follows_break)) line.words.emplace_back();
    line.kept = line.words.back().size() + (is_break ? part.size() : 0);
    line.words.back() += without_blanks_around(part, "'\"");
    follows_break = is_break;
  }
  return line;
}

// Bash inserts a candidate without quotes, and names come from database servers.
bool is_plain_word(std::string_view word) {
  return std::ranges::all_of(word, [](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 ||
           std::string_view("-_.:/[]").find(letter) != std::string_view::npos;
  });
}

Words command_words() {
  Words names;
  for (const Command& command : commands()) names.emplace_back(command.name);
  return names;
}

// Options of the connection apply to every command, so they are offered only after a letter.
Words option_words(const Options& options, std::string_view typed) {
  const bool has_letter = typed.find_first_not_of('-') != std::string_view::npos;
  const std::string dashes = has_letter && !typed.starts_with("--") ? "-" : "--";
  Words names{dashes + "help"};
  const auto command = find_command(options.command);
  if (!command) names.push_back(dashes + "version");
  for (const auto& argument : command ? arguments_of(*command) : std::vector<Argument>()) {
    if (argument.position == nullptr || !options.is_short_form) names.push_back(dashes + std::string(argument.option));
  }
  for (const auto& option : describe_options()) {
    if (!option.variable.empty() && (has_letter || !command)) names.push_back(dashes + std::string(option.name));
  }
  return names;
}

Words value_words(const OptionDescription& option, const Options& options) {
  if (option.name == "command") return command_words();
  Words names;
  if (option.name == "alias") names = known_clusters(options);
  if (option.value == "HOST[:PORT]" || option.value == "SERVERS") names = known_servers(options, options.alias);
  std::erase_if(names, [](const std::string& name) { return name.starts_with('-'); });
  for (const auto& row : topology::refusals) {
    if (option.name == "allow" && row.can_be_allowed()) names.emplace_back(row.name);
  }
  for (const auto choice : words_of(option.choices, " ")) names.emplace_back(choice);
  return names;
}

Words argument_words(Words before, const Options& options, const Variables& environment) {
  constexpr std::string_view cursor = "\x01";
  before.emplace_back(cursor);
  const auto placed = parse_options(before, environment);
  if (!placed) return {};
  if (placed->help_topic == cursor) {
    auto names = command_words();
    for (const auto topic : help_topics()) names.emplace_back(topic);
    return names;
  }
  const Command command = find_command(options.command).value();
  for (const auto& argument : arguments_of(command)) {
    if (argument.position == nullptr || !((*placed).*argument.position).ends_with(cursor)) continue;
    auto names = value_words(*find_option(argument.option), options);
    if (accepts_alias(command, argument.position))
      std::ranges::move(value_words(*find_option("alias"), options), std::back_inserter(names));
    return names;
  }
  return {};
}

// Null unless the word is an option that takes a value.
const OptionDescription* option_awaiting_value(std::string_view word) {
  const auto* const option = word.starts_with('-') ? find_option(without_blanks_around(word, "-")) : nullptr;
  return option != nullptr && !option->value.empty() ? option : nullptr;
}

Words candidates_after(Words before, std::string_view typed, const Variables& environment) {
  const auto* const option = before.empty() ? nullptr : option_awaiting_value(before.back());
  if (option != nullptr) before.pop_back();
  auto options = parse_options(before, environment);
  if (!options) return {};
  if (!options->is_timeout_given) options->timeout = std::chrono::seconds(1);
  if (option != nullptr) return value_words(*option, *options);
  if (typed.starts_with('-')) return option_words(*options, typed);
  if (options->is_short_form) return argument_words(std::move(before), *options, environment);
  if (!options->command.empty()) return option_words(*options, typed);
  if (!typed.empty()) return command_words();
  Words names{"help"};
  for (const auto& daily : daily_commands()) names.emplace_back(daily.name);
  return names;
}

}  // namespace

Result<std::string> completion_script(std::string_view shell) {
  if (shell != "bash") return Failure{"No completion for '" + std::string(shell) + "'; there is one for bash"};
  return std::string(bash_script);
}

std::string complete_words(std::string_view lines, const Variables& environment) {
  auto line = join_broken_words(lines);
  if (line.words.empty()) return {};
  const std::string word = line.words.back();
  line.words.pop_back();
  // The candidate follows "--option=", or the last comma of a list.
  const std::string head = word.substr(0, word.find_last_of(word.starts_with('-') ? "=," : ",") + 1);
  if (head.starts_with('-')) line.words.push_back(head.substr(0, head.find('=')));
  const std::string typed = word.substr(head.size());
  const auto candidates = candidates_after(line.words, typed, environment);
  std::string text;
  for (const auto& each : std::set(candidates.begin(), candidates.end())) {
    if (each.starts_with(typed) && is_plain_word(each)) text += (head + each).substr(line.kept) + "\n";
  }
  return text;
}

}  // namespace orchestrator::client
