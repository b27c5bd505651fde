// Checks of operations, without their steps.
#pragma once

#include "topology/operations/run.hpp"

namespace topology::operations {

// Like dry_run(), but does not wait for a replica or a long statement, nor connect to a server whose last probe failed.
[[nodiscard]] boost::asio::awaitable<Report> predict_takeover(Request request, std::shared_ptr<const Topology> topology,
                                                              Options options);

// Whether the master of the source's site is read-only, and replicates from this master's cluster. False if it cannot
// be read.
[[nodiscard]] boost::asio::awaitable<bool> is_fed_by_own_standby(InstanceKey master, InstanceKey source,
                                                                 std::shared_ptr<const Topology> topology,
                                                                 Options options);

}  // namespace topology::operations
