// Looks at the application's running requests again and again.
#include "node/request_drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "logging/log.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::milliseconds moment{100};
constexpr std::chrono::milliseconds pause_between_looks{20};
constexpr std::chrono::milliseconds unremarkable{500};
constexpr std::chrono::seconds between_reminders{10};

}  // namespace

RequestDrain::RequestDrain(asio::any_io_executor executor, const http::Application& application,
                           std::chrono::milliseconds patience)
    : application_(application), timer_(executor), end_(Clock::now() + patience) {}

std::chrono::milliseconds RequestDrain::left() const {
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end_ - Clock::now());
  return std::max(left, std::chrono::milliseconds::zero());
}

void RequestDrain::hurry() {
  end_ = Clock::now();
  timer_.cancel();
}

// "" when there is nothing.
std::string RequestDrain::waited_for(Which which, Clock::time_point begun) const {
  std::string text;
  const auto now = Clock::now();
  for (const auto& request : application_.running()) {
    if (which == Which::present && request.what.ends_with("/api/v3/changes")) continue;  // a watcher always has one
    const auto lasted = now - request.since;
    if (which == Which::all || request.since <= begun || lasted >= moment) {
      text += fmt::format("{}{} of {}, for {} s", text.empty() ? "" : "; ", request.what, request.client,
                          std::chrono::duration_cast<std::chrono::seconds>(lasted).count());
    }
  }
  return text;
}

asio::awaitable<void> RequestDrain::wait(Which which) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto begun = Clock::now();
  auto next_word = begun + unremarkable;
  for (auto text = waited_for(which, begun); !text.empty(); text = waited_for(which, begun)) {
    const auto now = Clock::now();
    if (now >= end_) {
      log_warning("orchestrator waits no longer for what it is carrying out, which may be done or not: {}", text);
      co_return;
    }
    if (now >= next_word) {
      next_word = now + between_reminders;
      log_info("orchestrator still carries out, and waits for at most {} s more (a second signal ends that): {}",
               left().count() / 1000, text);
    }
    timer_.expires_after(pause_between_looks);
    [[maybe_unused]] const auto [code] = co_await timer_.async_wait(token);
  }
}

asio::awaitable<void> RequestDrain::end(http::Server& server) {
  server.refuse();
  co_await wait(Which::all);
  const http::StopTimes times{.grace = grace_for_clients, .patience = left()};
  co_await server.stop(times);
}

}  // namespace orchestrator
