// Finds out what keeps clients from a master that answers its probes.
#pragma once

#include "control/lock_holders.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Probes keep their sessions, use a privileged account and write nothing, so they see neither a connection limit, nor
// offline mode, nor a lock. Confined to one executor.
class ClientAccess {
 public:
  using Clock = std::chrono::steady_clock;

  void note_commit() { committed_at_ = Clock::now(); }
  void note_sessions(const mysql::WaitingWriters& writers);
  void note_failed_login(const Error& error);

  // At most once in `interval`, and far less often while the master is idle and keeps its sessions.
  [[nodiscard]] boost::asio::awaitable<void> read_admission(mysql::ServerControl& control, Clock::duration interval);
  // Call these two while CommitWatch::is_locked().
  [[nodiscard]] boost::asio::awaitable<void> read_lock_holders(mysql::ServerControl& control);
  [[nodiscard]] ReadinessPoint lock_point(const InstanceKey& master) const;

  [[nodiscard]] std::optional<ReadinessPoint> admission_point(const InstanceKey& master) const;

 private:
  enum class Admission { open, full, offline };
  void note(Admission admission);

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

}  // namespace topology::supervisor
