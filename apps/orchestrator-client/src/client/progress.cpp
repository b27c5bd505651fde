// Polls the running operations for one tag.
#include "client/progress.hpp"

#include <chrono>
#include <random>

#include "client/api_session.hpp"
#include "client/report.hpp"

namespace orchestrator::client {
namespace {

constexpr std::chrono::milliseconds first_poll{1000};
constexpr std::chrono::milliseconds poll_interval{300};
constexpr std::chrono::milliseconds poll_timeout{1000};

std::string random_tag() {
  std::random_device random;
  return "client-" + std::to_string(random()) + "-" + std::to_string(random());
}

}  // namespace

Progress::Progress(const Options& options, const Endpoint& endpoint, const Warn& show)
    : tag_(random_tag()), thread_([this, &options, endpoint, &show] { poll(options, endpoint, show); }) {}

Progress::~Progress() {
  finish_.set_value();
  thread_.join();
}

void Progress::poll(const Options& options, const Endpoint& endpoint, const Warn& show) const try {
  if (finished_.wait_for(first_poll) == std::future_status::ready) return;
  ApiSession api(options, poll_timeout, WithoutLeader::fail);
  std::size_t shown = 0;
  do {
    api.redirect(endpoint, poll_timeout);
    const auto running = blocking(api.running());
    if (!running) continue;
    for (const auto& [request, steps] : *running) {
      for (; request.tag == tag_ && shown < steps.size(); ++shown) {
        show(step_line(steps[shown]) + (steps[shown].failed ? " (failed)" : ""));
      }
    }
  } while (finished_.wait_for(poll_interval) != std::future_status::ready);
} catch (...) {
  // The operation's own answer matters; it must not be lost to an error here.
}

}  // namespace orchestrator::client
