// One table serves parsing, help and completion.
#include "client/arguments.hpp"

#include <array>

namespace orchestrator::client {
namespace {

constexpr std::array argument_table{
    Argument{"{instance}", "instance", "SERVER", "db2:3306", &Options::instance},
    Argument{"{audit}", "instance", "[CLUSTER or SERVER]", "shop", &Options::instance},
    Argument{"{search}", "instance", "TEXT", "db2", &Options::instance},
    Argument{"{cluster}", "alias", "CLUSTER", "shop", &Options::alias},
    Argument{"{/cluster}", "alias", "[CLUSTER]", "shop", &Options::alias},
    Argument{"{/alias", "alias", "[CLUSTER]", "shop", &Options::alias},
    Argument{"{destination}", "destination", "DESTINATION", "db3:3306", &Options::destination},
    Argument{"{/destination}", "destination", "[DESTINATION]", "db3:3306", &Options::destination},
    Argument{"{source}", "source", "SOURCE", "legacy:3306", &Options::source},
    Argument{"{&standby}", "standby", ""},
    Argument{"{to}", "to", "STANDBY", "west", &Options::to},
    Argument{"{to}", "source", ""},
    Argument{"{to}", "to-api", ""},
    Argument{"{to}", "to-token-file", ""},
    Argument{"{to}", "to-ca-file", ""},
    Argument{"{pool}", "pool", "POOL", "readers", &Options::pool},
    Argument{"{/pool}", "pool", "[POOL]", "readers", &Options::pool},
    Argument{"{?cluster,pool}", "pool", "[POOL]", "readers", &Options::pool},
    Argument{"{name}", "name", "NAME", "deploy", &Options::name},
    Argument{"{rule}", "promotion-rule", "RULE", "prefer", &Options::promotion_rule},
    Argument{"{tag}", "tag", "TAG", "role=backup", &Options::tag},
    Argument{"{hostname}", "hostname", "HOST", "host.example.com", &Options::hostname},
    Argument{"{uid}", "uid", "UID", "UID", &Options::uid},
    Argument{"{path}", "path", "PATH", "clusters-info", &Options::path},
    Argument{"{instances}", "instance", "SERVER...", "db2:3306", &Options::instance},
    Argument{"{servers}", "instance", "SERVER...", "db2:3306", &Options::instance},
    Argument{"{servers}", "dc", ""},
    Argument{"{?cluster,pool}", "alias", ""},
    Argument{"{reason}", "reason", "-r REASON", "disk replaced"},
    Argument{"duration}", "duration", "", "2h"},
    Argument{"{owner}", "owner", ""},
    Argument{"{seconds}", "seconds", "-S SECONDS", "3600"},
    Argument{"{binlog}", "binlog", "-n FILE", "mysql-bin.000042"},
    Argument{"{coordinates}", "binlog", "-n FILE:POSITION", "mysql-bin.000042:4"},
    Argument{"{&binlog}", "binlog", ""},
    Argument{"{&method}", "method", ""},
    Argument{"{&query}", "query", ""},
    Argument{"{&text}", "query", "-q TEXT", "DROP TABLE"},
    Argument{"{process}", "process", "--process ID", "4711"},
    Argument{"{&pattern}", "pattern", ""},
    Argument{"{key}", "key", "--key KEY", "mysql/master/shop"},
    Argument{"{store}", "store", "--store STORE", "dc2"},
    Argument{"{role}", "role", "--role ROLE", "operator"},
    Argument{"{?kill}", "kill", "--kill SERVERS", "db1:3306,db2:3306"},
    Argument{"{?kill}", "kill-dc", ""},
    Argument{"{&clusters}", "clusters", ""},
    Argument{"{&protection}", "durability", ""},
    Argument{"{&protection}", "rebuild", ""},
    Argument{"{&protection}", "write-alone-after", ""},
    Argument{"{&expected-master}", "expected-master", ""},
    Argument{"{&channel}", "channel", ""},
    Argument{"recovery}", "dry-run", ""},
    Argument{"recovery}", "allow", ""},
    Argument{"recovery}", "force", ""},
    Argument{"recovery}", "accept-data-loss", ""},
};

}  // namespace

std::vector<Argument> arguments_of(const Command& command) {
  std::vector<Argument> taken;
  if (command.output == Output::keys_matching) taken.push_back({"", "instance", "REGEX", "db2", &Options::instance});
  if (command.output == Output::backup) taken.push_back({"", "file", "--file FILE", "state.backup"});
  for (const Argument& argument : argument_table) {
    if (command.has(argument.placeholder)) taken.push_back(argument);
  }
  const bool has_no_report =
      command.output == Output::drained || command.output == Output::undrained || command.output == Output::steps;
  if (command.effect == Effect::recovers && !has_no_report) taken.push_back({"", "strict", ""});
  if (command.effect == Effect::recovers && command.operation != nullptr) taken.push_back({"", "progress", ""});
  if (command.effect == Effect::reads) taken.push_back({"", "watch", ""});
  taken.push_back({"", "json", ""});
  return taken;
}

std::string synopsis_of(const Command& command) {
  std::string text(command.name);
  for (const Argument& argument : arguments_of(command)) {
    if (!argument.synopsis.empty()) text.append(" ").append(argument.synopsis);
  }
  return text;
}

std::vector<std::string> example_arguments(const Command& command) {
  std::vector<std::string> words{std::string(command.name)};
  for (const Argument& argument : arguments_of(command)) {
    if (argument.example.empty()) continue;
    if (argument.position == nullptr) words.push_back("--" + std::string(argument.option));
    words.emplace_back(command.name == "tag-value" && argument.placeholder == "{tag}" ? "role" : argument.example);
  }
  if (command.has("recovery}")) words.emplace_back("--dry-run");
  return words;
}

std::string example_line(const Command& command) {
  std::string line = "orchestrator-client";
  for (const std::string& word : example_arguments(command)) {
    line += !word.contains(' ') ? " " + word : " '" + word + "'";
  }
  return line;
}

}  // namespace orchestrator::client
