// Polls the replica status.
#include "rejoin/replication_check.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <utility>

namespace topology::recovery {

boost::asio::awaitable<Result<void>> wait_until_replicating(mysql::ServerControl& replica,
                                                            const mysql::SourceChange& change,
                                                            const RejoinOptions& options) {
  using std::chrono::steady_clock;
  constexpr auto token = boost::asio::as_tuple(boost::asio::use_awaitable);
  constexpr std::chrono::milliseconds poll_interval{100};
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto end = steady_clock::now() + options.start_timeout;
  boost::asio::steady_timer pause(executor);
  for (bool was_running = false;;) {
    const auto deadline = steady_clock::now() + options.statement_timeout;
    const auto state = co_await replica.read_state(deadline);
    if (!state) {
      co_return state.error();
    }
    const auto found = std::ranges::find(state->channels, change.channel, &ReplicationChannel::name);
    const auto channel = found == state->channels.end() ? ReplicationChannel() : *found;
    const bool runs = channel.is_replicating();
    if (std::exchange(was_running, runs) && runs) {
      co_return Result<void>();
    }
    const auto& reason = channel.last_io_errno != 0 ? channel.last_io_error : channel.last_sql_error;
    if (!runs && (!reason.empty() || steady_clock::now() >= end)) {
      co_return make_error(Errc::query_failed,
                           replica.key().to_string() + " was pointed at " + change.source.to_string() +
                               " and does not replicate: " + (reason.empty() ? "no connection yet" : reason));
    }
    pause.expires_after(poll_interval);
    [[maybe_unused]] const auto [code] = co_await pause.async_wait(token);
  }
}

}  // namespace topology::recovery
