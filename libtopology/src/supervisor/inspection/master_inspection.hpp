// Reads of each writable master what pings and probes do not: waiting commits, blocked clients and scheduled events.
#pragma once

#include "discovery/turnstile.hpp"
#include "policy/commit_watch.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Holds a session of its own to each master, so that a statement that hangs on a stalled disk delays no ping. Confined
// to one executor.
class MasterInspection : public std::enable_shared_from_this<MasterInspection> {
 public:
  explicit MasterInspection(Context& context) : context_(context) {}

  // Inspects the masters that have replicas in this topology, and no others.
  void watch(const Topology& topology);
  void stop();

  [[nodiscard]] std::unordered_map<InstanceKey, CommitStall> commit_stalls() const;
  // The problems that the checks have found on the cluster's master.
  [[nodiscard]] std::vector<ReadinessPoint> points(const Cluster& cluster, const FleetView& view) const;
  // The events that run on the master. Null until they have been read, and without the privilege.
  [[nodiscard]] const std::vector<mysql::ScheduledEvent>* events_of(const InstanceKey& master) const;
  // Call it after the events were changed. events_of() is then null until they have been read again.
  void forget_events(const InstanceKey& master);

 private:
  struct Master;
  using Task = boost::asio::awaitable<void>;

  static Task run(std::shared_ptr<MasterInspection> self, std::shared_ptr<Master> master);
  Task inspect(Master& master, mysql::ServerControl& control);

  Context& context_;
  Turnstile routine_{context_.executor, 2};
  std::map<InstanceKey, std::shared_ptr<Master>> masters_;
};

}  // namespace topology::supervisor
