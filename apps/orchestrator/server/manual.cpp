// Puts the tables of commands, flags and configuration keys into pages.
#include "server/manual.hpp"

#include <fmt/format.h>

#include <utility>

#include "client/manual_page.hpp"
#include "orchestrator/settings.hpp"
#include "server/command_line.hpp"

namespace orchestrator {
namespace {

std::string server_page(std::string_view version) {
  ManualPage page({.name = "orchestrator",
                   .section = 8,
                   .version = version,
                   .summary = "knows MySQL and MariaDB replication topologies and replaces dead masters"});
  page.section("Synopsis");
  for (const auto& command : describe_commands()) page.example(fmt::format("orchestrator {}", command.usage));
  page.section("Commands");
  for (const auto& command : describe_commands()) page.entry(command.name, command.summary);
  page.section("Flags");
  page.paragraph("With one dash or two; a value follows after a blank or an equals sign.");
  std::string without_effect;
  for (const auto& flag : describe_flags()) {
    const auto name = fmt::format("-{}{}{}", flag.name, flag.value.empty() ? "" : " ", flag.value);
    if (!flag.summary.empty()) {
      page.entry(name, flag.summary);
    } else {
      without_effect += (without_effect.empty() ? "" : ", ") + name;
    }
  }
  page.paragraph("Accepted for start scripts, without effect: " + without_effect);
  page.section("Signals");
  page.entry("SIGHUP", "read the configuration again; after an error in it the running one stays");
  page.entry("SIGTERM, SIGINT", "finish what is being done, let another node lead, end; a second one ends at once");
  page.section("Files");
  page.entry("/etc/orchestrator.conf.json", "the configuration; see orchestrator.conf.json(5)");
  page.entry("/var/lib/orchestrator", "the state, where the service of the Debian package keeps it");
  page.section("Environment");
  page.entry("STATE_DIRECTORY", "where the state is kept unless SQLite3DataFile says it; systemd sets it");
  page.entry("NOTIFY_SOCKET, WATCHDOG_USEC",
             "how systemd is told that the server is ready and alive; see sd_notify(3)");
  page.section("See also");
  page.paragraph("orchestrator-client(1), orchestrator.conf.json(5)");
  return page.source();
}

std::string_view note_of(const KeyDescription& key) {
  if (!key.has_effect) return " Accepted, without effect in this release.";
  return key.needs_restart ? " Read at the start only." : "";
}

std::string configuration_page(std::string_view version) {
  ManualPage page({.name = "orchestrator.conf.json",
                   .section = 5,
                   .version = version,
                   .summary = "configuration of the orchestrator server"});
  page.section("Description");
  page.paragraph(
      "One JSON object. All keys may be left out, and their names match without case. What begins with no letter, "
      "such as \"#\", is a comment. A password \"${NAME}\" is taken from the environment. orchestrator check-config "
      "says what is wrong; a reload takes changes over.");
  std::string_view section;
  for (const auto& key : describe_configuration()) {
    if (std::exchange(section, key.section) != key.section) page.section(section);
    page.entry(key.name, fmt::format("{} ({}; default {}){}", key.meaning, key.type, key.default_value, note_of(key)));
  }
  page.section("See also");
  page.paragraph("orchestrator(8)");
  return page.source();
}

}  // namespace

std::optional<std::string> manual_page(std::string_view name, std::string_view version) {
  if (name == "orchestrator") return server_page(version);
  if (name == "orchestrator.conf.json") return configuration_page(version);
  return std::nullopt;
}

std::string completion_script(std::string_view command_words) {
  std::string words;
  for (const auto& command : describe_commands()) {
    if (!command.name.starts_with('-')) words += std::string(command.name) + " ";
  }
  for (const auto& flag : describe_flags()) {
    if (!flag.summary.empty()) words += fmt::format("-{} ", flag.name);
  }
  words.pop_back();
  return fmt::format(R"(_orchestrator() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} previous=${{COMP_WORDS[COMP_CWORD-1]}}
  case $COMP_CWORD:${{COMP_WORDS[1]}} in
    1:*) ;;
    *:setup|*:add-replica)
      COMPREPLY=()
      case $previous:$word in
        *:-*) mapfile -t COMPREPLY < <("${{COMP_WORDS[0]/#\~/$HOME}}" "${{COMP_WORDS[1]}}" --help 2>/dev/null |
                awk -v word="$word" '/^  --/ && index($1, word) == 1 {{ print $1 }}') ;;
        --semi-sync:*) mapfile -t COMPREPLY < <(compgen -W 'wait lose off' -- "$word") ;;
        --rebuild:*) mapfile -t COMPREPLY < <(compgen -W 'manual rewind auto off' -- "$word") ;;
        --*-file:*|--*-dir:*|--ssl-ca:*|--output:*|--config:*) compopt -o default ;;
        setup:*|add-replica:*) mapfile -t COMPREPLY < <(compgen -A hostname -- "$word") ;;
        [[:alnum:]]*) [[ ${{COMP_WORDS[1]}} == setup ]] ||
          mapfile -t COMPREPLY < <(printf 'status\n%s\n' "$word" |
            orchestrator-client --completion words 2>/dev/null) ;;
      esac
      return ;;
  esac
  case $previous in
    -config|--config|restore) compopt -o filenames; mapfile -t COMPREPLY < <(compgen -f -- "$word") ;;
    -c) mapfile -t COMPREPLY < <(compgen -W '{}' -- "$word") ;;
    -completion) mapfile -t COMPREPLY < <(compgen -W 'bash' -- "$word") ;;
    -manual) mapfile -t COMPREPLY < <(compgen -W 'orchestrator orchestrator.conf.json' -- "$word") ;;
    *) mapfile -t COMPREPLY < <(compgen -W '{}' -- "$word") ;;
  esac
}}
complete -F _orchestrator orchestrator
)",
                     command_words, words);
}

}  // namespace orchestrator
