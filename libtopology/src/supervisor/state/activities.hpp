// What is running in each cluster, and which servers it has changed.
#pragma once

#include <map>

#include "policy/failure_scope.hpp"
#include "policy/interlocks.hpp"
#include "policy/operation_locks.hpp"

namespace topology::supervisor {

struct Context;

// What a change of master has made of a server. If several roles apply, the last one counts.
enum class MasterRole {
  none,
  promoted,        // it has been made writable, and the topology may still show it as a replica or as read-only
  old,             // another server has taken its place, or may have
  old_unfenced,    // likewise, and it could be mistaken for the master; see DeposedMaster::second_writer_since
  being_replaced,  // its recovery is running
};

struct RunningRecovery {
  std::optional<InstanceKey> replaced{};  // the failed server, unless it is only made writable again
  // The writer can commit: the recovery is forced, is that of an intermediate master, still waits for operations, or
  // has made its successor writable.
  bool keeps_writer = false;
  std::optional<RunningHook> hook{};  // the hook that it waits for before its first change
  bool is_automatic = false;
};

// Belongs to one term of leadership, and is confined to one executor.
class Activities {
 public:
  explicit Activities(const Context& context) : context_(context) {}

  [[nodiscard]] ClusterActivity in(const ClusterId& cluster) const;
  [[nodiscard]] bool must_wait(Work work, const ClusterId& id) const { return supervisor::must_wait(work, in(id)); }
  [[nodiscard]] bool is_idle(const ClusterId& id) const { return in(id).phase == ClusterActivity::Phase::idle; }
  // Whether a recovery or an operation is changing the cluster.
  [[nodiscard]] bool has_work(const ClusterId& id) const {
    return !is_idle(id) || in(id).operations != ClusterActivity::Operations::none;
  }

  // Null if no recovery is running in the cluster.
  [[nodiscard]] RunningRecovery* recovery_in(const ClusterId& cluster);
  void begin_recovery(const ClusterId& cluster) { recoveries_.try_emplace(cluster); }
  void end_recovery(const ClusterId& cluster) { recoveries_.erase(cluster); }
  // Keeps a failover from starting while the hooks of a takeover may fence the master. False if a recovery has begun.
  [[nodiscard]] bool reserve(const std::set<ClusterId>& clusters, const std::string& takeover);
  void end_reservation(const std::string& takeover);

  // Makes the server's earlier probes outdated. The caller may add what kind of change it was.
  LastChange& record_change(const InstanceKey& server);
  [[nodiscard]] std::shared_ptr<const LastChanges> changes() const { return changes_; }
  // Ends the marks that wait for a later probe.
  void update_changes(const Topology& topology);

  // What the running work has made of the server: `none`, `promoted` or `being_replaced`. See FenceList::role_of().
  [[nodiscard]] MasterRole role_of(const InstanceKey& server) const;

  std::set<ClusterId> seen_writable;  // by this leader
  bool is_history_loaded = false;
  // The masters that were made writable automatically, although they had not restarted.
  std::map<InstanceKey, std::chrono::steady_clock::time_point> reopened_at;

 private:
  const Context& context_;
  std::map<ClusterId, RunningRecovery> recoveries_;
  std::map<ClusterId, std::string> reserved_;  // with the uid of the takeover
  std::shared_ptr<LastChanges> changes_ = std::make_shared<LastChanges>();
};

}  // namespace topology::supervisor
