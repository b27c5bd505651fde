// The phase of a failover that stops the replicas' receivers.
//
// A replica's transactions are final only once its receiver is stopped, so this precedes the choice. It also keeps a
// master that is merely cut off from getting any further semi-sync acknowledgement. A replica whose applier is stopped
// or delayed is left alone until remaining_receivers.cpp: MariaDB would delete its relay log.
#include <algorithm>
#include <chrono>
#include <utility>

#include "core/message_text.hpp"
#include "operations/failover/failover.hpp"

namespace topology::recovery {
namespace {

// The supervisor asks this before it begins, but a replica may have gone silent since its last probe. A dry run assumes
// that the master has crashed.
std::string describe_unrevoked(const Failover& failover, const std::vector<Contender>& replicas) {
  const auto& failure = failover.failure;
  const auto& holders = failure.lost.holders;
  std::vector<InstanceKey> unread;
  for (const auto& replica : replicas) {
    const auto& key = replica.instance->key;
    if (!replica.trouble.empty() && std::ranges::count(holders.may_reconnect, key) > 0 &&
        !failover.replicas.find(key)->server().connect_options().model) {
      unread.push_back(key);
    }
  }
  return failure.may_live || failure.lost.refuses_connections || unread.size() < std::max(1U, holders.wait_count) ||
                 failure.policy.overrides().allows(Refusal::second_writer)
             ? ""
             : format(
                   "the failover waits: {} is only silent, and {} may still acknowledge its commits; start one of "
                   "them, or use --allow second-writer",
                   failure.lost.key, join(unread, " and "));
}

}  // namespace

boost::asio::awaitable<std::optional<CertificateEvidence>> freeze_replicas(Failover& failover) {
  JournalEntry entry{.step = Step::freeze, .message = "stopping the receivers of the replicas"};
  if (!co_await failover.context.begin(std::move(entry))) {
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
  if (auto reason = describe_unrevoked(failover, evidence.after); !reason.empty()) {
    failover.context.failed(Step::choose, std::chrono::steady_clock::now(), {}, std::move(reason));
    failover.report.end = RecoveryEnd::no_successor;
    co_return std::nullopt;
  }
  co_return evidence;
}

}  // namespace topology::recovery
