// Decides which cluster each key follows.
#include "leader/published_keys.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "topology/detail/shell_command.hpp"

namespace orchestrator {
namespace {

using topology::Cluster;
using topology::Topology;
using ClustersById = std::unordered_map<std::string_view, const Cluster*>;

ClustersById clusters_by_id(const Topology& topology) {
  ClustersById clusters;
  for (const auto& cluster : topology.clusters()) {
    clusters.emplace(cluster.id, &cluster);
  }
  return clusters;
}

// "host:port", as a cluster without an alias is called.
bool is_name(const std::string& alias) {
  const auto last = alias.find_last_not_of("0123456789");
  return last != std::string::npos && alias[last] == ':' && last + 1 < alias.size();
}

bool has_alias(const Cluster& cluster) {
  return cluster.alias != cluster.name;
}

// The id that a promoted server's cluster has or is about to get: until it is writable, it may be a branch.
topology::ClusterId cluster_id_of(const PublishedMaster& promoted, const Topology& topology) {
  const auto* own = cluster_with(topology, promoted.key);
  if (own == nullptr) {
    return {};
  }
  const auto origin = std::ranges::find_if(topology.clusters(), [&](const Cluster& cluster) {
    return cluster.alias == promoted.alias && own->id.starts_with(cluster.id + "/");
  });
  return origin == topology.clusters().end() ? own->id : origin->id;
}

}  // namespace

std::vector<PublishedMaster> masters_of(const std::vector<ClusterKey>& keys, const Topology& topology) {
  std::vector<PublishedMaster> masters;
  for (const auto& key : keys) {
    if (auto master = key.cluster != nullptr ? live_master(topology, *key.cluster) : std::nullopt) {
      master->alias = key.alias;
      masters.push_back(std::move(*master));
    }
  }
  return masters;
}

std::string forgotten_cluster_text(const std::string& key) {
  return "its cluster has been forgotten, so it is not updated; discover the cluster, or run " +
         topology::shell_command("orchestrator-client retire-kv-key --key {}", key);
}

void PublishedKeys::assign(Entry& entry, const Topology& topology, const topology::InstanceKey& master) {
  const auto index = topology.find(master);
  if (!index || topology.node(*index).instance() == nullptr) {
    return;
  }
  const auto& node = topology.node(*index);
  const auto now = std::tie(topology.cluster_of(node).id, master, node.instance()->server_uuid);
  if (auto known = std::tie(entry.cluster, entry.master, entry.server_uuid); known != now) {
    known = now;
    ++revision_;
  }
}

bool PublishedKeys::add(const KeyPlace& place, const PublishedMaster& master, const Topology& topology) {
  if (retired_.contains(place.prefix + master.alias)) {
    return false;
  }
  auto& entry = entries_[master.alias];
  if (entry.places.empty()) {
    entry.master = master.key;
    assign(entry, topology, master.key);
  }
  const bool is_new = entry.places.insert(place).second;
  revision_ += is_new ? 1 : 0;
  return is_new;
}

void PublishedKeys::update(const Topology& topology, const std::vector<PublishedMaster>& masters) {
  const auto clusters = clusters_by_id(topology);
  // A cluster gets a new id when it is forgotten and discovered again, and loses its id when it joins another one.
  for (auto& [alias, entry] : entries_) {
    const auto index = clusters.contains(entry.cluster) ? std::nullopt : topology.find(entry.master);
    const auto* server = index ? topology.node(*index).instance() : nullptr;
    if (server == nullptr || server->server_uuid != entry.server_uuid) {
      continue;
    }
    const auto& cluster = topology.cluster_of(topology.node(*index));
    if (is_name(alias) || cluster.root == *index || topology::have_common_origin(cluster.id, entry.cluster)) {
      entry.cluster = cluster.id;
      ++revision_;
    }
  }
  for (const auto& cluster : topology.clusters()) {
    const auto entry = entries_.find(cluster.alias);
    if (has_alias(cluster) && entry != entries_.end() && entry->second.cluster != cluster.id) {
      assign(entry->second, topology, topology.node(cluster.root).key());
      entry->second.cluster = cluster.id;
    }
  }
  std::unordered_map<std::string_view, const topology::InstanceKey*> master_by_id;
  for (const auto& master : masters) {
    const auto& cluster = *cluster_with(topology, master.key);
    master_by_id.emplace(cluster.id, &master.key);
    retired_.erase(prefix_ + master.alias);
    if (const auto entry = entries_.find(master.alias); entry != entries_.end() && blocker(cluster, topology).empty()) {
      assign(entry->second, topology, master.key);
    }
  }
  for (auto& [alias, entry] : entries_) {
    if (const auto master = master_by_id.find(entry.cluster); master != master_by_id.end()) {
      assign(entry, topology, *master->second);
    }
  }
}

bool PublishedKeys::is_at_limit(const topology::ClusterId& cluster) const {
  const auto is_its_name = [&](const auto& each) { return each.second.cluster == cluster && is_name(each.first); };
  return std::cmp_greater_equal(std::ranges::count_if(entries_, is_its_name), max_name_keys);
}

// The keys of "shop" include "shop/port", which is also the first key of "shop/port". The first holder keeps it.
std::string PublishedKeys::holder_of_keys(const std::string& alias) const {
  if (entries_.contains(alias)) {
    return {};
  }
  for (const std::string suffix : {"/hostname", "/port", "/ipv4", "/ipv6"}) {
    if (entries_.contains(alias + suffix)) {
      return alias + suffix;
    }
    if (alias.ends_with(suffix) && entries_.contains(alias.substr(0, alias.size() - suffix.size()))) {
      return alias.substr(0, alias.size() - suffix.size());
    }
  }
  return {};
}

// An old master that returns writable is a cluster with the name that its successor's clients still look up.
std::string PublishedKeys::blocker(const Cluster& cluster, const Topology& topology) const {
  if (const auto holder = holder_of_keys(cluster.alias); !holder.empty()) {
    return "one of its keys belongs to " + prefix_ + holder + "; give it another alias";
  }
  if (has_alias(cluster)) {
    return {};
  }
  const auto found = entries_.find(cluster.alias);
  if (found == entries_.end()) {
    return is_at_limit(cluster.id) ? "it has " + std::to_string(max_name_keys) +
                                         " keys with the names of earlier masters, which still follow it; give it an "
                                         "alias, or retire unused keys with retire-kv-key"
                                   : "";
  }
  const auto& owner_id = found->second.cluster;
  if (owner_id == cluster.id || !topology::have_common_origin(owner_id, cluster.id)) {
    return {};
  }
  const auto owner = std::ranges::find(topology.clusters(), owner_id, &Cluster::id);
  return owner == topology.clusters().end()
             ? ""
             : "that key follows cluster " + owner->alias + ", from which it has split off; give it an alias, or run " +
                   topology::shell_command("orchestrator-client retire-kv-key --key {}", prefix_ + cluster.alias);
}

bool PublishedKeys::has(const KeyPlace& place, const std::string& alias) const {
  const auto entry = entries_.find(alias);
  return entry != entries_.end() && entry->second.places.contains(place);
}

std::vector<ClusterKey> PublishedKeys::keys_in(const KeyPlace& place, const Topology& topology) const {
  std::vector<ClusterKey> keys;
  std::set<std::string_view> current;
  for (const auto& cluster : topology.clusters()) {
    const auto entry = entries_.find(cluster.alias);
    const bool is_owner = entry == entries_.end() ? cluster.claimed_alias.empty() && blocker(cluster, topology).empty()
                                                  : entry->second.cluster == cluster.id;
    if (place.prefix == prefix_ && is_owner && (cluster.claimed_alias.empty() || has(place, cluster.alias))) {
      keys.push_back({cluster.alias, &cluster, false});
      current.insert(cluster.alias);
    }
  }
  const auto clusters = clusters_by_id(topology);
  for (const auto& [alias, entry] : entries_) {
    if (entry.places.contains(place) && !current.contains(alias)) {
      const auto owner = clusters.find(entry.cluster);
      keys.push_back({alias, owner == clusters.end() ? nullptr : owner->second, true});
    }
  }
  return keys;
}

std::set<KeyPlace> PublishedKeys::places() const {
  std::set<KeyPlace> places;
  for (const auto& [alias, entry] : entries_) {
    places.insert(entry.places.begin(), entry.places.end());
  }
  return places;
}

std::vector<std::string> PublishedKeys::warnings(const Topology& topology) const {
  std::vector<std::string> warnings;
  const auto clusters = clusters_by_id(topology);
  for (const auto& [alias, entry] : entries_) {
    if (!clusters.contains(entry.cluster)) {
      const auto key = entry.places.begin()->prefix + alias;
      warnings.push_back("key " + key + ": " + forgotten_cluster_text(key));
    }
  }
  for (const auto& cluster : topology.clusters()) {
    if (const auto text = live_master(topology, cluster) ? blocker(cluster, topology) : ""; !text.empty()) {
      warnings.push_back("cluster " + cluster.name + " is not published under its name: " + text);
    }
  }
  return warnings;
}

PublishedKeys::Promotion PublishedKeys::promotion(const KeyPlace& place, const PublishedMaster& master,
                                                  const Topology& topology) const {
  const auto id = cluster_id_of(master, topology);
  const auto own = entries_.find(master.alias);
  const bool may_write =
      !is_name(master.alias) || id.empty() || (own == entries_.end() ? !is_at_limit(id) : own->second.cluster == id);
  Promotion promotion{.writes_alias = may_write && place.prefix == prefix_ && holder_of_keys(master.alias).empty()};
  for (const auto& [alias, entry] : entries_) {
    if (entry.cluster == id && entry.places.contains(place) && !(promotion.writes_alias && alias == master.alias)) {
      promotion.former.emplace(alias, entry.master);
    }
  }
  return promotion;
}

topology::Result<void> PublishedKeys::retire_key(const std::string& key, const Topology& topology) {
  const auto bare = key.substr(std::min(key.find_first_not_of('/'), key.size()));
  const auto folder = bare.empty() || bare.ends_with('/') ? bare : bare + "/";
  bool is_retired = false;
  std::string current;
  for (const auto& place : places()) {
    for (const auto& each : keys_in(place, topology)) {
      if ((place.prefix + each.alias != bare && place.prefix != folder) || !has(place, each.alias)) {
        continue;
      }
      if (!each.is_former && each.cluster->claimed_alias.empty() && live_master(topology, *each.cluster)) {
        current = each.alias;
        continue;
      }
      entries_.at(each.alias).places.erase(place);
      retired_.insert(place.prefix + each.alias);
      is_retired = true;
    }
  }
  if (!is_retired) {
    return topology::make_error(topology::Errc::invalid_argument,
                                current.empty() ? "no key " + key + " is published; kv-status lists the keys"
                                                : prefix_ + current + " is the current key of cluster " + current +
                                                      "; change its alias or forget the cluster first");
  }
  std::erase_if(entries_, [](const auto& each) { return each.second.places.empty(); });
  ++revision_;
  return {};
}

void PublishedKeys::retire_store(const std::string& store) {
  for (auto& [alias, entry] : entries_) {
    std::erase_if(entry.places, [&store](const KeyPlace& place) { return place.store == store; });
  }
  std::erase_if(entries_, [](const auto& each) { return each.second.places.empty(); });
  if (store == "consul") {
    datacenters_.clear();
  }
  ++revision_;
}

bool PublishedKeys::set_datacenter(const std::string& name, Datacenter state) {
  const auto [known, is_new] = datacenters_.try_emplace(name, state);
  const bool is_change = std::exchange(known->second, state) != state || is_new;
  revision_ += is_change ? 1 : 0;
  return is_change;
}

}  // namespace orchestrator
