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

}  // namespace

std::string new_request_id() {
  std::random_device random;
  return "client-" + std::to_string(random()) + "-" + std::to_string(random());
}

Progress::Progress(const Options& options, const Warn& show)
    : tag_(new_request_id()), thread_([this, &options, &show] { poll(options, show); }) {}

Progress::~Progress() {
  finish_.set_value();
  thread_.join();
}

void Progress::poll(const Options& options, const Warn& show) const try {
  if (finished_.wait_for(first_poll) == std::future_status::ready) return;
  auto access = client_options(options);
  access.timeout = poll_timeout;
  auto client = Client::create(access).value();
  std::size_t shown = 0;
  do {
    // A search for the leader before each poll would not fit into the timeout of a distant client.
    if (access.only_node.empty()) {
      const auto leader = blocking(client->leader());
      if (!leader) continue;
      access.only_node = *leader;
      client = Client::create(access).value();
    }
    const auto running = blocking(client->running());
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
