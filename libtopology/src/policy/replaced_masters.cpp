// Judges only by what was seen after the recovery.
#include "policy/replaced_masters.hpp"

#include <algorithm>
#include <utility>

#include "topology/topology.hpp"

namespace topology::supervisor {

namespace {

// An old master that still takes writes after so long is meant to; until then its successor may only have missed a
// check.
constexpr std::chrono::seconds longest_fencing{10};

const Node* seen_since(const Topology& topology, const InstanceKey& key, SystemTime when) {
  const auto index = topology.find(key);
  const auto* node = index ? &topology.node(*index) : nullptr;
  const bool is_seen = node != nullptr && node->instance() != nullptr && node->observation->check.is_seen_since(when);
  return is_seen ? node : nullptr;
}

bool serves(const Instance& instance) {
  return !instance.read_only && !instance.is_replica();
}

bool has_receiving_replica(const Topology& topology, const Node& master, SystemTime since) {
  return std::ranges::any_of(master.replicas, [&](NodeIndex replica) {
    const auto* seen = seen_since(topology, topology.node(replica).key(), since);
    return seen != nullptr && seen->instance()->primary_channel()->io_thread == ThreadState::running;
  });
}

// The successor, or the master above it if it has been replaced in turn; null when it is forgotten.
const Node* master_of_successor(const Topology& topology, const Replacement& replacement) {
  const auto index = topology.find(replacement.successor);
  return index ? &topology.node(topology.cluster_of(topology.node(*index)).root) : nullptr;
}

// Nobody takes its place in the picture before it was looked at.
bool may_serve(const Node& master, SystemTime since) {
  const auto& check = master.observation->check;
  return check.last_checked <= since || (check.last_check_valid && serves(*master.instance()));
}

}  // namespace

void ReplacedMasters::add(const InstanceKey& master, Replacement replacement) {
  entries_.insert_or_assign(master, Entry{std::move(replacement)});
}

bool ReplacedMasters::Entry::is_over(const Topology& topology, const InstanceKey& master) {
  const auto before = std::exchange(serves_alone_since, std::nullopt);
  const auto* node = seen_since(topology, master, replacement.at);
  if (node == nullptr) {
    return false;
  }
  if (!serves(*node->instance())) {
    return true;
  }
  if (!has_receiving_replica(topology, *node, replacement.at)) {
    return false;
  }
  const auto* rival = master_of_successor(topology, replacement);
  if (rival == nullptr || (rival == node && seen_since(topology, replacement.successor, replacement.at) != nullptr)) {
    return true;
  }
  if (rival != node && may_serve(*rival, replacement.at)) {
    return false;
  }
  const auto now = node->observation->check.last_seen;
  serves_alone_since = before.value_or(now);
  return now - *serves_alone_since >= longest_fencing;
}

void ReplacedMasters::look_at(const Topology& topology) {
  for (auto entry = entries_.begin(); entry != entries_.end();) {
    entry = entry->second.is_over(topology, entry->first) ? entries_.erase(entry) : std::next(entry);
  }
}

}  // namespace topology::supervisor
