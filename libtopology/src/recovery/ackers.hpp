// Chooses the semi-sync replicas of a master whose successor needs a proof.
#pragma once

#include <memory>
#include <vector>

#include "topology/instance.hpp"

namespace topology::recovery {

// A replica that receives from the master, or is about to.
struct PossibleAcker {
  std::shared_ptr<const Instance> instance{};
  bool has_role = false;
  bool is_second_choice = false;  // downtimed, for example
  bool is_stream = false;         // the stream replica must stay in the write term
};

// At most `count` replicas from which a successor could get transactions. It prefers other data centers than the
// master's, then different ones, then higher priorities, then the replicas that have the role. Pure.
[[nodiscard]] std::vector<InstanceKey> choose_semi_sync_replicas(std::vector<PossibleAcker> replicas,
                                                                 const Instance& master, std::size_t count);

}  // namespace topology::recovery
