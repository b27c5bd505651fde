// What the parts of a supervisor share.
#pragma once

#include "net/tasks.hpp"
#include "operations/sites/site_readings.hpp"
#include "policy/obstacles.hpp"
#include "policy/readiness.hpp"
#include "supervisor/state/activities.hpp"
#include "supervisor/state/live_steps.hpp"
#include "supervisor/state/log.hpp"
#include "topology/discovery.hpp"
#include "topology/supervisor/master_monitor.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

class FenceList;
class JobList;
class RecordKeeper;

// The name of a new recovery or operation.
[[nodiscard]] std::string new_uid();

// A supervisor has one. It is valid while one of `tasks` runs, or a guest of them lives.
struct Context : SupervisorPorts {
  Context(const boost::asio::any_io_executor& on, const SupervisorPolicy& settings, SupervisorPorts ports,
          Discovery& fleet, MasterMonitor& masters)
      : SupervisorPorts(std::move(ports)),
        executor(on),
        policy(settings),
        discovery(fleet),
        monitor(masters),
        log(events.on_log),
        tasks(on) {}
  Context(const Context&) = delete;

  [[nodiscard]] FleetView view() const { return view(discovery.topology()); }
  [[nodiscard]] FleetView view(std::shared_ptr<const Topology> topology) const {
    return {std::move(topology),
            store.annotations(),
            std::chrono::system_clock::now(),
            records,
            activities.changes(),
            notes,
            are_recoveries_disabled,
            logins,
            sites};
  }
  // Whether the server's probe is late, but has not timed out yet. That includes the first probe after an election.
  [[nodiscard]] bool is_silent(const InstanceKey& server) const;
  // Null unless the server has answered its last probe, and the next one is not late.
  [[nodiscard]] std::shared_ptr<const Instance> live_probe(const InstanceKey& server) const;
  // Waits for the detector's restarts of receivers: for a few seconds, or until they end on the semi-sync replicas of a
  // write term. The detector's START would undo a STOP that is sent meanwhile, and on MariaDB could delete the relay
  // log.
  [[nodiscard]] boost::asio::awaitable<void> await_receiver_restarts(std::vector<InstanceKey> replicas) const;
  [[nodiscard]] operations::SiteReadings site_readings(InstanceKey master) const;
  // Reads the global switch again. If it cannot be read, view() keeps its last value.
  [[nodiscard]] boost::asio::awaitable<GlobalRecoveries> read_global_switch();

  boost::asio::any_io_executor executor;
  const SupervisorPolicy& policy;
  Discovery& discovery;
  MasterMonitor& monitor;
  Log log;
  net::Tasks tasks;
  LiveSteps live_steps;
  std::function<void()> wake;  // runs the analysis soon; must not block
  Activities activities{*this};
  std::shared_ptr<JobList> jobs;
  std::shared_ptr<FenceList> fence_list;
  std::shared_ptr<RecordKeeper> keeper;
  std::shared_ptr<const ClusterRecords> records;                          // the keeper's
  std::shared_ptr<const MemberNotes> notes;                               // likewise
  std::shared_ptr<KnownLogins> logins = std::make_shared<KnownLogins>();  // see SettingsCache
  std::shared_ptr<SiteAnswers> sites = std::make_shared<SiteAnswers>();
  bool are_recoveries_disabled = false;
  bool is_stopped = false;
};

}  // namespace topology::supervisor
