// Writes help, reference page and completion from the tables.
#include "client/help.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <string>

#include "client/commands.hpp"
#include "client/instance_argument.hpp"
#include "client/options.hpp"
#include "client/report.hpp"
#include "client/usage.hpp"
#include "shared/manual_page.hpp"
#include "topology/refusal.hpp"

namespace orchestrator::client {
namespace {

std::string padded(std::string_view text, std::size_t width) {
  std::string result(text);
  result.resize(std::max(width, result.size()), ' ');
  return result;
}

// "-i, --instance HOST[:PORT]"
std::string option_names(const OptionDescription& option) {
  std::string text = option.letter == '\0' ? std::string("    ") : std::string{'-', option.letter} + ", ";
  text += "--" + std::string(option.name);
  if (!option.value.empty()) text += " " + std::string(option.value);
  return text;
}

std::string option_line(const OptionDescription& option) {
  constexpr std::size_t option_width = 30;
  const std::string variable = option.variable.empty() ? "" : " [" + std::string(option.variable) + "]";
  return "  " + padded(option_names(option), option_width) + " " + std::string(option.summary) + variable + "\n";
}

// A table cell: '|' would end it.
std::string cell(std::string_view text) {
  std::string result;
  for (const char character : text) {
    if (character == '|') result += '\\';
    result += character;
  }
  return result;
}

std::string_view output_text(const Command& command) {
  switch (command.output) {
    case Output::report:
      return command.name == "switchover" ? "a sentence that names the new master"
                                          : describe_report(*command.operation);
    case Output::status:
      return "`[lag,status,version,...]`";
    case Output::resolved_names:
    case Output::unresolved_names:
      return "`host name` lines";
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
      return "`host:port`";
    case Output::asked_key:
      return "`host:port` as asked";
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
      return "`host:port` if so, else nothing (exit 0)";
    case Output::texts:
    case Output::nodes:
    case Output::field_of_each:
      return "one line each";
    case Output::rules:
      return "`host:port rule` lines";
    case Output::pool_lines:
      return "`cluster<TAB>alias<TAB>pool<TAB>host:port` lines";
    case Output::details_pairs:
      return "`key:value` lines";
    case Output::keys:
    case Output::details_keys:
    case Output::keys_matching:
    case Output::keys_broken:
    case Output::keys_lost:
    case Output::keys_replicating:
      return "`host:port` lines";
    case Output::promoted_key:
    case Output::successor_key:
      return "`host:port` of the successor; with --dry-run what would be done";
    case Output::analysis:
      return "`host:port (cluster name): code` lines";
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
      return "`host:port` of the master, `:0` when there is none";
    case Output::names_and_aliases:
      return "`name,alias` lines";
    case Output::most_frequent_field:
      return "one line, or nothing when there are no masters";
  }
  return {};
}

// The option that may stand for an argument, and describes it.
struct PositionalOption {
  std::string_view word;
  std::string_view option;
};
constexpr auto positional_options = std::to_array<PositionalOption>({{"SERVER", "i"},
                                                                     {"CLUSTER", "alias"},
                                                                     {"DESTINATION", "d"},
                                                                     {"POOL", "l"},
                                                                     {"NAME", "name"},
                                                                     {"RULE", "R"},
                                                                     {"TAG", "t"},
                                                                     {"HOST", "H"},
                                                                     {"UID", "uid"},
                                                                     {"PATH", "P"}});

constexpr std::string_view usage = R"(Usage: orchestrator-client COMMAND [CLUSTER | SERVER...] [options]
       orchestrator-client -c COMMAND [-i HOST[:PORT]] [-alias ALIAS] [options]

Daily work:
  status [CLUSTER]             Is everything all right? Shows each problem and what to do about it
  topology CLUSTER             Show the replication tree
  explain CLUSTER              Show what is wrong, and what a recovery would do
  switchover CLUSTER [SERVER]  Make a replica the master without losing a write
  drain SERVER...              Prepare servers to be stopped
  undrain SERVER...            Return them to service
  relocate SERVER DESTINATION  Move a replica below another server
  discover SERVER              Begin to monitor a server and its cluster
  recover SERVER               Replace a failed master now
  rejoin SERVER                Make an old master a replica
  audit-recovery [CLUSTER]     List the recent recoveries and their data loss verdicts
  audit [SERVER]               List the latest changes and who made them

ORCHESTRATOR_API names the nodes. Options and an example of one command: orchestrator-client COMMAND --help
)";

constexpr std::string_view page_head =
    "# orchestrator-client\n\n"
    "<!-- Written by tests/client/reference_page_test.cpp from the tables of options and commands; do not edit. -->\n\n"
    "Asks one orchestrator server, or the leader of several, and prints the answer as text for people and scripts.\n\n"
    "```\n"
    "export ORCHESTRATOR_API=\"http://localhost:3000\"\n"
    "orchestrator-client discover db1:3306\n"
    "orchestrator-client status\n"
    "orchestrator-client topology shop\n"
    "```\n\n"
    "## Rules\n\n"
    "- Give the command, its arguments, and then options. A CLUSTER is an alias or one of its servers.\n"
    "- The form of the Go release works too: `-c COMMAND`, with `-i` for SERVER, `-alias` or `-i` for CLUSTER, `-d` "
    "for\n"
    "  DESTINATION, and the options below for the other arguments.\n"
    "- `--json` prints the server's answer. A command that selects from the answer, such as `find`, prints a list of\n"
    "  its lines; `status`, `drain` and `undrain` print an object.\n"
    "- Exit status 0: the command was carried out; a question answered with \"no\" is that too. 1: anything else.\n"
    "  With `--strict`, 3: an operation or a recovery has changed servers and ended with errors.\n"
    "  `status` has the exit statuses of a monitoring plugin.\n"
    "- Results are on standard output, one a line, in the server's order. An error of the server is its message on\n"
    "  standard error, and its details, if any, as JSON on standard output unless that is a terminal.\n"
    "  The client's own errors are\n"
    "  `orchestrator-client[<process id>]: <text>` on standard error.\n"
    "- A long option takes one dash or two, its value after a blank or `=`, and may be shortened while it is\n"
    "  unambiguous. `slave` in a command's name means `replica`.\n"
    "- An instance is `host`, `host:port`, an IPv6 address, or `[IPv6 address]:port`. Blanks, line ends and commas "
    "around "
    "it,\n"
    "  and around other names, do not matter.\n"
    "- With several URLs in `ORCHESTRATOR_API`, all are asked at once for `leader-check` (1 second); the first to "
    "answer\n"
    "  200 is used. When none does, `routed-leader-check` is asked for in the same way. One URL is used unasked.\n"
    "- Connecting is tried again for up to 5 seconds when it is refused. A request that may have reached the server "
    "is\n"
    "  never sent twice. The whole command ends within `--timeout`.\n"
    "- Redirects are errors, and `http_proxy` and the like are not used.\n"
    "- A password on the command line is overwritten as soon as it is read. The variables are the better place.\n"
    "- Control characters in the server's texts are printed as `\\n`, `\\t`, `\\r` or `\\xHH`; `api` prints exact "
    "values.\n"
    "- A command that changes something is refused before it is sent if it does not use a given `-i`, `-d`, `-alias`,\n"
    "  `-pattern`, `--channel`, `--dry-run`, `--force` or `--accept-data-loss`. With both `-i` and `-alias`, the "
    "instance\n"
    "  must be in that cluster. Other unused options cause a warning; an unused `ORCHESTRATOR_INSTANCE` does not.\n\n"
    "## Operations\n\n"
    "The commands under \"Planned operations\" change or inspect MySQL servers, and take `--channel`.\n\n"
    "- `--dry-run` changes nothing, and prints the statements and the resulting tree. `rejoin` prints them on "
    "standard\n"
    "  error, and the master on standard output.\n"
    "- Warnings and the error of each replica go to standard error. If only some replicas were moved, they are "
    "printed\n"
    "  and the exit status is 1.\n"
    "- After a second, the steps are shown on standard error if it is a terminal, or with `--progress`.\n"
    "- A refused `rejoin` prints the transactions that only the old master has, as a JSON list.\n\n"
    "## orchestrator -c\n\n"
    "`orchestrator [-config FILE] -c COMMAND` runs the same commands with the flags and output of the Go binary. It "
    "asks\n"
    "the running server at the configuration's `ListenSocket` or `ListenAddress`, with `URLPrefix`, `UseSSL`,\n"
    "`UseMutualTLS`, `HTTPAuthUser` and `HTTPAuthPassword`; the certificate of a server on the same machine is not\n"
    "checked. Under `AuthenticationMethod` `token` or `proxy`, users other than the server's and root set "
    "`ORCHESTRATOR_TOKEN` or "
    "`ORCHESTRATOR_AUTH_USER_HEADER`.\n\n"
    "- If no server runs and `RaftEnabled` is off, the command opens the state itself and probes its cluster first "
    "(all\n"
    "  instances, without `-i` or `-alias`). Run it as the server's user. A server cannot open that SQLite file "
    "meanwhile.\n"
    "- Without `-i` and `-alias`, the instance is this machine. A list in `-i` runs the command for each instance.\n"
    "- `-noop` is `--dry-run`, and `-statement` is `-q`. Errors are `TIME FATAL message` on standard error.\n"
    "- `-c dump-config` prints the effective configuration with secrets redacted, and needs no server.\n\n"
    "## Settings file\n\n"
    "`/etc/profile.d/orchestrator-client.sh`, or the file that `ORCHESTRATOR_CLIENT_PROFILE` names, gives the "
    "variables\n"
    "below when the environment does not have them. It is read without a shell: `NAME=value`, `export NAME=value` and\n"
    "`: ${NAME:=value}` count, quoted or not, over several lines too. Variables, `hostname`, `uname -n` and `whoami` "
    "are\n"
    "put in for `$NAME`, `$(...)` and backquotes. A value or a line that needs more of a shell is ignored with a "
    "warning,\n"
    "and all other lines are passed over. What stands in an `if` counts whatever the condition is.\n\n"
    "## Differences from the script of the Go release\n\n"
    "Output and exit status are the same, except: `which-cluster-master` prints the master's `host:port` rather than "
    "the\n"
    "cluster's name (the two differ only after a failover); `async-discover` prints the instance rather than `:null`;\n"
    "`-h` works; `recover` asks once, not twice; every part of a path is percent-encoded; IPv6 addresses work; a\n"
    "stray argument, an unknown option and a value that cannot be right are refused; `api` exits 1 for any HTTP\n"
    "error status; `restart-replica-statements` prints lines, not JSON;\n"
    "nothing is sent twice; curl and jq are not needed.\n";

}  // namespace

