// One coroutine watches the store, and wakes the other one, which writes.
#include "kvstore/reconciler.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "net/tasks.hpp"
#include "net/try.hpp"
#include "publication_history.hpp"
#include "report_queries.hpp"

namespace kvstore {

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

PublisherOptions with_may_write(PublisherOptions options, std::function<asio::awaitable<bool>()> may_write) {
  options.may_write = std::move(may_write);
  return options;
}

net::TaskOwner logging_to(const Log& log, const std::string& store) {
  if (!log) {
    return {};
  }
  return {.on_failure = [log, store](const std::string& message) {
    log(Severity::warning, store + ": " + message + "; retrying");
  }};
}

}  // namespace

// Its coroutines keep it alive.
class Reconciler::Impl : public std::enable_shared_from_this<Impl> {
 public:
  using Self = std::shared_ptr<Impl>;

  Impl(const asio::any_io_executor& executor, std::shared_ptr<KvStore> store, const PublisherOptions& options,
       Ports ports);

  void start();
  void stop();
  static asio::awaitable<void> shutdown(Self self);
  [[nodiscard]] std::string name() const { return std::string(store_->name()); }
  [[nodiscard]] const std::string& prefix() const noexcept { return prefix_; }
  [[nodiscard]] ReconcilerHealth health() const;
  void reconnect(std::shared_ptr<KvStore> store);
  static asio::awaitable<StoreReport> publish(Self self, Masters masters);
  static asio::awaitable<StoreReport> force(Self self, Masters masters);
  static asio::awaitable<StoreState> look(Self self, Masters masters);

 private:
  using Repairs = std::vector<Repair>;
  struct Written {
    StoreReport report;
    Repairs repairs;  // that are needed; the report has these clusters as superseded
  };

  // Guards the masters that have no ClusterMaster::replaces yet.
  static asio::awaitable<Written> write(Self self, Masters masters);
  // The same for a caller that waits. If a later write overtakes it, that one is awaited and read back.
  static asio::awaitable<Written> write_and_confirm(Self self, Masters masters);
  // Reports the clusters that were written or have an error.
  static asio::awaitable<StoreReport> repair(Self self, Repairs repairs);
  static asio::awaitable<void> repair_in_background(Self self, Repairs repairs);
  void start_due_repairs(Repairs repairs);
  void log_repair(const ClusterReport& cluster);
  // Counts and logs a conflict with another writer.
  ClusterReport report_conflict(const std::string& alias, const std::string& text);
  void warn_once(const std::string& alias, const std::string& text);
  void take_report(const StoreReport& report);
  void compare_by(steady_clock::time_point time) { compare_at_ = std::min(compare_at_, time); }
  static asio::awaitable<void> reconcile(Self self);
  asio::awaitable<void> watch();
  asio::awaitable<void> check_store();
  asio::awaitable<Result<void>> check_routing();
  asio::awaitable<bool> may_write();
  void compare_soon();
  void log_outcome(const StoreReport& report);
  asio::awaitable<void> check(Repair repair, RepairDecision& decision);
  void log(Severity severity, const std::string& message) const;

  std::shared_ptr<KvStore> store_;
  const std::string prefix_;
  const steady_clock::duration store_timeout_;
  std::function<asio::awaitable<bool>()> may_write_;
  MasterPublisher publisher_;
  Ports ports_;
  asio::steady_timer timer_;
  net::Tasks tasks_;
  std::shared_ptr<asio::cancellation_signal> end_of_watch_;
  steady_clock::time_point compare_at_{};  // even if the masters are the same
  PublicationHistory history_;
  std::set<std::string> repairing_;              // aliases
  std::map<std::string, std::string> warnings_;  // the latest one about a repair, by alias
  std::map<std::string, std::string> unsynced_;  // the reason, by alias
  std::string read_error_;                       // of the latest read
  std::string write_error_;                      // of the latest check_store()
  RoutingErrors routing_errors_;                 // likewise
  std::string checked_key_;                      // "" while there are no masters
  Masters unannounced_;                          // of the writes in progress, until Ports::before_write has had them
  unsigned writes_in_progress_ = 0;
  std::string logged_error_;
  std::string last_error_;
  std::chrono::system_clock::time_point last_error_at_{};
  bool started_ = false;
  bool stopped_ = false;
};

