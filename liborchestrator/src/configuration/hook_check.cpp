// Reads as much shell syntax as can be judged with certainty.
#include "configuration/hook_check.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator {
namespace {

// Reserved words and built-in commands of bash, between blanks.
constexpr std::string_view shell_words =
    " . alias bg bind break builtin caller case cd command continue coproc declare dirs disown echo enable eval exec"
    " exit export false fg for function getopts hash if jobs kill let local mapfile popd printf pushd pwd read"
    " readarray readonly return select set shift shopt source test time times trap true type typeset ulimit umask"
    " unalias unset until wait while ";

// Those of hook_texts(); a test compares the two.
constexpr std::string_view placeholder_names =
    "failureType failureDescription instanceType isMaster isCoMaster failedHost failedPort failureCluster"
    " failureClusterAlias failureClusterDomain countReplicas countSlaves replicaHosts slaveHosts countLostReplicas"
    " lostReplicas lostSlaves isDowntimed autoMasterRecovery autoIntermediateMasterRecovery orchestratorHost"
    " recoveryUID command isSuccessful successorHost successorPort successorAlias successorBinlogCoordinates"
    " requestedCommand successorGTIDSet rescueBinlogFile";

bool is_executable_file(const std::filesystem::path& path) {
  std::error_code ignored;
  return ::access(path.c_str(), X_OK) == 0 && !std::filesystem::is_directory(path, ignored);
}

bool is_program(const std::string& name) {
  if (name.contains('/')) return is_executable_file(name);
  const char* path = std::getenv("PATH");
  std::istringstream directories(path != nullptr ? path : "/usr/local/bin:/usr/bin:/bin");
  for (std::string directory; std::getline(directories, directory, ':');) {
    if (is_executable_file(std::filesystem::path(directory) / name)) return true;
  }
  return false;
}

bool lacks_program(const std::string& shell, const std::string& command) {
  std::string word;
  std::string next;
  std::istringstream(command) >> word >> next;
  constexpr std::string_view plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-";
  const bool has_fallback = command.contains("||");
  if (word.empty() || word.find_first_not_of(plain) != std::string::npos || next.starts_with('(') || has_fallback) {
    return false;
  }
  if (!word.contains('/')) {
    const auto name = std::filesystem::path(shell).filename();
    const bool knows_builtins =
        (name == "bash" || name == "sh" || name == "dash") && std::getenv("BASH_ENV") == nullptr;
    if (!knows_builtins || shell_words.find(" " + word + " ") != std::string_view::npos) return false;
  }
  return !is_program(word);
}

bool has_unclosed_quote(std::string_view command) {
  // Within these, quotes follow other rules.
  for (const std::string_view nested : {"<<", "$(", "$'", "`"}) {
    if (command.contains(nested)) return false;
  }
  char open = '\0';
  for (std::size_t at = 0; at < command.size(); ++at) {
    const char letter = command[at];
    if (letter == '\\' && open != '\'') {
      ++at;
    } else if (open != '\0') {
      if (letter == open) open = '\0';
    } else if (letter == '\'' || letter == '"') {
      open = letter;
    } else if (letter == '#' && (at == 0 || std::string_view(" \t\n;&|").find(command[at - 1]) != std::string::npos)) {
      at = std::min(command.find('\n', at), command.size());
    }
  }
  return open != '\0';
}

// Empty when the name is a placeholder or is like none.
std::string similar_placeholder(const std::string& name) {
  std::string similar;
  std::istringstream names{std::string(placeholder_names)};
  for (std::string known; names >> known;) {
    if (known == name) return {};
    if (similar.empty() && edit_distance(topology::lower_case(name), topology::lower_case(known)) <= 2) similar = known;
  }
  return similar;
}

}  // namespace

std::string why_hooks_cannot_run(const std::string& shell, const std::vector<std::string>& commands) {
  if (!commands.empty() && !is_program(shell)) {
    return fmt::format("the shell {} (ProcessesShellCommand) is missing or not executable", shell);
  }
  for (std::size_t at = 0; at < commands.size(); ++at) {
    if (has_unclosed_quote(commands[at])) return fmt::format("command {} has an unclosed quotation mark", at + 1);
    if (lacks_program(shell, commands[at])) {
      return fmt::format("the program of command {} is missing or not executable", at + 1);
    }
  }
  return {};
}

std::string misspelled_placeholder(std::string_view command) {
  constexpr std::size_t longest_name = 40;
  for (auto at = command.find('{'); at != std::string_view::npos; at = command.find('{', at + 1)) {
    const auto end = command.find('}', at);
    if (end == std::string_view::npos || end - at > longest_name || (at > 0 && command[at - 1] == '$')) continue;
    const std::string name(command.substr(at + 1, end - at - 1));
    if (name.find_first_of("{\"' ") != std::string::npos) continue;
    if (const auto meant = similar_placeholder(name); !meant.empty()) {
      return fmt::format("{{{}}} is not a placeholder and is passed on unchanged; did you mean {{{}}}?", name, meant);
    }
  }
  return {};
}

}  // namespace orchestrator
