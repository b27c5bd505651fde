// Reports in the log how many lines a full queue has dropped.
#pragma once

#include <fmt/format.h>
#include <spdlog/details/thread_pool.h>
#include <spdlog/sinks/dist_sink.h>

#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

namespace orchestrator {

// Passes each line on to the given sinks. The report follows when the queue is empty again, and once a second while it
// is not. Only the thread of the pool may write to this sink.
class DroppedLinesSink final : public spdlog::sinks::dist_sink_mt {
 public:
  DroppedLinesSink(std::vector<spdlog::sink_ptr> sinks, spdlog::details::thread_pool& pool)
      : dist_sink(std::move(sinks)), pool_(pool) {}

 private:
  void sink_it_(const spdlog::details::log_msg& line) override {
    dist_sink::sink_it_(line);
    const auto dropped = pool_.overrun_counter();
    const auto now = std::chrono::steady_clock::now();
    const bool is_drained = pool_.queue_size() <= 1;  // one entry may be the request to stop
    if (dropped == reported_ || (now < next_report_ && !is_drained)) return;
    const auto text = fmt::format("{} log lines were dropped, because they arrived faster than they could be written",
                                  dropped - reported_);
    dist_sink::sink_it_({line.logger_name, spdlog::level::warn, text});
    reported_ = dropped;
    next_report_ = now + std::chrono::seconds(1);
  }

  spdlog::details::thread_pool& pool_;
  std::size_t reported_ = 0;
  std::chrono::steady_clock::time_point next_report_{};
};

}  // namespace orchestrator
