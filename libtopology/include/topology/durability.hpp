// What a cluster promises for its acknowledged commits.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"
#include "topology/semi_sync.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

struct ServerState;
class WriteTerms;  // internal: the record of which server may commit, and which may acknowledge

// The numbers are stored.
enum class Durability {
  undeclared,
  wait,  // no server is made writable automatically unless it provably has every acknowledged commit
  lose,  // semi-sync is kept on, but a failover prefers a writer to waiting for proof
};

// As the setting Durability has it; "" for undeclared.
[[nodiscard]] constexpr std::string_view to_string(Durability durability) noexcept {
  return durability == Durability::wait ? "wait" : durability == Durability::lose ? "lose" : "";
}

// All that depends on a cluster's durability. The record of the writer, the fence and the repairs do not.
struct DurabilityRules {
  bool needs_proof = false;  // the write term lists the semi-sync replicas, and a successor is proved by that list
  bool manages_semi_sync = false;  // the leader enables, restores and repairs semi-sync

  [[nodiscard]] constexpr bool accepts_loss() const noexcept { return manages_semi_sync && !needs_proof; }
  friend bool operator==(const DurabilityRules&, const DurabilityRules&) = default;
};

[[nodiscard]] constexpr DurabilityRules rules_of(Durability durability) noexcept {
  return {.needs_proof = durability == Durability::wait, .manages_semi_sync = durability != Durability::undeclared};
}

// The largest semi-sync timeout that MySQL accepts, about 49 days.
inline constexpr std::chrono::milliseconds endless_semi_sync_timeout{4'294'967'295};

// A timeout that outlasts any failover counts as endless.
inline constexpr std::chrono::hours shortest_endless_timeout{1};

// The range of WriteAloneAfterSeconds; zero is never.
[[nodiscard]] inline bool is_write_alone_delay(std::chrono::seconds delay) noexcept {
  return delay.count() >= 0 && delay <= std::chrono::days(1);
}

// Whether a master with these settings waits for a replica throughout any failover.
[[nodiscard]] inline bool waits_indefinitely(const SemiSync& master) noexcept {
  return master.master_enabled && master.master_status && master.master_timeout >= shortest_endless_timeout;
}

// How many replicas must have each commit of such a master; 0 for any other.
[[nodiscard]] inline std::uint32_t guaranteed_copies(const SemiSync& master) noexcept {
  return waits_indefinitely(master) ? std::max(1U, master.master_wait_for_replica_count) : 0;
}

// One run of a replica's server. A restart may delete the relay log.
struct ReplicaProcess {
  InstanceKey key{};
  std::chrono::sys_seconds started{};  // see Instance::started

  friend bool operator==(const ReplicaProcess&, const ReplicaProcess&) = default;
};

// Where the acknowledged commits of a master are. If `wait_count` is not zero, each of them is in `baseline`, or was
// received by that many of `replicas`.
struct CommitHolders {
  std::uint32_t wait_count = 0;
  TransactionSet baseline{};
  std::vector<ReplicaProcess> replicas{};
  // Replicas that are disconnected from the master, and whose acknowledged commits are all in `baseline`. Their relay
  // logs may be deleted. One that was attached only briefly need not be among `replicas`.
  std::vector<InstanceKey> in_baseline{};
  // The master's SemiSync::bypass_count() that `baseline` covers; nothing if it is not known.
  std::optional<std::uint64_t> bypass_count{};
  // The master was shut down while commits waited, and has not answered since. Only it may have these commits.
  bool released_at_shutdown = false;
  // Those of `in_baseline` that were read after the master's process had ended. They may also restart or fail.
  std::vector<InstanceKey> sealed{};
  // The record comes from a backup, and the master has not been confirmed since. The other fields may be outdated.
  bool is_restored = false;
  // Semi-sync replicas that were taken off the list unread. They acknowledge again if they reach the master.
  std::vector<InstanceKey> may_reconnect{};

  [[nodiscard]] bool is_in_baseline(const InstanceKey& replica) const {
    return std::ranges::count(in_baseline, replica) > 0;
  }

  friend bool operator==(const CommitHolders&, const CommitHolders&) = default;
};

// Receives the states that an operation reads before and after it changes servers, so that CommitHolders can follow
// its changes. Must not block or throw.
using OnServersRead = std::function<void(std::span<const ServerState* const>)>;

}  // namespace topology
