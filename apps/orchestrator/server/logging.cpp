// The log on standard error.
#include "server/logging.hpp"

#include <spdlog/async.h>
#include <spdlog/sinks/ansicolor_sink.h>
#include <spdlog/sinks/syslog_sink.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "logging/dropped_lines_sink.hpp"
#include "logging/log_line.hpp"
#include "settings/group_settings.hpp"

namespace orchestrator {
namespace {

constexpr std::size_t queue_lines = 1024;

spdlog::level::level_enum level_of(Verbosity verbosity) {
  switch (verbosity) {
    case Verbosity::quiet:
      return spdlog::level::err;
    case Verbosity::normal:
    case Verbosity::verbose:
      return spdlog::level::info;
    case Verbosity::debug:
      return spdlog::level::debug;
  }
  return spdlog::level::info;
}

}  // namespace

void start_logging(const LogOptions& options) {
  spdlog::init_thread_pool(queue_lines, 1);
  std::vector<spdlog::sink_ptr> sinks{std::make_shared<spdlog::sinks::ansicolor_stderr_sink_mt>()};
  if (options.syslog == Syslog::on) {
    const bool with_level = true;
    sinks.push_back(std::make_shared<spdlog::sinks::syslog_sink_mt>("orchestrator", LOG_PID, LOG_DAEMON, with_level));
  }
  const auto pool = spdlog::thread_pool();
  auto logger = std::make_shared<spdlog::async_logger>("orchestrator",
                                                       std::make_shared<DroppedLinesSink>(std::move(sinks), *pool),
                                                       pool, spdlog::async_overflow_policy::overrun_oldest);
  spdlog::set_default_logger(std::move(logger));
  spdlog::set_formatter(make_log_formatter(options.format, options.node));
  spdlog::set_level(level_of(options.verbosity));
  spdlog::flush_on(spdlog::level::warn);
}

void log(const Diagnostics& diagnostics) {
  for (const auto& diagnostic : diagnostics) {
    const auto level = diagnostic.severity == Severity::error     ? spdlog::level::err
                       : diagnostic.severity == Severity::warning ? spdlog::level::warn
                                                                  : spdlog::level::info;
    spdlog::log(level, "{}", diagnostic.to_log_message());
  }
}

void finish_logging() {
  spdlog::shutdown();
}

std::string early_log_line(const std::string& error, LogFormat format) {
  if (format == LogFormat::text) {
    return "orchestrator: " + error + "\n";
  }
  return json_log_line(std::chrono::system_clock::now(), "error", error, machine_name()) + "\n";
}

std::string early_log_lines(const Diagnostics& diagnostics, LogFormat format) {
  if (format == LogFormat::text) {
    return to_lines(diagnostics);
  }
  std::string lines;
  for (const auto& diagnostic : diagnostics) {
    const auto* const level = diagnostic.severity == Severity::error     ? "error"
                              : diagnostic.severity == Severity::warning ? "warning"
                                                                         : "info";
    lines += json_log_line(std::chrono::system_clock::now(), level, diagnostic.to_log_message(), machine_name()) + "\n";
  }
  return lines;
}

}  // namespace orchestrator
