// The log on standard error.
#include "server/logging.hpp"

#include <spdlog/async.h>
#include <spdlog/sinks/ansicolor_sink.h>
#include <spdlog/sinks/syslog_sink.h>
#include <spdlog/spdlog.h>

#include <boost/asio/ip/host_name.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "server/dropped_lines_sink.hpp"
#include "server/log_line.hpp"

namespace orchestrator {
namespace {

constexpr std::size_t queue_lines = 1024;

std::string node_name() {
  boost::system::error_code failed;
  auto name = boost::asio::ip::host_name(failed);
  return failed ? "localhost" : name;
}

}  // namespace

LogSink start_logging(const LogOptions& options) {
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
  spdlog::set_default_logger(logger);
  spdlog::set_formatter(make_log_formatter(options.format, node_name()));
  spdlog::set_level(options.is_quiet ? spdlog::level::err : spdlog::level::info);
  spdlog::flush_on(spdlog::level::warn);
  return make_log_sink(std::move(logger), options.format, node_name());
}

void finish_logging() {
  spdlog::shutdown();
}

std::string early_log_line(const std::string& error, LogFormat format) {
  if (format == LogFormat::text) {
    return "orchestrator: " + error + "\n";
  }
  return to_json({LogLevel::error, error}, node_name()) + "\n";
}

std::string early_log_lines(const Diagnostics& diagnostics, LogFormat format) {
  if (format == LogFormat::text) {
    return to_lines(diagnostics);
  }
  std::string lines;
  for (const auto& diagnostic : diagnostics) {
    const auto message = diagnostic.to_log_message();
    lines += to_json({level_of(diagnostic.severity), message}, node_name()) + "\n";
  }
  return lines;
}

}  // namespace orchestrator
