// Decides from successive samples of a master whether its commits have stalled.
#pragma once

#include <map>

#include "topology/analysis.hpp"
#include "topology/master_watch.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

// A wait for semi-sync replicas, by the latest ping alone: such a master may accept no further login. Pure.
[[nodiscard]] std::optional<CommitStall> unacknowledged_commits(const MasterLastSeen& ping, SystemTime now,
                                                                std::chrono::milliseconds ping_interval);

// Pure. A master is stalled when it has committed nothing for some seconds although a session has been trying to. An
// idle master has no such session, and one that runs DDL or waits for a lock is in another state.
class CommitWatch {
 public:
  // Whether the master has stood still since the previous ping, so that its sessions must be read.
  [[nodiscard]] bool take_ping(const MasterLastSeen& ping);
  void take_sessions(const mysql::WaitingWriters& writers, SystemTime at);

  [[nodiscard]] bool is_suspicious() const noexcept {
    return !first_seen_.empty() || (ping_ && ping_->unacknowledged_for.count() > 0);
  }
  // Nothing either when the samples are too old to tell.
  [[nodiscard]] std::optional<CommitStall> stall(SystemTime now, std::chrono::milliseconds ping_interval) const;

  // Writers have waited for a lock, and nothing has committed, for longer than a backup normally holds one.
  [[nodiscard]] bool is_locked(SystemTime now) const;

 private:
  std::optional<MasterLastSeen> ping_;
  std::map<std::uint64_t, SystemTime> first_seen_;  // the sessions of the last sample
  SystemTime sampled_at_{};
  std::optional<SystemTime> locked_since_;
  bool lacks_space_ = false;
};

}  // namespace topology::supervisor
