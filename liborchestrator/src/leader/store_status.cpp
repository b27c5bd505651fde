// One entry for each store, whatever the number of its prefixes.
#include "leader/store_status.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "routing/command_target.hpp"
#include "topology/detail/shell_command.hpp"

namespace orchestrator {
namespace {

// Merges the errors of a StoreStatus or a StoreHealth into the entry of its store, and returns that entry.
template <class Report>
Report& entry_for(std::vector<Report>& stores, const StoreSet::Member& member, const Report& report) {
  const bool is_first = stores.empty() || stores.back().store != report.store;
  auto& entry = is_first ? stores.emplace_back(Report{.store = report.store}) : stores.back();
  if (entry.error.empty() && !report.error.empty()) {
    entry.error = report.error;
    if (!is_first) {
      entry.error += "; to give up this former prefix, run " +
                     topology::shell_command("orchestrator-client retire-kv-key --key {}", "/" + member.place.prefix);
    } else if (!member.datacenter.empty() && !member.reconciler->health().is_reachable) {
      entry.error += "; if the data center is gone for good, run " +
                     topology::shell_command("orchestrator-client retire-kv-store --store {}", member.datacenter);
    }
  }
  if (report.last_error_at > entry.last_error_at) {
    entry.last_error = report.last_error;
    entry.last_error_at = report.last_error_at;
  }
  return entry;
}

std::string error_for(const std::map<std::string, std::string>& errors, const std::string& name) {
  const auto found = errors.find(name);
  return found == errors.end() ? "" : found->second;
}

}  // namespace

std::vector<ClusterKey> shown_keys(const PublishedKeys& keys, const KeyPlace& place, const topology::Topology& topology,
                                   std::optional<topology::ClusterIndex> only) {
  auto shown = keys.keys_in(place, topology);
  // What clients are told matters most where there is no master. An old master that is left over is no cluster of
  // theirs.
  std::erase_if(shown, [&](const ClusterKey& key) {
    return only ? key.cluster != &topology.cluster(*only)
                : !keys.has(place, key.alias) && key.cluster->members.size() == 1 &&
                      !live_master(topology, *key.cluster);
  });
  if (only && shown.empty() && place.prefix == keys.prefix()) {
    shown.push_back({topology.cluster(*only).alias, &topology.cluster(*only), false});
  }
  std::ranges::sort(shown, {}, [](const ClusterKey& key) { return std::tie(key.is_former, key.alias); });
  return shown;
}

boost::asio::awaitable<api::StoreStatus> read_status(std::shared_ptr<kvstore::Reconciler> reconciler,
                                                     std::vector<ClusterKey> keys,
                                                     kvstore::Reconciler::Masters masters) {
  std::map<std::string, kvstore::ClusterMaster> by_alias;
  for (const auto& master : masters) {
    by_alias.emplace(master.alias, master);
  }
  masters.clear();
  for (const auto& key : keys) {
    masters.push_back(by_alias[key.alias]);
    masters.back().alias = key.alias;
  }
  const auto state = co_await reconciler->look(masters);
  const auto health = reconciler->health();
  api::StoreStatus status{.store = state.store,
                          .error = state.error ? state.error->message() : health.write_error,
                          .last_error = health.last_error,
                          .last_error_at = health.last_error_at};
  const auto& prefix = reconciler->prefix();
  for (std::size_t at = 0; at < state.clusters.size(); ++at) {
    const auto& stored = state.clusters[at];
    const auto* cluster = keys[at].cluster;
    if (cluster == nullptr && stored.value.empty()) {
      continue;  // a key that has been deleted along with its cluster misleads no client
    }
    const auto routing_error = error_for(health.routing_errors, prefix + stored.alias);
    status.clusters.push_back(
        {.alias = cluster != nullptr ? cluster->alias : stored.alias,
         .value = stored.value,
         .master = masters[at].hostname.empty() ? "" : kvstore::master_pairs(prefix, masters[at]).front().value,
         .epoch = stored.epoch,
         .is_in_step = stored.is_in_step && routing_error.empty(),
         .key = prefix + stored.alias,
         .is_former = keys[at].is_former,
         .problem = cluster != nullptr ? routing_error : forgotten_cluster_text(prefix + stored.alias)});
  }
  co_return status;
}

void merge_status(std::vector<api::StoreStatus>& stores, const StoreSet::Member& member, api::StoreStatus status) {
  auto& entry = entry_for(stores, member, status);
  std::ranges::move(status.clusters, std::back_inserter(entry.clusters));
  std::ranges::move(status.replicas, std::back_inserter(entry.replicas));
}

void add_unused_aliases(api::StoreStatus& status, const StoreSet::Member& member) {
  for (const auto& [alias, consequence] : member.clusters.configured) {
    const auto key = member.place.prefix + alias;
    if (status.error.empty() && std::ranges::count(status.clusters, key, &api::StoredMaster::key) == 0) {
      status.clusters.push_back(
          {.alias = alias, .key = key, .problem = "no cluster with a master has this alias, so " + consequence});
    }
  }
}

std::vector<api::StoreHealth> health_of(const StoreSet& stores) {
  std::vector<api::StoreHealth> all;
  for (const auto& member : stores.members()) {
    const auto now = member.reconciler->health();
    const api::StoreHealth health{.store = member.reconciler->name(),
                                  .is_reachable = now.is_reachable,
                                  .is_in_sync = now.error.empty(),
                                  .error = now.error,
                                  .last_error = now.last_error,
                                  .last_error_at = now.last_error_at};
    auto& entry = entry_for(all, member, health);
    entry.is_reachable = entry.is_reachable && health.is_reachable;
    entry.is_in_sync = entry.is_in_sync && health.is_in_sync;
    entry.publishes = member.clusters.masters;
    for (const auto& [key, error] : now.routing_errors) {
      if (key.starts_with(member.place.prefix) && !error.ends_with(CommandTarget::still_running)) {
        entry.routing_errors.emplace(key.substr(member.place.prefix.size()), error);
      }
    }
  }
  for (const auto& kind : stores.unconfigured()) {
    all.push_back({.store = kind, .is_reachable = false, .is_in_sync = false, .error = unconfigured_store_text(kind)});
  }
  return all;
}

std::vector<api::PublishedEndpoint> endpoints_of(const StoreSet& stores, const PublishedKeys& keys,
                                                 const topology::Topology& topology) {
  std::vector<api::PublishedEndpoint> endpoints;
  for (const auto& member : stores.members()) {
    const auto health = member.reconciler->health();
    for (const auto& key : keys.keys_in(member.place, topology)) {
      if (key.cluster == nullptr || !member.takes_master(key.alias)) {
        continue;
      }
      auto error =
          health.is_reachable ? error_for(health.routing_errors, member.place.prefix + key.alias) : health.error;
      if (error.empty()) {
        error = error_for(health.unsynced, key.alias);
      }
      endpoints.push_back({key.cluster->id, member.reconciler->name(), health.is_reachable, std::move(error)});
    }
  }
  const auto unconfigured = stores.unconfigured();
  for (const auto& place : keys.places()) {
    if (std::ranges::count(unconfigured, place.store) == 0) {
      continue;
    }
    for (const auto& key : keys.keys_in(place, topology)) {
      if (key.cluster != nullptr && keys.has(place, key.alias)) {
        endpoints.push_back({key.cluster->id, place.store, false, unconfigured_store_text(place.store)});
      }
    }
  }
  return endpoints;
}

std::string unconfigured_store_text(const std::string& kind) {
  return kind + " has keys but is not configured on the leader, so they are not updated; configure it, or run " +
         topology::shell_command("orchestrator-client retire-kv-store --store {}", kind);
}

}  // namespace orchestrator
