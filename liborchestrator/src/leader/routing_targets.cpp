// Tells the proxies which server a name or an address means.
#include "leader/routing_targets.hpp"

#include <unordered_map>

#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/gather.hpp"
#include "orchestrator/detail/text.hpp"
#include "routing/proxysql_stores.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using topology::InstanceKey;

namespace {

constexpr std::chrono::milliseconds proxy_pause_timeout{1200};  // for the change, and a second for the transactions
constexpr std::chrono::seconds proxy_read_timeout{3};

using ProxyPtr = std::shared_ptr<proxysql::Proxy>;

// The index of the other names is built only for a proxy that uses them, and once for each snapshot.
struct ServerFinder {
  std::optional<proxysql::KnownServer> operator()(const InstanceKey& name) {
    const auto topology = *is_stopped ? nullptr : picture();
    auto index = topology ? topology->find(name) : std::nullopt;
    if (topology && !index) {
      index = find_other_name(topology, name);
    }
    if (!index) {
      return std::nullopt;
    }
    const auto& node = topology->node(*index);
    const auto successor = successor_of(node.key());
    const auto* cluster = successor ? cluster_with(*topology, *successor) : nullptr;
    return proxysql::KnownServer{node.full_name(), node.observation->address,
                                 (cluster != nullptr ? *cluster : topology->cluster_of(node)).alias};
  }

  std::optional<topology::NodeIndex> find_other_name(const std::shared_ptr<const topology::Topology>& topology,
                                                     const InstanceKey& name) {
    if (indexed.lock() != topology) {
      indexed = topology;
      other_names.clear();
      for (topology::NodeIndex index = 0; index < topology->nodes().size(); ++index) {
        const auto& node = topology->node(index);
        other_names.emplace(node.full_name(), index);
        // The address of a dead server may have gone to a living one.
        auto& holder = other_names.try_emplace({node.observation->address, node.key().port}, index).first->second;
        holder = node.observation->check.last_check_valid ? index : holder;
      }
    }
    const auto found = other_names.find(name);
    return found != other_names.end() ? std::optional(found->second) : topology->find(resolve(name));
  }

  Publishing::Picture picture;
  std::function<std::optional<InstanceKey>(const InstanceKey&)> successor_of;
  std::function<InstanceKey(const InstanceKey&)> resolve;
  std::shared_ptr<const bool> is_stopped;  // what the functions refer to may be gone
  std::weak_ptr<const topology::Topology> indexed{};
  std::unordered_map<InstanceKey, topology::NodeIndex> other_names{};
};

ConfiguredStore store_of(const ProxyPtr& proxy, const ProxySqlSettings& settings, const std::string& prefix) {
  ConfiguredStore store{.store = proxysql::writer_store(proxy, prefix), .max_keys_per_write = 1, .kind = "proxysql"};
  store.replica_prefix = "replicas/";
  store.replica_store = proxysql::reader_store(proxy, store.replica_prefix);
  store.clusters.masters = [proxy](const auto& alias) { return proxy->clusters().contains(alias); };
  store.clusters.replicas = [proxy](const auto& alias) {
    return proxy->clusters().contains(alias) && proxy->clusters().at(alias).reader;
  };
  for (const auto& [alias, hostgroups] : settings.hostgroups) {
    store.clusters.configured[alias] =
        fmt::format("hostgroup {} is not updated; discover it, or correct ProxySQLHostgroups", hostgroups.writer);
  }
  return store;
}

using ProxyCall = proxysql::Proxy::Done (proxysql::Proxy::*)(std::string, kvstore::Deadline);

asio::awaitable<bool> call_proxy(ProxyPtr proxy, ProxyCall call, std::string alias) {
  const auto deadline = steady_clock::now() + proxy_pause_timeout;
  const auto done = co_await ((*proxy).*call)(alias, deadline);
  if (!done) {
    log_warning({.cluster = alias}, "cluster {}: cannot {} the writes: {}; the takeover does not depend on it", alias,
                call == &proxysql::Proxy::pause ? "drain" : "resume", done.error().message());
  }
  co_return done.has_value();
}

asio::awaitable<api::ProxyServers> read_proxy(ProxyPtr proxy) {
  const auto deadline = steady_clock::now() + proxy_read_timeout;
  const auto read = co_await proxy->admin().read(deadline);
  api::ProxyServers result{.address = proxy->admin().address().to_string()};
  result.error = read ? "" : read.error().message();
  result.servers = read ? proxy->admin().tables().runtime : proxysql::Rows();
  co_return result;
}

std::shared_ptr<CommandTarget> make_commands(const asio::any_io_executor& executor, const PublishingSettings& settings,
                                             HookList list, const std::string& prefix,
                                             const Publishing::MayWrite& may_write) {
  list.shell = settings.hooks.shell;
  list.secrets = settings.hooks.secrets;
  list.time_limit = settings.hooks.publish_master_timeout;
  list.failure = HookFailure::is_reported;
  list.dies_with_server = true;
  const HookRunnerOptions runner{.termination_grace = std::chrono::seconds(1), .ended = settings.on_command_ended};
  return std::make_shared<CommandTarget>(executor, CommandTarget::Options{std::move(list), prefix, runner, may_write});
}

}  // namespace

