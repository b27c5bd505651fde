// Decides where a replica of a dead intermediate master goes, and says why it goes nowhere else.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

struct NewSource {
  InstanceKey replica;
  std::optional<InstanceKey> source;
  std::vector<InstanceVerdict> verdicts;  // one for each server, by key; Verdict::successor is the new source
  std::string refusal;                    // why there is no new source; "" when there is one
  // What the new source must have applied before the replica is moved, which has it.
  TransactionSet needed = {};

  friend bool operator==(const NewSource&, const NewSource&) = default;
};

// The servers are the dead one's siblings and its own master, or the other members of its replication group; others may
// be among them. Pure; their order does not matter. A delayed or offline server comes last. Preferred is the master if
// it needs the replica for semi-sync, then a sibling in the dead one's data center, then any sibling, then the master;
// among siblings the better promotion rule, the dead one's environment, more replicas, the smaller key.
//
// A source has everything that the replica received through the dead server, can still send what comes next, would
// send no errant transactions, and passes on the same writes in a form that the replica can apply. It need not have the
// dead server's own transactions: apply those before the move. A source may have yet to apply what the replica has: on
// MariaDB wait for that before the replica is moved.
[[nodiscard]] NewSource choose_new_source(const LostMaster& dead, const Contender& replica,
                                          std::span<const Contender> servers);

// The same for all replicas, in their order. If they would leave the dead server's data center, only one of them does,
// and is the source of the others; it must be moved first.
[[nodiscard]] std::vector<NewSource> choose_new_sources(const LostMaster& dead, std::span<const Contender> replicas,
                                                        std::span<const Contender> servers);

}  // namespace topology::recovery
