// The steps that the recoveries of this node are running now. They are kept in memory, because a commit for each step
// would delay every failover.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "topology/recovery/progress.hpp"
#include "topology/supervisor/ports.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// The steps of one recovery. Confined to its executor.
class LiveRecovery {
 public:
  LiveRecovery(std::string uid, Time origin) : uid_(std::move(uid)), origin_(origin) {}

  [[nodiscard]] recovery::Progress& progress() noexcept { return progress_; }
  void show_hooks(std::vector<RecoveryStep> steps) noexcept { hooks_ = std::move(steps); }
  void hooks_ended() noexcept { hooks_.clear(); }

  // See Supervisor::live_steps().
  [[nodiscard]] std::vector<RecoveryStep> steps() const;

 private:
  std::string uid_;
  Time origin_;
  recovery::Progress progress_;
  std::vector<RecoveryStep> hooks_;  // of the hooks that are running
};

// The steps of every recovery that is running.
class LiveSteps {
 public:
  // The recovery is listed for as long as the result is held.
  [[nodiscard]] std::shared_ptr<LiveRecovery> add(std::string uid, Time origin);
  [[nodiscard]] std::vector<RecoveryStep> all() const;

 private:
  std::vector<std::weak_ptr<const LiveRecovery>> recoveries_;
};

}  // namespace topology::supervisor
