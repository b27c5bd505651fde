// Compares the server's count of acknowledgements before and after the fence.
#include "supervisor/fence_evidence.hpp"

#include "control/failed_commits.hpp"
#include "policy/fleet_evidence.hpp"

namespace topology::supervisor {

boost::asio::awaitable<void> FenceEvidence::begin(mysql::Deadline deadline) {
  acknowledgements_ = co_await mysql::read_acknowledgement_count(control_, deadline);
}

boost::asio::awaitable<void> FenceEvidence::before_fence(const ServerState& state, mysql::Deadline deadline) {
  if (acknowledgements_ && state.version.is_mariadb() && waits_indefinitely(state.semi_sync)) {
    committed_to_ = co_await mysql::read_commit_position(control_, deadline);
  }
}

// Nothing if all may be complete. With a semi-sync timeout, the certificate judges a MariaDB master by the time.
boost::asio::awaitable<std::optional<TransactionSet>> FenceEvidence::find_completed(const ServerState& before,
                                                                                    mysql::Deadline deadline) {
  if (!acknowledgements_) {
    co_return std::nullopt;
  }
  const auto acknowledgements = co_await mysql::read_acknowledgement_count(control_, deadline);
  if (acknowledgements != acknowledgements_) {
    co_return std::nullopt;
  }
  if (!committed_to_ && before.version.is_mariadb() && waits_indefinitely(before.semi_sync)) {
    co_return std::nullopt;
  }
  if (!committed_to_) {
    co_return before.version.is_mariadb() || before.read_only ? TransactionSet() : before.executed;
  }
  auto committed = co_await mysql::read_transactions_before(control_, *committed_to_, deadline);
  co_return committed;
}

boost::asio::awaitable<FencedMaster> FenceEvidence::after_fence(const ServerState& before,
                                                                const recovery::FenceReport& fence,
                                                                mysql::Deadline deadline) {
  FencedMaster master{.state = fence.state,
                      .read_at = std::chrono::system_clock::now(),
                      .was_writable = !before.read_only,
                      .had_left_semi_sync = !before.read_only && !before.semi_sync.master_status,
                      .bypass_count = before.semi_sync.bypass_count()};
  std::optional<TransactionSet> completed;
  if (before.read_only || fence.has_interrupted_commits) {
    completed = co_await find_completed(before, deadline);
  }
  master.completed = completed.value_or(recovery::ended_master(fence.state, master.read_at).transactions);
  co_return master;
}

}  // namespace topology::supervisor