RoutingTargets::RoutingTargets(const asio::any_io_executor& executor, const PublishingSettings& settings,
                               const std::string& prefix, Publishing::Picture picture,
                               const Publishing::MayWrite& may_write)
    : tasks_(logged_tasks(executor)) {
  const auto& proxysql = settings.proxysql;
  const ServerFinder find{std::move(picture), settings.successor_of, settings.resolve, is_stopped_};
  for (const auto& address : proxysql.admin.addresses) {
    if (proxysql.writer_hostgroup != 0 || !proxysql.hostgroups.empty()) {
      proxies_.push_back(std::make_shared<proxysql::Proxy>(executor, proxysql, address, find));
      stores_.push_back(store_of(proxies_.back(), proxysql, prefix));
    }
  }
  if (!settings.hooks.publish_master.empty()) {
    const std::string name(CommandTarget::store_name);
    commands_ =
        make_commands(executor, settings, {.name = name, .commands = settings.hooks.publish_master}, prefix, may_write);
    auto& store = stores_.emplace_back(ConfiguredStore{.store = commands_, .max_keys_per_write = 1, .kind = name});
    store.clusters.masters = [](const auto&) { return true; };
  }
  if (!settings.hooks.publish_stream.empty()) {
    HookList list{.name = std::string(CommandTarget::stream_name), .commands = settings.hooks.publish_stream};
    stream_commands_ = make_commands(executor, settings, std::move(list), prefix, may_write);
  }
  // The other targets are compared with the master all the time.
  client_paths_ = std::make_shared<ClientPaths>(executor, [commands = commands_](const std::string& alias) {
    if (commands) commands->repeat_soon(alias);
  });
}

constexpr const char* epoch_origin_key = "command-epoch-origin";

// A command's target may remember an epoch of an earlier state, which cannot be read from here. A state that has
// already run commands keeps its numbers, which nodes of earlier releases use too.
std::vector<state::Command> RoutingTargets::load(const std::vector<state::KeyValue>& rows,
                                                 const PublishedKeys& keys) const {
  if (!commands_ && !stream_commands_) return {};
  for (const auto& [key, value] : rows) {
    if (key == epoch_origin_key) {
      set_epoch_origin(parse_number<std::uint64_t>(value).value_or(0));
      return {};
    }
  }
  if (std::ranges::count(keys.places(), CommandTarget::store_name, &KeyPlace::store) > 0) return {};
  return renew_epoch_origin();
}

std::vector<state::Command> RoutingTargets::renew_epoch_origin() const {
  if (!commands_ && !stream_commands_) return {};
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1);
  set_epoch_origin(static_cast<std::uint64_t>(now));
  return {state::PutKeyValue{{epoch_origin_key, std::to_string(now)}}};
}

void RoutingTargets::set_epoch_origin(std::uint64_t origin) const {
  for (const auto& commands : {commands_, stream_commands_}) {
    if (commands) commands->set_epoch_origin(origin);
  }
}

void RoutingTargets::note_wanted(const std::string& kind, const std::vector<kvstore::ClusterMaster>& masters) const {
  if (commands_ && kind == CommandTarget::store_name) {
    commands_->repeat(masters);
  }
}

void RoutingTargets::stop() {
  if (stream_commands_) stream_commands_->stop();
  *is_stopped_ = true;
  client_paths_->stop();
  if (commands_) {
    commands_->stop();
  }
}

// A proxy that is known to be silent would keep the others paused for the whole timeout.
asio::awaitable<void> RoutingTargets::pause_writes(std::string alias) const {
  std::vector<asio::awaitable<bool>> calls;
  for (const auto& proxy : proxies_) {
    if (proxy->admin().answers()) {
      calls.push_back(call_proxy(proxy, &proxysql::Proxy::pause, alias));
    }
  }
  const net::GatherLimits<bool> no_limits;
  co_await net::gather(tasks_, "pausing a proxy", std::move(calls), no_limits);
}

asio::awaitable<void> RoutingTargets::resume_writes(std::string alias) const {
  std::vector<asio::awaitable<bool>> calls;
  for (const auto& proxy : proxies_) {
    calls.push_back(call_proxy(proxy, &proxysql::Proxy::resume, alias));
  }
  const net::GatherLimits<bool> no_limits;
  co_await net::gather(tasks_, "resuming a proxy", std::move(calls), no_limits);
}

asio::awaitable<std::vector<api::ProxyServers>> RoutingTargets::proxy_servers() const {
  std::vector<asio::awaitable<api::ProxyServers>> calls;
  std::ranges::transform(proxies_, std::back_inserter(calls), read_proxy);
  const net::GatherLimits<api::ProxyServers> no_limits;
  const auto answers = co_await net::gather(tasks_, "reading a proxy", std::move(calls), no_limits);
  std::vector<api::ProxyServers> all;
  for (const auto& answer : answers) {
    all.push_back(answer.value_or(api::ProxyServers{.error = "cannot be read; see the log"}));
  }
  co_return all;
}

void RoutingTargets::add_advice(std::vector<api::StoreHealth>& stores) const {
  for (const auto& proxy : proxies_) {
    if (const auto own = std::ranges::find(stores, proxy->name(), &api::StoreHealth::store); own != stores.end()) {
      own->advice = proxy->advice();
    }
  }
}

}  // namespace orchestrator
