// The server: signals, the log and the service manager around one Node. It sees only the installed headers.
#pragma once

#include <filesystem>
#include <optional>

#include "orchestrator/settings.hpp"

namespace orchestrator {

struct ServeOptions {
  bool is_quiet = false;  // only errors are logged
  bool discovers = true;
  bool is_private = false;                // see Settings::with_private_socket()
  std::optional<LogFormat> log_format{};  // nothing: as configured
};

// Serves until SIGINT or SIGTERM; SIGHUP reads the configuration again. Returns the program's exit status: 0 after a
// signal, 1 when the node cannot start or has failed; the reason is then on standard error. Call it before any thread
// is started. An empty path stands for the default files.
[[nodiscard]] int serve(const std::filesystem::path& file, const ServeOptions& options);
[[nodiscard]] int serve(const Settings& settings, const ServeOptions& options);

}  // namespace orchestrator