std::string help_text() {
  std::string text(usage);
  text += "\nOptions (long names with one dash or two):\n";
  for (const OptionDescription& option : describe_options()) text += option_line(option);
  return text + command_list();
}

std::string help_text(const Command& command) {
  std::string text = "Usage: orchestrator-client " + std::string(command.name);
  if (const std::string arguments = argument_text(command); !arguments.empty()) text += " " + arguments;
  if (command.has("{&channel}")) text += " [--channel]";
  if (command.has("{&expected-master}")) text += " [--expected-master]";
  if (command.has("recovery}")) text += " [--dry-run] [--force] [--accept-data-loss]";
  text += "\n" + std::string(command.summary) + ".\nPrints " + std::string(output_text(command)) + ".\n";
  std::string options;
  std::istringstream words(text.substr(0, text.find('\n')));
  for (std::string word; words >> word;) {
    const bool is_option = word.starts_with('-') || word.starts_with("[-");
    const auto first = word.find_first_not_of("[-");
    const auto name = word.substr(first, word.find_first_of("].") - first);
    const auto* const positional = std::ranges::find(positional_options, name, &PositionalOption::word);
    if (!is_option && positional == positional_options.end()) continue;
    const std::string_view wanted = is_option ? std::string_view(name) : positional->option;
    for (const OptionDescription& option : describe_options()) {
      if (wanted == option.name || wanted == std::string(1, option.letter)) options += option_line(option);
    }
  }
  return text + (options.empty() ? "" : "\nOptions:\n" + options) + "\nExample:\n  " + example_line(command) + "\n";
}

