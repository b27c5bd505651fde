// Prepares replicating servers for automatic failover, as `orchestrator setup` does.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/client.hpp"
#include "orchestrator/diagnostic.hpp"
#include "topology/error.hpp"
#include "topology/mysql/connect_options.hpp"
#include "topology/supervisor/readiness.hpp"

namespace orchestrator::setup {

// What a master does when no replica acknowledges a commit.
enum class SemiSync { wait, lose, off };

// Whether the rebuild command is prepared, and whether old masters are rebuilt without an operator.
// With `rewind` they are rewound automatically, but copied only on request.
enum class Rebuild { off, manual, automatic, rewind };

struct Address {
  std::string host;
  std::uint16_t port = 0;
};

// Reads "HOST:PORT" or ":PORT", for Options::listen.
[[nodiscard]] std::optional<Address> listen_address_from(std::string_view text);
// Reads "HOST" or "HOST:PORT", for Options::nodes. The default is the usual port of Raft.
[[nodiscard]] std::optional<Address> node_address_from(std::string_view text);

// What the section [client] of an option file says.
struct Login {
  std::optional<std::string> user{};
  std::optional<std::string> password{};
  Diagnostics warnings{};
};

// Errors name the file and the cause, and never a value.
[[nodiscard]] topology::Result<Login> read_login_file(const std::filesystem::path& file);

// `orchestrator setup --help` explains them.
struct Options {
  topology::InstanceKey seed{};
  topology::mysql::Credentials administrator{};  // of all servers; it is not stored
  std::string ca_file{};
  std::string alias = "main";
  std::optional<SemiSync> semi_sync{};
  Rebuild rebuild = Rebuild::manual;
  std::string account{};  // "": that of an earlier run, or else "orchestrator"
  std::string account_host = "%";
  std::string replication_host{};  // "": account_host
  std::vector<topology::InstanceKey> ignored{};
  std::chrono::seconds observation{10};
  std::filesystem::path output = ".";
  std::optional<Address> listen{};
  std::vector<Address> nodes{};  // with their Raft ports
  std::filesystem::path install_directory = "/etc/orchestrator";
  std::filesystem::path data_directory = "/var/lib/orchestrator";
  ClientOptions group{};                      // the running orchestrator; without URLs, that of the configuration
  std::chrono::seconds write_alone_after{0};  // WriteAloneAfterSeconds; implies SemiSync::wait
  // The nodes' accounts come from the first of these, or else from an earlier run in `output`.
  std::filesystem::path configuration{};            // is trusted, and must exist
  std::filesystem::path installed_configuration{};  // of this host; is checked against the running node
  bool keeps_automatic_rebuild = false;  // `rebuild` does not change what a running orchestrator does by itself
  bool names_flags = false;              // errors name the flags of `orchestrator setup` instead of these members
  std::optional<topology::InstanceKey> source{};  // outside the cluster; see Control::set_source()
  bool standby = false;
  std::filesystem::path accounts_from{};  // the configuration of the source's group, for a new group at this site
};

struct NewReplica {
  topology::InstanceKey server{};
  std::string cluster{};             // its alias, or one of its servers
  std::string position{};            // the GTIDs of a restored backup; MySQL 8.0.17 and later usually know them
  bool accepts_differences = false;  // the restored backup may lack tables or accounts of the master
};

using OptionLines = std::map<topology::InstanceKey, std::vector<topology::supervisor::ServerSetting>>;
using Print = std::function<void(const std::string& lines)>;

// No text has a secret. For one thread at a time.
struct Plan {
  std::string description;         // of the servers, the choices and the configuration, for people
  std::vector<std::string> steps;  // only what is not in effect yet
  OptionLines option_lines;        // for the caller to add to each server's option file

  struct Work;
  std::shared_ptr<Work> work;
};

// What an operator does, in this order, so that replication and writes continue without orchestrator.
struct LeavingPlan {
  struct Task {
    std::string purpose{};
    std::string command{};                          // for a shell
    std::optional<topology::InstanceKey> server{};  // of the next two
    std::vector<std::string> statements{};
    std::vector<std::string> option_lines{};
  };
  std::string description;  // the tasks, for people
  std::vector<Task> tasks;
};

// All calls block, and only apply() changes anything. Error::context names the obstacle and its remedy.

// Protects the cluster of Options::seed. The plan restarts no server and overwrites no file. It ends with dry runs of a
// failover, a switchover, a rejoin and a rebuild under the new accounts.
[[nodiscard]] topology::Result<Plan> plan(Options options);

// Adds a server to a cluster of the running orchestrator, with the master's accounts and settings. An empty one gets a
// copy of the master, and is restarted; any other keeps its data. Of the options, only those that reach the servers and
// find the orchestrator are used.
[[nodiscard]] topology::Result<Plan> plan_replica(Options options, NewReplica replica);

// For the cluster of Options::seed.
[[nodiscard]] topology::Result<LeavingPlan> plan_leaving(const Options& options);

// Carries the steps out, and prints their progress. A plan can be applied once; after an error, a new plan continues
// where it has stopped.
[[nodiscard]] topology::Result<void> apply(const Plan& plan, const Print& print = {});

}  // namespace orchestrator::setup
