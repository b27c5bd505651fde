// Compares each safety setting with what the probes have found.
#include "policy/readiness_inputs.hpp"

#include <algorithm>
#include <array>

#include "core/message_text.hpp"
#include "policy/obstacles.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

std::optional<ReadinessPoint> mixed_accounts(const Cluster& cluster, const Topology& topology,
                                             const SupervisorPolicy& policy) {
  const auto& master = topology.node(cluster.root).key();
  for (const auto index : cluster.members) {
    if (const auto& key = topology.node(index).key(); &policy.probe->of(key) != &policy.probe->of(master)) {
      return ReadinessPoint{
          ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::accounts, key,
          format("it does not match the same entry of Servers as {}, so it may get another replication account",
                 master),
          "make one entry match all servers of the cluster"};
    }
  }
  return std::nullopt;
}

std::optional<ReadinessPoint> unknown_inputs(const Node& server, const recovery::ChoicePolicy& choice) {
  constexpr std::array<std::string_view, 6> safety_queries{"DetectDataCenterQuery",       "DetectRegionQuery",
                                                           "DetectClusterAliasQuery",     "DetectPromotionRuleQuery",
                                                           "DetectSemiSyncEnforcedQuery", "ReplicationLagQuery"};
  const auto& instance = *server.instance();
  std::vector<std::string> problems;
  std::vector<std::string> remedies;
  if (choice.prevent_cross_data_center && instance.attributes.data_center.empty()) {
    problems.emplace_back("its data center is unknown, and PreventCrossDataCenterMasterFailover depends on it");
    remedies.emplace_back("make DataCenterPattern match its name, or set DetectDataCenterQuery");
  }
  if (choice.prevent_cross_region && instance.attributes.region.empty()) {
    problems.emplace_back("its region is unknown, and PreventCrossRegionMasterFailover depends on it");
    remedies.emplace_back("make RegionPattern match its name, or set DetectRegionQuery");
  }
  if (choice.fail_on_lag.count() > 0 && server.depth > 0 && !instance.lag) {
    problems.emplace_back("its lag is unknown, and FailMasterPromotionOnLagMinutes depends on it");
    remedies.emplace_back("start its replication, or correct ReplicationLagQuery");
  }
  for (const auto& warning : server.observation->warnings) {
    if (std::ranges::count(safety_queries, warning.part) > 0) {
      problems.push_back(format("{} fails: {}", warning.part, warning.message));
      remedies.push_back(format("correct {}, or let MySQLTopologyUser run it", warning.part));
    }
  }
  if (problems.empty()) {
    return std::nullopt;
  }
  return ReadinessPoint{ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::unknown_input, server.key(),
                        join(problems, "; "), join(remedies, "; ")};
}

std::optional<ReadinessPoint> unstable_filters(const Cluster& cluster, const std::vector<const Node*>& candidates,
                                               const SupervisorPolicy& policy) {
  const std::array filters{
      std::pair{"RecoverMasterClusterFilters", &policy.analysis.recovers_master},
      std::pair{"RecoverIntermediateMasterClusterFilters", &policy.analysis.recovers_intermediate_master},
      std::pair{"RecoverStuckMasterClusterFilters", &policy.analysis.recovers_stuck_master},
      std::pair{"PreferConsistencyClusterFilters", &policy.prefers_consistency},
      std::pair{"RepairDriftClusterFilters", &policy.repairs_drift}};
  auto renamed = cluster;
  for (const auto* candidate : candidates) {
    renamed.name = candidate->key().to_string();
    renamed.full_name = candidate->full_name().to_string();
    renamed.alias = cluster.alias == cluster.name ? renamed.name : cluster.alias;
    std::vector<std::string_view> unstable;
    for (const auto& [setting, matches] : filters) {
      if (*matches && (*matches)(cluster) && !(*matches)(renamed)) {
        unstable.emplace_back(setting);
      }
    }
    if (policy.durability(cluster) != policy.durability(renamed)) {
      unstable.emplace_back("Clusters");
    }
    if (!unstable.empty()) {
      const auto settings = join(unstable, " and ");
      return ReadinessPoint{
          ReadinessPoint::Severity::weakens,
          ReadinessPoint::Kind::unstable_filter,
          {},
          format("{} would stop matching the cluster if {} became its master", settings, renamed.name),
          filter_remedy({cluster.id, cluster.name, cluster.alias, cluster.domain}, settings)};
    }
  }
  return std::nullopt;
}

ReadinessPoint missing_durability(const Instance& master, const SupervisorPolicy& policy) {
  const auto cost =
      master.semi_sync.master_enabled
          ? format(
                "after {} ms without a replica it commits alone, and a failover then loses what it commits while "
                "it is cut off",
                master.semi_sync.master_timeout.count())
          : "replication is asynchronous, so a failover loses the commits of the last second, and all that it commits "
            "while it is cut off";
  return ReadinessPoint{ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::undeclared, master.key,
                        "no Durability is declared: " + cost, setup_command(master, policy)};
}

std::string setup_command(const Instance& master, const SupervisorPolicy& policy) {
  const auto& file = policy.configuration_file;
  return shell_command("orchestrator setup {}", master.key.to_string()) +
         (file.empty() ? "" : shell_command(" --config {}", file)) + " --apply";
}

std::optional<ReadinessPoint> missing_account(const Node& master, const std::vector<const Node*>& candidates,
                                              const SupervisorPolicy& policy) {
  const auto shows_account = [](const Node* each) { return each->instance()->replication_credentials_available; };
  // A failover removes the successor's channel, and its account with it.
  const bool is_sole_replica = master.replicas.size() == 1 && !candidates.empty();
  recovery::RejoinOptions own;
  own.replication_account = policy.operations.replication_account;
  own.credentials_query = policy.operations.credentials_query;
  policy.operations.choose_account(master.key(), own);
  if (own.has_account() || master.instance()->has_replication_credentials ||
      (std::ranges::all_of(candidates, shows_account) && !is_sole_replica)) {
    return std::nullopt;
  }
  return ReadinessPoint{
      ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::replication_account, master.key(),
      "it has no replication account, so it could not follow its successor after a switchover, or rejoin after "
      "a failover",
      "set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery"};
}

}  // namespace topology::supervisor
