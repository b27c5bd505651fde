// Runs several coroutines at the same time and waits for all of them.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <vector>

namespace topology::recovery {

// They run on the caller's executor, which must run one handler at a time. Returns when the last one has ended, even
// if the caller is cancelled, and then throws the first exception of a task.
boost::asio::awaitable<void> run_all(std::vector<boost::asio::awaitable<void>> tasks);

}  // namespace topology::recovery
