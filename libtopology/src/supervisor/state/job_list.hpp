// The planned operations that have not ended, as recoveries and the controller see them.
#pragma once

#include <list>

#include "supervisor/state/context.hpp"

namespace topology::supervisor {

struct PlannedJob;

// Belongs to one term of leadership, and is confined to one executor. Call it only while the context is valid.
class JobList {
 public:
  using JobPtr = std::shared_ptr<PlannedJob>;

  explicit JobList(Context& context) : context_(context) {}

  // The jobs that are running, waiting for locks, or interrupted. PlannedOperations adds and removes them.
  [[nodiscard]] std::list<JobPtr>& all() noexcept { return jobs_; }

  // Automatic work on single replicas counts apart: one that hangs must not delay the others.
  [[nodiscard]] ClusterActivity::Operations operations_in(const ClusterId& cluster) const;
  // Whether a running operation has an exclusive lock on the server.
  [[nodiscard]] bool changes(const InstanceKey& server) const;
  // Whether a running operation is stopping the replica's threads, or relies on them being stopped.
  [[nodiscard]] bool stops(const InstanceKey& replica) const;
  [[nodiscard]] bool has_rebuild() const;
  // Whether a running or interrupted takeover has locked the server.
  [[nodiscard]] bool takes_over(const InstanceKey& server) const;
  // The server that a takeover which has not ended may have made writable in the place of this one.
  [[nodiscard]] std::optional<InstanceKey> pending_successor(const InstanceKey& master) const;

  // The next recovery of the job's clusters first waits for a probe of the server.
  void record_change(const PlannedJob& job, const InstanceKey& server);
  // Cancels the slow operations that hold up this work for a master that cannot commit.
  enum class UrgentWork { repair, recovery };
  void give_way_to(UrgentWork work, const ClusterId& cluster, const InstanceKey& master);
  // Both end operations, and return true if a takeover had to be finished instead.
  boost::asio::awaitable<bool> cancel(std::list<JobPtr> jobs);
  boost::asio::awaitable<bool> preempt(ClusterId cluster, InstanceKey failed);

 private:
  boost::asio::awaitable<void> await_probes(ClusterId cluster);

  Context& context_;
  std::list<JobPtr> jobs_;
};

}  // namespace topology::supervisor
