// TemporaryServer: serves one command of orchestrator -c while no server runs.
#pragma once

#include <sys/types.h>

#include <filesystem>

#include "orchestrator/local_node.hpp"

namespace orchestrator {

// A child process that serves the state on a private socket, without continuous discovery and so without automatic
// recoveries. Construct it before any thread is started. The constructor waits until it serves, and throws
// std::runtime_error if it does not; the destructor stops it and waits.
class TemporaryServer {
 public:
  // The node then describes the child.
  explicit TemporaryServer(LocalNode& node);
  TemporaryServer(const TemporaryServer&) = delete;
  TemporaryServer& operator=(const TemporaryServer&) = delete;
  ~TemporaryServer() { stop(); }

 private:
  void stop() noexcept;

  std::filesystem::path directory_;
  pid_t child_ = -1;
};

}  // namespace orchestrator
