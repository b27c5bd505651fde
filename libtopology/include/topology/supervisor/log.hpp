// What a supervisor tells the people who run it.
#pragma once

#include <functional>
#include <string>

namespace topology::supervisor {

// Empty fields do not apply. The text of the line names the same things.
struct LogFields {
  std::string cluster{};   // alias
  std::string instance{};  // "host:port"
  std::string recovery_uid{};
};

enum class LogLevel { info, warning, error };

// May be empty. Must not block or throw.
using LogSink = std::function<void(LogLevel, const LogFields&, const std::string& text)>;

}  // namespace topology::supervisor
