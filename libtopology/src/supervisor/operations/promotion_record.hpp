// Adds the promotion of a standby to the history of recoveries.
#pragma once

#include "supervisor/state/context.hpp"
#include "topology/operations/request.hpp"

namespace topology::supervisor {

// `source` is the one that the cluster had. Without proof, its site is watched for writes from now on.
[[nodiscard]] boost::asio::awaitable<Result<void>> record_promotion(Context& context,
                                                                    const operations::Request& request,
                                                                    const operations::Report& report,
                                                                    InstanceKey source);

}  // namespace topology::supervisor
