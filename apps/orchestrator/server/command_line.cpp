// Parses the server's command line with Boost.Program_options.
#include "server/command_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/program_options/options_description.hpp>
#include <boost/program_options/parsers.hpp>
#include <boost/program_options/value_semantic.hpp>
#include <functional>
#include <optional>

#include "orchestrator/detail/text.hpp"

namespace orchestrator {
namespace {

namespace po = boost::program_options;

constexpr std::array commands{
    CommandDescription{"setup SEED [--apply] [flags]", "setup",
                       "show what the cluster of this server needs to be protected; with --apply, create the accounts, "
                       "change the settings and write a configuration. orchestrator setup --help lists its flags"},
    CommandDescription{
        "add-replica SERVER CLUSTER [--apply] [flags]", "add-replica",
        "show how an empty server, or one restored from a backup, becomes a replica; with --apply, prepare, "
        "fill and attach it. orchestrator add-replica --help lists its flags"},
    CommandDescription{"[flags] http", "http",
                       "serve the HTTP API and discover topologies until SIGINT or SIGTERM; SIGHUP reads the "
                       "configuration again"},
    CommandDescription{"[-config FILE] check-config", "check-config",
                       "say what is wrong with the configuration; exit status 1 if it cannot be used. Warnings name "
                       "what else keeps a server from starting here"},
    CommandDescription{"[-config FILE] doctor", "doctor",
                       "say what keeps this node from doing its work: disks, certificates, backend, peers, group, "
                       "clock, versions, stores, clusters; exit status 1 if anything does"},
    CommandDescription{"[-config FILE] check-start", "check-start",
                       "check the configuration, the directories, the certificates and the state as the calling user; "
                       "exit status 1 if a server could not start. Another server may still be running"},
    CommandDescription{"[-config FILE] reload", "reload",
                       "have the running server read its configuration again; exit status 1 if it refuses the file, or "
                       "if a changed key needs a restart"},
    CommandDescription{"[-config FILE] restore BACKUP", "restore",
                       "after all nodes are lost: make this stopped node, which has no log, the first of a new group "
                       "with the state from a file that orchestrator-client backup wrote"},
    CommandDescription{"[-config FILE] refound", "refound",
                       "after the majority is lost for good: make this stopped node the first of a new group with the "
                       "state that it has; refused while a quorum answers"},
    CommandDescription{"[-config FILE] -c access-token [-owner NAME]", "-c access-token",
                       "have the server of this configuration, which runs here, generate an access token, and print "
                       "it; only the server's user and root can. A browser acquires it at "
                       "<URLPrefix>/web/access-token?publicToken=..."},
    CommandDescription{"[-config FILE] -c dump-config", "-c dump-config",
                       "print the effective configuration as JSON, with secrets redacted"},
    CommandDescription{"[flags] -c continuous", "-c continuous",
                       "discover and recover as http does, without opening a port; only orchestrator -c on this "
                       "machine reaches the server. Not with RaftEnabled"},
    CommandDescription{
        "[-config FILE] -c redeploy-internal-db", "-c redeploy-internal-db",
        "create or upgrade the tables of the state, as each start does, and check that they can be written"},
    CommandDescription{"[-config FILE] -c internal-suggest-promoted-replacement -i MASTER -d REPLICA",
                       "-c internal-suggest-promoted-replacement",
                       "print the replica that a failover of the master would promote, or REPLICA if there is none"},
    CommandDescription{"[-config FILE] -c COMMAND [flags]", "-c COMMAND",
                       "have the running server of this configuration carry out a command of orchestrator-client; "
                       "-c help lists them, and help COMMAND describes one"},
};

struct Parsed {
  ServeCommand serve;
  std::string command;  // of -c
  std::string owner;
  std::vector<std::string> command_flags;  // as the client takes them
  std::string_view first_command_flag;
  bool noop = false;
  std::string completion;
  std::string manual;
  bool version = false;
  bool help = false;
  std::vector<std::string> words;
};

// A boolean as Go writes it. A flag's validator or notifier throws a po::error that says what the flag takes.
struct Boolean {
  bool is_on = true;
};

void validate(boost::any& result, const std::vector<std::string>& tokens, Boolean*, int) {
  const auto& text = po::validators::get_single_string(tokens);
  const bool is_on = text == "true" || text == "1" || text == "t";
  if (!is_on && text != "false" && text != "0" && text != "f") throw po::error("true or false");
  result = Boolean{is_on};
}

po::value_semantic* boolean_flag(const std::function<void(bool)>& set) {
  return po::value<Boolean>()->implicit_value({}, "")->notifier([set](Boolean value) { set(value.is_on); });
}

// Any value turns it on.
po::value_semantic* request_flag(bool& is_given) {
  return po::value<std::string>()->implicit_value("")->notifier([&is_given](const auto&) { is_given = true; });
}

// These are passed on to the command of -c.
void add_command_flags(po::options_description& flags, Parsed& parsed) {
  const auto pass_on = [&parsed](std::string_view name) {
    if (parsed.command_flags.empty()) parsed.first_command_flag = name;
    parsed.command_flags.push_back(fmt::format("-{}", name == "statement" ? "query" : name));
  };
  const auto add = [&](const char* name, const char* value_name, const char* summary, std::string* copy = nullptr) {
    const auto keep = [&parsed, pass_on, name](const std::string& value) {
      pass_on(name);
      parsed.command_flags.push_back(value);
    };
    flags.add_options()(name, po::value(copy)->value_name(value_name)->notifier(keep), summary);
  };
  const auto add_switch = [&](const char* name, const char* summary) {
    flags.add_options()(name, po::bool_switch()->notifier([pass_on, name](bool) { pass_on(name); }), summary);
  };
  add("i", "HOST[:PORT]", "the instance, or several separated by commas; without it, this machine");
  add("d", "HOST[:PORT]", "the destination");
  add("s", "HOST[:PORT]", "the same as -d");
  add("alias", "ALIAS", "the cluster");
  add("owner", "NAME", "the owner of an access token, downtime or maintenance; without it, the calling user",
      &parsed.owner);
  add("reason", "TEXT", "the reason for downtime, maintenance or an acknowledgement");
  add("duration", "TIME", "how long downtime lasts: a number with s, m, h, d or w");
  add("pattern", "PATTERN", "selects replicas, instances or a binary log event");
  add("pool", "POOL", "the name of a pool");
  add("hostname", "HOST", "the virtual name for register-hostname-unresolve");
  add("tag", "TAG", "name or name=value");
  add("binlog", "FILE[:POS]", "a binary log, or coordinates in one");
  add("statement", "SQL", "the statement for restart-replica-statements");
  add("promotion-rule", "RULE", "prefer (the default), neutral, prefer_not or must_not");
  add("channel", "NAME", "the replication channel");
  add("expected-master", "HOST:PORT", "refuse a switchover of another master");
  add("name", "NAME", "the name of an API token");
  add("role", "ROLE", "the role of an API token: viewer, operator or admin");
  flags.add_options()("noop", boolean_flag([&parsed](bool is_on) { parsed.noop = is_on; }),
                      "change nothing; print what a recovery or an operation would do");
  add_switch("force", "override refusals that lose no transaction");
  add("allow", "NAME", "override only the refusal of this name");
  add_switch("accept-data-loss", "continue even if transactions are lost");
}

// The flags in the order of the help, each bound to its place in `parsed`.
po::options_description bind_flags(Parsed& parsed) {
  auto& serve = parsed.serve;
  const auto verbosity = [&serve](Verbosity level) {
    return boolean_flag([&serve, level](bool is_on) { serve.verbosity = is_on ? level : Verbosity::normal; });
  };
  const auto set_log_format = [&serve](const std::string& format) {
    if (format != "text" && format != "json") throw po::error("text or json");
    serve.log_format = format == "json" ? LogFormat::json : LogFormat::text;
  };
  po::options_description flags;
  auto add = flags.add_options();
  add("config", po::value(&serve.config_file)->value_name("FILE"),
      "configuration; without it or ORCHESTRATOR_CONFIG_FILE these are read, later ones on top of earlier ones: "
      "/etc/orchestrator.conf.json, "
      "conf/orchestrator.conf.json, orchestrator.conf.json");
  add("discovery", boolean_flag([&serve](bool is_on) { serve.discovery = is_on; }),
      "-discovery=false: serve what is known, probe nothing");
  add("quiet", verbosity(Verbosity::quiet), "log errors only");
  add("verbose", verbosity(Verbosity::verbose), "log more");
  add("debug", verbosity(Verbosity::debug), "log still more");
  add("log-format", po::value<std::string>()->value_name("FORMAT")->notifier(set_log_format),
      "text (the usual one) or json: one object a line; without it LogFormat decides");
  add("c", po::value(&parsed.command)->value_name("COMMAND"), "the command to carry out");
  add_command_flags(flags, parsed);
  add("completion", po::value(&parsed.completion)->value_name("SHELL"), "print a completion script; bash");
  add("manual", po::value(&parsed.manual)->value_name("PAGE"),
      "print the source of a manual page, orchestrator or orchestrator.conf.json, for man -l -");
  add("version", request_flag(parsed.version), "print the version");
  add("help", request_flag(parsed.help), "print this text");
  // Existing start scripts pass these.
  for (const char* name :
       {"stack", "strict", "grab-election", "enable-database-update", "ignore-raft-setup",
        "skip-continuous-registration", "skip-binlog-search", "skip-unresolve", "skip-unresolve-check"}) {
    add(name, boolean_flag([](bool) {}));
  }
  return flags;
}

// Adapts Go's spellings to Boost's long style: one dash is enough, a boolean never takes the next word as its value,
// and the value after "=" may be empty.
std::vector<po::option> adapt_go_flag(const po::options_description& flags, std::vector<std::string>& tokens) {
  auto& token = tokens.front();
  if (token.size() < 2 || !token.starts_with('-') || token == "--") return {};
  if (token[1] != '-') token.insert(0, 1, '-');
  const auto* flag = flags.find_nothrow(token.substr(2), /*approx=*/false);
  if (flag != nullptr && flag->semantic()->min_tokens() < flag->semantic()->max_tokens()) token += "=true";
  if (token.find('=') != token.size() - 1) return {};
  po::option option(token.substr(2, token.size() - 3), {""});
  option.original_tokens = {token};
  tokens.erase(tokens.begin());
  return {option};
}

std::optional<UsageError> read_arguments(std::span<const std::string_view> arguments, Parsed& parsed) {
  namespace style = po::command_line_style;
  auto flags = bind_flags(parsed);
  flags.add_options()("h", request_flag(parsed.help));
  po::command_line_parser parser(std::vector<std::string>(arguments.begin(), arguments.end()));
  parser.options(flags).style(style::allow_long | style::long_allow_adjacent | style::long_allow_next);
  parser.extra_style_parser([&flags](std::vector<std::string>& tokens) { return adapt_go_flag(flags, tokens); });
  std::vector<po::option> options;
  try {
    options = parser.run().options;
  } catch (const po::unknown_option& error) {
    const auto token = error.get_option_name().substr(1);
    return UsageError{
        fmt::format("unknown flag {}; orchestrator -help lists the flags", token.substr(0, token.find('=')))};
  } catch (const po::invalid_syntax& error) {
    const bool is_missing = error.kind() == po::invalid_syntax::missing_parameter;
    return UsageError{error.get_option_name().substr(1) + (is_missing ? " needs a value" : " takes no value")};
  }
  // Unlike po::store(), this keeps the order and accepts a flag again, so that a later flag overrides an earlier one.
  for (const auto& option : options) {
    if (option.string_key.empty()) {
      parsed.words.push_back(option.original_tokens.front());
      continue;
    }
    try {
      const auto semantic = flags.find(option.string_key, /*approx=*/false).semantic();
      boost::any value;
      semantic->parse(value, option.value, /*utf8=*/false);
      semantic->notify(value);
    } catch (const po::error& error) {
      return UsageError{fmt::format("-{} takes {}, not '{}'", option.string_key, error.what(), option.value.front())};
    }
  }
  return std::nullopt;
}

// Nothing when the words are the command.
std::optional<CommandLine> command_of_flags(const Parsed& parsed) {
  const auto& config_file = parsed.serve.config_file;
  if (parsed.command.empty()) {
    if (parsed.words.size() == 2 && parsed.words.front() == "help") {
      const auto is_it = [&](const CommandDescription& own) {
        return own.name == parsed.words[1] || (own.name.starts_with("-c ") && own.name.substr(3) == parsed.words[1]);
      };
      if (std::ranges::any_of(commands, is_it)) return HelpCommand{};
      return ClientCommand{config_file, parsed.words[1], {"-help"}};
    }
    if (parsed.command_flags.empty()) return std::nullopt;
    return UsageError{fmt::format("-{} needs a command: orchestrator -c <command>", parsed.first_command_flag)};
  }
  const std::size_t accepted = !parsed.words.empty() && parsed.words.front() == "cli" ? 1 : 0;
  if (parsed.words.size() > accepted) {
    return UsageError{fmt::format("unexpected '{}' with -c", parsed.words[accepted])};
  }
  if (parsed.command == "access-token") return AccessTokenCommand{config_file, parsed.owner};
  if (parsed.command == "dump-config") return DumpConfigurationCommand{config_file};
  if (parsed.command == "continuous") {
    if (parsed.help) return HelpCommand{};
    if (parsed.noop) return UsageError{"continuous recovers dead masters and has no dry run; leave -noop out"};
    auto command = parsed.serve;
    command.is_private = true;
    return command;
  }
  ClientCommand command{config_file, parsed.command, parsed.command_flags};
  if (parsed.noop) command.arguments.emplace_back("-dry-run");
  if (parsed.help) command.arguments.emplace_back("-help");
  return command;
}

CommandLine command_of(const Parsed& parsed) {
  if (parsed.version) {
    return VersionCommand{};
  }
  if (!parsed.completion.empty()) {
    return CompletionCommand{parsed.completion};
  }
  if (!parsed.manual.empty()) {
    return ManualCommand{parsed.manual};
  }
  if (auto command = command_of_flags(parsed)) {
    return std::move(*command);
  }
  if (parsed.help || parsed.words.empty() || parsed.words.front() == "help") {
    return HelpCommand{};
  }
  if (parsed.noop && (parsed.words.front() == "restore" || parsed.words.front() == "refound")) {
    return UsageError{fmt::format("{} has no dry run; leave -noop out", parsed.words.front())};
  }
  if (parsed.words.front() == "add-replica") {
    return UsageError{"add-replica comes first, and its flags after it: orchestrator add-replica SERVER CLUSTER"};
  }
  if (parsed.words.front() == "setup") {
    return UsageError{"setup comes first, and its flags after it: orchestrator setup SEED [--apply]"};
  }
  if (parsed.words.front() == "restore") {
    if (parsed.words.size() != 2) {
      return UsageError{"restore takes one backup file: orchestrator [-config FILE] restore BACKUP"};
    }
    return RestoreCommand{parsed.serve.config_file, parsed.words[1]};
  }
  if (parsed.words.size() > 1) {
    return UsageError{
        fmt::format("unexpected '{}' after '{}'; flags come before the word", parsed.words[1], parsed.words.front())};
  }
  if (parsed.words.front() == "http") {
    if (parsed.noop) {
      return UsageError{
          "-noop does not exist here, and without it dead masters would be recovered; to only watch, leave "
          "RecoverMasterClusterFilters and RecoverIntermediateMasterClusterFilters empty"};
    }
    return parsed.serve;
  }
  if (parsed.words.front() == "check-config") {
    return CheckConfigurationCommand{parsed.serve.config_file};
  }
  if (parsed.words.front() == "refound") {
    return RefoundCommand{parsed.serve.config_file};
  }
  if (parsed.words.front() == "check-start") {
    return CheckStartCommand{parsed.serve.config_file};
  }
  if (parsed.words.front() == "reload") {
    return ReloadCommand{parsed.serve.config_file};
  }
  if (parsed.words.front() == "doctor") {
    return DoctorCommand{parsed.serve.config_file};
  }
  return UsageError{
      fmt::format("unknown word '{}'; the server is started with: orchestrator http", parsed.words.front())};
}

// Breaks lines between words; those after the first are indented.
std::string wrapped(std::string_view text, std::size_t indentation) {
  constexpr std::size_t widest = 118;
  std::string result;
  std::size_t column = indentation;
  for (const auto word : split(text, ' ')) {
    if (column + word.size() + 1 > widest) {
      result += "\n" + std::string(indentation, ' ');
      column = indentation;
    } else if (!result.empty()) {
      result += ' ';
    }
    result += word;
    column += word.size() + 1;
  }
  return result;
}

std::string entry(std::string_view term, std::string_view text) {
  constexpr std::size_t indentation = 24;
  const auto gap = term.size() + 2 < indentation ? std::string() : " \n" + std::string(indentation, ' ');
  return fmt::format("  {:<{}}{}{}\n", term, indentation - 2, gap, wrapped(text, indentation));
}

}  // namespace

CommandLine parse_command_line(std::span<const std::string_view> arguments) {
  if (!arguments.empty() && arguments.front() == "add-replica") {
    return AddReplicaCommand{{arguments.begin() + 1, arguments.end()}};
  }
  if (!arguments.empty() && arguments.front() == "setup") return SetupCommand{{arguments.begin() + 1, arguments.end()}};
  Parsed parsed;
  if (auto error = read_arguments(arguments, parsed)) return std::move(*error);
  return command_of(parsed);
}

std::span<const CommandDescription> describe_commands() noexcept {
  return commands;
}

std::vector<FlagDescription> describe_flags() {
  Parsed unused;
  const auto flags = bind_flags(unused);
  std::vector<FlagDescription> descriptions;
  for (const auto& flag : flags.options()) {
    const auto value = flag->semantic();
    descriptions.push_back({flag->long_name(), value->min_tokens() > 0 ? value->name() : "", flag->description()});
  }
  return descriptions;
}

std::string usage_text() {
  std::string text;
  for (const auto& command : commands) {
    text += fmt::format("{}orchestrator {}\n", text.empty() ? "Usage: " : "       ", command.usage);
  }
  text += "\n";
  for (const auto& command : commands) {
    text += entry(command.name, command.summary);
  }
  text += "\nFlags:\n";
  std::string without_effect;
  for (const auto& flag : describe_flags()) {
    if (flag.summary.empty()) {
      without_effect += fmt::format("{}-{}", without_effect.empty() ? "" : ", ", flag.name);
    } else {
      text += entry(fmt::format("-{}{}{}", flag.name, flag.value.empty() ? "" : " ", flag.value), flag.summary);
    }
  }
  text += wrapped("Accepted for start scripts, without effect: " + without_effect, 0) + "\n\n";
  text += wrapped(
      "No configuration is needed to start: the server then listens on port 3000 and keeps what it knows in "
      "orchestrator.sqlite3 in the working directory.",
      0);
  return text + "\n";
}

}  // namespace orchestrator
