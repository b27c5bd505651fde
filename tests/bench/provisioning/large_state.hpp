// A node's data with a large state, as a long life of real commands leaves it.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "group/group.hpp"
#include "state/database.hpp"

namespace bench {

// Founds a group of one with these options and this backend, proposes commands until the backend has about so many
// bytes, takes a snapshot, and stops. What it proposes is what grows in a server's life: audit lines, pictures of the
// topologies, steps of recoveries with their records, tags, key-value pairs. There are no instances in the end, because
// servers would go and look for them.
void fill(orchestrator::group::GroupOptions options, std::unique_ptr<orchestrator::state::Database> backend,
          std::size_t megabytes);

// The same with a year's history of a fleet: 10,000 recoveries with their detections and steps, and a million audit
// entries.
void fill_with_history(orchestrator::group::GroupOptions options,
                       std::unique_ptr<orchestrator::state::Database> backend);

}  // namespace bench
