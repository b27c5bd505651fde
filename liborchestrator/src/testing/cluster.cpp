// Only the node's thread touches the simulated servers.
#include "orchestrator/testing/cluster.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <mutex>
#include <stdexcept>

#include "client/exchange.hpp"
#include "orchestrator/client.hpp"
#include "orchestrator/local_node.hpp"
#include "orchestrator/node.hpp"
#include "shared/json_writer.hpp"
#include "virtual_time.hpp"
#include "world/text.hpp"

namespace orchestrator::testing {
namespace {

using namespace std::chrono_literals;

simulation::WorldOptions world_options(const ClusterOptions& options) {
  if (options.servers < 2 || options.servers > simulation::most_servers) {
    throw std::invalid_argument("a simulated cluster has from 2 to 5 servers");
  }
  return {.vendor = options.vendor == Vendor::mysql ? simulation::Vendor::mysql : simulation::Vendor::mariadb,
          .servers = options.servers,
          .connect_retry = 1s,
          .rejects_unknown = true};
}

// For the node's state. A node always listens, and this folder keeps its socket from other users.
class NodeFolder {
 public:
  NodeFolder() {
    if (::mkdtemp(path_.data()) == nullptr) throw std::system_error(errno, std::generic_category(), path_);
  }
  NodeFolder(const NodeFolder&) = delete;
  NodeFolder& operator=(const NodeFolder&) = delete;
  ~NodeFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }

  [[nodiscard]] std::string file(const char* name) const { return path_ + "/" + name; }

 private:
  std::string path_ = std::filesystem::temp_directory_path() / "orchestrator-XXXXXX";
};

Settings node_settings(const NodeFolder& folder, std::size_t servers) {
  constexpr std::string_view text = R"({{
    "ListenSocket": {}, "SQLite3DataFile": {}, "AuditToBackendDB": true,
    "MySQLTopologyUser": "orchestrator", "MySQLTopologyPassword": "simulated",
    "ReplicationUser": "orchestrator_repl", "ReplicationPassword": "simulated",
    "ClusterNameToAlias": {{".": "shop"}},
    "Clusters": [{{"Match": "alias=shop", "Protect": true, "Durability": "wait", "WriteAloneAfterSeconds": {},
                  "RecoverNonWriteableMaster": true, "AutoRejoinDeposedMaster": true,
                  "RestoreSettingsAfterRecovery": true}}]}})";
  return Settings::parse(fmt::format(text, api::json_text(folder.file("api")), api::json_text(folder.file("state.db")),
                                     servers == 2 ? 10 : 0))
      .value();
}

}  // namespace

class Cluster::Impl final : public Control {
 public:
  explicit Impl(const ClusterOptions& options)
      : world(world_options(options)), settings_(node_settings(folder_, options.servers)) {
    world.write(0);  // MySQL servers without any GTID cannot be compared
    for (int round = 0; round < 3; ++round) world.advance();
    time_.on_step = [this] { write_if_lagging(); };
    node_options_.log = options.log ? options.log : [](const LogEntry&) {};
    node_options_.on_state = [this](NodeState state) {
      if (state == NodeState::starting) time_.attach();
      if (state == NodeState::ready && simulation::VirtualTime::of_this_thread() == nullptr) time_.freeze();
    };
    node_ = Node::start(settings_, node_options_).value();
  }
  ~Impl() override { stop_node(); }

  void restart_node(RestartOptions options) {
    const std::scoped_lock lock(mutex_);
    if (options.during_next_change) {
      planned_restart_ = options;
      return;
    }
    const auto backup = folder_.file("backup");
    if (options.restores_backup) save_backup(backup, blocking(node_->control().backup()).value()).value();
    stop_node();
    if (options.restores_backup) {
      std::filesystem::remove_all(folder_.file("state.db.raft"));
      restore_backup(settings_, backup).value();
    }
    node_ = Node::start(settings_, node_options_).value();
    unavailable_calls_ = options.unavailable_calls;
  }

  void advance(simulation::Time time, std::function<void()> task) {
    const std::scoped_lock lock(mutex_);
    auto done = time_.advance(time, std::move(task));
    while (node_->status().value().state == NodeState::ready) {  // which also wakes the loop
      if (done.wait_for(1s) == std::future_status::ready) return done.get();
    }
    throw std::runtime_error("the node of the simulated cluster has stopped");
  }

