// Which servers a planned operation keeps other operations away from.
#pragma once

#include <chrono>
#include <set>

#include "topology/hook_moment.hpp"
#include "topology/operations/request.hpp"
#include "topology/operations/table.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

struct OperationLocks {
  std::set<InstanceKey> exclusive;  // may be changed
  std::set<InstanceKey> shared;     // must stay where they are: the destination and its sources, or a cycle could form
  std::set<ClusterId> clusters;

  [[nodiscard]] bool conflicts_with(const OperationLocks& other) const;
};

// Hooks that a recovery or an operation waits for. They may call the client, and their requests look like any other, so
// the locks admit all that arrive meanwhile and cannot make a second writer.
struct RunningHook {
  HookMoment moment = HookMoment::pre_failover;
  bool replaces_master = true;
  std::optional<InstanceKey> writer{};  // the one server that may be made writable all the same
  std::chrono::steady_clock::time_point since = std::chrono::steady_clock::now();

  // The operation exists.
  [[nodiscard]] bool admits(const operations::Request& request, std::chrono::steady_clock::time_point asked_at) const;
};

[[nodiscard]] bool makes_writable(const operations::OperationRow& row) noexcept;
// It moves no server, and deletes no log.
[[nodiscard]] bool keeps_cluster_running(const operations::OperationRow& row) noexcept;

// The operation exists. Pure.
[[nodiscard]] OperationLocks locks_of(const operations::Request& request, const Topology& topology);

}  // namespace topology::supervisor
