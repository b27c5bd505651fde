// Runs several coroutines at the same time and waits for all of them.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <utility>
#include <vector>

#include "net/tasks.hpp"

namespace topology::recovery {

// Ignores the cancellation of the caller, because a change that has been sent to a server is always awaited.
inline boost::asio::awaitable<void> run_all(std::vector<boost::asio::awaitable<void>> tasks) {
  return net::run_all(std::move(tasks), net::Cancellation::ignored);
}

}  // namespace topology::recovery
