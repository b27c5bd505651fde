// Says of each contender whether it may be promoted at all, and if not, why.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "master_history.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// A later one is taken only when no earlier one has, or can get, every transaction that a living replica holds.
enum class Standing {
  candidate,
  second_choice,
  unfollowable,  // most of the other replicas could not replicate from it
  last_resort,   // it has transactions or sources of its own, or an operator has overridden a veto
  excluded,
};

struct Assessment {
  Standing standing = Standing::candidate;
  std::string reason{};  // why it is no plain candidate
  std::string option{};  // of an excluded one: the options that lift the veto; "" when none does
};

// What one contender is judged by. Refers to the arguments of choose_successor().
struct Situation {
  const LostMaster& lost;
  const ChoicePolicy& policy;
  const MasterHistory& history;
  std::span<const Contender* const> servers;  // those whose state could be read
  const TransactionSet& received;             // of the lost master's history, by any of them
  bool has_gtids = false;                     // the master, or any of the servers, has transactions with GTIDs
};

[[nodiscard]] Assessment assess(const Contender& contender, const Situation& situation);

}  // namespace topology::recovery
