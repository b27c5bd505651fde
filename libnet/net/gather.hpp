// Runs calls concurrently and collects their results.
#pragma once

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <exception>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "net/tasks.hpp"
#include "net/wake_up.hpp"

namespace orchestrator::net {

template <class Answer>
struct GatherLimits {
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
  // After such a result, the other calls are waited for only for grace_period.
  bool (*is_enough)(const Answer&) = nullptr;
  std::chrono::milliseconds grace_period{0};
};

namespace detail {

template <class Answer>
struct Gathering {
  GatherLimits<Answer> limits;
  std::vector<std::optional<Answer>> answers;
  WakeUp changed;
  std::size_t ended = 0;
};

template <class Answer>
boost::asio::awaitable<void> collect(std::shared_ptr<Gathering<Answer>> all, std::size_t at,
                                     boost::asio::awaitable<Answer> call) {
  std::exception_ptr thrown;
  try {
    auto answer = co_await std::move(call);
    if (auto& limits = all->limits; limits.is_enough != nullptr && limits.is_enough(answer)) {
      limits.deadline = std::min(limits.deadline, WakeUp::Clock::now() + limits.grace_period);
    }
    all->answers[at] = std::move(answer);
  } catch (...) {
    thrown = std::current_exception();
  }
  ++all->ended;
  all->changed.wake();
  if (thrown) std::rethrow_exception(thrown);
}

}  // namespace detail

// The results in the order of the calls. A late call continues as one of `tasks`, and one that throws is reported to
// their owner; neither has a result here. Call it on the executor of `tasks`.
template <class Answer>
boost::asio::awaitable<std::vector<std::optional<Answer>>> gather(Tasks tasks, const char* name,
                                                                  std::vector<boost::asio::awaitable<Answer>> calls,
                                                                  GatherLimits<Answer> limits) {
  const auto all = std::make_shared<detail::Gathering<Answer>>(
      detail::Gathering<Answer>{limits, std::vector<std::optional<Answer>>(calls.size()), WakeUp(tasks.executor())});
  for (std::size_t at = 0; at < calls.size(); ++at) {
    tasks.spawn(name, detail::collect(all, at, std::move(calls[at])));
  }
  while (all->ended < calls.size() && WakeUp::Clock::now() < all->limits.deadline) {
    co_await all->changed.wait_until(all->limits.deadline);
  }
  co_return all->answers;
}

}  // namespace orchestrator::net
