// What an operator asked of a recovery, in a form that survives a change of leader.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "topology/instance_key.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// A remark for the history of the recovery, to be recorded together with its claim. Pure.
[[nodiscard]] RecoveryStep order_remark(const Recovery& recovery, const RecoveryOrder& order);
// An automatic one when the steps have no such remark. Pure.
[[nodiscard]] RecoveryOrder read_order(const std::vector<RecoveryStep>& steps);

}  // namespace topology::supervisor
