// The leader's part of Control::add_replica(): all that needs the administrator's login.
#pragma once

#include "orchestrator/setup.hpp"

namespace orchestrator {
struct Configuration;
}

namespace orchestrator::setup {

struct ReplicaPreparation {
  // `check` changes nothing. `finish` follows the copy, whose restart has lost the variables that `prepare` has set.
  enum class Stage { check, prepare, finish };
  BOOST_DESCRIBE_NESTED_ENUM(Stage, check, prepare, finish)

  Stage stage = Stage::check;
  topology::InstanceKey master{};
  NewReplica replica{};
  topology::mysql::Credentials administrator{};
};

// Blocks. Errors: refused before the first change, and failed after it.
[[nodiscard]] ControlResult<ReplicaPlan> prepare_replica(const Configuration& configuration,
                                                         const ReplicaPreparation& preparation);

}  // namespace orchestrator::setup
