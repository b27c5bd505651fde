// The conditions, each with what it excludes. Sources: MariaDB's sql/semisync_master.cc and MySQL's
// plugin/semisync/semisync_source.cc; what they leave open was tried on MariaDB 10.11 and MySQL 9.7.
#include "semi_sync_proof.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// MariaDB takes timeouts of centuries, which no clock can add.
constexpr milliseconds longest_timeout = std::chrono::hours(24 * 365);

std::string gap_in_settings(const MasterLastSeen& ping) {
  const auto& semi_sync = ping.semi_sync;
  if (!semi_sync.master_enabled) {
    return "semi-sync was off";
  }
  // Fallen back, a master acknowledges what no replica has, until one has caught up.
  if (!semi_sync.master_status) {
    return "semi-sync had fallen back to asynchronous replication";
  }
  // With AFTER_COMMIT, MariaDB's default, others read a transaction while its own client still waits for a replica:
  // what they were told may be lost.
  if (semi_sync.wait_point != "AFTER_SYNC") {
    return "semi-sync waited " + (semi_sync.wait_point.empty() ? "after the commit" : semi_sync.wait_point) +
           ", not AFTER_SYNC: clients may have read what no replica had";
  }
  // Otherwise a master that loses its replicas, by their failure or by our own freeze, goes on alone at once; on
  // MariaDB its status stays ON meanwhile.
  if (!ping.waits_without_replicas) {
    return "the master did not wait while it had too few semi-sync replicas (rpl_semi_sync_*_wait_no_* was off)";
  }
  if (releases_at_shutdown(ping)) {
    return "the master was shut down while no replica acknowledged, which releases its waiting commits";
  }
  return "";
}

// A moment after which every wait began that was under way at the last ping, or came later. An old wait runs out of
// time first, and then all others go on without a replica, too.
std::optional<SystemTime> oldest_wait(const std::vector<MasterLastSeen>& pings) {
  for (auto at = pings.size(); at > 0; --at) {
    const auto& ping = pings[at - 1];
    if (ping.waiting_sessions == 0U) {
      return ping.at;
    }
    // With AFTER_SYNC one session waits at a time, for its whole commit group, and the next groups queue behind it. An
    // acknowledgement therefore ended whatever wait an earlier ping saw.
    const bool progressed = at < pings.size() && pings[at].acknowledged > ping.acknowledged;
    if (progressed && ping.orders_commits && ping.waiting_sessions) {
      return ping.at;
    }
  }
  return std::nullopt;
}

std::string gap_in_time(const CertificateEvidence& evidence, const std::optional<SystemTime>& holds_until) {
  const auto& last = evidence.lost.pings.answered.back();
  if (evidence.judged_at < last.at) {
    return "the clock was set back since the last ping";
  }
  if (!holds_until || evidence.judged_at >= *holds_until) {
    return "a commit may have waited longer than the timeout of " +
           std::to_string(last.semi_sync.master_timeout.count()) +
           " ms, after which the master goes on without its replicas";
  }
  return "";
}

// Relay logs that were not applied are gone after a restart, and with them what only this replica had acknowledged.
// Afterwards all replicas may agree, so that nothing else shows the loss.
std::string gap_in_memory(const CertificateEvidence& evidence, const Contender& before, const Contender& after) {
  const auto& last = evidence.lost.pings.answered.back();
  // The server counts whole seconds between two clock readings that it rounds down: up to one second too many.
  const auto certain_uptime = after.state.uptime - seconds(1);
  if (evidence.after_at - certain_uptime > last.at) {
    return after.instance->key.to_string() +
           " has restarted since the master's last ping or shortly before: what it had acknowledged and not applied is "
           "gone";
  }
  if (!after.state.received.contains(before.state.received)) {
    return after.instance->key.to_string() + " no longer has all that it had received";
  }
  if (!evidence.lost.holders.is_in_baseline(after.state.key) && acknowledged(before, evidence.lost) &&
      has_new_relay_log(before.state, evidence.lost)) {
    return after.instance->key.to_string() + " has lost its relay log, which may have held acknowledged transactions";
  }
  return "";
}

