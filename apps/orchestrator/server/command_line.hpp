// The server's command line, in the legacy form.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "orchestrator/log.hpp"

namespace orchestrator {

enum class Verbosity { quiet, normal, verbose, debug };

// orchestrator [flags] http
struct ServeCommand {
  std::string config_file;  // "" for the search path
  Verbosity verbosity = Verbosity::normal;
  bool discovery = true;
  std::optional<LogFormat> log_format{};  // nothing: as configured
  bool is_private = false;                // -c continuous: no port is opened
};

// orchestrator [-config FILE] check-config: says what is wrong with the configuration; exit status 1 if anything is.
struct CheckConfigurationCommand {
  std::string config_file;
};

// orchestrator [-config FILE] doctor: says what keeps this node from doing its work; exit status 1 if anything does.
struct DoctorCommand {
  std::string config_file;
};

// orchestrator [-config FILE] check-start: says what would keep a server from starting here; exit status 1 if anything.
struct CheckStartCommand {
  std::string config_file;
};

// orchestrator [-config FILE] reload: has the running server read its configuration again, and waits for its answer.
struct ReloadCommand {
  std::string config_file;
};

// orchestrator [-config FILE] -c access-token [-owner NAME]: has the server of this configuration, which runs on this
// machine, generate an access token, and prints the public one.
struct AccessTokenCommand {
  std::string config_file;
  std::string owner;  // "" for the name of who runs it
};

// orchestrator [-config FILE] restore BACKUP: founds a new group of this stopped node from a backup.
struct RestoreCommand {
  std::string config_file;
  std::string backup_file;
};

// orchestrator [-config FILE] refound: founds a new group of this stopped node from its own log.
struct RefoundCommand {
  std::string config_file;
};

// orchestrator [-config FILE] -c COMMAND [flags]: has the running server of this configuration carry a command out.
struct ClientCommand {
  std::string config_file;
  std::string name;
  std::vector<std::string> arguments;  // for client::parse_options(), without the name
};

// orchestrator [-config FILE] -c dump-config: prints the effective configuration, secrets redacted.
struct DumpConfigurationCommand {
  std::string config_file;
};

// orchestrator setup SEED [flags]: prepares a cluster and writes a configuration. It has flags of its own.
struct SetupCommand {
  std::vector<std::string> arguments;
};

// orchestrator add-replica SERVER CLUSTER [flags]. It has flags of its own too.
struct AddReplicaCommand {
  std::vector<std::string> arguments;
};

struct VersionCommand {};
struct HelpCommand {};
// orchestrator -completion SHELL: prints the completion script.
struct CompletionCommand {
  std::string shell;
};
// orchestrator -manual PAGE: prints the source of a manual page, "orchestrator" or "orchestrator.conf.json".
struct ManualCommand {
  std::string page;
};

// What cannot be understood, or what this program does not do, and what to use instead.
struct UsageError {
  std::string message;
};

using CommandLine = std::variant<ServeCommand, CheckConfigurationCommand, DoctorCommand, CheckStartCommand,
                                 ReloadCommand, AccessTokenCommand, RestoreCommand, RefoundCommand, VersionCommand,
                                 HelpCommand, ClientCommand, DumpConfigurationCommand, CompletionCommand, ManualCommand,
                                 SetupCommand, AddReplicaCommand, UsageError>;

// Flags take one or two dashes, "-x value" or "-x=value", and come before the word, as the legacy program has it.
// Arguments without the program's name. Pure.
[[nodiscard]] CommandLine parse_command_line(std::span<const std::string_view> arguments);

// The tables that help, manual page and completion are made of.
struct CommandDescription {
  std::string_view usage;  // what stands behind the program's name
  std::string_view name;   // "http", "-c access-token"
  std::string_view summary;
};
[[nodiscard]] std::span<const CommandDescription> describe_commands() noexcept;

struct FlagDescription {
  std::string name;     // without its dash
  std::string value;    // what stands for its value; "" for a switch
  std::string summary;  // "" for one that start scripts may give, without effect
};
[[nodiscard]] std::vector<FlagDescription> describe_flags();

[[nodiscard]] std::string usage_text();

}  // namespace orchestrator
