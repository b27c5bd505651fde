// Checks during a failover that the old master is still dead.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <string>
#include <vector>

#include "operations/failover/replica_sessions.hpp"

namespace topology::recovery {

// A master that returns before the promotion keeps its role, so every long wait of a failover runs beside this check.
class LivenessCheck {
 public:
  using Task = boost::asio::awaitable<void>;
  enum class FirstCheck { now, just_done };

  // The arguments outlive it.
  LivenessCheck(const RecoveryOptions& options, RecoveryContext& context, ReplicaSessions& replicas)
      : options_(options), context_(context), replicas_(replicas) {}

  // The result of the latest check.
  [[nodiscard]] bool is_dead() const noexcept { return is_dead_; }
  // Whether the latest check is too old to promote a replica.
  [[nodiscard]] bool is_outdated() const;
  Task check();
  // Runs the work in parallel, and checks once a second meanwhile. If the master returns, the replicas' waits end.
  Task check_during(std::vector<Task> work, FirstCheck first);

 private:
  struct Work {
    std::size_t unfinished;
    boost::asio::steady_timer finished;
  };

  static Task finish(Task task, Work& work);
  Task repeat(Work& work, FirstCheck first);
  [[nodiscard]] boost::asio::awaitable<std::string> why_master_is_unfit();

  const RecoveryOptions& options_;
  RecoveryContext& context_;
  ReplicaSessions& replicas_;
  bool is_dead_ = true;
  RecoveryContext::Clock::time_point checked_at_{};
};

}  // namespace topology::recovery
