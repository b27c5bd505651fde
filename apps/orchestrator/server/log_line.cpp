// The two formatters of spdlog.
#include "server/log_line.hpp"

#include <spdlog/details/log_msg.h>
#include <spdlog/pattern_formatter.h>

#include <algorithm>
#include <array>
#include <utility>

#include "topology/text.hpp"

namespace orchestrator {

namespace {

// spdlog carries only a text, so an entry with fields is passed as finished JSON. The name of the source file marks
// such a message; it is compared by its address, so that no text can pass for it.
const char* const finished_json = "finished JSON";

// In the order of LogLevel.
constexpr std::array spdlog_levels{spdlog::level::info, spdlog::level::warn, spdlog::level::err,
                                   spdlog::level::critical};

std::string_view text_of(const spdlog::details::log_msg& message) {
  return {message.payload.data(), message.payload.size()};
}

void append(spdlog::memory_buf_t& to, std::string_view text) {
  to.append(text.data(), text.data() + text.size());
}

// What servers and users have written may hold line breaks, and orders to the terminal.
class TextFlag final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& message, const std::tm&, spdlog::memory_buf_t& to) override {
    append(to, topology::log_text(text_of(message)));
  }
  [[nodiscard]] std::unique_ptr<custom_flag_formatter> clone() const override { return std::make_unique<TextFlag>(); }
};

class JsonFormatter final : public spdlog::formatter {
 public:
  explicit JsonFormatter(std::string node) : node_(std::move(node)) {}

  void format(const spdlog::details::log_msg& message, spdlog::memory_buf_t& to) override {
    const auto level =
        static_cast<LogLevel>(std::ranges::lower_bound(spdlog_levels, message.level) - spdlog_levels.begin());
    if (message.source.filename == finished_json) {
      append(to, text_of(message));
    } else {
      append(to, to_json({level, text_of(message)}, node_, message.time));
    }
    append(to, "\n");
  }
  [[nodiscard]] std::unique_ptr<spdlog::formatter> clone() const override {
    return std::make_unique<JsonFormatter>(node_);
  }

 private:
  std::string node_;
};

}  // namespace

LogSink make_log_sink(std::shared_ptr<spdlog::logger> logger, LogFormat format, std::string node) {
  return [logger = std::move(logger), format, node = std::move(node)](const LogEntry& entry) {
    const auto level = spdlog_levels.at(static_cast<std::size_t>(entry.level));
    if (format == LogFormat::text) return logger->log(level, spdlog::string_view_t(entry.text));
    logger->log({finished_json, 1, ""}, level, spdlog::string_view_t(to_json(entry, node)));
  };
}

std::unique_ptr<spdlog::formatter> make_log_formatter(LogFormat format, std::string node) {
  switch (format) {
    case LogFormat::json:
      return std::make_unique<JsonFormatter>(std::move(node));
    case LogFormat::text:
      break;
  }
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<TextFlag>('*').set_pattern("%Y-%m-%d %H:%M:%S %^%l%$ %*");
  return formatter;
}

}  // namespace orchestrator
