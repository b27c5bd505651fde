// Makes and performs the requests of Control.
#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <type_traits>

#include "client/results.hpp"
#include "shared/http_encoding.hpp"
#include "shared/long_poll.hpp"

namespace orchestrator::client::calls {

using Prepared = ControlResult<ControlRequest>;

inline ControlError bad_argument(std::string message) {
  return {ControlErrc::invalid_argument, std::move(message)};
}

template <class T>
Control::Pending<T> perform(Control& control, Prepared request) {
  if (!request) co_return request.error();
  if (request->path.find("//") != std::string::npos) co_return bad_argument("a host, cluster or recovery has no name");
  const auto outcome = co_await Exchange::run(control, *request);
  const auto body = body_or_error(*request, outcome);
  if (!body) co_return body.error();
  ControlResult<T> result;
  if constexpr (!std::is_void_v<T>) {
    try {
      decode(*body, *result);
    } catch (const std::exception&) {
      result = without_answer(*request, "the answer to " + request->path + " has an unexpected form");
    }
  }
  co_return result;
}

// The time that is left of a long poll. The leader holds one request for a short time only.
class Countdown {
 public:
  explicit Countdown(std::chrono::milliseconds timeout) : timeout_(timeout), left_(std::max(timeout, {})) {}

  // The path ends with its last parameter. While the group has no leader, it asks again until the time is up.
  template <class T>
  Control::Pending<T> poll(Control& control, std::string path) {
    namespace asio = boost::asio;
    for (asio::steady_timer pause(co_await asio::this_coro::executor);;) {
      auto found = co_await perform<T>(control, ControlRequest{.path = path + "&wait=" + std::to_string(left_.count()),
                                                               .form = ControlRequest::Form::object,
                                                               .is_long_poll = true});
      const bool is_canceled =
          (co_await asio::this_coro::cancellation_state).cancelled() != asio::cancellation_type::none;
      if (found || !found.error().is_retryable() || is_canceled || !has_time(retry_pause)) co_return found;
      pause.expires_after(retry_pause);
      if (const auto [canceled] = co_await pause.async_wait(asio::as_tuple(asio::use_awaitable)); canceled) {
        co_return found;
      }
    }
  }

  // After an answer without news; false when the time is up. The leader's wait counts even if it took less time here,
  // as in a simulated cluster.
  [[nodiscard]] bool goes_on() { return has_time(longest_wait); }

 private:
  static constexpr std::chrono::milliseconds retry_pause{250};

  bool has_time(std::chrono::milliseconds used) {
    const auto elapsed = std::chrono::floor<std::chrono::milliseconds>(std::chrono::steady_clock::now() - start_);
    left_ = std::min(left_ - used, timeout_ - elapsed);
    return left_.count() > 0;
  }

  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::milliseconds timeout_;
  std::chrono::milliseconds left_;
};

inline ControlRequest reading(const std::string& what, std::string_view cluster = {}) {
  return {cluster.empty() ? what : "clusters/" + percent_encode(cluster) + "/" + what};
}

inline ControlRequest legacy_reading(std::string path, ControlRequest::Form form = ControlRequest::Form::list) {
  return {.path = std::move(path), .api = ControlRequest::Api::legacy, .form = form};
}

inline ControlRequest action(std::string path, const boost::json::object& body = {}) {
  return {.path = std::move(path), .body = boost::json::serialize(body), .changes = true};
}

inline ControlRequest cluster_action(std::string_view cluster, const char* name, const boost::json::object& body = {}) {
  return action("clusters/" + percent_encode(cluster) + "/" + name, body);
}

}  // namespace orchestrator::client::calls
