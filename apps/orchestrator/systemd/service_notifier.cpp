// Composes the messages of sd_notify(3).
#include "systemd/service_notifier.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace orchestrator {
namespace {

using std::chrono::microseconds;

constexpr microseconds longest_pause = std::chrono::seconds(1);
// How long starting or stopping may go on without another word.
constexpr microseconds extension = std::chrono::seconds(30);

microseconds pause_for(microseconds watchdog) {
  return watchdog.count() > 0 ? std::min(watchdog / 3, longest_pause) : longest_pause;
}

// A line end would begin another variable.
std::string one_line(std::string text) {
  std::replace_if(text.begin(), text.end(), [](char letter) { return static_cast<unsigned char>(letter) < ' '; }, ' ');
  return text;
}

}  // namespace

ServiceNotifier::ServiceNotifier(const boost::asio::any_io_executor& executor, const NotifySettings& settings,
                                 std::function<std::string()> status)
    : socket_(settings.address), pause_(pause_for(settings.watchdog)), status_(std::move(status)), timer_(executor) {}

void ServiceNotifier::start() {
  runs_ = socket_.has_address();
  if (runs_) {
    report();
    wait();
  }
}

void ServiceNotifier::stop() {
  runs_ = false;
  timer_.cancel();
}

void ServiceNotifier::enter(Phase phase) {
  if (phase_ != Phase::stopping) {
    phase_ = phase;
  }
  if (runs_) {
    report();
  }
}

void ServiceNotifier::on_failed(const std::string& reason) {
  failure_ = "cannot start: " + reason;
  enter(phase_);
}

void ServiceNotifier::wait() {
  timer_.expires_after(pause_);
  timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled && runs_) {
      report();
      wait();
    }
  });
}

std::string ServiceNotifier::phase_lines() const {
  switch (phase_) {
    case Phase::starting:
      return {};
    case Phase::serving:
      return "READY=1\n";
    case Phase::reloading: {
      // The time is asked for since systemd 253. On Linux the steady clock is CLOCK_MONOTONIC.
      const auto now = std::chrono::steady_clock::now().time_since_epoch();
      return fmt::format("RELOADING=1\nMONOTONIC_USEC={}\n", std::chrono::duration_cast<microseconds>(now).count());
    }
    case Phase::stopping:
      return "STOPPING=1\n";
  }
  return {};
}

std::string ServiceNotifier::status_now() const {
  if (!failure_.empty()) {
    return one_line(failure_);
  }
  const auto status = status_();
  return phase_ == Phase::serving && !status.empty() ? one_line(status) : told_status_;
}

void ServiceNotifier::report() {
  auto message = phase_ == told_phase_ ? std::string() : phase_lines();
  message += "WATCHDOG=1\n";
  if (phase_ == Phase::starting || phase_ == Phase::stopping) {
    message += fmt::format("EXTEND_TIMEOUT_USEC={}\n", extension.count());
  }
  const auto status = status_now();
  if (status != told_status_) {
    message += "STATUS=" + status + "\n";
  }
  const auto error = socket_.send(message);
  if (!error) {
    told_phase_ = phase_;
    told_status_ = status;
  } else if (is_heard_) {
    spdlog::warn("the service manager cannot be told how this server is doing: {}; trying again", error.message());
  }
  is_heard_ = !error;
}

}  // namespace orchestrator
