// Compares the server's count of acknowledgements before and after the fence.
#include "supervisor/fence_evidence.hpp"

#include "control/failed_commits.hpp"
#include "policy/fleet_evidence.hpp"

namespace topology::supervisor {

// The fence itself changes neither counter (tried on MariaDB 10.11, and on MySQL 8.4 and 9.7).
boost::asio::awaitable<std::optional<std::uint64_t>> FenceEvidence::read_acknowledgements(mysql::Deadline deadline) {
  const std::string query =
      std::string("SHOW GLOBAL STATUS WHERE Variable_name IN ") +
      (control_.version().is_mariadb() ? "('Rpl_semi_sync_master_get_ack')"
                                       : "('Rpl_semi_sync_master_yes_tx', 'Rpl_semi_sync_source_yes_tx')");
  const auto rows = co_await control_.select(query, query, deadline);
  if (!rows) {
    co_return std::nullopt;
  }
  co_return rows->empty() ? std::optional<std::uint64_t>(0) : rows->row(0).number<std::uint64_t>("Value");
}

boost::asio::awaitable<void> FenceEvidence::begin(mysql::Deadline deadline) {
  acknowledgements_ = co_await read_acknowledgements(deadline);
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
  const auto acknowledgements = co_await read_acknowledgements(deadline);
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
