// Each check is a new connection, because routing changes only those.
#include "routing/client_paths.hpp"

#include <boost/asio/this_coro.hpp>

#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "topology/mysql/session.hpp"
#include "topology/text.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

// Returns "" if the master answers. A proxy that splits reads from writes sends a transaction, or a locking read, to
// the writer (seen on ProxySQL 2.7, where transaction_persistent is the default).
asio::awaitable<topology::Result<std::string>> compare_writer(topology::mysql::ConnectOptions login,
                                                              topology::ServerIdentity master) {
  const auto deadline = std::chrono::steady_clock::now() + 3s;
  const auto executor = co_await asio::this_coro::executor;
  const auto connected = co_await topology::mysql::Session::connect(executor, std::move(login), deadline);
  if (!connected) co_return connected.error();
  auto& session = **connected;
  auto rows = co_await session.execute("START TRANSACTION", deadline);
  if (rows) {
    rows = co_await session.execute("SELECT @@server_id AS id, @@hostname AS host, @@datadir AS directory FOR UPDATE",
                                    deadline);
  }
  [[maybe_unused]] const auto ended = co_await session.execute("ROLLBACK", deadline);
  co_await session.close(deadline);
  if (!rows) co_return rows.error();
  if (rows->empty()) co_return std::string("no database server");
  const auto row = rows->row(0);
  const bool is_master = row.number<std::uint32_t>("id") == master.server_id && row.text("host") == master.hostname &&
                         (master.data_directory.empty() || row.text("directory") == master.data_directory);
  co_return is_master ? "" : topology::log_text(fmt::format("server_id {} on {}", row.text("id"), row.text("host")));
}

}  // namespace

ClientPaths::ClientPaths(const asio::any_io_executor& executor, OnWrong on_wrong)
    : tasks_(logged_tasks(executor)), on_wrong_(std::move(on_wrong)) {}

void ClientPaths::check(const topology::Topology& topology, const std::vector<topology::InstanceKey>& masters) {
  auto earlier = std::exchange(paths_, {});
  for (const auto& master : masters) {
    const auto& node = topology.node(topology.find(master).value_or(0));
    const auto& cluster = topology.cluster_of(node);
    for (auto& login : logins_(cluster)) {
      auto& path = paths_[{cluster.id, login.server}] = earlier[{cluster.id, login.server}];
      if (!path || path->master != master || path->alias != cluster.alias) {
        path = std::make_shared<Path>(Path{cluster.alias, master});
        path->shown = {.cluster = cluster.id, .store = "client address " + login.server.to_string()};
      }
      if (path->due <= Clock::now()) {
        path->due = Clock::time_point::max();
        tasks_.spawn("the check of a client address", check_path(path, std::move(login), identity_of(*node.instance())),
                     shared_from_this());
      }
    }
  }
}

asio::awaitable<void> ClientPaths::check_path(std::shared_ptr<Path> path, topology::mysql::ConnectOptions login,
                                              topology::ServerIdentity master) {
  const auto begun = Clock::now();
  const auto other = co_await compare_writer(std::move(login), std::move(master));
  path->due = Clock::now() + 2s;
  const bool was_failing = std::exchange(path->is_failing, !other || !other->empty());
  path->failing_since = was_failing ? path->failing_since : begun;
  auto& shown = path->shown;
  shown.is_known = other || other.error().code != topology::Errc::access_denied;
  if (!on_wrong_) co_return;
  if (!path->is_failing) {
    if (!std::exchange(shown.error, {}).empty()) {
      log_info({.cluster = path->alias}, "cluster {}: {} leads to the master again", path->alias, shown.store);
    }
    co_return;
  }
  if (shown.is_known) on_wrong_(path->alias);
  if (Clock::now() < path->failing_since + 10s) co_return;
  const auto error = other ? fmt::format("it leads to {} instead of the master {}", *other, path->master.to_string())
                           : "no writer answers: " + other.error().message();
  shown.remedy = shown.is_known ? "check the proxy, name or address, and what kv-status shows"
                                : "create the account of ClientCheckUser on the servers, and in the proxy";
  if (std::exchange(shown.error, error).empty()) {
    log_warning({.cluster = path->alias}, "cluster {}: {}: {}", path->alias, shown.store, error);
  }
}

void ClientPaths::add_endpoints(std::vector<api::PublishedEndpoint>& endpoints) const {
  for (const auto& [name, path] : paths_) endpoints.push_back(path->shown);
}

}  // namespace orchestrator