  [[nodiscard]] simulation::Host host_of(const topology::InstanceKey& key) const {
    const auto host = simulation::server_at(key.hostname);
    if (host >= world.servers.size() || key != topology::InstanceKey{simulation::name_of(host), 3306}) {
      throw std::invalid_argument(key.to_string() + " is not a server of the simulated cluster");
    }
    return host;
  }

  simulation::World world;

 private:
  void stop_node() {
    if (!node_) return;
    ++time_.waiting_calls;
    node_->request_stop(StopMode::immediate);
    std::ignore = node_->wait();
    --time_.waiting_calls;
    node_.reset();
  }

  // The node's answer is dropped, so the caller gets the default outcome of the exchange.
  void interrupt(const client::Exchange& exchange, RestartOptions options) {
    client::Exchange::forward(node_->control(),
                              std::make_shared<client::Exchange>(exchange.request, exchange.stop, [](const auto&) {}));
    advance(*std::exchange(options.during_next_change, std::nullopt), [] {});
    restart_node(options);
  }

  void send(std::shared_ptr<client::Exchange> exchange) override {
    const std::scoped_lock lock(mutex_);
    if (unavailable_calls_ > 0) {
      --unavailable_calls_;
      exchange->outcome = client::HttpFailure{"the simulated group has no leader"};
      return;
    }
    if (exchange->request.changes && planned_restart_) {
      return interrupt(*exchange, *std::exchange(planned_restart_, std::nullopt));
    }
    ++time_.waiting_calls;
    const auto resume = [this, exchange](client::HttpOutcome outcome) {
      exchange->outcome = std::move(outcome);
      --time_.waiting_calls;
    };
    client::Exchange::forward(node_->control(),
                              std::make_shared<client::Exchange>(exchange->request, exchange->stop, resume));
  }

  void write_if_lagging() {
    const auto lags = [](const simulation::Server& each) { return each.applier_lag > 0s; };
    if (world.now % 1s != 0s || std::ranges::none_of(world.servers, lags)) return;
    for (simulation::Host server = 0; server < world.servers.size(); ++server) world.write(server);
  }

  simulation::ClientHost host_{world, simulation::first_node};
  simulation::VirtualTime time_{host_};
  NodeFolder folder_;
  Settings settings_;
  NodeOptions node_options_;
  std::recursive_mutex mutex_;  // guards the rest
  std::optional<RestartOptions> planned_restart_;
  unsigned unavailable_calls_ = 0;
  std::unique_ptr<Node> node_;
};

Cluster::Cluster(const ClusterOptions& options) : impl_(std::make_unique<Impl>(options)) {
  for (std::size_t number = 1; number <= options.servers; ++number) blocking(impl_->discover(server(number))).value();
  advance(10s);
}

Cluster::~Cluster() = default;

Control& Cluster::control() noexcept {
  return *impl_;
}

topology::InstanceKey Cluster::server(std::size_t number) const {
  topology::InstanceKey key{fmt::format("db{}", number), 3306};
  std::ignore = impl_->host_of(key);
  return key;
}

std::optional<topology::InstanceKey> Cluster::writable_server() {
  std::optional<topology::InstanceKey> found;
  impl_->advance(0s, [&] {
    const auto& servers = impl_->world.servers;
    const auto writable = std::ranges::find_if(servers, &simulation::Server::is_writable);
    if (writable != servers.end()) found = server(static_cast<std::size_t>(writable - servers.begin()) + 1);
  });
  return found;
}

void Cluster::kill(const topology::InstanceKey& server) {
  impl_->advance(0s, [&] { impl_->world.set_state(impl_->host_of(server), simulation::HostState::down); });
}

void Cluster::start(const topology::InstanceKey& server) {
  impl_->advance(0s, [&] { impl_->world.set_state(impl_->host_of(server), simulation::HostState::running); });
}

void Cluster::set_lag(const topology::InstanceKey& replica, std::chrono::seconds lag) {
  impl_->advance(0s, [&] { impl_->world.servers[impl_->host_of(replica)].applier_lag = lag; });
}

void Cluster::restart_node(const RestartOptions& options) {
  impl_->restart_node(options);
}

void Cluster::advance(std::chrono::milliseconds time) {
  impl_->advance(time, [] {});
}

}  // namespace orchestrator::testing
