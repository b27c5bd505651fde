// Finds the server that last took the writes of a member's cluster, also after that member has left it.
#pragma once

#include <optional>
#include <string>

#include "supervisor/state/context.hpp"
#include "topology/operations/run.hpp"

namespace topology::supervisor {

// Sets Options::recall and Options::last_master.
void add_records(operations::Options& options, Context& context);

struct Departure {
  std::string problem{};  // "" if there is none
  std::string remedy{};
  Action action{};
};

// A read-only replica that has lost its source looks like a master. No recovery continues from
// it, nor from a read-only master that may have been replaced after the backup that the record comes from. In any
// cluster, none continues from a master that lacks the transactions of a member that may have replaced it.
[[nodiscard]] Departure describe_departure(const InstanceKey& server, const Context& context);

}  // namespace topology::supervisor
