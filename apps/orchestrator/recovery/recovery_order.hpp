// What an operator asked of a recovery, in a form that survives a change of leader.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "state/records.hpp"
#include "topology/instance_key.hpp"

namespace orchestrator {

struct RecoveryOrder {
  std::string command{};  // "recover", "force-master-failover" …; "" for an automatic one
  std::optional<topology::InstanceKey> candidate{};
  bool may_live = false;          // the master is replaced whether it is dead or not
  bool without_hooks = false;     // recover-lite
  bool accept_data_loss = false;  // see topology::recovery::ChoicePolicy::accept_any_loss
  bool force = false;             // see topology::recovery::ChoicePolicy::force

  [[nodiscard]] bool is_automatic() const noexcept { return command.empty(); }
  friend bool operator==(const RecoveryOrder&, const RecoveryOrder&) = default;
};

// A remark for the history of the recovery, to be recorded together with its claim. Pure.
[[nodiscard]] state::RecoveryStep order_remark(const state::Recovery& recovery, const RecoveryOrder& order);
// An automatic one when the steps have no such remark. Pure.
[[nodiscard]] RecoveryOrder read_order(const std::vector<state::RecoveryStep>& steps);

}  // namespace orchestrator
