// Gives replicas that a recovery could not reach the new master when they are back (AutoRejoinDeposedMaster).
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "supervisor/recovery_run.hpp"

namespace topology::supervisor {

// Such a replica still names the old master: it gets nothing while that one is away, and hangs below it once it has
// rejoined. Confined to one executor; the policy lives as long as the parts are held.
class LostReplicas : public std::enable_shared_from_this<LostReplicas> {
 public:
  // Whether a recovery of the cluster runs, which nothing may disturb.
  using IsBusy = std::function<bool(const ClusterId&)>;

  LostReplicas(const SupervisorPolicy& policy, RecoveryParts parts, IsBusy is_busy);

  // Begins, in the background and in parallel, to move those that answer again.
  void look_at(const FleetView& view);
  // While true, its downtime must not end: that is how this leader and the next one know of it.
  [[nodiscard]] bool is_pending(const InstanceKey& replica) const;

 private:
  enum class Outcome { settled, postponed, refused };
  struct Attempt {
    InstanceKey source;
    Outcome outcome = Outcome::postponed;
    std::chrono::steady_clock::time_point retry_at{};
    bool is_running = false;
    std::string last_error{};  // that the log has
  };

  static boost::asio::awaitable<void> run(std::shared_ptr<LostReplicas> self, InstanceKey replica);
  boost::asio::awaitable<Outcome> repoint(InstanceKey replica, Attempt& attempt);

  const SupervisorPolicy& policy_;
  RecoveryParts parts_;
  IsBusy is_busy_;
  std::map<InstanceKey, Attempt> attempts_;  // one that runs is not erased
};

}  // namespace topology::supervisor
