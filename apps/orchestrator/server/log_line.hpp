// Makes the lines of the log, as text or as JSON.
#pragma once

#include <spdlog/formatter.h>
#include <spdlog/logger.h>

#include <memory>
#include <string>

#include "orchestrator/log.hpp"

namespace orchestrator {

// text: "date time level text", on one line whatever the text holds.
// json: see to_json().
[[nodiscard]] std::unique_ptr<spdlog::formatter> make_log_formatter(LogFormat format, std::string node);

// Passes a node's entries to a logger that has the formatter of the same arguments.
[[nodiscard]] LogSink make_log_sink(std::shared_ptr<spdlog::logger> logger, LogFormat format, std::string node);

}  // namespace orchestrator
