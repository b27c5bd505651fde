// The orchestrator that is to protect a cluster: its running nodes, and their configuration.
#pragma once

#include "setup/plan.hpp"

namespace orchestrator::setup {

inline constexpr std::string_view configuration_name = "orchestrator.conf.json";
// The copy of --ssl-ca for a node of a group.
inline constexpr std::string_view servers_authority_name = "servers-ca.pem";

struct Installation {
  std::filesystem::path file{};
  std::optional<Configuration> configuration{};  // from that file; nothing before the first run
  std::shared_ptr<Client> node{};                // null if none answers
  ControlError why_no_node{ControlErrc::unavailable, "no configuration was found, and ORCHESTRATOR_API is not set"};
  std::vector<InstanceSummary> fleet{};  // that the node knows

  // Null if the node does not know the server.
  [[nodiscard]] const InstanceSummary* find(const Cluster& cluster, const InstanceKey& server) const;
};

// A node never reveals a password, so the accounts come from a file, which the node's servers must confirm.
// With `cluster`, a token for that cluster is enough. Errors: a file cannot be used, or is out of date.
[[nodiscard]] Result<Installation> find_installation(const Options& options, std::string_view cluster = {});
// Errors: a node answers, and refuses the credentials or allows them only to read.
[[nodiscard]] Result<void> check_may_change(const Installation& installation);
// The keys in which the running node differs from the file; none if it cannot be asked.
[[nodiscard]] std::vector<std::string> find_other_settings(const Installation& installation);

// With the entry of Servers that matches.
[[nodiscard]] Configuration settings_for(const InstanceKey& server, const Configuration& configuration);
[[nodiscard]] Accounts accounts_in(const Configuration& configuration);
// Whether the file itself names the cluster.
[[nodiscard]] bool declares(const Configuration& configuration, const Cluster& cluster, const std::string& alias);
// By the running node, or else by the file.
[[nodiscard]] topology::Durability declared_durability(const Installation& installation, const Cluster& cluster,
                                                       const std::string& alias);

[[nodiscard]] bool is_there(const std::filesystem::path& path);
// "" if it cannot be read.
[[nodiscard]] std::string content_of(const std::filesystem::path& path);

}  // namespace orchestrator::setup
