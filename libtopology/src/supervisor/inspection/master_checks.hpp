// The checks that MasterInspection runs on its session to a master.
#pragma once

#include "control/lock_holders.hpp"
#include "supervisor/state/context.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Records what must be known about one master to judge its data after a restart. Confined to one executor.
class RestartEvidence {
 public:
  using Task = boost::asio::awaitable<void>;

  RestartEvidence(Context& context, InstanceKey master) : context_(context), master_(std::move(master)) {}

  // See MemberNote::data_mark. Does nothing until the interval has passed.
  Task read_data_mark(mysql::ServerControl& control, std::chrono::steady_clock::duration interval);
  // Stores the latest reading, when the master has failed or has been replaced.
  Task store_data_mark();

 private:
  void record_data_mark();

  Context& context_;
  InstanceKey master_;
  std::optional<recovery::DataMark> data_mark_;  // from the present session
  std::chrono::steady_clock::time_point next_data_mark_{};
  int unnoted_readings_ = 0;
};

// Finds what keeps clients from a master. Probes keep their sessions, use a privileged account and write nothing, so
// they see neither a connection limit, nor offline mode, nor a lock. Confined to one executor.
class ClientAccess {
 public:
  using Clock = std::chrono::steady_clock;

  void record_commit() { committed_at_ = Clock::now(); }
  void record_sessions(const mysql::WaitingWriters& writers);
  void record_failed_login(const Error& error);

  // At most once in `interval`, and far less often while the master is idle and keeps its sessions.
  [[nodiscard]] boost::asio::awaitable<void> read_admission(mysql::ServerControl& control, Clock::duration interval);
  // Call these two while CommitWatch::is_locked().
  [[nodiscard]] boost::asio::awaitable<void> read_lock_holders(mysql::ServerControl& control);
  [[nodiscard]] ReadinessPoint lock_point(const InstanceKey& master) const;

  [[nodiscard]] std::optional<ReadinessPoint> admission_point(const InstanceKey& master) const;

 private:
  enum class Admission { open, full, offline };
  void record_admission(Admission admission);

  Clock::time_point committed_at_{};
  std::size_t sessions_ = 0;
  Clock::time_point sessions_changed_at_{};

  Admission admission_ = Admission::open;
  Clock::time_point admission_since_{};
  Clock::time_point admission_read_at_{};

  mysql::WaitingWriters::Lock lock_ = mysql::WaitingWriters::Lock::global;
  mysql::LockHolders holders_;
  Clock::time_point next_holders_{};
};

// How the sessions of absent replicas are recognized on their master.
struct AbsentReplicas {
  std::vector<std::string> hosts{};          // their names and addresses
  std::vector<std::string> users{};          // their replication accounts
  std::vector<std::string> present_hosts{};  // of the other replicas
};

// The indexes of the dump sessions to end, among rows with the columns USER and HOST. Pure.
[[nodiscard]] std::vector<std::size_t> rows_to_end(const mysql::ResultSet& sessions, const AbsentReplicas& absent);

// Ends the sessions that absent semi-sync replicas have left on one master. Confined to one executor.
class DeadReplicaSessions {
 public:
  DeadReplicaSessions(Context& context, InstanceKey master) : context_(context), master_(std::move(master)) {}

  // Returns whether end() has new work.
  [[nodiscard]] bool update(const Topology& topology, const Node& master, const FleetView& view);
  // Ends the sessions, if that is due.
  boost::asio::awaitable<void> end(mysql::ServerControl& control);
  void stop() noexcept { absent_ = {}; }

 private:
  Context& context_;
  InstanceKey master_;
  AbsentReplicas absent_;
  std::vector<std::string> disconnected_hosts_;
  std::chrono::steady_clock::time_point next_{};  // for the same hosts
  std::chrono::steady_clock::duration interval_{};
};

}  // namespace topology::supervisor
