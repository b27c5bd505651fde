// One coroutine watches the store, and wakes the other one, which writes.
#include "leader/store_reconciler.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <iterator>
#include <utility>

#include "leader/gather.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds reconcile_interval{1};
constexpr std::chrono::minutes full_comparison_interval{5};  // for what a watch may have missed
constexpr std::chrono::seconds watch_timeout{10};            // a store that hangs is noticed by then
constexpr std::chrono::seconds store_check_interval{5};
constexpr std::chrono::seconds store_check_timeout{2};
// Another writer of the same keys must not make this one spin.
constexpr std::chrono::milliseconds pause_between_watches{50};

// "" when there is none.
std::string first_error(const kvstore::StoreReport& report) {
  if (report.error) {
    return report.error->message();
  }
  for (const auto& cluster : report.clusters) {
    if (cluster.error) {
      return "cluster " + cluster.alias + ": " + cluster.error->message();
    }
  }
  return {};
}

bool is_in_store(const kvstore::ClusterReport& cluster) {
  return cluster.outcome == kvstore::PublishOutcome::published || cluster.outcome == kvstore::PublishOutcome::unchanged;
}

// An alias that cannot be a key does not become one by trying again.
bool needs_retry(const kvstore::ClusterReport& cluster) {
  if (cluster.error) {
    return cluster.error->code != make_error_code(kvstore::Errc::invalid_argument);
  }
  return !cluster.kept_value && !is_in_store(cluster);
}

kvstore::PublisherOptions with_may_write(kvstore::PublisherOptions options,
                                         std::function<asio::awaitable<bool>()> may_write) {
  options.may_write = std::move(may_write);
  return options;
}

}  // namespace

StoreReconciler::StoreReconciler(const asio::any_io_executor& executor, std::shared_ptr<kvstore::KvStore> store,
                                 const kvstore::PublisherOptions& options, Ports ports)
    : store_(std::move(store)),
      prefix_(kvstore::master_key(options.prefix, "")),
      may_write_(options.may_write),
      // The publisher works on a strand of its own.
      publisher_({store_},
                 with_may_write(
                     options, [this, executor] { return asio::co_spawn(executor, may_write(), asio::use_awaitable); })),
      ports_(std::move(ports)),
      timer_(executor) {}

void StoreReconciler::start() {
  if (std::exchange(started_, true)) {
    return;
  }
  asio::co_spawn(timer_.get_executor(), reconcile(shared_from_this()), asio::detached);
  const auto keep_alive = [self = shared_from_this()](const std::exception_ptr&) {};
  asio::co_spawn(timer_.get_executor(), watch(), asio::bind_cancellation_slot(end_of_watch_.slot(), keep_alive));
}

void StoreReconciler::stop() {
  if (!std::exchange(stopped_, true)) {
    timer_.cancel();
    end_of_watch_.emit(asio::cancellation_type::terminal);
  }
}

void StoreReconciler::reconnect(std::shared_ptr<kvstore::KvStore> store) {
  if (store != store_) {
    store_ = std::move(store);
    publisher_.set_stores({store_});
    compare_soon();
  }
}

api::StoreHealth StoreReconciler::health() const {
  auto error = read_error_.empty() ? write_error_ : read_error_;
  const bool is_reachable = error.empty();
  if (is_reachable && !unsynced_.empty()) {
    error = "cluster " + unsynced_.begin()->first + ": " + unsynced_.begin()->second;
  }
  return {name(), is_reachable, error.empty(), error, last_error_, last_error_at_};
}

// Finds what a comparison cannot: a store that is full, or one that is down while there is nothing to compare.
asio::awaitable<void> StoreReconciler::check_store() {
  const auto store = store_;
  const auto deadline = steady_clock::now() + store_check_timeout;
  if (checked_key_.empty()) {
    const auto entries = co_await store->list(prefix_, deadline);
    if (checked_key_.empty()) {
      read_error_ = entries ? "" : entries.error().message();
      write_error_.clear();
    }
    co_return;
  }
  const auto writable = co_await store->check_writable(checked_key_, deadline);
  const auto error = writable ? "" : writable.error().message();
  if (std::exchange(write_error_, error) != error && !writable && !kvstore::is_retryable(writable.error())) {
    spdlog::warn("{}: the next master cannot be published: {}", name(), error);
  }
}

asio::awaitable<bool> StoreReconciler::may_write() {
  if (!stopped_) {
    auto masters = std::exchange(unannounced_, {});
    co_await ports_.before_write(std::move(masters));
  }
  if (!may_write_) {
    co_return true;
  }
  const bool is_allowed = co_await may_write_();
  co_return is_allowed;
}

void StoreReconciler::compare_soon() {
  compare_at_ = {};
  timer_.cancel();
}

