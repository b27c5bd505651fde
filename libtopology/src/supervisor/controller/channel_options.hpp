// Keeps the stored options of a declared outside channel current, since no probe shows them.
#pragma once

#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Changes the record in memory, unless an operation has changed the master meanwhile.
boost::asio::awaitable<void> follow_channel_options(Context& context, ClusterId cluster, InstanceKey master);

}  // namespace topology::supervisor
