// What the recoveries of this node are doing now. Kept in memory: a commit for each step would delay every failover.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "hooks/hook_report.hpp"
#include "state/records.hpp"
#include "topology/recovery/progress.hpp"

namespace orchestrator {

// Of one recovery, and confined to its executor.
class LiveRecovery {
 public:
  LiveRecovery(std::string uid, state::Time origin) : uid_(std::move(uid)), origin_(origin) {}

  [[nodiscard]] topology::recovery::Progress& progress() noexcept { return progress_; }
  // The command that follows those in `earlier`, in a list of `commands`.
  void hook_begins(const HookReport& earlier, std::size_t commands, state::Time now);
  void hooks_ended() noexcept { hooks_.clear(); }

  // See api::Recoveries::live_steps().
  [[nodiscard]] std::vector<state::RecoveryStep> steps() const;

 private:
  std::string uid_;
  state::Time origin_;
  topology::recovery::Progress progress_;
  std::vector<state::RecoveryStep> hooks_;  // of the list that runs
};

// Of all recoveries.
class LiveSteps {
 public:
  // The recovery is listed for as long as the result is held.
  [[nodiscard]] std::shared_ptr<LiveRecovery> add(std::string uid, state::Time origin);
  [[nodiscard]] std::vector<state::RecoveryStep> all() const;

 private:
  std::vector<std::weak_ptr<const LiveRecovery>> recoveries_;
};

}  // namespace orchestrator
