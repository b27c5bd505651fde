// Selects the successor, with the replica that it catches up from.
#pragma once

#include <span>
#include <string>

#include "candidates.hpp"

namespace topology::recovery {

struct Selection {
  const AssessedCandidate* successor = nullptr;  // null when there is a refusal
  const AssessedCandidate* source = nullptr;     // who has what the successor lacks; null when it lacks nothing
  TransactionSet complete;                       // what the best of the field has
  TransactionSet result;                         // what the successor will have
  std::string refusal;
};

// The server that must be taken, or none, by an operator's request or for the sake of a co-master.
[[nodiscard]] const std::optional<InstanceKey>& wanted_by(const ChoicePolicy& policy);

// Preconditions: the field has no excluded candidate, is sorted by key and not empty, and has the wanted server if the
// policy names one.
[[nodiscard]] Selection select_successor(std::span<const AssessedCandidate* const> field, const Candidates& candidates,
                                         const LostMaster& lost, const ChoicePolicy& policy);

}  // namespace topology::recovery
