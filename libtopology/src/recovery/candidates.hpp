// The contenders with what they have, and what they can give to others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "standing.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// Refers to its contender. The sets are the part of the lost master's history (MasterHistory::part_of).
struct AssessedCandidate {
  const Contender* contender = nullptr;
  Assessment assessment;
  TransactionSet received;             // all that it received, even if it cannot be applied
  TransactionSet has;                  // what it has once its relay logs are applied
  TransactionSet serves;               // what others can soon get from it; empty when nothing
  TransactionSet foreign;              // what it would send besides, from its other sources
  std::uint64_t backlog = 0;           // how many transactions it has yet to apply
  BinlogCoordinates received_log;      // how far it received the master's binary log
  bool has_uncounted = false;          // only received_log tells what it holds: it has no GTIDs for it
  bool may_have_acknowledged = false;  // what only it has may have been acknowledged to a client
  bool serves_by_markers = false;      // it has no GTIDs, and logs all that it has received
  std::size_t lost_followers = 0;      // replicas that could not follow it

  [[nodiscard]] const InstanceKey& key() const noexcept { return contender->state.key; }
};

struct Candidates {
  std::vector<AssessedCandidate> all;  // one for each contender, by key
  TransactionSet seen;                 // on the master, or received from it by any of them
};

[[nodiscard]] Candidates make_candidates(const LostMaster& lost, std::span<const Contender> contenders,
                                         const ChoicePolicy& policy);

}  // namespace topology::recovery