// Acknowledgements are cumulative: who acknowledges a transaction has all before it. Each transaction needs as many
// replicas as the master waits for, so that one of them is frozen if fewer than that are not.
std::string gap_in_replicas(const CertificateEvidence& evidence) {
  const auto& semi_sync = evidence.lost.pings.answered.back().semi_sync;
  const auto needed = std::max(semi_sync.master_wait_for_replica_count, 1U);
  std::uint32_t frozen = 0;
  std::uint32_t unfrozen = 0;
  std::string names;
  for (const auto& replica : evidence.before) {
    const auto& key = replica.instance->key;
    // An unread replica may have been started since its last probe, on the master's side of a partition.
    const bool may_have_returned = !replica.trouble.empty() && replica.instance->semi_sync.replica_enabled;
    if (!may_have_acknowledged(replica) && !may_have_returned) {
      continue;
    }
    const auto* const after = find_readable(evidence.after, key);
    const bool is_frozen = std::count(evidence.frozen.begin(), evidence.frozen.end(), key) > 0;
    if (!is_frozen || after == nullptr || !replica.trouble.empty()) {
      ++unfrozen;
      names += (names.empty() ? " (" : ", ") + key.to_string();
      continue;
    }
    auto gap = gap_in_memory(evidence, replica, *after);
    if (!gap.empty()) {
      return gap;
    }
    frozen += acknowledged(replica, evidence.lost) ? 1 : 0;
  }
  names += names.empty() ? "" : ")";
  // The master may have had some that are not known here.
  unfrozen = std::max(unfrozen, semi_sync.master_clients - std::min(frozen, semi_sync.master_clients));
  if (unfrozen < needed) {
    return "";
  }
  return count_of(unfrozen, "semi-sync replica") + names + " could not be frozen, and " + std::to_string(needed) +
         " sufficed to acknowledge a transaction";
}

// Only a failover that accepts data loss promotes such a server.
std::string gap_in_baseline(const CertificateEvidence& evidence) {
  auto missing = evidence.lost.holders.baseline.subtracted(evidence.successor_set);
  if (const auto* const successor = find_readable(evidence.after, evidence.successor)) {
    missing = missing.subtracted(successor->state.executed);
  }
  return missing.empty()
             ? ""
             : evidence.successor.to_string() + " lacks commits that may have been acknowledged: " + brief(missing);
}

// The failover's own proof, applied to the replicas as they were read after the freeze.
std::string gap_in_term(const CertificateEvidence& evidence) {
  const auto* const successor = find_readable(evidence.after, evidence.successor);
  if (successor == nullptr) {
    return evidence.successor.to_string() + " could not be read";
  }
  std::uint32_t unfrozen = 0;
  for (const auto& replica : evidence.after) {
    if (replica.trouble.empty() && may_have_acknowledged(replica) && may_reach(replica.state, evidence.lost) &&
        ++unfrozen >= evidence.lost.holders.wait_count) {
      return replica.state.key.to_string() + " could not be frozen, and may acknowledge further transactions";
    }
  }
  return doubt_about_durability(evidence.lost, evidence.after, *successor, evidence.successor_set);
}

}  // namespace

bool acknowledged(const Contender& replica, const LostMaster& lost) {
  const auto& receivers = lost.pings.receivers;
  const bool was_connected = std::find(receivers.begin(), receivers.end(), replica.instance->key) != receivers.end();
  const auto& semi_sync = replica.trouble.empty() ? replica.state.semi_sync : replica.instance->semi_sync;
  return was_connected && semi_sync.replica_status;
}

const Contender* find_readable(const std::vector<Contender>& replicas, const InstanceKey& key) {
  const auto found = std::find_if(replicas.begin(), replicas.end(),
                                  [&key](const Contender& replica) { return replica.instance->key == key; });
  return found == replicas.end() || !found->trouble.empty() ? nullptr : &*found;
}

bool is_proven_by_record(const CertificateEvidence& evidence) {
  const auto& lost = evidence.lost;
  if (!lost.rules.needs_proof || lost.instance == nullptr || evidence.successor_set.empty()) {
    return false;
  }
  const auto waits_before_commit = [](const SemiSync& master) {
    return master.wait_point == "AFTER_SYNC" && master.master_timeout >= endless_semi_sync_timeout;
  };
  const auto& pings = lost.pings.answered;
  return waits_before_commit(lost.instance->semi_sync) &&
         (pings.empty() || waits_before_commit(pings.back().semi_sync)) && gap_in_term(evidence).empty();
}

SemiSyncProof prove_semi_sync(const CertificateEvidence& evidence) {
  const auto& pings = evidence.lost.pings.answered;
  const auto timeout = std::min(pings.back().semi_sync.master_timeout, longest_timeout);
  const auto oldest = oldest_wait(pings);
  const auto holds_until = oldest ? std::optional(*oldest + timeout) : std::nullopt;
  SemiSyncProof proof{.gap = gap_in_settings(pings.back()), .holds_until = holds_until.value_or(SystemTime())};
  if (proof.gap.empty()) {
    proof.gap = gap_in_time(evidence, holds_until);
  }
  if (proof.gap.empty()) {
    proof.gap = evidence.lost.rules.needs_proof ? gap_in_term(evidence) : gap_in_replicas(evidence);
  }
  if (proof.gap.empty()) {
    proof.gap = gap_in_baseline(evidence);
  }
  return proof;
}

}  // namespace topology::recovery
