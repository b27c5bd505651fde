// How long an old master can be mistaken for the master. Judges only by what was seen after the recovery.
#include <algorithm>
#include <utility>

#include "policy/deposed_master.hpp"
#include "policy/overdue_probe.hpp"

namespace topology::supervisor {

namespace {

// An old master that still takes writes after so long is meant to; until then its successor may only have missed a
// check.
constexpr std::chrono::seconds longest_fencing{10};

bool serves(const Instance& instance) {
  return !instance.read_only && !instance.is_replica();
}

bool has_receiving_replica(const Topology& topology, const Node& master, SystemTime since) {
  return std::ranges::any_of(master.replicas, [&](NodeIndex replica) {
    const auto* seen = probe_since(topology, topology.node(replica).key(), since);
    return seen != nullptr && seen->instance()->primary_channel()->io_thread == ThreadState::running;
  });
}

// The successor, or the master above it if it has been replaced in turn; null when it is forgotten.
const Node* master_of_successor(const Topology& topology, const InstanceKey& successor) {
  const auto index = topology.find(successor);
  return index ? &topology.node(topology.cluster_of(topology.node(*index)).root) : nullptr;
}

// Nobody takes its place in the picture before it was looked at.
bool may_serve(const Node& master, SystemTime since) {
  const auto& check = master.observation->check;
  return check.last_checked <= since || (check.last_check_valid && serves(*master.instance()));
}

// As a replica or as the master, by the last probes, also those of an earlier leader. It may have failed together with
// that leader.
bool was_back_in_cluster(const Topology& topology, const DeposedMaster& old) {
  const auto is_newer = [&](const Node& node) {
    return node.instance() != nullptr && node.observation->check.last_seen > old.second_writer_since;
  };
  const auto index = topology.find(old.key);
  const auto* const master = master_of_successor(topology, old.successor);
  if (!index || master == nullptr || !is_newer(topology.node(*index))) {
    return false;
  }
  return master->key() == old.key
             ? serves(*master->instance()) && is_newer(topology.node(*topology.find(old.successor)))
             : topology.node(*index).cluster == master->cluster;
}

}  // namespace

bool DeposedMaster::is_still_second_writer(const Topology& topology) {
  const auto before = std::exchange(serves_alone_since, std::nullopt);
  const auto since = second_writer_since.value();
  const auto* node = probe_since(topology, key, since);
  if (node == nullptr) {
    return !is_settled || !was_back_in_cluster(topology, *this);
  }
  const auto now = node->observation->check.last_seen;
  const bool is_other_server = identity && !is_same_server(*identity, identity_of(*node->instance()));
  if (!serves(*node->instance()) || (is_other_server && now - since > address_reserved_for)) {
    return false;
  }
  if (!has_receiving_replica(topology, *node, since)) {
    return true;
  }
  const auto* master = master_of_successor(topology, successor);
  if (master == nullptr || (master == node && probe_since(topology, successor, since) != nullptr)) {
    return false;
  }
  if (master != node && may_serve(*master, since)) {
    return true;
  }
  serves_alone_since = before.value_or(now);
  return now - *serves_alone_since < longest_fencing;
}

void DeposedMaster::update_second_writer(const Topology& topology) {
  if (second_writer_since && !is_still_second_writer(topology)) {
    second_writer_since.reset();
  }
}

}  // namespace topology::supervisor
