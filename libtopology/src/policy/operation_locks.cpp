// Follows the scope in the operation's row.
#include "policy/operation_locks.hpp"

#include <algorithm>

#include "topology/detail/replication_links.hpp"
#include "topology/operations/table.hpp"

namespace topology::supervisor {

bool OperationLocks::conflicts_with(const OperationLocks& other) const {
  const auto needs = [](const OperationLocks& locks) {
    return [&locks](const InstanceKey& key) { return locks.exclusive.contains(key) || locks.shared.contains(key); };
  };
  return std::ranges::any_of(exclusive, needs(other)) || std::ranges::any_of(other.exclusive, needs(*this));
}

bool makes_writable(const operations::OperationRow& row) noexcept {
  return row.kind == operations::Kind::promote ||
         (row.kind == operations::Kind::read_only && row.variant != operations::Variant::on);
}

bool keeps_cluster_running(const operations::OperationRow& row) noexcept {
  using enum operations::Kind;
  return row.kind == repair || row.kind == start || row.kind == semi_sync_source || row.kind == semi_sync_replica ||
         row.kind == read_only;
}

bool RunningHook::admits(const operations::Request& request, std::chrono::steady_clock::time_point asked_at) const {
  const auto& row = *operations::find_operation(request.operation);
  return asked_at >= since && row.kind != operations::Kind::takeover && row.kind != operations::Kind::rebuild &&
         (!makes_writable(row) || !replaces_master || writer == request.instance);
}

OperationLocks locks_of(const operations::Request& request, const Topology& topology) {
  using operations::Scope;
  const auto scope = operations::find_operation(request.operation)->scope;
  OperationLocks locks;
  if (scope == Scope::none) {
    return locks;
  }
  locks.exclusive.insert(request.instance);
  const auto share_from = [&](std::optional<NodeIndex> at) {
    for (; at && locks.shared.insert(topology.node(*at).key()).second; at = topology.node(*at).master) {
      locks.clusters.insert(topology.cluster_of(topology.node(*at)).id);
    }
  };
  const auto take = [&](const auto& nodes) {
    for (const auto node : nodes) {
      locks.exclusive.insert(topology.node(node).key());
    }
  };
  share_from(request.destination ? topology.find(*request.destination) : std::nullopt);
  share_from(request.donor ? topology.find(*request.donor) : std::nullopt);
  const auto index = topology.find(request.instance);
  if (!index) {
    return locks;
  }
  share_from(index);
  const auto& node = topology.node(*index);
  if (scope == Scope::cluster) {
    take(topology.cluster_of(node).members);
  } else if (scope == Scope::replicas) {
    take(replicas_on_any_channel(node));
  } else if (scope == Scope::siblings && node.master) {
    locks.exclusive.insert(topology.node(*node.master).key());
    take(topology.node(*node.master).replicas);
  }
  return locks;
}

}  // namespace topology::supervisor
