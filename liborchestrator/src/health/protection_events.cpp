// Compares the verdicts with the stored records.
#include "health/protection_events.hpp"

#include <algorithm>
#include <utility>

#include "topology/text.hpp"

namespace orchestrator::api {
namespace {

ProtectionEvent change_of_protection(const HealthVerdict& verdict) {
  ProtectionEvent event{verdict.readiness.cluster, verdict.protection, "protection-restored",
                        "automatic failover is restored", verdict.readiness.master};
  const auto cause = std::ranges::find(verdict.problems, HealthProblem::Aspect::protection, &HealthProblem::aspect);
  if (cause != verdict.problems.end()) {
    event.type = "protection-" + std::string(name_of(verdict.protection));
    event.message =
        topology::log_text((verdict.protection == Protection::lost ? "" : "automatic failover is suspended: ") +
                           cause->problem + (cause->remedy.text.empty() ? "" : " (" + cause->remedy.text + ")"));
  }
  return event;
}

}  // namespace

// A cluster vanishes when it is forgotten, or when its master becomes a replica in another. If that one is not
// protected, it inherits the loss and with it the alert.
void ProtectionEvents::add_vanished(const topology::ClusterId& id, const FleetHealth& health,
                                    const topology::Topology& topology, std::vector<ProtectionEvent>& events) const {
  const auto seen = last_seen_.find(id);
  const auto recorded = health.masters.find(id);
  const auto master = recorded == health.masters.end() ? std::nullopt : topology.find(recorded->second);
  ProtectionEvent ended;
  ended.cluster.id = ended.cluster.alias = id;
  ended.cluster = seen == last_seen_.end() ? ended.cluster : seen->second;
  if (health.records.at(id) != Protection::acknowledged) {
    ended.type = "protection-ended";
    ended.message = "automatic failover has ended: the cluster is no longer known";
  }
  if (master && !ended.type.empty()) {
    const auto& heir = topology.cluster_of(topology.node(*master));
    ended.message =
        topology::log_text("its master " + recorded->second.to_string() + " is now in cluster " + heir.alias);
    const auto record = health.records.find(heir.id);
    if (record == health.records.end() || record->second == Protection::acknowledged) {
      events.push_back({topology::cluster_info(topology, heir), Protection::lost, "protection-lost",
                        topology::log_text("automatic failover is lost: the protected cluster " + ended.cluster.alias +
                                           " has become a part of this one, which is not protected"),
                        topology.node(heir.root).key()});
    }
  }
  events.push_back(std::move(ended));
}

std::vector<ProtectionEvent> ProtectionEvents::check(const FleetHealth& health, const topology::Topology& topology) {
  if (health.may_be_outdated) {
    return {};
  }
  const auto before = std::exchange(pending_, {});
  const auto is_confirmed = [&](const topology::ClusterId& cluster, Protection protection) {
    pending_.emplace(cluster, protection);
    return before.contains(cluster) && before.at(cluster) == protection;
  };
  std::erase_if(last_seen_, [&](const auto& each) { return !health.records.contains(each.first); });
  std::vector<ProtectionEvent> events;
  for (const auto& verdict : health.verdicts) {
    const auto& cluster = verdict.readiness.cluster;
    const auto record = health.records.find(cluster.id);
    if (verdict.protection == Protection::none) {
      continue;
    }
    last_seen_[cluster.id] = cluster;
    const auto& master = verdict.readiness.master;
    if (record == health.records.end()) {
      events.push_back({.cluster = cluster, .protection = verdict.protection, .master = master});
    } else if (record->second != verdict.protection && is_confirmed(cluster.id, verdict.protection)) {
      events.push_back(change_of_protection(verdict));
    } else if (!health.masters.contains(cluster.id) || health.masters.at(cluster.id) != master) {
      events.push_back({.cluster = cluster, .protection = record->second, .master = master});
    }
  }
  auto forgotten = health.records;
  for (const auto& cluster : topology.clusters()) {
    forgotten.erase(cluster.id);
  }
  for (const auto& record : forgotten) {
    if (is_confirmed(record.first, Protection::none)) {
      add_vanished(record.first, health, topology, events);
    }
  }
  return events;
}

std::vector<state::Command> commands_for(const std::vector<ProtectionEvent>& events, state::Time now) {
  std::vector<state::Command> commands;
  for (const auto& event : events) {
    commands.push_back(record_protection(event.cluster.id, event.protection));
    commands.push_back(record_master(event.cluster.id, event.master));
    if (!event.type.empty()) {
      commands.emplace_back(state::RecordAudit{{.at = now,
                                                .type = event.type,
                                                .cluster_name = event.cluster.name,
                                                .message = event.message,
                                                .cluster_id = event.cluster.id}});
    }
  }
  return commands;
}

}  // namespace orchestrator::api
