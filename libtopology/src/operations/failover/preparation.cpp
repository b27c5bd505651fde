// The first phase of a failover: saves the evidence, and lets the hooks refuse.
//
// The cluster is claimed and the replicas have been read, but no server has been changed. The evidence comes first,
// because later phases destroy it: the semi-sync status of a replica goes off with its receiver. A hook may take an
// hour and may change the replicas, so everything is read and saved again after hooks have run.
#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>

#include "operations/failover/failover.hpp"
#include "recovery/following.hpp"

namespace topology::recovery {

namespace {

constexpr std::string_view allow_fact = "request.allow.";

JournalEntry evidence_of(const MasterFailure& failure) {
  JournalEntry entry{.step = Step::save_evidence, .instance = failure.lost.key, .message = failure.evidence};
  auto& facts = entry.facts;
  if (!failure.lost.log_readers.empty()) {
    facts.emplace_back("log_readers", join(failure.lost.log_readers, ", "));
    entry.message += "; " + describe_readers(failure.lost);
  }
  facts.emplace_back("last_seen", failure.lost.last_seen.to_string());
  if (const auto& master = failure.lost.instance) {
    const auto& semi_sync = master->semi_sync;
    facts.emplace_back("server_uuid", master->server_uuid);
    facts.emplace_back("has_source", master->channels.empty() ? "0" : "1");
    facts.emplace_back("semi_sync.enabled", semi_sync.master_enabled ? "1" : "0");
    facts.emplace_back("semi_sync.status", semi_sync.master_status ? "1" : "0");
    facts.emplace_back("semi_sync.clients", std::to_string(semi_sync.master_clients));
    facts.emplace_back("semi_sync.wait_count", std::to_string(semi_sync.master_wait_for_replica_count));
    facts.emplace_back("semi_sync.timeout_ms", std::to_string(semi_sync.master_timeout.count()));
    facts.emplace_back("semi_sync.wait_point", semi_sync.wait_point);
    std::ranges::move(journal_facts(identity_of(*master)), std::back_inserter(facts));
  }
  const auto& policy = failure.policy;
  const JournaledRequest request{policy.requested, policy.accept_any_loss, policy.force, failure.may_live};
  std::ranges::move(journal_facts(request), std::back_inserter(facts));
  for (const auto& name : policy.allow) {
    facts.emplace_back(std::string(allow_fact) + name, name);
  }
  return entry;
}

// Whether the failover can do without a replica that a hook has moved: it is no master, follows no unknown server, and
// has no transaction that would be lost without it.
bool is_dispensable(const ReplicaSession& moved, const ReplicaSessions& replicas) {
  const auto& state = moved.candidate().state;
  const auto* const channel = moved.channel();
  const bool has_source = channel != nullptr && !channel->source.is_detached();
  const auto has_as_much = [&](const auto& other) {
    const auto& its = other->candidate().state;
    return other->is_usable() && !other->other_source() && its.received.contains(state.received) &&
           (!has_source || channel->source == other->key() || channel->source_server_id == its.server_id);
  };
  const bool is_comparable = has_source || !lacks_gtids(moved.candidate());
  return (state.read_only || has_source) && !moved.candidate().is_made_writable() && is_comparable &&
         std::ranges::any_of(replicas.all(), has_as_much);
}

void update_candidates_after_hooks(Failover& failover) {
  auto& replicas = failover.replicas;
  replicas.release_moved([&](const ReplicaSession& replica) { return is_dispensable(replica, replicas); });
  replicas.renew([&](Contender& candidate) {
    const auto* const probed = candidate.instance->primary_channel();
    const bool was_stopped = probed != nullptr && !is_started(probed->io_thread);
    failover.options.renew(candidate);
    if (candidate.second_choice.empty() && !replicas.find(candidate.instance->key)->will_receive() &&
        !(was_stopped && candidate.rule == PromotionRule::prefer)) {
      candidate.second_choice = "its replication is stopped after the hooks";
    }
  });
}

boost::asio::awaitable<bool> run_pre_failover_hooks(Failover& failover) {
  using Consent = RecoveryContext::Consent;
  for (const auto step : {Step::detection_hooks, Step::pre_hooks}) {
    const auto consent = co_await failover.context.ask_hooks(step);
    if (consent == Consent::refused) {
      co_return false;
    }
    if (consent != Consent::given_after_a_while) {
      continue;
    }
    co_await failover.replicas.open_after_hooks();
    update_candidates_after_hooks(failover);
    const bool is_dead = co_await failover.context.is_still_dead();
    if (!is_dead || failover.replicas.refuse_interference()) {
      co_return false;
    }
    auto entry = evidence_of(failover.failure);  // the entry also names the new sessions
    if (!co_await failover.replicas.save_evidence(std::move(entry))) {
      co_return false;
    }
  }
  co_return true;
}

}  // namespace

MasterFailure with_journaled_request(MasterFailure failure) {
  const auto request = read_journal(failure.journal).request;
  auto& policy = failure.policy;
  policy.requested = request.candidate ? request.candidate : policy.requested;
  policy.accept_any_loss = policy.accept_any_loss || request.accept_any_loss;
  policy.force = policy.force || request.force;
  for (const auto& entry : failure.journal) {
    for (const auto& [name, value] : entry.facts) {
      if (name.starts_with(allow_fact) && std::ranges::count(policy.allow, value) == 0) {
        policy.allow.push_back(value);
      }
    }
  }
  failure.may_live = failure.may_live || request.may_live;
  return failure;
}

boost::asio::awaitable<bool> prepare_failover(Failover& failover) {
  auto& replicas = failover.replicas;
  // A moved replica does not undo a stored term. A writable one may have been promoted by hand, and ends the recovery.
  for (const auto& replica : replicas.all()) {
    if (failover.has_stored_writer() && replica->is_usable() && replica->other_source() &&
        replica->candidate().state.read_only && replica->key() != failover.interrupted.promoted.back()) {
      replica->exclude("its source was changed outside this recovery");
    }
  }
  if (replicas.refuse_interference() || replicas.yield_to_other_master()) {
    co_return false;
  }
  auto entry = evidence_of(failover.failure);
  const bool saved = co_await replicas.save_evidence(std::move(entry));
  if (!saved || failover.interrupted.has_begun) {
    co_return saved;
  }
  co_return co_await run_pre_failover_hooks(failover);
}

}  // namespace topology::recovery
