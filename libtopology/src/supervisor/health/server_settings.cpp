// Reads the settings with a few workers that share one list of servers.
#include "supervisor/health/server_settings.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <cstdlib>
#include <exception>
#include <map>
#include <memory>
#include <utility>

#include "control/control_statements.hpp"
#include "control/expiries.hpp"
#include "control/login_rules.hpp"
#include "core/pause.hpp"
#include "engine/log_scan.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/mysql/session.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using mysql::ServerControl;
using std::chrono::steady_clock;

namespace {

// A reading has many round trips, and each waits for a round of the event loop, which grows with the fleet.
std::size_t servers_at_once(std::size_t servers) {
  return std::min(servers, 8 + servers / 100);
}

// The workers share this with their caller, which may be canceled before they end.
struct Round {
  Round(asio::any_io_executor on, const SupervisorPolicy& policy, std::vector<InstanceKey> to_ask)
      : executor(std::move(on)),
        options(policy.recovery),
        servers(std::move(to_ask)),
        ended(executor, steady_clock::time_point::max()) {}

  asio::any_io_executor executor;
  recovery::RecoveryOptions options;
  std::vector<InstanceKey> servers;
  std::size_t next = 0;
  std::size_t workers = 0;
  SettingsByServer found;
  asio::steady_timer ended;
};

// A log can be read only from its start. A short newest one may have begun after the last marker.
asio::awaitable<bool> lacks_markers(ServerControl& server, const recovery::PseudoGtid& settings) {
  constexpr std::size_t most_events = 100'000;
  const auto deadline = steady_clock::now() + settings.read_timeout;
  const auto gtid_mode = co_await server.read_variable("gtid_mode", deadline);
  const auto state = co_await server.read_state(deadline);
  const auto files = co_await server.read_binary_logs(deadline);
  if (!gtid_mode || *gtid_mode == "ON" || !state || !files ||
      !(state->channels.empty() || state->log_replica_updates)) {
    co_return false;
  }
  bool is_found = false;
  std::size_t events = 0;
  const std::function<bool(const mysql::LogEvent&)> visit = [&](const mysql::LogEvent& event) {
    is_found = settings.is_marker(event.info);
    return !is_found && ++events < most_events;
  };
  for (auto file = files->rbegin(); file != files->rend() && !is_found && events < most_events; ++file) {
    const mysql::LogRange range{{*file}, ""};
    if (!co_await scan_log(server, range, settings, visit)) {
      co_return false;
    }
  }
  co_return !is_found;
}

// The workers of a parallel applier wait for each other all the time, so the position must stand still too.
asio::awaitable<std::vector<BinlogCoordinates>> find_locked_appliers(ServerControl& server,
                                                                     std::chrono::milliseconds timeout) {
  constexpr std::chrono::milliseconds interval{1000};
  const auto question = mysql::blocked_applier_statement().text;
  const auto deadline = steady_clock::now() + timeout + interval;
  std::vector<BinlogCoordinates> positions;
  const auto waiting = co_await server.select(question, question, deadline);
  if (!waiting || waiting->empty()) {
    co_return positions;
  }
  const auto before = co_await server.read_state(deadline);
  co_await pause_for(interval);
  const auto still_waiting = co_await server.select(question, question, deadline);
  const auto after = co_await server.read_state(deadline);
  if (!before || !after || !still_waiting || still_waiting->empty()) {
    co_return positions;
  }
  for (const auto& channel : after->channels) {
    const auto* const earlier = before->channel(channel.name);
    if (earlier != nullptr && earlier->exec_coordinates == channel.exec_coordinates &&
        channel.exec_coordinates != channel.read_coordinates) {
      positions.push_back(channel.exec_coordinates);
    }
  }
  co_return positions;
}

asio::awaitable<Result<mysql::FailoverSettings>> read_one(std::shared_ptr<Round> round, InstanceKey server) {
  auto connect = round->options.connect_options(server);
  const auto deadline = steady_clock::now() + round->options.connect_timeout;
  const auto connected = co_await ServerControl::connect(round->executor, std::move(connect), deadline);
  if (!connected) {
    co_return connected.error();
  }
  const auto end = steady_clock::now() + round->options.connect_timeout;
  auto settings = co_await (*connected)->read_failover_settings(end);
  if (settings && round->options.pseudo_gtid.is_marker && !(*connected)->version().is_mariadb()) {
    settings->lacks_markers = co_await lacks_markers(**connected, round->options.pseudo_gtid);
  }
  if (settings) {
    settings->locked_at = co_await find_locked_appliers(**connected, round->options.statement_timeout);
    const auto limit = steady_clock::now() + round->options.statement_timeout;
    settings->expiries = co_await mysql::read_expiries(**connected, limit);
    if (auto logins = co_await mysql::read_login_rules(**connected, limit)) {
      settings->logins = std::move(*logins);
    }
  }
  co_return settings;
}

asio::awaitable<void> work(std::shared_ptr<Round> round) {
  while (round->next < round->servers.size()) {
    const auto server = round->servers[round->next++];
    auto settings = co_await read_one(round, server);
    round->found.insert_or_assign(server, std::move(settings));
  }
}

}  // namespace

asio::awaitable<SettingsByServer> read_settings(net::Tasks tasks, const SupervisorPolicy& policy,
                                                std::vector<InstanceKey> servers) {
  const auto round = std::make_shared<Round>(tasks.executor(), policy, std::move(servers));
  round->workers = servers_at_once(round->servers.size());
  const auto left = [round] {
    if (--round->workers == 0) {
      round->ended.cancel();
    }
  };
  for (auto number = round->workers; number > 0; --number) {
    tasks.spawn("check of server settings", work(round), net::on_release(left));
  }
  while (round->workers > 0) {
    co_await wait_on(round->ended);
  }
  co_return std::move(round->found);
}

}  // namespace topology::supervisor
