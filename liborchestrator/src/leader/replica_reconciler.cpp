// One coroutine watches the store; the other one writes once a second, if needed.
#include "leader/replica_reconciler.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "leader/publishing.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds replica_interval{1};
constexpr std::chrono::seconds replica_watch_timeout{30};
constexpr std::chrono::seconds routing_check_timeout{2};

constexpr const char* watch_name = "watching the published replicas";

// The epoch grows with every entry of the log, and is no reason to write.
bool has_same_replicas(const kvstore::ClusterReplicas& one, const kvstore::ClusterReplicas& other) {
  return one.alias == other.alias && one.replicas == other.replicas;
}

}  // namespace

ReplicaReconciler::ReplicaReconciler(const asio::any_io_executor& executor, std::shared_ptr<kvstore::KvStore> store,
                                     const kvstore::PublisherOptions& options, Ports ports)
    : store_(std::move(store)),
      prefix_(kvstore::master_key(options.prefix, "")),
      may_write_(options.may_write),
      // The publisher works on a strand of its own.
      publisher_({store_},
                 {.prefix = options.prefix,
                  .max_keys_per_write = options.max_keys_per_write,
                  .may_write = [this, executor] { return asio::co_spawn(executor, may_write(), asio::use_awaitable); },
                  .timeout_per_cluster = options.timeout_per_cluster}),
      ports_(std::move(ports)),
      timer_(executor),
      tasks_(logged_tasks(executor)) {}

void ReplicaReconciler::start() {
  if (std::exchange(started_, true)) {
    return;
  }
  const auto self = shared_from_this();
  tasks_.spawn_loop("publishing replicas", [self] { return reconcile(self); });
  end_of_watch_ = tasks_.spawn_cancellable(watch_name, watch(), self);
}

void ReplicaReconciler::stop() {
  if (!std::exchange(stopped_, true)) {
    timer_.cancel();
    if (end_of_watch_) end_of_watch_->emit(asio::cancellation_type::terminal);
  }
}

void ReplicaReconciler::reconnect(std::shared_ptr<kvstore::KvStore> store) {
  if (store != store_) {
    store_ = std::move(store);
    publisher_.set_stores({store_});
  }
}

asio::awaitable<bool> ReplicaReconciler::may_write() {
  if (stopped_ || !may_write_) {
    co_return !stopped_;
  }
  co_return co_await may_write_();
}

asio::awaitable<void> ReplicaReconciler::watch() {
  asio::steady_timer pause(timer_.get_executor());
  auto seen = kvstore::Revision::none;
  while (!stopped_) {
    const auto store = store_;
    const auto deadline = std::chrono::steady_clock::now() + replica_watch_timeout;
    try {
      const auto revision = co_await store->watch(prefix_, seen, deadline);
      must_compare_ = must_compare_ || !revision || *revision != seen;
      seen = revision ? *revision : kvstore::Revision::none;
    } catch (...) {
      if (stopped_) throw;
      tasks_.report(watch_name, std::current_exception());
    }
    pause.expires_after(replica_interval);
    co_await pause.async_wait(asio::use_awaitable);
  }
}

asio::awaitable<void> ReplicaReconciler::reconcile(std::shared_ptr<ReplicaReconciler> self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  Lists published;
  while (!self->stopped_) {
    auto wanted = self->ports_.wanted();
    if (std::exchange(self->must_compare_, false) || !std::ranges::equal(wanted, published, has_same_replicas)) {
      published = std::move(wanted);
      const auto report = co_await self->publisher_.publish_replicas(published);
      self->take_report(report, published);
    }
    if (!self->stopped_) {
      self->timer_.expires_after(replica_interval);
      [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
    }
  }
}

void ReplicaReconciler::take_report(const kvstore::PublishReport& report, const Lists& lists) {
  using kvstore::PublishOutcome;
  if (stopped_) {
    return;
  }
  ports_.on_report(report);
  const auto& clusters = report.stores.front().clusters;
  for (std::size_t at = 0; at < clusters.size(); ++at) {
    if (clusters[at].outcome == PublishOutcome::published) {
      const auto list = kvstore::replica_pairs(prefix_, lists[at]).front().value;
      log_info("{}: healthy replicas of {}: {}", store_->name(), lists[at].alias, list.empty() ? "none" : list);
    } else if (clusters[at].outcome != PublishOutcome::unchanged) {
      must_compare_ = true;
    }
  }
  if (const auto error = trouble_of(report); std::exchange(error_, error) != error && !error.empty()) {
    log_warning("{}: replicas cannot be published: {}; retrying", store_->name(), error);
  }
}

asio::awaitable<api::StoreStatus> ReplicaReconciler::add_status(std::shared_ptr<ReplicaReconciler> self, Lists lists,
                                                                asio::awaitable<api::StoreStatus> of_masters) {
  auto status = co_await std::move(of_masters);
  if (!status.error.empty()) {
    co_return status;
  }
  const auto states = co_await self->publisher_.look_at_replicas(lists);
  const auto& state = states.front();
  if (const auto error = state.error ? state.error->message() : self->error_; !error.empty()) {
    status.error = "replicas: " + error;
  }
  const auto store = self->store_;
  const auto deadline = std::chrono::steady_clock::now() + routing_check_timeout;
  const auto routing = co_await store->check_routing(deadline);
  if (!routing) {
    status.error = "replicas: " + routing.error().message();
  }
  for (std::size_t at = 0; at < state.clusters.size(); ++at) {
    const auto& stored = state.clusters[at];
    auto [key, healthy] = kvstore::replica_pairs(self->prefix_, lists[at]).front();
    if (routing && routing->contains(key)) {
      status.error = "replicas: " + routing->at(key);
    }
    status.replicas.push_back(
        {stored.alias, std::move(key), stored.value, std::move(healthy), stored.epoch, stored.is_in_step});
  }
  co_return status;
}

}  // namespace orchestrator
