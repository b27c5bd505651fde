// The words for points, and the port of a server that recovers nothing.
#include "api/readiness.hpp"

#include <algorithm>

namespace orchestrator::api {

boost::asio::awaitable<topology::Result<FailoverReadiness::Clusters>> FailoverReadiness::readiness(
    std::optional<topology::ClusterId> /*cluster*/, Settings /*settings*/) {
  co_return topology::make_error(topology::Errc::unsupported, "this server recovers nothing");
}

FailoverReadiness& no_readiness() noexcept {
  static FailoverReadiness none;
  return none;
}

}  // namespace orchestrator::api