Reconciler::Impl::Impl(const asio::any_io_executor& executor, std::shared_ptr<KvStore> store,
                       const PublisherOptions& options, Ports ports)
    : store_(std::move(store)),
      prefix_(master_key(options.prefix, "")),
      store_timeout_(options.store_timeout),
      may_write_(options.may_write),
      // The publisher works on a strand of its own.
      publisher_({store_},
                 with_may_write(
                     options, [this, executor] { return asio::co_spawn(executor, may_write(), asio::use_awaitable); })),
      ports_(std::move(ports)),
      timer_(executor),
      tasks_(executor, logging_to(ports_.log, name())) {}

void Reconciler::Impl::start() {
  if (std::exchange(started_, true)) {
    return;
  }
  const auto self = shared_from_this();
  tasks_.spawn_loop("comparison", [self] { return reconcile(self); });
  end_of_watch_ = tasks_.spawn_cancellable("watch", tasks_.restarting("watch", [self] { return self->watch(); }));
}

void Reconciler::Impl::stop() {
  if (!std::exchange(stopped_, true)) {
    timer_.cancel();
    if (end_of_watch_) {
      end_of_watch_->emit(asio::cancellation_type::terminal);
    }
  }
}

asio::awaitable<void> Reconciler::Impl::shutdown(Self self) {
  self->stop();
  co_await self->tasks_.join();
}

void Reconciler::Impl::reconnect(std::shared_ptr<KvStore> store) {
  if (store != store_) {
    store_ = std::move(store);
    publisher_.set_stores({store_});
    compare_soon();
  }
}

ReconcilerHealth Reconciler::Impl::health() const {
  auto error = read_error_.empty() ? write_error_ : read_error_;
  const bool is_reachable = error.empty();
  if (is_reachable && !unsynced_.empty()) {
    error = "cluster " + unsynced_.begin()->first + ": " + unsynced_.begin()->second;
  } else if (is_reachable && !routing_errors_.empty()) {
    error = routing_errors_.begin()->second;
  }
  return {error, is_reachable, write_error_, last_error_, last_error_at_, unsynced_, routing_errors_};
}

void Reconciler::Impl::log(Severity severity, const std::string& message) const {
  if (ports_.log) {
    ports_.log(severity, name() + ": " + message);
  }
}

// Finds what a comparison cannot: a store that is full, or one that is down while there is nothing to compare.
asio::awaitable<void> Reconciler::Impl::check_store() {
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
  auto writable = co_await store->check_writable(checked_key_, deadline);
  if (writable) {
    writable = co_await check_routing();
  }
  const auto error = writable ? "" : writable.error().message();
  if (std::exchange(write_error_, error) != error && !writable && !is_transient(writable.error())) {
    log(Severity::warning, "the next master cannot be published: " + error);
  }
}

asio::awaitable<Result<void>> Reconciler::Impl::check_routing() {
  const auto store = store_;
  const auto deadline = steady_clock::now() + store_check_timeout;
  CO_TRY_ASSIGN(auto found, co_await store->check_routing(deadline));
  for (const auto& [key, error] : found) {
    if (!routing_errors_.contains(key)) {
      log(Severity::warning, error);
    }
  }
  routing_errors_ = std::move(found);
  co_return Result<void>();
}

asio::awaitable<bool> Reconciler::Impl::may_write() {
  if (!stopped_ && ports_.before_write) {
    auto masters = std::exchange(unannounced_, {});
    co_await ports_.before_write(std::move(masters));
  }
  if (!may_write_) {
    co_return true;
  }
  co_return co_await may_write_();
}

void Reconciler::Impl::compare_soon() {
  compare_at_ = {};
  timer_.cancel();
}

asio::awaitable<void> Reconciler::Impl::watch() {
  asio::steady_timer pause(timer_.get_executor());
  auto seen = Revision::none;
  steady_clock::time_point next_check{};
  while (!stopped_) {
    const auto store = store_;
    const auto deadline = steady_clock::now() + watch_timeout;
    const auto revision = co_await store->watch(prefix_, seen, deadline);
    if (!revision || *revision != seen) {
      compare_soon();
    }
    seen = revision ? *revision : Revision::none;
    if (steady_clock::now() >= next_check || !health().is_reachable || !routing_errors_.empty()) {
      next_check = steady_clock::now() + store_check_interval;
      co_await check_store();
    }
    pause.expires_after(revision ? pause_between_watches : reconcile_interval);
    co_await pause.async_wait(asio::use_awaitable);
  }
}

