// The picture of the state may be some seconds old; that is enough to know whom to look at.
#include "server/standby_watch.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <utility>

#include "leader/recorded_fleet.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/recovery_policies.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds look_interval{1};

}  // namespace

void StandbyWatch::start() {
  asio::co_spawn(executor_, run(), asio::detached);
}

void StandbyWatch::stop() {
  stopped_ = true;
  timer_.cancel();
}

asio::awaitable<void> StandbyWatch::run() {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  while (!stopped_) {
    if (state_.leads()) {
      seen_ = 0;
    } else if (state_.applied() != seen_) {
      co_await watch_recorded_masters();
    }
    timer_.expires_after(look_interval);
    [[maybe_unused]] const auto [code] = co_await timer_.async_wait(token);
  }
}

asio::awaitable<void> StandbyWatch::watch_recorded_masters() {
  const auto applied = state_.applied();
  auto memory = co_await load_recorded_fleet(state_);
  if (!memory || stopped_ || state_.leads()) {
    co_return;
  }
  const auto picture = recorded_topology(std::move(*memory), discovery_policy(configuration_).alias_of_name);
  seen_ = applied;
  monitor_.watch(*picture, supervisor_policy(configuration_));
}

}  // namespace orchestrator
