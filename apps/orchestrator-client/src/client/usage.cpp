// One table gives both the synopsis and the example, so that neither can miss an option.
#include "client/usage.hpp"

#include <array>

namespace orchestrator::client {
namespace {

struct Argument {
  std::string_view placeholder;
  std::string_view synopsis;
  std::string_view option{};  // of the example; "" leaves it out
  std::string_view value{};
};

constexpr std::array argument_table{
    Argument{"{instance}", "-i", "-i", "db2:3306"},
    Argument{"{instances}", "-i", "-i", "db2:3306,db3:3306"},
    Argument{"{servers}", "-i or --dc", "-i", "db2:3306"},
    Argument{"{/instance/}", "[-i]", "-i", "db2:3306"},
    Argument{"{cluster}", "-alias or -i", "-alias", "shop"},
    Argument{"{/cluster}", "[-alias or -i]", "-alias", "shop"},
    Argument{"{/alias}", "[-alias]", "-alias", "shop"},
    Argument{"{/alias/}", "[-alias]", "-alias", "shop"},
    Argument{"{destination}", "-d", "-d", "db3:3306"},
    Argument{"{/destination}", "[-d]", "-d", "db3:3306"},
    Argument{"{search}", "-i or -pattern", "-pattern", "db2"},
    Argument{"{path}", "-P", "-P", "clusters-info"},
    Argument{"{owner}", "[-o]"},
    Argument{"{reason}", "-r", "-r", "disk replaced"},
    Argument{"{duration}", "[-u]", "-u", "2h"},
    Argument{"{rule}", "-R", "-R", "prefer"},
    Argument{"{tag}", "-t", "-t", "role=backup"},
    Argument{"{pool}", "-l", "-l", "readers"},
    Argument{"{/pool}", "[-l]", "-l", "readers"},
    Argument{"{?cluster,pool}", "[-alias or -i] [-l]", "-alias", "shop"},
    Argument{"{hostname}", "-H", "-H", "host.example.com"},
    Argument{"{seconds}", "-S", "-S", "3600"},
    Argument{"{binlog}", "-n", "-n", "mysql-bin.000042"},
    Argument{"{coordinates}", "-n", "-n", "mysql-bin.000042:4"},
    Argument{"{&binlog}", "[-n]"},
    Argument{"{&query}", "[-q]"},
    Argument{"{&text}", "-q", "-q", "DROP TABLE"},
    Argument{"{process}", "--process", "--process", "4711"},
    Argument{"{&pattern}", "[-pattern]"},
    Argument{"{key}", "--key", "--key", "mysql/master/shop"},
    Argument{"{store}", "--store", "--store", "dc2"},
    Argument{"{name}", "--name", "--name", "deploy"},
    Argument{"{role}", "--role", "--role", "operator"},
    Argument{"{?kill}", "--kill or --kill-dc", "--kill", "db1:3306,db2:3306"},
    Argument{"{uid}", "--uid", "--uid", "UID"},
    Argument{"{&clusters}", "[--clusters]"},
    Argument{"{&duration}", "[-u]"},
    Argument{"{&protection}", "[--durability] [--rebuild]"},
};

std::vector<Argument> arguments_of(const Command& command) {
  if (command.output == Output::keys_matching) return {{"", "-pattern or -i", "-pattern", "db2"}};
  if (command.output == Output::backup) return {{"", "--file", "--file", "state.backup"}};
  std::vector<Argument> taken;
  for (const Argument& argument : argument_table) {
    if (command.has(argument.placeholder)) taken.push_back(argument);
  }
  return taken;
}

}  // namespace

std::string argument_text(const Command& command) {
  std::string text;
  for (const Argument& argument : arguments_of(command)) {
    text += (text.empty() ? "" : " ") + std::string(argument.synopsis);
  }
  return text;
}

std::vector<std::string> example_arguments(const Command& command) {
  std::vector<std::string> words{"-c", std::string(command.name)};
  for (const Argument& argument : arguments_of(command)) {
    if (argument.option.empty()) continue;
    words.emplace_back(argument.option);
    words.emplace_back(command.name == "tag-value" && argument.option == "-t" ? "role" : argument.value);
  }
  if (command.has("recovery}")) words.emplace_back("--dry-run");
  return words;
}

std::string example_line(const Command& command) {
  std::string line = "orchestrator-client";
  for (const std::string& word : example_arguments(command)) {
    line += word.find(' ') == std::string::npos ? " " + word : " '" + word + "'";
  }
  return line;
}

}  // namespace orchestrator::client
