// Prepares the process for thousands of database connections.
#pragma once

namespace orchestrator {

// Raises the soft limit of open files as far as the hard limit allows, and tunes the allocator. Call it before any
// thread is started.
void prepare_for_many_connections() noexcept;

}  // namespace orchestrator
