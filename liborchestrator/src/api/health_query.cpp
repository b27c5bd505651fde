// Sorts findings, former masters and endpoints by cluster, once for the whole fleet.
#include "api/health_query.hpp"

#include <set>
#include <utility>

#include "api/cluster_health.hpp"
#include "api/readiness_json.hpp"
#include "net/tasks.hpp"
#include "net/try.hpp"

namespace orchestrator::api {
namespace {

boost::asio::awaitable<topology::Result<FleetHealth>> read_protection(OperatorStore& operators) {
  std::string prefix(protection_prefix);
  const auto rows = co_await operators.stored_values(std::move(prefix));
  if (!rows) {
    co_return topology::Error{rows.error().code, rows.error().context};
  }
  co_return recorded_health(*rows);
}

Protection recorded_protection(const ProtectionRecords& records, const topology::ClusterId& cluster) {
  const auto found = records.find(cluster);
  return found == records.end() ? Protection::none : found->second;
}

// A filter such as "*" also matches spare servers, and read-only copies of a cluster that is managed elsewhere.
bool expects_writes(const Call& call, const topology::Cluster& cluster, Protection recorded) {
  if (cluster.is_guest) {
    return false;
  }
  if (call.view.annotations->protections.contains(cluster.id)) {
    return true;
  }
  if (call.view.annotations->unprotected_by.contains(cluster.id)) {
    return false;
  }
  if (recorded != Protection::none) {
    return recorded != Protection::acknowledged || call.settings->recovers_master(cluster);
  }
  const auto& root = call.topology->node(cluster.root);
  const auto* const instance = root.instance();
  const bool is_copy = instance != nullptr && instance->is_replica() && instance->read_only && !root.is_co_master;
  const bool is_spare =
      cluster.members.size() == 1 &&
      (cluster.alias == cluster.name || downtime_of(*call.view.annotations, root.key(), call.view.now) != nullptr);
  return !is_copy && !is_spare && call.settings->recovers_master(cluster);
}

// Such as a cluster that no filter names any more, or whose last server is down.
std::vector<topology::ClusterId> unlisted_clusters(const Call& call, const FailoverReadiness::Clusters& listed,
                                                   const ProtectionRecords& records) {
  std::set<std::string_view> known;
  for (const auto& each : listed) {
    known.insert(each.cluster.id);
  }
  std::vector<topology::ClusterId> unlisted;
  for (const auto& cluster : call.topology->clusters()) {
    const auto recorded = recorded_protection(records, cluster.id);
    if (!known.contains(cluster.id) && expects_writes(call, cluster, recorded) &&
        !call.services.recoveries.successor_of(call.topology->node(cluster.root).key())) {
      unlisted.push_back(cluster.id);
    }
  }
  return unlisted;
}

std::optional<std::chrono::seconds> greatest_lag(const Call& call, const topology::Cluster& cluster) {
  std::optional<std::chrono::seconds> greatest;
  for (const auto index : cluster.members) {
    const auto& node = call.topology->node(index);
    const auto* const replica = node.observation->check.last_check_valid ? node.instance() : nullptr;
    if (replica != nullptr && replica->is_replica() && replica->lag &&
        downtime_of(*call.view.annotations, node.key(), call.view.now) == nullptr) {
      greatest =
          std::max(greatest.value_or(std::chrono::seconds(0)), *replica->lag - replica->primary_channel()->sql_delay);
    }
  }
  return greatest;
}

std::vector<HealthVerdict> judge_clusters(const Call& call, FailoverReadiness::Clusters clusters,
                                          const ProtectionRecords& records) {
  const auto& fleet = *call.topology;
  std::map<topology::ClusterId, HealthFacts> facts;
  const auto findings = call.services.recoveries.analysis();
  for (const auto& finding : *findings) {
    facts[finding.cluster.id].findings.push_back(&finding);
  }
  for (const auto& endpoint : call.services.readiness.endpoints()) {
    facts[endpoint.cluster].endpoints.push_back(endpoint);
  }
  for (const auto& each : former_masters(call)) {
    facts[fleet.cluster(each.cluster).id].former_masters.push_back(&fleet.node(each.node));
  }
  std::map<std::string_view, topology::ClusterIndex> indexes;
  for (topology::ClusterIndex index = 0; index < fleet.clusters().size(); ++index) {
    indexes.emplace(fleet.cluster(index).id, index);
  }
  std::vector<HealthVerdict> verdicts;
  for (auto& readiness : clusters) {
    const auto index = indexes.find(readiness.cluster.id);
    if (index == indexes.end()) {  // forgotten while its servers were asked
      verdicts.push_back({.readiness = std::move(readiness)});
      continue;
    }
    const auto& cluster = fleet.cluster(index->second);
    auto& own = facts[cluster.id];
    own.recorded = recorded_protection(records, cluster.id);
    own.expects_writes = expects_writes(call, cluster, own.recorded);
    own.is_replaced = call.services.recoveries.successor_of(fleet.node(cluster.root).key()).has_value();
    for (auto& member : readiness.members) {
      const auto node = member.problem.empty() ? std::nullopt : fleet.find(member.key);
      if (node && (own.is_replaced || fleet.node(*node).matches([&](const auto& name) {
            return call.settings->ignores_problems_of(name.hostname);
          }))) {
        member.problem.clear();
      }
    }
    own.max_lag = std::max(greatest_lag(call, cluster), readiness.source ? readiness.source->lag : std::nullopt);
    verdicts.push_back(judge_health(fleet, cluster, std::move(readiness), own));
  }
  return verdicts;
}

}  // namespace

boost::asio::awaitable<topology::Result<FleetHealth>> read_health(const ApiServices& services, HealthQuery query) {
  auto question = query.is_protected_only ? services.readiness.readiness_of_recovered_clusters()
                                          : services.readiness.readiness(query.cluster, query.settings);
  CO_TRY_ASSIGN(auto clusters, co_await std::move(question));
  const auto ended_changes = services.protection_changes->ended;
  auto health = co_await read_protection(services.operators);
  if (!health) {
    co_return health.error();
  }
  const auto unlisted =
      query.cluster ? std::vector<topology::ClusterId>() : unlisted_clusters(Call(services), clusters, health->records);
  for (const auto& id : unlisted) {
    std::optional<topology::ClusterId> cluster = id;
    CO_TRY_ASSIGN(const auto more, co_await services.readiness.readiness(std::move(cluster), query.settings));
    clusters.insert(clusters.end(), more.begin(), more.end());
  }
  health->verdicts = judge_clusters(Call(services), std::move(clusters), health->records);
  health->may_be_outdated = services.protection_changes->begun != ended_changes;
  co_return health;
}

OperatorStore::Outcome<std::vector<state::Answer>> apply_protection_change(const ApiServices& services,
                                                                           std::vector<state::Command> commands) {
  ++services.protection_changes->begun;
  const auto end = net::on_release([changes = services.protection_changes] { ++changes->ended; });
  co_return co_await services.operators.apply(std::move(commands));
}

boost::asio::awaitable<std::string> read_health_json(const ApiServices& services, topology::ClusterId cluster) {
  HealthQuery query{.cluster = std::move(cluster)};
  const auto health = co_await read_health(services, std::move(query));
  co_return health && !health->verdicts.empty() ? verdict_json(health->verdicts.front()) : "null";
}

}  // namespace orchestrator::api
