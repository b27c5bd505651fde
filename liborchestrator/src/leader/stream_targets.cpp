// Runs the reconcilers of the stream, and reports their state to health and kv-status.
#include "leader/stream_targets.hpp"

#include "leader/configured_stores.hpp"
#include "leader/store_status.hpp"
#include "logging/log.hpp"
#include "net/try.hpp"
#include "routing/command_target.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

using Replicas = StreamTargets::Replicas;

// `commands` may be null.
asio::awaitable<Replicas> read_wanted(StreamTargets::Wanted wanted, std::shared_ptr<Replicas> latest,
                                      std::shared_ptr<CommandTarget> commands) {
  auto replicas = co_await wanted();
  *latest = replicas;
  if (commands) {
    commands->repeat(replicas);
  }
  co_return replicas;
}

// A key-value store also has an entry for the masters.
std::string title_of(const std::string& store) {
  return store == CommandTarget::stream_name ? store : store + " stream";
}

asio::awaitable<api::StoreStatus> with_title(asio::awaitable<api::StoreStatus> reading) {
  auto status = co_await std::move(reading);
  status.store = title_of(status.store);
  co_return status;
}

// Why the target may name another server than the cluster's stream replica; "" if it does not.
std::string error_of(const kvstore::Reconciler& target, const kvstore::ReconcilerHealth& health,
                     const std::string& alias) {
  if (!health.is_reachable) {
    return health.error;
  }
  const auto routing = health.routing_errors.find(target.prefix() + alias);
  if (routing != health.routing_errors.end() && !routing->second.ends_with(CommandTarget::still_running)) {
    return routing->second;
  }
  const auto unsynced = health.unsynced.find(alias);
  return unsynced == health.unsynced.end() ? "" : unsynced->second;
}

}  // namespace

std::vector<PublishedMaster> stream_replicas_in(const topology::Topology& topology,
                                                const PublishingSettings& settings) {
  if (!settings.stream_replicas) {
    return {};
  }
  const auto chosen = settings.stream_replicas();
  std::vector<PublishedMaster> replicas;
  for (const auto& cluster : topology.clusters()) {
    const auto replica = chosen.find(cluster.id);
    if (const auto index = replica == chosen.end() ? std::nullopt : topology.find(replica->second)) {
      replicas.push_back({cluster.alias, replica->second, topology.node(*index).observation->address});
    }
  }
  return replicas;
}

StreamTargets::StreamTargets(asio::any_io_executor executor, Wanted wanted)
    : executor_(std::move(executor)), wanted_(std::move(wanted)) {}

void StreamTargets::add(const std::shared_ptr<kvstore::KvStore>& store, const kvstore::PublisherOptions& options,
                        std::shared_ptr<CommandTarget> commands) {
  kvstore::Reconciler::Ports ports;
  ports.wanted = [wanted = wanted_, latest = latest_, commands = std::move(commands)] {
    return read_wanted(wanted, latest, commands);
  };
  ports.log = [](kvstore::Severity severity, const std::string& message) {
    log(severity == kvstore::Severity::warning ? LogLevel::warning : LogLevel::info, {}, "stream: " + message);
  };
  reconcilers_.emplace(store->name(),
                       std::make_shared<kvstore::Reconciler>(executor_, store, options, std::move(ports)));
}

kvstore::Result<void> StreamTargets::open(const KvSettings& settings, const Publishing::MayWrite& may_write) {
  TRY_ASSIGN(auto stores,
             settings.cluster_stream_prefix.empty() ? std::vector<ConfiguredStore>() : configured_stores(settings));
  for (const auto& each : stores) {
    const kvstore::PublisherOptions options{.prefix = settings.cluster_stream_prefix,
                                            .max_keys_per_write = each.max_keys_per_write,
                                            .may_write = may_write};
    if (const auto known = reconcilers_.find(std::string(each.store->name())); known != reconcilers_.end()) {
      known->second->reconnect(each.store);
    } else if (!each.clusters.masters) {  // the others have no keys
      add(each.store, options, nullptr);
    }
  }
  return {};
}

void StreamTargets::add_commands(const std::shared_ptr<CommandTarget>& commands, const std::string& prefix) {
  add(commands, {.prefix = prefix, .max_keys_per_write = 1}, commands);
}

void StreamTargets::start() {
  for (const auto& each : reconcilers_) {
    each.second->start();
  }
}

void StreamTargets::stop() {
  for (const auto& each : reconcilers_) {
    each.second->stop();
  }
}

std::vector<api::StoreHealth> StreamTargets::health() const {
  std::vector<api::StoreHealth> all;
  for (const auto& [name, target] : reconcilers_) {
    const auto now = target->health();
    auto& entry = all.emplace_back(api::StoreHealth{.store = title_of(name),
                                                    .is_reachable = now.is_reachable,
                                                    .is_in_sync = now.error.empty(),
                                                    .error = now.error,
                                                    .last_error = now.last_error,
                                                    .last_error_at = now.last_error_at,
                                                    .publishes = [](const std::string&) { return false; }});
    for (const auto& replica : *latest_) {
      if (const auto error = error_of(*target, now, replica.alias); !error.empty()) {
        entry.stream_errors.emplace(replica.alias, error);
      }
    }
  }
  return all;
}

std::vector<asio::awaitable<api::StoreStatus>> StreamTargets::read_statuses(
    const topology::Topology& topology, std::optional<topology::ClusterIndex> only) const {
  std::vector<ClusterKey> keys;
  for (const auto& replica : *latest_) {
    const auto cluster = std::ranges::find(topology.clusters(), replica.alias, &topology::Cluster::alias);
    if (cluster != topology.clusters().end() && (!only || &*cluster == &topology.cluster(*only))) {
      keys.push_back({replica.alias, &*cluster});
    }
  }
  std::vector<asio::awaitable<api::StoreStatus>> calls;
  calls.reserve(reconcilers_.size());
  for (const auto& each : reconcilers_) {
    calls.push_back(with_title(read_status(each.second, keys, *latest_)));
  }
  return calls;
}

}  // namespace orchestrator
