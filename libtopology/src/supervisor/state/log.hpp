// Formats lines for a LogSink.
#pragma once

#include <chrono>

#include "core/message_text.hpp"
#include "topology/supervisor/log.hpp"

namespace topology::supervisor {

class Log {
 public:
  Log() = default;
  explicit Log(LogSink sink) : sink_(std::move(sink)) {}

  void write(LogLevel level, const LogFields& fields, const std::string& text) const {
    if (sink_) {
      sink_(level, fields, text);
    }
  }
  template <class... Values>
  void info(const LogFields& fields, std::format_string<const Values&...> pattern, const Values&... values) const {
    write(LogLevel::info, fields, format(pattern, values...));
  }
  template <class... Values>
  void warning(const LogFields& fields, std::format_string<const Values&...> pattern, const Values&... values) const {
    write(LogLevel::warning, fields, format(pattern, values...));
  }
  template <class... Values>
  void error(const LogFields& fields, std::format_string<const Values&...> pattern, const Values&... values) const {
    write(LogLevel::error, fields, format(pattern, values...));
  }

  // For net::TaskOwner::on_failure. Empty without a sink, so that no exception is lost.
  [[nodiscard]] std::function<void(const std::string&)> failure_handler(const char* component) const {
    if (!sink_) {
      return nullptr;
    }
    return [log = *this, component](const std::string& message) { log.error({}, "{}: {}", component, message); };
  }

 private:
  LogSink sink_;
};

// "12.3 ms"
[[nodiscard]] inline std::string milliseconds_text(std::chrono::microseconds time) {
  const auto tenths = (time.count() + 50) / 100;
  return format("{}.{} ms", tenths / 10, tenths % 10);
}

}  // namespace topology::supervisor
