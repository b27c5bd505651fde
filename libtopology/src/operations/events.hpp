// Keeps scheduled events running on the master, and only there.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

using Events = std::vector<mysql::ScheduledEvent>;

// The master's enabled events, if the candidate can run them in its place. Changes nothing.
[[nodiscard]] boost::asio::awaitable<Result<Events>> find_events_to_move(Operation& operation, Server& master,
                                                                         Server& candidate);

enum class Scheduler { stopped, running };
// Enables the events on a new master, and no others begin to run. One that fails holds up no other; one that has been
// dropped is no failure. Nothing is undone.
[[nodiscard]] Done start_events(Operation& operation, Server& master, Events events, Scheduler scheduler);

// Disables the events of a read-only server that becomes a replica. An error means that they go on writing there.
[[nodiscard]] Done stop_events(Operation& operation, Server& replica);

}  // namespace topology::operations
