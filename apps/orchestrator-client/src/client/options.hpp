// Options: what the command line and the environment ask of the client.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/failure.hpp"

namespace orchestrator::client {

using Variables = std::map<std::string, std::string, std::less<>>;

// Whose output is printed where the Go release's two programs differ.
enum class Dialect { client, server_program };

struct Options {
  std::string command = {};
  std::string instance = {};     // as the user wrote it; -i or ORCHESTRATOR_INSTANCE
  std::string destination = {};  // as the user wrote it
  std::string alias = {};
  std::string pattern = {};
  std::string path = {};
  std::string owner = {};  // the name of who runs the command when empty
  std::string reason = {};
  std::string duration = "10m";
  std::string promotion_rule = {};
  std::string tag = {};
  std::string pool = {};
  std::string hostname = {};
  std::string file = {};
  std::string key = {};
  std::string store = {};
  std::string sibling = {};  // -s; parse_options() copies it to destination
  std::string query = {};
  std::string binlog = {};
  std::string seconds = {};
  std::string process = {};
  std::string channel = {};
  std::string expected_master = {};
  std::string name = {};  // of an API token, like role and clusters
  std::string role = {};
  std::string durability = {};
  std::string rebuild = {};
  std::string method = {};
  std::string source = {};
  bool standby = false;
  std::string to = {};  // the standby of switch-site
  std::string standby_api = {};
  std::string standby_token_file = {};
  std::string standby_ca_file = {};
  std::string write_alone_after = {};
  std::string clusters = {};
  std::string uid = {};  // of a recovery
  std::string kill = {};
  std::string kill_dc = {};
  std::string data_center = {};
  std::string help_topic = {};
  bool is_short_form = false;        // the command is a word, not the value of -c
  bool is_instance_default = false;  // instance does not come from the command line
  bool is_duration_given = false;
  bool is_timeout_given = false;
  std::uint16_t default_port = 3306;
  std::string api = "http://localhost:3000";  // one URL or several, separated by blanks or commas
  std::string user = {};                      // basic authentication; empty means none
  std::string password = {};
  std::string header = {};  // a complete `Name: value` line; empty means none
  std::string token = {};   // an API token; replaces basic authentication
  std::string token_file = {};
  std::string socket_path = {};  // a Unix socket to connect to instead of the API's host
  std::string ca_file = {};
  std::string cert_file = {};
  std::string key_file = {};
  bool verifies_certificate = true;
  bool dry_run = false;
  bool accept_data_loss = false;
  std::string allow{};  // names of refusals, separated by commas
  bool strict = false;
  bool force = false;
  bool progress = false;
  bool is_terminal = false;  // standard output is one
  bool json = false;
  bool watch = false;
  Dialect dialect = Dialect::client;
  std::chrono::milliseconds timeout{30000};            // for the whole command
  std::chrono::milliseconds recovery_timeout{600000};  // the same of a command that recovers, which waits for its hooks
  std::string completion = {};                         // the shell whose completion script is wanted
  bool manual = false;
  bool help = false;
  bool version = false;
  // Indices of the arguments that hold a password or may hold one; the caller overwrites them.
  std::vector<std::size_t> secret_arguments = {};
};

// One row of the option table, for help, the reference page and the completion.
struct OptionDescription {
  char letter;                // '\0' when there is only the long name
  std::string_view name;      // the long name; accepted with one dash or two
  std::string_view value;     // what stands for the value in help; empty for a switch
  std::string_view variable;  // the environment variable that gives its default; may be empty
  std::string_view summary;
  std::string_view choices = {};  // the possible values, separated by blanks
};
std::vector<OptionDescription> describe_options();
// By its long name or its letter, without dashes; null if there is none.
const OptionDescription* find_option(std::string_view name);

// Reads the environment, then the arguments (without the program's name) over it. Pure: no file, no process state.
//
// Accepted are `-c v`, `-cv`, `--command v`, `--command=v`, `-command v`, `-command=v` and unambiguous beginnings of a
// long name; `--` ends the options. Without -c, the words that are no options are the command and its arguments
// (client/positional.hpp); with it, they are errors. Errors name an option, never its value.
Result<Options> parse_options(std::span<const std::string> arguments, const Variables& environment);

}  // namespace orchestrator::client
