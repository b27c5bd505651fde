// Writes log entries to the sink of the node that the calling thread belongs to.
#pragma once

#include <fmt/format.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "orchestrator/log.hpp"

namespace orchestrator {

// See LogEntry.
struct LogFields {
  std::string cluster{};
  std::string instance{};
  std::string recovery_uid{};
};

// Sends this thread's entries to the sink until it is destroyed. Without a scope, or with an empty sink, they go to
// standard error. A thread never serves two nodes, so the parts of a node need no logger as an argument.
class LogScope {
 public:
  struct Destination;

  explicit LogScope(LogSink sink);
  // The sink is not called after this, not even by a thread that was left behind.
  ~LogScope();
  LogScope(const LogScope&) = delete;
  LogScope& operator=(const LogScope&) = delete;

 private:
  std::shared_ptr<Destination> outer_;
};

void log(LogLevel level, const LogFields& fields, std::string_view text);

// For a callback that runs on another thread: it writes to the sink of the thread that calls this function.
[[nodiscard]] std::function<void(const std::string&)> log_from_any_thread(LogLevel level);

template <class... Values>
void log_info(const LogFields& fields, fmt::format_string<Values...> text, Values&&... values) {
  log(LogLevel::info, fields, fmt::format(text, std::forward<Values>(values)...));
}
template <class... Values>
void log_warning(const LogFields& fields, fmt::format_string<Values...> text, Values&&... values) {
  log(LogLevel::warning, fields, fmt::format(text, std::forward<Values>(values)...));
}

template <class... Values>
void log_info(fmt::format_string<Values...> text, Values&&... values) {
  log(LogLevel::info, {}, fmt::format(text, std::forward<Values>(values)...));
}
template <class... Values>
void log_warning(fmt::format_string<Values...> text, Values&&... values) {
  log(LogLevel::warning, {}, fmt::format(text, std::forward<Values>(values)...));
}
template <class... Values>
void log_error(fmt::format_string<Values...> text, Values&&... values) {
  log(LogLevel::error, {}, fmt::format(text, std::forward<Values>(values)...));
}

}  // namespace orchestrator