asio::awaitable<void> StoreReconciler::watch() {
  asio::steady_timer pause(timer_.get_executor());
  auto seen = kvstore::Revision::none;
  steady_clock::time_point next_check{};
  while (!stopped_) {
    const auto store = store_;
    const auto deadline = steady_clock::now() + watch_timeout;
    const auto revision = co_await store->watch(prefix_, seen, deadline);
    if (!revision || *revision != seen) {
      compare_soon();
    }
    seen = revision ? *revision : kvstore::Revision::none;
    if (steady_clock::now() >= next_check || !health().is_reachable) {
      next_check = steady_clock::now() + store_check_interval;
      co_await check_store();
    }
    pause.expires_after(revision ? pause_between_watches : reconcile_interval);
    co_await pause.async_wait(asio::use_awaitable);
  }
}

asio::awaitable<void> StoreReconciler::reconcile(std::shared_ptr<StoreReconciler> self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  Masters published;
  while (!self->stopped_) {
    auto wanted = co_await self->ports_.wanted();
    const auto now = steady_clock::now();
    if (!self->stopped_ && (now >= self->compare_at_ || !std::ranges::equal(wanted, published, has_same_pairs))) {
      self->compare_at_ = now + full_comparison_interval;
      published = wanted;
      const auto valid = std::ranges::find_if(
          wanted, [&](const auto& master) { return kvstore::check_master(self->prefix_, master).has_value(); });
      self->checked_key_ = valid == wanted.end() ? "" : self->prefix_ + valid->alias;
      std::erase_if(self->unsynced_, [&](const auto& each) {
        return std::ranges::find(wanted, each.first, &kvstore::ClusterMaster::alias) == wanted.end();
      });
      auto written = co_await write(self, std::move(wanted));
      self->log_outcome(written.report);
      self->start_due_repairs(std::move(written.repairs));
    }
    if (!self->stopped_) {
      self->timer_.expires_at(std::min(self->compare_at_, now + reconcile_interval));
      [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
    }
  }
}

asio::awaitable<StoreReconciler::Written> StoreReconciler::write(std::shared_ptr<StoreReconciler> self,
                                                                 Masters masters) {
  auto& history = self->history_;
  std::erase_if(masters, [](const auto& master) { return master.alias.empty(); });  // the report leaves them out
  for (auto& master : masters) {
    if (!master.replaces) {
      history.guard(master);
    }
  }
  std::ranges::copy_if(masters, std::back_inserter(self->unannounced_),
                       [&](const auto& master) { return kvstore::check_master(self->prefix_, master).has_value(); });
  ++self->writes_in_progress_;
  auto all = co_await self->publisher_.publish(masters);
  if (--self->writes_in_progress_ == 0) {
    self->unannounced_.clear();
  }
  Written written{std::move(all.stores.front()), {}};
  for (std::size_t at = 0; at < masters.size(); ++at) {
    auto& cluster = written.report.clusters[at];
    if (is_in_store(cluster)) {
      history.confirm(masters[at]);
    } else if (const auto& value = cluster.kept_value) {
      written.repairs.push_back({masters[at], *value, history.has_published(cluster.alias, *value),
                                 history.has_published(cluster.alias),
                                 !self->stopped_ && self->ports_.is_former(masters[at])});
      cluster.outcome = kvstore::PublishOutcome::superseded;
      cluster.error.reset();
    }
  }
  self->take_report(written.report);
  co_return written;
}

void StoreReconciler::take_report(const kvstore::StoreReport& report) {
  ports_.on_report({.stores = {report}});
  if (!report.clusters.empty()) {
    read_error_ = report.error ? report.error->message() : "";
  }
  for (const auto& cluster : report.clusters) {
    if (is_in_store(cluster)) {
      unsynced_.erase(cluster.alias);
    } else if (cluster.error) {
      unsynced_[cluster.alias] = cluster.error->message();
    } else if (cluster.kept_value) {
      unsynced_.try_emplace(cluster.alias, "the store has another value");
    }
  }
  if (std::ranges::any_of(report.clusters, needs_retry)) {
    compare_by(steady_clock::now() + reconcile_interval);
  }
  if (auto error = first_error(report); !error.empty()) {
    last_error_ = std::move(error);
    last_error_at_ = std::chrono::system_clock::now();
  }
}

asio::awaitable<kvstore::StoreReport> StoreReconciler::force(std::shared_ptr<StoreReconciler> self, Masters masters) {
  for (auto& master : masters) {
    if (!master.replaces) {
      self->history_.force(master);
      continue;
    }
    const auto given = *master.replaces;
    self->history_.guard(master);
    if (master.replaces) {
      master.replaces->insert(master.replaces->end(), given.begin(), given.end());
    }
  }
  auto written = co_await write(self, std::move(masters));
  co_return std::move(written.report);
}

asio::awaitable<kvstore::StoreReport> StoreReconciler::publish(std::shared_ptr<StoreReconciler> self, Masters masters) {
  auto written = co_await write(self, std::move(masters));
  if (!written.repairs.empty()) {
    const auto repaired = co_await repair(self, std::move(written.repairs));
    for (const auto& cluster : repaired.clusters) {
      *std::ranges::find(written.report.clusters, cluster.alias, &kvstore::ClusterReport::alias) = cluster;
    }
  }
  co_return std::move(written.report);
}

void StoreReconciler::start_due_repairs(Repairs repairs) {
  const auto now = steady_clock::now();
  Repairs due;
  for (auto& each : repairs) {
    const auto next = history_.next_repair(each.master.alias, each.stored);
    if (next > now) {
      compare_by(next);
    } else if (repairing_.insert(each.master.alias).second) {
      due.push_back(std::move(each));
    } else {
      compare_by(now + reconcile_interval);
    }
  }
  if (due.empty()) {
    return;
  }
  const auto on_end = [self = shared_from_this(), due](const std::exception_ptr&, const kvstore::StoreReport&) {
    for (const auto& each : due) {
      self->repairing_.erase(each.master.alias);
    }
  };
  asio::co_spawn(timer_.get_executor(), repair(shared_from_this(), std::move(due)), on_end);
}

asio::awaitable<kvstore::StoreReport> StoreReconciler::repair(std::shared_ptr<StoreReconciler> self, Repairs repairs) {
  kvstore::StoreReport report{.store = self->name()};
  if (self->stopped_) {
    co_return report;
  }
  std::vector<asio::awaitable<RepairVerdict>> checks;
  for (const auto& each : repairs) {
    checks.push_back(self->ports_.check(each));
  }
  const GatherLimits<RepairVerdict> no_limits;
  const auto verdicts = co_await gather(std::move(checks), no_limits);
  if (self->stopped_) {
    co_return report;
  }
  // A recovery may have begun during the checks.
  const auto wanted = co_await self->ports_.wanted();
  Masters approved;
  for (std::size_t at = 0; at < repairs.size(); ++at) {
    auto& master = repairs[at].master;
    const auto& stored = repairs[at].stored;
    const auto is_it = [&master](const auto& each) { return has_same_pairs(each, master); };
    if (verdicts[at] == RepairVerdict::master_unconfirmed || std::ranges::none_of(wanted, is_it)) {
      self->compare_by(steady_clock::now() + reconcile_interval);
    } else if (verdicts[at] == RepairVerdict::rival) {
      self->history_.keep(master.alias, stored, steady_clock::now());
      report.clusters.push_back(self->report_conflict(master.alias, rival_text(repairs[at], self->prefix_)));
    } else {
      master.replaces = std::vector{stored};
      approved.push_back(master);
    }
  }
  const auto written = co_await write(self, std::move(approved));
  for (const auto& cluster : written.report.clusters) {
    self->log_repair(cluster);
    report.clusters.push_back(cluster);
  }
  co_return report;
}

void StoreReconciler::log_repair(const kvstore::ClusterReport& cluster) {
  if (cluster.error) {
    warn_once(cluster.alias, "cannot repair its keys: " + cluster.error->message() + "; retrying");
  } else if (cluster.kept_value) {
    compare_soon();
  } else if (cluster.outcome == kvstore::PublishOutcome::published) {
    spdlog::info("{}: the master of {} is published", name(), cluster.alias);
    if (history_.count_repair(cluster.alias, steady_clock::now())) {
      report_conflict(cluster.alias, "another writer keeps changing its keys, so further repairs are delayed");
    } else {
      warnings_.erase(cluster.alias);
    }
  }
}

kvstore::ClusterReport StoreReconciler::report_conflict(const std::string& alias, const std::string& text) {
  kvstore::ClusterReport cluster{.alias = alias, .error = kvstore::make_error(kvstore::Errc::conflict, text)};
  take_report({.store = name(), .clusters = {cluster}});
  warn_once(alias, text);
  return cluster;
}

void StoreReconciler::warn_once(const std::string& alias, const std::string& text) {
  if (std::exchange(warnings_[alias], text) != text) {
    spdlog::warn("{}: cluster {}: {}", name(), alias, text);
  }
}

void StoreReconciler::log_outcome(const kvstore::StoreReport& report) {
  for (const auto& cluster : report.clusters) {
    if (cluster.outcome == kvstore::PublishOutcome::published) {
      spdlog::info("{}: the master of {} is published", report.store, cluster.alias);
    }
  }
  const auto error = first_error(report);
  if (report.clusters.empty() || std::exchange(logged_error_, error) == error) {
    return;  // without masters the store was not asked
  }
  if (error.empty()) {
    spdlog::info("{}: masters are published again", report.store);
  } else {
    spdlog::warn("{}: masters cannot be published: {}", report.store, error);
  }
}

asio::awaitable<api::StoreStatus> StoreReconciler::status(std::shared_ptr<StoreReconciler> self, Masters masters) {
  const auto states = co_await self->publisher_.look(masters);
  const auto& state = states.front();
  if (!state.error) {
    co_await self->check_store();
  }
  api::StoreStatus status{.store = state.store,
                          .error = state.error ? state.error->message() : self->write_error_,
                          .last_error = self->last_error_,
                          .last_error_at = self->last_error_at_};
  for (std::size_t at = 0; at < state.clusters.size(); ++at) {
    const auto& stored = state.clusters[at];
    const auto master =
        masters[at].hostname.empty() ? "" : kvstore::master_pairs(self->prefix_, masters[at]).front().value;
    status.clusters.push_back(
        {stored.alias, stored.value, master, stored.epoch, stored.is_in_step, self->prefix_ + stored.alias});
  }
  co_return status;
}

}  // namespace orchestrator
