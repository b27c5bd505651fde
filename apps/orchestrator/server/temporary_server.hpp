// TemporaryServer: serves one command of orchestrator -c while no server runs.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>

#include "configuration/loader.hpp"

namespace orchestrator {

// Whether nothing listens where the configuration says. False when that is not certain. Blocks for a second at most.
// The host is this machine's.
[[nodiscard]] bool is_nobody_listening(const Configuration& configuration, const std::string& host, std::uint16_t port);

// A child process that serves the state on a private socket, without continuous discovery and so without automatic
// recoveries. Construct it before any thread is started. The constructor waits until it serves, and throws
// std::runtime_error if it does not; the destructor stops it and waits.
class TemporaryServer {
 public:
  TemporaryServer(Configuration configuration, const ConfigurationFiles& files);
  TemporaryServer(const TemporaryServer&) = delete;
  TemporaryServer& operator=(const TemporaryServer&) = delete;
  ~TemporaryServer() { stop(); }

  [[nodiscard]] std::string socket() const { return (directory_ / "api").string(); }

 private:
  void stop() noexcept;

  std::filesystem::path directory_;
  pid_t child_ = -1;
};

}  // namespace orchestrator