std::string command_list() {
  constexpr std::size_t command_width = 40;
  constexpr std::size_t argument_width = 24;
  std::string text;
  std::string_view section;
  for (const Command& command : commands()) {
    if (command.section != section) text += "\n" + std::string(command.section) + ":\n";
    section = command.section;
    text += "  " + padded(command.name, command_width) + padded(argument_text(command) + " ", argument_width) +
            std::string(command.summary) + "\n";
  }
  return text;
}

std::string reference_page() {
  std::string page(page_head);
  page += "\n## Options\n\n| option | variable | meaning |\n|---|---|---|\n";
  for (const OptionDescription& option : describe_options()) {
    std::string names = option_names(option);
    names.erase(0, names.find_first_not_of(' '));
    page += "| `" + names + "` | " + std::string(option.variable) + " | " + cell(option.summary) + " |\n";
  }
  page += "\n## Commands\n";
  std::string_view section;
  for (const Command& command : commands()) {
    if (command.section != section) {
      page +=
          "\n### " + std::string(command.section) + "\n\n| command | needs | meaning | prints |\n|---|---|---|---|\n";
    }
    section = command.section;
    page += "| `" + std::string(command.name) + "` | " + argument_text(command) + " | " + cell(command.summary) +
            " | " + std::string(output_text(command)) + " |\n";
  }
  page +=
      "\n### Refusals\n\n`--allow NAME` overrides one refusal, and `--force` all that `--allow` can. The names are "
      "stable.\n\n| name | meaning | overridden by |\n|---|---|---|\n";
  for (const auto& row : topology::refusals) {
    constexpr std::array options{"nothing", "`--allow`", "`--accept-data-loss`", "`--allow`, `--accept-data-loss`"};
    page += "| `" + std::string(row.name) + "` | " + cell(row.meaning) + " | " +
            options.at(static_cast<std::size_t>(row.option)) + " |\n";
  }
  page += "\n### Not available\n\nThese commands of the Go release end with a message and exit 1.\n\n";
  for (const UnavailableCommand& command : unavailable_commands()) {
    page += "- `" + std::string(command.name) + "`: " + std::string(command.advice) + ".\n";
  }
  return page;
}

