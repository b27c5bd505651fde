// The plaintext protocol: one line of path, value and Unix time for each metric.
#include "node/graphite_sender.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/write.hpp>
#include <boost/json/value.hpp>

#include "logging/log.hpp"
#include "net/as_result.hpp"
#include "net/connect.hpp"
#include "net/json.hpp"

namespace orchestrator {

namespace asio = boost::asio;

// Counters end in "count" and gauges in "value", as the Go program's dashboards expect.
std::string GraphiteSender::lines() const {
  constexpr std::string_view placeholder = "{hostname}";
  auto host = hostname_;
  if (settings_.convert_hostname_dots_to_underscores) {
    std::ranges::replace(host, '.', '_');
  }
  auto path = settings_.path;
  for (auto at = path.find(placeholder); at != std::string::npos; at = path.find(placeholder, at + host.size())) {
    path.replace(at, placeholder.size(), host);
  }
  const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  const auto figures = net::parse_json(figures_()).value();
  std::string text;
  for (const auto& figure : figures.as_object()) {
    const std::string_view name = figure.key();
    const bool is_gauge = name.contains(".is_") || name.ends_with("_length") || name.ends_with("recent_count") ||
                          name.ends_with("dead_instances") || name.ends_with("pending");
    text += fmt::format("{}.{}.{} {} {}\n", path, name, is_gauge ? "value" : "count",
                        figure.value().to_number<std::uint64_t>(), now);
  }
  return text;
}

asio::awaitable<std::string> GraphiteSender::send() {
  auto address = net::parse_host_port(settings_.address);
  if (!address) {
    co_return address.error().reason;
  }
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  auto connected = co_await net::connect(std::move(*address), deadline);
  if (!connected.socket) {
    co_return connected.error.message();
  }
  const auto text = lines();  // a few kilobytes, which the socket's buffer takes at once
  const auto [error, size] = co_await asio::async_write(*connected.socket, asio::buffer(text), net::as_result);
  co_return error ? error.message() : "";
}

asio::awaitable<void> GraphiteSender::send_if_configured() {
  const bool is_wanted = !settings_.address.empty() && !settings_.path.empty() && settings_.poll_interval.count() > 0;
  if (is_wanted) {
    const auto error = co_await send();
    if (std::exchange(last_error_, error) != error && !error.empty()) {
      log_warning("cannot send metrics to GraphiteAddr {}: {}; retrying", settings_.address, error);
    }
  }
  task_.set_pause(is_wanted ? settings_.poll_interval : idle_pause);
}

}  // namespace orchestrator
