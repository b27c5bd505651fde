// The replicas of a lost master: what a recovery does with all of them at the same time.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "operations/failover/recovery_context.hpp"
#include "operations/failover/replica_session.hpp"

namespace topology::recovery {

// Confined to the recovery's executor. Lost master, options and context outlive it.
class ReplicaSessions {
 public:
  using Task = boost::asio::awaitable<void>;

  ReplicaSessions(const boost::asio::any_io_executor& executor, std::vector<Contender> replicas, const LostMaster& lost,
                  const RecoveryOptions& options, RecoveryContext& context);
  // See ReplicaConnection::resume().
  void resume(const std::vector<JournalEntry>& journal);

  Task open();
  Task open_after_hooks();
  // Leaves those out of the recovery that have got another source or none, and meet the condition; but not all.
  void release_moved(const std::function<bool(const ReplicaSession&)>& is_dispensable);
  // Reads the state of those that answer.
  Task refresh();
  // Waits until a replica has received all of these transactions, or none makes progress.
  Task receive(TransactionSet wanted);
  Task freeze(const ChoicePolicy& policy);
  Task freeze(ReplicaSession& replica, const ChoicePolicy& policy);
  // From now on each replica tries the configured replication account in the background when it is opened.
  void check_account_when_opened();
  // Makes the candidate a second choice if it refuses that account while another replica accepts it, and returns
  // that refusal.
  operations::Done await_account_check(ReplicaSession& candidate);
  // Undoes what was changed, unless another leader continues the recovery.
  Task thaw();

  // Reports a replica that follows its new source, and what could not be restored on it.
  void report_follower(const ReplicaSession& replica, const InstanceKey& source,
                       RecoveryContext::Clock::time_point begun);

  // See RecoveryOptions::renew.
  void renew(const std::function<void(Contender&)>& renew);

  [[nodiscard]] const std::vector<std::unique_ptr<ReplicaSession>>& all() const noexcept { return all_; }
  [[nodiscard]] ReplicaSession* find(const std::optional<InstanceKey>& key) const;
  [[nodiscard]] std::vector<Contender> candidates() const;
  // See RecoveryContext::begin(). The entry gets the state of each replica.
  [[nodiscard]] boost::asio::awaitable<bool> save_evidence(JournalEntry entry);
  // Ends the recovery if somebody else has moved a replica. Either the topology snapshot is outdated, or an operator is
  // at work, and the recovery could make a second master.
  [[nodiscard]] bool refuse_interference();
  // See ReplicaConnection::is_promoted_by_others(); null when there is none.
  [[nodiscard]] const ReplicaSession* other_master() const;
  // Ends the recovery if there is one, unless its own candidate takes writes already.
  [[nodiscard]] bool yield_to_other_master();

 private:
  Task thaw(ReplicaSession& replica);

  const LostMaster& lost_;
  RecoveryContext& context_;
  std::vector<std::unique_ptr<ReplicaSession>> all_;
};

}  // namespace topology::recovery
