// Lays out the tables of commands, options and topics.
#include "client/help.hpp"

#include <algorithm>
#include <array>

#include "client/arguments.hpp"
#include "client/names.hpp"
#include "client/nearest.hpp"
#include "client/report.hpp"
#include "client/topics.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

constexpr std::size_t screen_width = 80;

// Continues the line with the text, and indents further lines to the same column.
std::string wrapped(std::string_view text, std::string line = {}) {
  const std::size_t indent = line.size();
  std::string lines;
  for (const auto word : words_of(text, " ")) {
    if (line.size() > indent && line.size() + 1 + word.size() > screen_width) {
      lines += line + "\n";
      line.assign(indent, ' ');
    }
    line.append(line.size() > indent ? " " : "").append(word);
  }
  return lines + line + "\n";
}

std::string help_entry(std::string_view term, std::string_view meaning) {
  constexpr std::size_t column = 36;
  std::string line = "  " + std::string(term);
  if (line.size() + 2 > column) return line + "\n" + wrapped(meaning, std::string(column, ' '));
  line.resize(column, ' ');
  return wrapped(meaning, line);
}

std::string_view output_text(const Command& command) {
  switch (command.output) {
    case Output::report:
      return command.name == "switchover" ? "a sentence that names the new master"
                                          : describe_report(*command.operation);
    case Output::status:
      return "[lag,status,version,...]";
    case Output::resolved_names:
    case Output::unresolved_names:
      return "host name lines";
    case Output::tokens:
      return "name, role, clusters, creator, creation and expiry time between tabs, a line each";
    case Output::audit:
      return "time, type, instance and message between tabs, a line each";
    case Output::proxies:
    case Output::proxy_servers:
      return "a line for each proxy (exit 1 when one does not answer)";
    case Output::overview:
      return "a table and the problems (exit 0: OK, 1: warning, 2: critical, 3: unknown)";
    case Output::drained:
    case Output::undrained:
      return "a line for each server; with --dry-run, the steps";
    case Output::steps:
      return "a line for each step, and the verdict";
    case Output::operations:
      return "id, time, state, operation, server, user and message between tabs, a line each";
    case Output::help:
      return "options and commands";
    case Output::api_url:
      return "the API's URL, without a password";
    case Output::raw_json:
      return "the answer's JSON, also when it is an error (exit 1)";
    case Output::nothing:
      return "nothing";
    case Output::details_key:
    case Output::key:
      return "host:port";
    case Output::asked_key:
      return "host:port as asked";
    case Output::details_text:
      return "the tree";
    case Output::details_line:
    case Output::text:
    case Output::leader:
    case Output::leader_hostname:
    case Output::message:
    case Output::backup:
    case Output::field:
      return "one line";
    case Output::group:
      return "text; exit 1 if a finding is an error";
    case Output::details_line_if_any:
    case Output::key_if_replicating:
    case Output::key_if_stopped:
      return "host:port if so, else nothing (exit 0)";
    case Output::texts:
    case Output::nodes:
    case Output::field_of_each:
      return "one line each";
    case Output::rules:
      return "host:port rule lines";
    case Output::pool_lines:
      return "cluster<TAB>alias<TAB>pool<TAB>host:port lines";
    case Output::details_pairs:
      return "key:value lines";
    case Output::keys:
    case Output::details_keys:
    case Output::keys_matching:
    case Output::keys_broken:
    case Output::keys_lost:
    case Output::keys_replicating:
      return "host:port lines";
    case Output::promoted_key:
    case Output::successor_key:
      return "host:port of the successor; with --dry-run what would be done";
    case Output::analysis:
      return "host:port (cluster name): code lines";
    case Output::explanation:
    case Output::recoveries:
      return "a report, not meant to be parsed";
    case Output::recovery_steps:
      return "a table of time, step, result and details";
    case Output::readiness:
      return "a line for each cluster, its points below (exit 1 when one is not ready)";
    case Output::what_if:
      return "a line for each cluster, its details below (exit 1 when one would have no master)";
    case Output::stores:
      return "a line for each store, its clusters below (exit 1 when one is not in sync)";
    case Output::master_key:
      return "host:port of the master, :0 when there is none";
    case Output::names_and_aliases:
      return "name,alias lines";
    case Output::most_frequent_field:
      return "one line, or nothing when there are no masters";
  }
  return {};
}

