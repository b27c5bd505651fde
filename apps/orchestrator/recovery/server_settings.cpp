// A few workers share one list of servers.
#include "recovery/server_settings.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <cstdlib>
#include <exception>
#include <map>
#include <memory>
#include <utility>

#include "settings/recovery_policies.hpp"
#include "state/mysql/mysql_settings.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/mysql/session.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using topology::InstanceKey;
using topology::mysql::ServerControl;

namespace {

constexpr std::size_t servers_at_once = 8;

// Shared by the workers and whoever waits for them, who may be cancelled before they end.
struct Round {
  Round(asio::any_io_executor on, const Configuration& configuration, std::vector<InstanceKey> to_ask)
      : executor(std::move(on)),
        options(recovery_options(configuration)),
        servers(std::move(to_ask)),
        ended(executor, steady_clock::time_point::max()) {}

  asio::any_io_executor executor;
  topology::recovery::RecoveryOptions options;
  std::vector<InstanceKey> servers;
  std::size_t next = 0;
  std::size_t workers = 0;
  SettingsByServer found;
  asio::steady_timer ended;
};

asio::awaitable<topology::Result<topology::mysql::FailoverSettings>> read_one(std::shared_ptr<Round> round,
                                                                              InstanceKey server) {
  auto connect = round->options.connect_options(server);
  const auto deadline = steady_clock::now() + round->options.connect_timeout;
  const auto connected = co_await ServerControl::connect(round->executor, std::move(connect), deadline);
  if (!connected) {
    co_return connected.error();
  }
  auto settings = co_await (*connected)->read_failover_settings(deadline);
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

asio::awaitable<SettingsByServer> read_settings(asio::any_io_executor executor, const Configuration& configuration,
                                                std::vector<InstanceKey> servers) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto round = std::make_shared<Round>(executor, configuration, std::move(servers));
  round->workers = std::min(servers_at_once, round->servers.size());
  const auto left = [round](const std::exception_ptr& /*thrown*/) {
    if (--round->workers == 0) {
      round->ended.cancel();
    }
  };
  for (auto number = round->workers; number > 0; --number) {
    asio::co_spawn(executor, work(round), left);
  }
  while (round->workers > 0) {
    [[maybe_unused]] const auto [code] = co_await round->ended.async_wait(token);
  }
  co_return std::move(round->found);
}

asio::awaitable<std::optional<topology::ServerIdentity>> read_state_server(BackendSettings backend) {
  if (backend.kind != BackendKind::mysql) {
    co_return std::nullopt;
  }
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = steady_clock::now() + std::chrono::seconds(2);
  auto options = state::mysql_options(backend).connect;
  const auto session = co_await topology::mysql::Session::connect(executor, std::move(options), deadline);
  if (!session) {
    co_return std::nullopt;
  }
  std::string statement =
      "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('server_uuid', 'server_id', 'hostname', 'report_host', 'datadir')";
  const auto rows = co_await (*session)->execute(std::move(statement), deadline);
  co_await (*session)->close(deadline);
  if (!rows) {
    co_return std::nullopt;
  }
  std::map<std::string, std::string> values;
  for (std::size_t index = 0; index < rows->size(); ++index) {
    values.emplace(rows->row(index).text("Variable_name"), rows->row(index).text("Value"));
  }
  const auto server_id = static_cast<std::uint32_t>(std::strtoul(values["server_id"].c_str(), nullptr, 10));
  co_return topology::ServerIdentity{values["server_uuid"], server_id, values["hostname"], values["report_host"],
                                     values["datadir"]};
}

}  // namespace orchestrator
