// The parts of the plan. Each reads the servers, and leaves out what is in effect already.
#pragma once

#include <map>
#include <set>

#include "setup/cluster.hpp"
#include "setup/new_server.hpp"

namespace orchestrator::setup {

struct Accounts {
  topology::mysql::Credentials topology;
  topology::mysql::Credentials replication;  // empty if the configuration leaves it to the replicas
  std::string api_password;                  // of a group
  bool are_new = true;                       // no earlier run has written them to a file
};

// Thirty characters that pass the servers' password validation.
[[nodiscard]] std::string new_password();

// Errors: an account exists with a password that is not known, or the administrator cannot grant.
[[nodiscard]] Result<Steps> plan_accounts(Cluster& cluster, const Options& options, const Accounts& accounts);

// Gives a server outside the cluster the accounts as the master has them, unlogged.
[[nodiscard]] Result<Steps> plan_replica_accounts(Cluster& cluster, const InstanceKey& server, const Accounts& accounts,
                                                  Filling filling);

[[nodiscard]] Result<std::vector<std::string>> hosts_of_account(Cluster& cluster, const InstanceKey& server,
                                                                const std::string& user);
// A server that could not log in with an account for this host pattern.
[[nodiscard]] std::optional<InstanceKey> find_excluded_server(Cluster& cluster, const std::string& pattern);

// Makes the replicas replicate by GTID.
[[nodiscard]] Result<Steps> plan_gtids(Cluster& cluster, const Options& options);

// Gives the new replication account to the replicas whose own is not the same on all servers.
[[nodiscard]] Steps plan_channels(Cluster& cluster, const Options& options, const Accounts& accounts);

[[nodiscard]] Result<void> check_clone_logins(Cluster& cluster, const Options& options);
// With the new accounts, as a node will see the cluster. Prints its readiness.
[[nodiscard]] Result<void> verify(Cluster& administered, const Options& options, const Accounts& accounts,
                                  const Print& print);

struct SettingsPlan {
  std::string semi_sync;   // what was chosen, for people
  std::string durability;  // for the Clusters entry; "" without one
  Steps steps;
  OptionLines option_lines;  // without those that the server has started with
  // For these variables a statement has hidden what the option file says.
  std::map<InstanceKey, std::set<std::string>> set_at_runtime;
};
// Completes the options; only the operator chooses `lose`. A pair, and a master with a short timeout, go on committing
// without a replica, but by WriteAloneAfterSeconds. Options::semi_sync stays empty if the present settings are right.
void choose_semi_sync(const Cluster& cluster, topology::Durability declared, Options& options);
[[nodiscard]] Result<SettingsPlan> plan_settings(Cluster& cluster, const Options& options);
// For one server that is to be like the master. The steps refer to `server`.
[[nodiscard]] Result<SettingsPlan> plan_replica_settings(Cluster& cluster, const Options& options,
                                                         const topology::Instance& server);

[[nodiscard]] bool needs_restart(const OptionLines::mapped_type& lines);
// "" without lines.
[[nodiscard]] std::string describe_option_lines(const SettingsPlan& plan, const InstanceKey& server,
                                                std::string_view restart);

// Why CLONE cannot copy the master's tables; "" if it can.
[[nodiscard]] std::string find_clone_obstacle(Cluster& cluster);
// Whether setup prepares CLONE.
[[nodiscard]] bool uses_clone(const Cluster& cluster, const Options& options);

}  // namespace orchestrator::setup