std::string manual_page(std::string_view version) {
  ManualPage page({.name = "orchestrator-client",
                   .version = version,
                   .summary = "inspect and change MySQL replication topologies through orchestrator"});
  page.section("Synopsis");
  page.paragraph("orchestrator-client COMMAND [CLUSTER | SERVER...] [options]");
  page.paragraph("orchestrator-client -c COMMAND [-i HOST[:PORT]] [-alias ALIAS] [options]");
  page.section("Options");
  page.paragraph("Long names take one dash or two, and may be shortened while they are unambiguous.");
  for (const OptionDescription& option : describe_options()) {
    const std::string variable = option.variable.empty() ? "" : " [" + std::string(option.variable) + "]";
    page.entry(trimmed(option_names(option)), std::string(option.summary) + variable);
  }
  std::string_view section;
  for (const Command& command : commands()) {
    if (command.section != section) page.section(command.section);
    section = command.section;
    page.entry(trimmed(std::string(command.name) + " " + argument_text(command)), command.summary);
  }
  page.section("Exit status");
  page.paragraph(
      "0: the command was carried out; a question answered with \"no\" is that too. 3, only with --strict: an "
      "operation or a recovery has ended with errors. 1: anything else. The command status exits with 0 (OK), 1 "
      "(warning), 2 (critical) or 3 (unknown).");
  page.section("Files");
  page.entry("/etc/profile.d/orchestrator-client.sh",
             "gives the variables above when the environment does not have them; ORCHESTRATOR_CLIENT_PROFILE names "
             "another file");
  page.section("Examples");
  page.example(
      "export ORCHESTRATOR_API=http://orchestrator1:3000,http://orchestrator2:3000\n"
      "orchestrator-client discover db1:3306\n"
      "orchestrator-client topology mycluster");
  page.section("See also");
  page.paragraph("orchestrator(8)");
  return page.source();
}

Result<std::string> completion_script(std::string_view shell) {
  if (shell != "bash") return Failure{"No completion for '" + std::string(shell) + "'; there is one for bash"};
  std::string command_words;
  for (const Command& command : commands()) command_words += " " + std::string(command.name);
  std::string option_words;
  for (const OptionDescription& option : describe_options()) option_words += " --" + std::string(option.name);
  const auto offer = [](const std::string& words) {
    return "mapfile -t COMPREPLY < <(compgen -W '" + words + "' -- \"$word\") ;;\n";
  };
  return "_orchestrator_client() {\n"
         "  local word=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD-1]}\n"
         "  case $previous in\n"
         "    -c|-command|--command|help|*orchestrator-client) " +
         offer(command_words.substr(1)) + "    -R|-promotion-rule|--promotion-rule) " +
         offer("prefer neutral prefer_not must_not") + "    -role|--role) " + offer("viewer operator admin") +
         "    -*-file) compopt -o filenames; mapfile -t COMPREPLY < <(compgen -f -- \"$word\") ;;\n"
         "    *) " +
         offer("-c -i -alias" + option_words) +
         "  esac\n"
         "}\n"
         "complete -F _orchestrator_client orchestrator-client\n";
}

}  // namespace orchestrator::client
