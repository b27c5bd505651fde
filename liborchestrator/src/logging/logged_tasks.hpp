// Owned coroutines whose exceptions go to the node's log.
#pragma once

#include "logging/log.hpp"
#include "net/tasks.hpp"

namespace orchestrator {

[[nodiscard]] inline net::Tasks logged_tasks(const boost::asio::any_io_executor& executor) {
  return net::Tasks(executor, {.on_failure = log_from_any_thread(LogLevel::error)});
}

}  // namespace orchestrator
