// The parts of the plan. Each reads the servers, and leaves out what is in effect already.
#pragma once

#include <map>

#include "setup/cluster.hpp"

namespace orchestrator::setup {

struct Accounts {
  topology::mysql::Credentials topology;
  topology::mysql::Credentials replication;
  std::string api_password;  // of a group
  bool are_new = true;       // no earlier run has written them to a file
};

// Thirty characters that pass the servers' password validation.
[[nodiscard]] std::string new_password();

// The statements run on the master only, and replicate. Errors: an account exists with a password that is not known.
[[nodiscard]] Result<Steps> plan_accounts(Cluster& cluster, const Options& options, const Accounts& accounts);

// Makes the replicas replicate by GTID.
[[nodiscard]] Steps plan_gtids(Cluster& cluster);

struct SettingsPlan {
  std::string semi_sync;   // what was chosen, for people
  std::string durability;  // for the Clusters entry; "" without one
  Steps steps;
  std::map<InstanceKey, std::vector<topology::supervisor::ServerSetting>> option_lines;
};
[[nodiscard]] Result<SettingsPlan> plan_settings(Cluster& cluster, const Options& options);

// Whether setup prepares CLONE.
[[nodiscard]] bool uses_clone(const Cluster& cluster, const Options& options);

// SET PERSIST where the server has it, else SET GLOBAL.
[[nodiscard]] std::string set_statement(const topology::Instance& server, std::string_view name,
                                        std::string_view value);

}  // namespace orchestrator::setup
