// The reconcilers repair what others have written, and log their errors.
#include "leader/stream_targets.hpp"

#include "leader/configured_stores.hpp"
#include "logging/log.hpp"
#include "routing/command_target.hpp"

namespace orchestrator {

namespace {

kvstore::Reconciler::Ports stream_ports(StreamTargets::Wanted wanted) {
  return {.wanted = std::move(wanted), .log = [](kvstore::Severity severity, const std::string& message) {
            log(severity == kvstore::Severity::warning ? LogLevel::warning : LogLevel::info, {}, "stream: " + message);
          }};
}

boost::asio::awaitable<kvstore::Reconciler::Masters> with_repeats(std::shared_ptr<CommandTarget> commands,
                                                                  StreamTargets::Wanted wanted) {
  auto replicas = co_await wanted();
  commands->repeat(replicas);
  co_return replicas;
}

}  // namespace

kvstore::Result<void> StreamTargets::open(const boost::asio::any_io_executor& executor, const KvSettings& settings,
                                          const Wanted& wanted, const Publishing::MayWrite& may_write) {
  auto stores = settings.cluster_stream_prefix.empty() ? std::vector<ConfiguredStore>() : configured_stores(settings);
  if (!stores) {
    return stores.error();
  }
  for (const auto& each : *stores) {
    const kvstore::PublisherOptions options{.prefix = settings.cluster_stream_prefix,
                                            .max_keys_per_write = each.max_keys_per_write,
                                            .may_write = may_write};
    if (const auto known = reconcilers_.find(std::string(each.store->name())); known != reconcilers_.end()) {
      known->second->reconnect(each.store);
    } else if (!each.clusters.masters) {  // the others have no keys
      reconcilers_.emplace(each.store->name(),
                           std::make_unique<kvstore::Reconciler>(executor, each.store, options, stream_ports(wanted)));
    }
  }
  return {};
}

void StreamTargets::add_commands(const boost::asio::any_io_executor& executor,
                                 const std::shared_ptr<CommandTarget>& commands, const std::string& prefix,
                                 const Wanted& wanted) {
  const kvstore::PublisherOptions options{.prefix = prefix, .max_keys_per_write = 1};
  auto ports = stream_ports([commands, wanted] { return with_repeats(commands, wanted); });
  reconcilers_.emplace(commands->name(),
                       std::make_unique<kvstore::Reconciler>(executor, commands, options, std::move(ports)));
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

}  // namespace orchestrator
