// The facts about a cluster that the safety rules decide on, each with its only definition. All functions are pure.
//
// Failovers, planned operations, readiness, repairs and setup differ in how fresh their readings are, not in what the
// readings mean.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "topology/recovery/choice.hpp"
#include "topology/topology.hpp"

namespace topology::recovery {

// What is known of a server without asking it.
[[nodiscard]] ServerState observed_state(const Instance& instance);

// What a master has written to its binary log.
[[nodiscard]] TransactionSet logged_by(const ServerState& master);

// ---- Other writers -------------------------------------------------------------------------------------------------

// It is writable and does not replicate.
[[nodiscard]] bool acts_as_master(const ServerState& server);

// The writable servers that have left the master's cluster by a promotion and now head a cluster of their own.
[[nodiscard]] std::vector<InstanceKey> promoted_elsewhere(const Topology& topology, const InstanceKey& master);
// The writable masters of other clusters that have its alias or its transactions.
[[nodiscard]] std::vector<InstanceKey> namesakes_of(const Topology& topology, const ServerState& master);

// ---- Errant transactions -------------------------------------------------------------------------------------------

// What the replica has that did not come from the master's history. `replicas` are all replicas of that master.
[[nodiscard]] TransactionSet errant_in(const Contender& replica, const LostMaster& master,
                                       std::span<const Contender> replicas);

// ---- Lost history --------------------------------------------------------------------------------------------------

struct SeenHistory {
  TransactionSet last_seen{};      // the most that the master was seen to have
  bool was_seen_writable = false;  // so last_seen is its whole history, and the replicas' extras are errant
};

// What a read-only master lacks of its own past, in words that follow its name; "" if nothing.
[[nodiscard]] std::string describe_lost_history(const ServerState& master, std::span<const ServerState* const> replicas,
                                                const SeenHistory& seen);

struct Successor {
  InstanceKey key;
  const ServerState* state = nullptr;  // null if it does not answer
};

// What is given up if the cluster continues from `server`, a replaced master or a replica that has stayed with it; ""
// if nothing. A successor that takes writes keeps its commits, and counts as another writer instead.
[[nodiscard]] std::string describe_abandoned_commits(const ServerState& server, const Successor& successor,
                                                     const Topology& topology);

// What is left of a cluster whose master takes no writes.
struct Survivors {
  const ServerState* master = nullptr;  // null if it does not answer
  bool is_master_whole = false;         // it has not lost history
  std::vector<Contender> replicas{};    // also those that do not answer
};

// The same for one of these replicas, if it took writes as it is: no server is stopped, moved or caught up. With
// DurabilityRules::needs_proof, that needs the proof of a failover, or all transactions of a whole master.
[[nodiscard]] std::string describe_missed_commits(const Contender& server, const LostMaster& last,
                                                  const Survivors& survivors);

// ---- Acknowledgements ----------------------------------------------------------------------------------------------

// Why a failover could not get a transaction that only this replica has received ("is delayed"); "" if it could. Such
// a replica should not acknowledge.
[[nodiscard]] std::string why_cannot_pass_on(const Instance& replica, const Instance& master);

// It is connected as a semi-sync replica, by its latest probe.
[[nodiscard]] bool is_acknowledging(const Node& replica);

// Now or at its last probe: stopping a receiver turns the status off.
[[nodiscard]] bool may_have_acknowledged(const Contender& replica);

// One of its receivers is connected to that server.
[[nodiscard]] bool receives_from(const ServerState& replica, const ServerState& source);

}  // namespace topology::recovery
