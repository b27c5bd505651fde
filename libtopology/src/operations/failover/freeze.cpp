// The phase of a failover that stops the replicas' receivers.
//
// A replica's transactions are final only once its receiver is stopped, so this precedes the choice. It also keeps a
// master that is merely cut off from getting any further semi-sync acknowledgement. A replica whose applier is stopped
// or delayed is left alone until remaining_receivers.cpp: MariaDB would delete its relay log.
#include <chrono>
#include <utility>

#include "operations/failover/failover.hpp"

namespace topology::recovery {

boost::asio::awaitable<std::optional<CertificateEvidence>> freeze_replicas(Failover& failover) {
  JournalEntry entry{.step = Step::freeze, .message = "stopping the receivers of the replicas"};
  const bool recorded = co_await failover.context.begin(std::move(entry));
  if (!recorded) {
    co_return std::nullopt;
  }
  CertificateEvidence evidence;
  evidence.before = failover.replicas.candidates();
  co_await failover.replicas.freeze(failover.failure.policy);
  evidence.after = failover.replicas.candidates();
  evidence.after_at = std::chrono::system_clock::now();
  for (const auto& replica : failover.replicas.all()) {
    if (replica->is_frozen()) {
      evidence.frozen.push_back(replica->key());
    }
  }
  co_return evidence;
}

}  // namespace topology::recovery
