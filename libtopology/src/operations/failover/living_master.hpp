// A master that is replaced although it may live: it stops taking writes before another one begins to.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>
#include <vector>

#include "operations/failover/recovery_context.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/master_recovery.hpp"

namespace topology::recovery {

// Confined to the recovery's executor. Failure, options and context outlive it.
class LivingMaster {
 public:
  // is_closed: another program has closed it for this recovery.
  LivingMaster(const MasterFailure& failure, const RecoveryOptions& options, RecoveryContext& context, bool is_closed);

  // Ends its clients' sessions and makes it read-only. One that does not answer, or takes no writes, is left alone.
  // One that has just answered a ping lives, however slow its logins are.
  // False when it must not be replaced: it answers and cannot be fenced, or it has reused GTIDs.
  // `has_successor` is asked just before its writes would be stopped.
  [[nodiscard]] boost::asio::awaitable<bool> close(std::function<boost::asio::awaitable<bool>()> has_successor);
  // Undoes that, unless other servers may take writes.
  [[nodiscard]] boost::asio::awaitable<void> reopen(std::vector<InstanceKey> writers);
  // Since when it takes no writes, and all that it has; nothing while it may take some.
  [[nodiscard]] const std::optional<EndedMaster>& end() const noexcept { return end_; }
  // Those of them that may have been acknowledged. Only after end().
  [[nodiscard]] const TransactionSet& committed() const { return committed_ ? *committed_ : end_.value().transactions; }

 private:
  void prepare_login();
  // False unless an operator overrides the failure.
  [[nodiscard]] bool tolerate(RecoveryContext::Clock::time_point begun, const Error& error);

  const MasterFailure& failure_;
  InstanceKey key_;
  const RecoveryOptions& options_;
  RecoveryContext& context_;
  operations::Server& server_;
  bool is_closed_;
  bool answers_pings_;          // when the recovery began
  bool has_timed_out_ = false;  // a second long wait for its login would delay its failover
  std::optional<EndedMaster> end_;
  std::optional<TransactionSet> committed_;  // when some commits are known to have failed
};

}  // namespace topology::recovery
