// Keeps each thread's sink.
#include "logging/log.hpp"

#include <fmt/chrono.h>

#include <array>
#include <cstdio>
#include <mutex>

#include "shared/json_writer.hpp"
#include "topology/text.hpp"

namespace orchestrator {

struct LogScope::Destination {
  std::mutex mutex;
  LogSink sink;
};

namespace {

thread_local std::shared_ptr<LogScope::Destination> thread_destination;

void write_entry(const std::shared_ptr<LogScope::Destination>& destination, const LogEntry& entry) {
  if (!destination) {
    std::fputs(fmt::format("orchestrator: {}: {}\n", name_of(entry.level), topology::log_text(entry.text)).c_str(),
               stderr);
    return;
  }
  const std::scoped_lock lock(destination->mutex);
  try {
    if (destination->sink) destination->sink(entry);
  } catch (...) {  // NOLINT(bugprone-empty-catch): a broken log must not interrupt a recovery
  }
}

std::string json_member(std::string_view key, std::string_view value) {
  return value.empty() ? std::string() : fmt::format(R"(,"{}":{})", key, api::json_text(value));
}

}  // namespace

LogScope::LogScope(LogSink sink) : outer_(std::exchange(thread_destination, nullptr)) {
  if (sink) {
    thread_destination = std::make_shared<Destination>();
    thread_destination->sink = std::move(sink);
  }
}

LogScope::~LogScope() {
  if (const auto own = std::exchange(thread_destination, outer_)) {
    const std::scoped_lock lock(own->mutex);
    own->sink = nullptr;
  }
}

void log(LogLevel level, const LogFields& fields, std::string_view text) {
  write_entry(thread_destination, {level, text, fields.cluster, fields.instance, fields.recovery_uid});
}

std::function<void(const std::string&)> log_from_any_thread(LogLevel level) {
  return
      [destination = thread_destination, level](const std::string& text) { write_entry(destination, {level, text}); };
}

std::string_view name_of(LogLevel level) {
  constexpr auto names = std::to_array<std::string_view>({"info", "warning", "error", "critical"});
  return names.at(static_cast<std::size_t>(level));
}

std::string to_json(const LogEntry& entry, std::string_view node, std::chrono::system_clock::time_point time) {
  const auto milliseconds = std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
  return fmt::format(R"({{"ts":"{:%Y-%m-%dT%H:%M:%S}.{:03}Z","level":"{}","msg":{},"node":{}{}{}{}}})",
                     fmt::gmtime(std::chrono::system_clock::to_time_t(time)), milliseconds % 1000, name_of(entry.level),
                     api::json_text(entry.text), api::json_text(node), json_member("cluster", entry.cluster),
                     json_member("instance", entry.instance), json_member("recovery_uid", entry.recovery_uid));
}

}  // namespace orchestrator
