// The log entries of a node, and where they go.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

namespace orchestrator {

enum class LogLevel { info, warning, error, critical };

// The values of the key LogFormat.
enum class LogFormat { text, json };

// The views are valid only during the call of the sink. The text is complete without the other members, which are empty
// where they do not apply.
struct LogEntry {
  LogLevel level = LogLevel::info;
  std::string_view text{};      // may contain control characters from a server or a user
  std::string_view cluster{};   // alias
  std::string_view instance{};  // "host:port"
  std::string_view recovery_uid{};
};

// Is called on the node's threads, one call at a time. It must not block, because failure detection waits for it.
// Its exceptions are ignored.
using LogSink = std::function<void(const LogEntry&)>;

// "info", "warning", "error" or "critical".
[[nodiscard]] std::string_view name_of(LogLevel level);
[[nodiscard]] inline std::string_view to_string(LogLevel level) {
  return name_of(level);
}

// One JSON object without a line break: ts (RFC 3339, UTC), level, msg, node, and the members that are not empty.
[[nodiscard]] std::string to_json(const LogEntry& entry, std::string_view node,
                                  std::chrono::system_clock::time_point time = std::chrono::system_clock::now());

}  // namespace orchestrator