std::string argument_entry(const Command& command, const Argument& argument) {
  const auto& option = *find_option(argument.option);
  if (argument.position == nullptr) return help_entry(option_names(option), option.summary);
  std::string meaning(argument.shows("TEXT") || argument.shows("REGEX") ? "What to look for" : option.summary);
  if (accepts_alias(command, argument.position)) meaning += ", or a cluster; see help names";
  const auto flag = option.letter == '\0' ? "--" + std::string(option.name) : std::string{'-', option.letter};
  return help_entry(std::string(without_blanks_around(argument.synopsis, "[]")) + " (" + flag + ")", meaning);
}

std::string topic_text(const Topic& topic) {
  std::string text = std::string(topic.title) + ":\n";
  for (const auto& paragraph : plain_paragraphs(topic.text)) text += "\n" + wrapped(paragraph);
  for (const Command& command : commands()) {
    if (command.section == topic.name) text += help_entry(synopsis_of(command), command.summary);
  }
  return text;
}

std::string option_list() {
  std::string text = "Options (long names take one dash or two):\n";
  for (const auto& option : describe_options()) text += help_entry(option_names(option), option_meaning(option));
  return text;
}

std::string refusal_list() {
  std::string text = "Refusals, and what overrides each:\n";
  for (const auto& row : topology::refusals) {
    text += help_entry(row.name, std::string(row.meaning) + " (" + std::string(overriding_options(row)) + ")");
  }
  return text;
}

}  // namespace

std::string help_text() {
  constexpr std::size_t commands_on_screen = 16;
  std::string text = "Usage: orchestrator-client COMMAND [ARGUMENT...] [--dry-run] [--json] [--strict]\n\n";
  for (const auto& daily : daily_commands().first(commands_on_screen)) {
    text += help_entry(synopsis_of(find_command(daily.name).value()), daily.purpose);
  }
  std::string names;
  for (const auto name : help_topics()) names.append(names.empty() ? "" : ", ").append(name);
  return text + "\nORCHESTRATOR_API names the nodes. More: orchestrator-client help COMMAND|TOPIC\n" +
         wrapped(names, "Topics: ");
}

std::string help_text(const Command& command) {
  std::string text = wrapped("orchestrator-client " + synopsis_of(command), "Usage: ") + "\n" +
                     wrapped(std::string(command.summary) + ". Prints " + std::string(output_text(command)) + ".") +
                     "\n";
  for (const Argument& argument : arguments_of(command)) text += argument_entry(command, argument);
  return text + "\nExample:\n  " + example_line(command) + "\n";
}

Result<std::string> help_about(std::string_view word) {
  if (word.empty()) return help_text();
  if (word == "options") return option_list();
  if (word == "refusals") return refusal_list();
  if (word == "all") return help_text() + "\n" + option_list() + command_list();
  const auto all = topics();
  if (const auto topic = std::ranges::find(all, word, &Topic::name); topic != all.end()) return topic_text(*topic);
  const auto command = find_command(word);
  if (command) return help_text(*command);
  const auto suggestion = nearest(word, help_topics());
  if (!suggestion) return command.error();
  return Failure{"Unknown topic '" + std::string(word) + "'. Did you mean '" + *suggestion + "'?"};
}

std::vector<std::string_view> help_topics() {
  std::vector<std::string_view> names;
  for (const Topic& topic : topics()) names.push_back(topic.name);
  for (const char* list : {"options", "refusals", "all"}) names.emplace_back(list);
  return names;
}

std::string command_list() {
  std::string text;
  for (const Topic& topic : topics()) {
    if (topic.text.empty()) text += "\n" + topic_text(topic);
  }
  return text;
}

std::string option_names(const OptionDescription& option) {
  std::string text = option.letter == '\0' ? std::string() : std::string{'-', option.letter} + ", ";
  text += "--" + std::string(option.name);
  if (!option.value.empty()) text += " " + std::string(option.value);
  return text;
}

std::string option_meaning(const OptionDescription& option) {
  return std::string(option.summary) + (option.variable.empty() ? "" : " [" + std::string(option.variable) + "]");
}

std::string_view overriding_options(const topology::RefusalRow& refusal) {
  constexpr std::array options{"nothing", "--allow", "--accept-data-loss", "--allow or --accept-data-loss"};
  return options.at(static_cast<std::size_t>(refusal.option));
}

std::vector<std::string> plain_paragraphs(std::string_view markdown) {
  std::vector<std::string> paragraphs;
  for (const auto line : split(markdown, '\n')) {
    if (line.empty() || paragraphs.empty()) paragraphs.emplace_back();
    paragraphs.back().append(paragraphs.back().empty() ? "" : " ").append(line);
    std::erase(paragraphs.back(), '`');
  }
  return paragraphs;
}

}  // namespace orchestrator::client
