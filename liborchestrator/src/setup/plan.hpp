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

// Errors: an account exists with a password that is not known, or the administrator cannot grant.
[[nodiscard]] Result<Steps> plan_accounts(Cluster& cluster, const Options& options, const Accounts& accounts);

// Makes the replicas replicate by GTID.
[[nodiscard]] Result<Steps> plan_gtids(Cluster& cluster, const Options& options);

// Gives the new replication account to the replicas whose own is not the same on all servers.
[[nodiscard]] Steps plan_channels(Cluster& cluster, const Options& options, const Accounts& accounts);

// With the new accounts, as a node will see the cluster. Prints its readiness.
[[nodiscard]] Result<void> verify(Cluster& administered, const Options& options, const Accounts& accounts,
                                  const Print& print);

struct SettingsPlan {
  std::string semi_sync;   // what was chosen, for people
  std::string durability;  // for the Clusters entry; "" without one
  Steps steps;
  OptionLines option_lines;
};
[[nodiscard]] Result<SettingsPlan> plan_settings(Cluster& cluster, const Options& options);

// Whether setup prepares CLONE.
[[nodiscard]] bool uses_clone(const Cluster& cluster, const Options& options);

}  // namespace orchestrator::setup
