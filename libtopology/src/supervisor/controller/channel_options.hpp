// Reads what no probe shows of a declared source: the options of its channel, and whether it leads back.
#pragma once

#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Changes the record in memory, unless an operation has changed the master meanwhile.
boost::asio::awaitable<void> follow_channel_options(Context& context, ClusterId cluster, InstanceKey master);

// Reads the source of a standby, and sets ClusterRecord::is_fed_by_own_standby.
[[nodiscard]] boost::asio::awaitable<void> follow_source_site(Context& context, ClusterId cluster, InstanceKey master);

}  // namespace topology::supervisor
