// Checks of operations, without their steps.
#pragma once

#include "topology/operations/run.hpp"

namespace topology::operations {

// Like dry_run(), but does not wait for a replica or a long statement, nor connect to a server whose last probe failed.
[[nodiscard]] boost::asio::awaitable<Report> predict_takeover(Request request, std::shared_ptr<const Topology> topology,
                                                              Options options);

}  // namespace topology::operations
