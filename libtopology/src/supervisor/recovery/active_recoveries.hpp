// Runs the recoveries, at most one in each cluster.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "policy/operation_locks.hpp"
#include "policy/recovery_pace.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/recovery/recovery_run.hpp"

namespace topology::supervisor {

// Belongs to one term of leadership, and is confined to one executor. The policy outlives it.
class ActiveRecoveries : public std::enable_shared_from_this<ActiveRecoveries> {
 public:
  explicit ActiveRecoveries(Context& context) : context_(context) { reconfigure(); }

  // Reads the earlier recoveries from the state, and resumes those that are unfinished. Nothing may begin until then,
  // because an outdated topology could lead to a second master.
  [[nodiscard]] boost::asio::awaitable<void> load_history();

  // Whether a recovery has ended so recently that the topology may not show the new master's replicas yet.
  [[nodiscard]] bool has_just_recovered() const noexcept;
  // Whether an automatic recovery of the same kind and server has failed a short time ago.
  [[nodiscard]] bool is_backing_off(const Finding& finding) const;
  // Ends a backoff if the last attempt has been acknowledged, is no longer blocked, or lacked a server that is back.
  [[nodiscard]] boost::asio::awaitable<void> end_backoffs();
  // Why MaxAutomaticRecoveries delays the recovery; "" if it does not.
  [[nodiscard]] std::string reason_to_wait(const Finding& finding) const;

  // Starts an automatic recovery in the background. The interlocks must allow it.
  void begin(Finding finding);
  // Runs an operator's recovery, and returns when it and its hooks have ended. It continues if the caller is canceled.
  // Errors: the interlocks do not allow it.
  [[nodiscard]] boost::asio::awaitable<Result<recovery::RecoveryReport>> recover(Finding finding, RecoveryOrder order);

  // Records that a takeover has made the successor writable, which the topology does not show yet.
  void record_takeover(const Finding& master, const InstanceKey& successor);

  void reconfigure();

 private:
  struct Waiter;
  using Task = boost::asio::awaitable<void>;
  static Task run(std::shared_ptr<ActiveRecoveries> self, std::shared_ptr<Waiter> waiter, Finding finding,
                  RecoveryRun recovery);
  static Task finish_hooks_of(std::shared_ptr<ActiveRecoveries> self,
                              std::shared_ptr<const UnfinishedRecovery> unfinished);
  boost::asio::awaitable<HookOutcome> admit_during(ClusterId cluster, RunningHook hook,
                                                   boost::asio::awaitable<HookOutcome> hooks);
  void resume(const UnfinishedRecovery& unfinished);
  [[nodiscard]] boost::asio::awaitable<bool> abandon(const UnfinishedRecovery& unfinished);
  [[nodiscard]] boost::asio::awaitable<bool> await_automatic_attempt(ClusterId cluster);
  void ended(const Finding& finding, const recovery::RecoveryReport& report, bool is_automatic);
  void back_off(const Finding& finding, const recovery::RecoveryReport& report);
  [[nodiscard]] RecoveryPace::Evidence evidence_for(const Finding& finding) const;

  Context& context_;
  Activities& activities_ = context_.activities;
  RecoveryPace pace_;
  struct Backoff {
    ClusterId cluster;
    RecoveredKind kind;
    std::string uid;                  // of the attempt that failed; "" when another recovery blocked it
    std::vector<InstanceKey> unread;  // the return of one of these servers ends it
    SystemTime ended_at = std::chrono::system_clock::now();
  };
  std::map<std::string, Backoff> backoffs_;  // by backoff_key()
  std::chrono::steady_clock::time_point latest_success_{};
  std::multiset<ClusterId> unfinished_attempts_;  // in a row, at most two
};

}  // namespace topology::supervisor