asio::awaitable<void> Reconciler::Impl::reconcile(Self self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  Masters published;
  while (!self->stopped_) {
    auto wanted = co_await self->ports_.wanted();
    const auto now = steady_clock::now();
    if (!self->stopped_ && (now >= self->compare_at_ || !std::ranges::equal(wanted, published, has_same_pairs))) {
      self->compare_at_ = now + full_comparison_interval;
      published = wanted;
      const auto valid = std::ranges::find_if(
          wanted, [&](const auto& master) { return check_master(self->prefix_, master).has_value(); });
      self->checked_key_ = valid == wanted.end() ? "" : self->prefix_ + valid->alias;
      std::erase_if(self->unsynced_, [&](const auto& each) {
        return !std::ranges::contains(wanted, each.first, &ClusterMaster::alias);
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

asio::awaitable<Reconciler::Impl::Written> Reconciler::Impl::write(Self self, Masters masters) {
  auto& history = self->history_;
  std::erase_if(masters, [](const auto& master) { return master.alias.empty(); });  // the report leaves them out
  for (auto& master : masters) {
    if (!master.replaces) {
      history.guard(master);
    }
  }
  std::ranges::copy_if(masters, std::back_inserter(self->unannounced_),
                       [&](const auto& master) { return check_master(self->prefix_, master).has_value(); });
  // A master may be published, and the store checked, before the next comparison.
  if (self->checked_key_.empty() && !self->unannounced_.empty()) {
    self->checked_key_ = self->prefix_ + self->unannounced_.front().alias;
  }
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
      written.repairs.push_back(
          {masters[at], *value, history.has_published(cluster.alias, *value), history.has_published(cluster.alias)});
      cluster.outcome = PublishOutcome::superseded;
      cluster.error.reset();
    }
  }
  self->take_report(written.report);
  co_return written;
}

asio::awaitable<Reconciler::Impl::Written> Reconciler::Impl::write_and_confirm(Self self, Masters masters) {
  const auto deadline = steady_clock::now() + self->store_timeout_;
  auto written = co_await write(self, masters);
  if (std::ranges::none_of(written.report.clusters, is_overtaken)) {
    co_return written;
  }
  asio::steady_timer pause(self->timer_.get_executor());
  while (self->writes_in_progress_ > 0) {
    if (self->stopped_ || steady_clock::now() >= deadline) {
      co_return written;
    }
    pause.expires_after(std::chrono::milliseconds(2));
    co_await pause.async_wait(asio::use_awaitable);
  }
  const auto states = co_await self->publisher_.look(std::move(masters));
  for (const auto& state : states.front().clusters) {
    for (auto& cluster : written.report.clusters) {
      if (cluster.alias == state.alias && state.is_in_step && is_overtaken(cluster)) {
        cluster.outcome = PublishOutcome::unchanged;
      }
    }
  }
  co_return written;
}

void Reconciler::Impl::take_report(const StoreReport& report) {
  if (ports_.on_report) {
    ports_.on_report({.stores = {report}});
  }
  if (!report.clusters.empty()) {
    read_error_ = report.error ? report.error->message() : "";
  }
  for (const auto& cluster : report.clusters) {
    if (is_in_store(cluster)) {
      unsynced_.erase(cluster.alias);
    } else if (cluster.error) {
      unsynced_[cluster.alias] = cluster.error->message();
      if (cluster.error->code == Errc::access_denied && prefix_ + cluster.alias == checked_key_) {
        write_error_ = cluster.error->message();  // check_store() would find it only seconds later
      }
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

asio::awaitable<StoreReport> Reconciler::Impl::force(Self self, Masters masters) {
  const net::Tasks::Guest guest(self->tasks_);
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
  auto written = co_await write_and_confirm(self, std::move(masters));
  co_return std::move(written.report);
}

asio::awaitable<StoreReport> Reconciler::Impl::publish(Self self, Masters masters) {
  const net::Tasks::Guest guest(self->tasks_);
  auto written = co_await write_and_confirm(self, std::move(masters));
  if (!written.repairs.empty()) {
    const auto repaired = co_await repair(self, std::move(written.repairs));
    for (const auto& cluster : repaired.clusters) {
      *std::ranges::find(written.report.clusters, cluster.alias, &ClusterReport::alias) = cluster;
    }
  }
  co_return std::move(written.report);
}

void Reconciler::Impl::start_due_repairs(Repairs repairs) {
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
  tasks_.spawn("repair", repair_in_background(shared_from_this(), std::move(due)));
}

asio::awaitable<void> Reconciler::Impl::repair_in_background(Self self, Repairs repairs) {
  const auto release_aliases = net::on_release([&] {
    for (const auto& each : repairs) {
      self->repairing_.erase(each.master.alias);
    }
  });
  co_await repair(self, repairs);
}

asio::awaitable<void> Reconciler::Impl::check(Repair repair, RepairDecision& decision) {
  if (ports_.check && !stopped_) {
    decision = co_await ports_.check(std::move(repair));
  }
}

asio::awaitable<StoreReport> Reconciler::Impl::repair(Self self, Repairs repairs) {
  StoreReport report{.store = self->name()};
  if (self->stopped_) {
    co_return report;
  }
  std::vector<RepairDecision> decisions(repairs.size());
  std::vector<asio::awaitable<void>> checks;
  for (std::size_t at = 0; at < repairs.size(); ++at) {
    checks.push_back(self->check(repairs[at], decisions[at]));
  }
  co_await net::run_all(std::move(checks), net::Cancellation::forwarded);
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
    if (decisions[at].action == RepairDecision::Action::retry || std::ranges::none_of(wanted, is_it)) {
      self->compare_by(steady_clock::now() + reconcile_interval);
    } else if (decisions[at].action == RepairDecision::Action::keep) {
      self->history_.keep(master.alias, stored, steady_clock::now());
      report.clusters.push_back(self->report_conflict(master.alias, decisions[at].reason));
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

void Reconciler::Impl::log_repair(const ClusterReport& cluster) {
  if (cluster.error) {
    warn_once(cluster.alias, "cannot repair its keys: " + cluster.error->message() + "; retrying");
  } else if (cluster.kept_value) {
    compare_soon();
  } else if (cluster.outcome == PublishOutcome::published) {
    log(Severity::info, "the master of " + cluster.alias + " is published");
    if (history_.count_repair(cluster.alias, steady_clock::now())) {
      report_conflict(cluster.alias, "another writer keeps changing its keys, so further repairs are delayed");
    } else {
      warnings_.erase(cluster.alias);
    }
  }
}

ClusterReport Reconciler::Impl::report_conflict(const std::string& alias, const std::string& text) {
  ClusterReport cluster{.alias = alias, .error = make_error(Errc::conflict, text)};
  take_report({.store = name(), .clusters = {cluster}});
  warn_once(alias, text);
  return cluster;
}

void Reconciler::Impl::warn_once(const std::string& alias, const std::string& text) {
  if (std::exchange(warnings_[alias], text) != text) {
    log(Severity::warning, "cluster " + alias + ": " + text);
  }
}

void Reconciler::Impl::log_outcome(const StoreReport& report) {
  for (const auto& cluster : report.clusters) {
    if (cluster.outcome == PublishOutcome::published) {
      log(Severity::info, "the master of " + cluster.alias + " is published");
    }
  }
  const auto error = first_error(report);
  if (report.clusters.empty() || std::exchange(logged_error_, error) == error) {
    return;  // without masters the store was not asked
  }
  if (error.empty()) {
    log(Severity::info, "masters are published again");
  } else {
    log(Severity::warning, "masters cannot be published: " + error);
  }
}

asio::awaitable<StoreState> Reconciler::Impl::look(Self self, Masters masters) {
  const net::Tasks::Guest guest(self->tasks_);
  auto states = co_await self->publisher_.look(std::move(masters));
  if (!states.front().error) {
    co_await self->check_store();
  }
  co_return std::move(states.front());
}

// ---- The public --------------------------------------------------------------------------------------------

Reconciler::Reconciler(const asio::any_io_executor& executor, std::shared_ptr<KvStore> store,
                       const PublisherOptions& options, Ports ports)
    : impl_(std::make_shared<Impl>(executor, std::move(store), options, std::move(ports))) {}

Reconciler::~Reconciler() {
  impl_->stop();
}

void Reconciler::start() {
  impl_->start();
}

void Reconciler::stop() {
  impl_->stop();
}

asio::awaitable<void> Reconciler::shutdown() {
  return Impl::shutdown(impl_);
}

std::string Reconciler::name() const {
  return impl_->name();
}

const std::string& Reconciler::prefix() const noexcept {
  return impl_->prefix();
}

ReconcilerHealth Reconciler::health() const {
  return impl_->health();
}

void Reconciler::reconnect(std::shared_ptr<KvStore> store) {
  impl_->reconnect(std::move(store));
}

asio::awaitable<StoreReport> Reconciler::publish(Masters masters) {
  return Impl::publish(impl_, std::move(masters));
}

asio::awaitable<StoreReport> Reconciler::force(Masters masters) {
  return Impl::force(impl_, std::move(masters));
}

asio::awaitable<StoreState> Reconciler::look(Masters masters) {
  return Impl::look(impl_, std::move(masters));
}

}  // namespace kvstore
