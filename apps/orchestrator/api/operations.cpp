// The port of a server that runs no operations.
#include "api/operations.hpp"

namespace orchestrator::api {

boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> Operations::run(
    topology::operations::Request request, RunMode /*mode*/) {
  co_return topology::make_error(topology::Errc::unsupported,
                                 request.instance.to_string() + ": this server changes no replication");
}

boost::asio::awaitable<Operations::WhatIf> Operations::what_if(std::set<topology::InstanceKey> /*dead*/) {
  co_return topology::make_error(topology::Errc::unsupported, "this server recovers nothing");
}

Operations& no_operations() noexcept {
  static Operations none;
  return none;
}

}  // namespace orchestrator::api
