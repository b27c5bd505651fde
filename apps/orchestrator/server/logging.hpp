// Sets the program's log up.
#pragma once

#include <string>

#include "orchestrator/diagnostic.hpp"
#include "orchestrator/log.hpp"

namespace orchestrator {

enum class Syslog { off, on };

struct LogOptions {
  bool is_quiet = false;  // only errors
  LogFormat format = LogFormat::text;
  Syslog syslog = Syslog::off;
};

// Lines go to standard error as "date time level text", or as JSON (server/log_line.hpp), through a bounded queue and
// a thread of its own: a log nobody reads loses its oldest lines and never stops the server. With syslog on they go
// there as well. Call once, before any thread is started.
// The result is the sink for the node; the program's own lines go through spdlog's default logger.
[[nodiscard]] LogSink start_logging(const LogOptions& options);
// Writes what is queued; call at the end.
void finish_logging();

// What there is to say before the log is set up, in the form that it will have: a line for each.
[[nodiscard]] std::string early_log_lines(const Diagnostics& diagnostics, LogFormat format);
[[nodiscard]] std::string early_log_line(const std::string& error, LogFormat format);

}  // namespace orchestrator
