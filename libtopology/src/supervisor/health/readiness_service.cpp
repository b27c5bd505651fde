// Evaluates the latest topology with the cached settings of the servers.
#include "supervisor/health/readiness_service.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include "core/pause.hpp"
#include "core/time_slice.hpp"
#include "net/try.hpp"
#include "policy/absent_members.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/own_settings.hpp"
#include "policy/readiness.hpp"
#include "policy/readiness_log.hpp"
#include "policy/readiness_pending.hpp"
#include "policy/recovery_history.hpp"
#include "supervisor/health/predictions.hpp"
#include "supervisor/health/settings_cache.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "supervisor/state/restart_guard.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using Settings = SettingsAge;

namespace {

constexpr std::chrono::seconds readiness_interval{1};
constexpr std::chrono::minutes check_interval{10};
constexpr std::chrono::seconds retry_interval{30};
constexpr std::chrono::seconds guard_interval{10};

bool is_listed(const Cluster& cluster, const FleetView& view) {
  return !is_left_behind(cluster, view) && !is_remnant(cluster, view);
}

// Some clusters of one topology snapshot.
struct ClusterSelection {
  std::shared_ptr<const Topology> topology;
  std::vector<const Cluster*> clusters{};
  bool is_requested = false;  // by an operator or a program, and not by the periodic check

  [[nodiscard]] std::vector<InstanceKey> servers() const {
    std::vector<InstanceKey> all;
    for (const auto* cluster : clusters) {
      auto servers = servers_to_ask(*topology, *cluster);
      std::move(servers.begin(), servers.end(), std::back_inserter(all));
    }
    return all;
  }
};

}  // namespace

class ReadinessService::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(Context& context, RepairPoints repair_points, SupervisorBlockers blockers)
      : policy_(std::make_shared<const SupervisorPolicy>(context.policy)),
        context_(context),
        repair_points_(std::move(repair_points)),
        blockers_(std::move(blockers)),
        predictions_(context_.monitor.detector()),
        timer_(context.executor),
        cache_(context, [this](const InstanceKey& server) {
          checked_.erase(server);
          last_topology_.reset();
        }) {}

  void start() {
    context_.tasks.spawn_loop("readiness check", [self = shared_from_this()] { return run(self); });
  }
  void stop() {
    stopped_ = true;
    timer_.cancel();
  }
  void reconfigure(const SupervisorPolicy& policy) {
    policy_ = std::make_shared<const SupervisorPolicy>(policy);
    predictions_.forget();
    cache_.keep_only({});  // it may be another account
    checked_.clear();
    last_topology_.reset();
  }

  static asio::awaitable<Answer> readiness(std::shared_ptr<Impl> self, std::optional<ClusterId> cluster,
                                           Settings settings);
  static asio::awaitable<Answer> readiness_of_recovered_clusters(std::shared_ptr<Impl> self);
  static asio::awaitable<std::vector<WhatIf>> what_if(std::shared_ptr<Impl> self, std::set<InstanceKey> dead);

 private:
  // The facts of one answer, with what they refer to.
  struct Facts {
    Facts(FleetView fleet, std::shared_ptr<const SupervisorPolicy> current)
        : view(std::move(fleet)), policy(std::move(current)), all{view, *policy, {}, recent_recoveries, settings} {}
    Facts(const Facts&) = delete;
    Facts& operator=(const Facts&) = delete;

    FleetView view;
    std::shared_ptr<const SupervisorPolicy> policy;
    std::vector<Recovery> recent_recoveries;
    SettingsByServer settings;  // a copy, because the cache changes while the clusters are judged
    ReadinessFacts all;
  };

  static asio::awaitable<void> run(std::shared_ptr<Impl> self);
  static asio::awaitable<void> check(std::shared_ptr<Impl> self, Settings settings);
  [[nodiscard]] ClusterSelection recovered_clusters() const;
  asio::awaitable<void> guard();
  [[nodiscard]] std::optional<Settings> due_check();
  [[nodiscard]] asio::awaitable<Result<void>> read_decisions(Facts& facts) const;
  asio::awaitable<void> ask_servers(const ClusterSelection& selection, Settings settings);
  asio::awaitable<Result<void>> gather(const ClusterSelection& selection, Settings settings, Facts& facts);
  [[nodiscard]] asio::awaitable<std::vector<ClusterReadiness>> judge(const ClusterSelection& selection,
                                                                     Facts& facts) const;
  asio::awaitable<Answer> ask_and_judge(ClusterSelection selection, Settings settings);

  std::shared_ptr<const SupervisorPolicy> policy_;  // an answer keeps the one that it began with
  Context& context_;
  RepairPoints repair_points_;
  SupervisorBlockers blockers_;
  Predictions predictions_;
  asio::steady_timer timer_;
  SettingsCache cache_;
  std::set<InstanceKey> checked_;       // servers that the last check was about
  std::vector<InstanceKey> unchecked_;  // those that were new in the previous round
  steady_clock::time_point next_check_ = steady_clock::time_point::max();
  steady_clock::time_point next_guard_{};
  std::size_t guarded_records_ = 0;
  ReadinessLog log_;
  PendingPoints pending_;
  std::weak_ptr<const Topology> last_topology_;
  bool stopped_ = false;
};

// ---- The periodic check ---------------------------------------------------------------------------------------------

asio::awaitable<void> ReadinessService::Impl::run(std::shared_ptr<Impl> self) {
  while (!self->stopped_) {
    self->context_.monitor.try_logins();
    self->cache_.forget_changed_servers();
    if (const auto reason = self->due_check()) {
      const auto settings = *reason;
      co_await check(self, settings);
    }
    if (!self->stopped_) {
      co_await self->guard();
    }
    if (self->stopped_) {
      co_return;
    }
    self->timer_.expires_after(readiness_interval);
    co_await wait_on(self->timer_);
  }
}

// Runs after each new reading of settings, and after a while for records and servers that were not ready.
asio::awaitable<void> ReadinessService::Impl::guard() {
  const auto records = context_.records->size();
  if (!context_.activities.is_history_loaded || (steady_clock::now() < next_guard_ && records == guarded_records_)) {
    co_return;
  }
  next_guard_ = steady_clock::now() + guard_interval;
  guarded_records_ = records;
  const auto changed = co_await guard_restarts(context_, cache_.settings(), cache_.state_server());
  for (const auto& server : changed) {
    cache_.forget(server);
  }
}

// The other clusters are not expected to fail over.
ClusterSelection ReadinessService::Impl::recovered_clusters() const {
  ClusterSelection selection{context_.discovery.topology()};
  for (const auto& cluster : selection.topology->clusters()) {
    if (policy_->analysis.recovers_master(cluster) || policy_->analysis.recovers_intermediate_master(cluster)) {
      selection.clusters.push_back(&cluster);
    }
  }
  return selection;
}

// Returns how recent the settings must be, if a check is due. New servers are checked once discovery finds no more.
std::optional<Settings> ReadinessService::Impl::due_check() {
  const auto topology = context_.discovery.topology();
  const bool is_due = steady_clock::now() >= next_check_;
  const bool is_unchanged = std::exchange(last_topology_, topology).lock() == topology && unchecked_.empty();
  if ((is_unchanged && !is_due) || !is_looked_at(*topology)) {
    return std::nullopt;
  }
  if (is_due) {
    return Settings::fresh;
  }
  auto unchecked = recovered_clusters().servers();
  std::erase_if(unchecked, [&](const InstanceKey& server) { return checked_.contains(server); });
  const bool is_settled = !unchecked.empty() && unchecked == unchecked_;
  unchecked_ = std::move(unchecked);
  return is_settled ? std::optional(Settings::recent) : std::nullopt;
}

asio::awaitable<void> ReadinessService::Impl::check(std::shared_ptr<Impl> self, Settings settings) {
  auto selection = self->recovered_clusters();
  const auto servers = selection.servers();
  // The guard needs only the settings, and must not wait for the predictions of a large fleet.
  co_await self->ask_servers(selection, settings);
  if (!self->stopped_) {
    co_await self->guard();
  }
  if (self->stopped_) {
    co_return;
  }
  const auto found = co_await self->ask_and_judge(std::move(selection), Settings::recent);
  if (!found) {
    self->context_.log.warning({}, "cannot check whether the clusters can fail over: {}", found.error().message());
    self->next_check_ = steady_clock::now() + retry_interval;
    co_return;
  }
  if (settings == Settings::fresh || self->next_check_ == steady_clock::time_point::max()) {
    self->next_check_ = steady_clock::now() + check_interval;
  }
  self->checked_ = {servers.begin(), servers.end()};
  // The settings of other servers were read for a request, and are outdated now.
  self->cache_.keep_only(self->checked_);
  for (const auto& line : self->log_.lines_about(*found)) {
    self->context_.log.warning({}, "{}", line);
  }
}

// ---- Asking and judging ---------------------------------------------------------------------------------------------

asio::awaitable<Result<void>> ReadinessService::Impl::read_decisions(Facts& facts) const {
  CO_TRY_ASSIGN(const auto disabled, co_await context_.store.ask(std::mem_fn(&StoreView::recoveries_disabled)));
  const auto now = stored_now();
  const auto& topology = *facts.view.topology;
  RecoveryQuery query;
  query.ended_since = now - longest_recovery_block(topology, *facts.policy);
  query.notice = RecoveryNotice::unacknowledged;
  const auto question = [query](StoreView& view) { return view.recoveries(query); };
  CO_TRY_ASSIGN(const auto recent, co_await context_.store.ask(question));
  for (const auto& recovery : recent) {
    const bool blocks = recovery.blocks_next(now - recovery_block_of(recovery.cluster_id, topology, *facts.policy));
    if (blocks && can_block(recovery, RecoveredKind::master)) {
      facts.recent_recoveries.push_back(recovery);
    }
    if (blocks && can_block(recovery, RecoveredKind::intermediate_master)) {
      facts.all.blocked_moves.push_back(recovery.cluster_id);
    }
  }
  facts.all.recoveries = disabled ? GlobalRecoveries::disabled : GlobalRecoveries::enabled;
  co_return Result<void>();
}

asio::awaitable<void> ReadinessService::Impl::ask_servers(const ClusterSelection& selection, Settings settings) {
  // An operator who asks about one cluster may just have changed it.
  const auto lifetime = settings == Settings::fresh                                ? steady_clock::duration::zero()
                        : selection.is_requested && selection.clusters.size() == 1 ? std::chrono::seconds(10)
                                                                                   : steady_clock::duration::max();
  if (co_await cache_.update(selection.topology, selection.servers(), lifetime, policy_)) {
    next_guard_ = {};
  }
}

asio::awaitable<std::vector<ClusterReadiness>> ReadinessService::Impl::judge(const ClusterSelection& selection,
                                                                             Facts& facts) const {
  auto& all = facts.all;
  facts.view = context_.view(selection.topology);
  all.state_server = cache_.state_server();
  all.stores = context_.store_health();
  all.repair_points = repair_points_;
  all.has_rescue = context_.hooks.has_commands(HookMoment::rescue);
  all.has_promotion_hook = context_.hooks.has_commands(HookMoment::post_master_failover) ||
                           context_.hooks.has_commands(HookMoment::post_failover);
  all.hostname = context_.hostname;
  all.refused_logins = cache_.refused_logins();
  all.supervisor_blockers = blockers_;
  all.last_ping = [this](const InstanceKey& master) { return context_.monitor.detector().last_seen(master); };
  all.pings = [this](const InstanceKey& master) { return context_.monitor.detector().pings(master); };
  const auto& cached = cache_.settings();
  for (const auto* cluster : selection.clusters) {
    for (const auto member : cluster->members) {
      if (const auto known = cached.find(selection.topology->node(member).key()); known != cached.end()) {
        facts.settings.insert(*known);
      }
    }
  }
  std::vector<ClusterReadiness> found;
  for (const auto* cluster : selection.clusters) {
    if (!found.empty()) {
      co_await TimeSlice::await();
    }
    found.push_back(readiness_of(*cluster, all));
  }
  co_return found;
}

// Nothing else may run between the last reading of settings and the copy that judge() makes.
asio::awaitable<Result<void>> ReadinessService::Impl::gather(const ClusterSelection& selection, Settings settings,
                                                             Facts& facts) {
  const auto decided = co_await read_decisions(facts);
  if (context_.check_program && !selection.clusters.empty()) {
    facts.all.program = co_await context_.check_program();
  }
  co_await ask_servers(selection, settings);
  co_return decided;
}

asio::awaitable<ReadinessService::Answer> ReadinessService::Impl::ask_and_judge(ClusterSelection selection,
                                                                                Settings settings) {
  Facts facts(context_.view(selection.topology), policy_);
  CO_TRY(co_await gather(selection, settings, facts));
  auto clusters = co_await judge(selection, facts);
  const auto age = clusters.size() == 1 && selection.is_requested ? Settings::fresh : settings;
  co_await predictions_.confirm(clusters, facts.all, age);
  for (auto& cluster : clusters) {
    pending_.apply(cluster, steady_clock::now());
  }
  co_return clusters;
}

asio::awaitable<std::vector<WhatIf>> ReadinessService::Impl::what_if(std::shared_ptr<Impl> self,
                                                                     std::set<InstanceKey> dead) {
  const net::Tasks::Guest guest(self->context_.tasks);
  ClusterSelection selection{self->context_.discovery.topology()};
  Facts facts(self->context_.view(selection.topology), self->policy_);
  const auto is_dead = [&](NodeIndex index) { return dead.contains(selection.topology->node(index).key()); };
  for (const auto& each : selection.topology->clusters()) {
    if (std::ranges::any_of(each.members, is_dead) && !is_left_behind(each, facts.view)) {
      selection.clusters.push_back(&each);
    }
  }
  const auto gathered = co_await self->gather(selection, Settings::recent, facts);
  facts.all.recoveries = gathered ? facts.all.recoveries : GlobalRecoveries::unknown;
  const auto clusters = co_await self->judge(selection, facts);
  co_return co_await self->predictions_.what_if(clusters, dead, facts.all);
}

asio::awaitable<ReadinessService::Answer> ReadinessService::Impl::readiness(std::shared_ptr<Impl> self,
                                                                            std::optional<ClusterId> cluster,
                                                                            Settings settings) {
  const net::Tasks::Guest guest(self->context_.tasks);
  ClusterSelection selection{.topology = self->context_.discovery.topology(), .is_requested = true};
  const auto view = self->context_.view(selection.topology);
  for (const auto& each : selection.topology->clusters()) {
    if (cluster ? each.id == *cluster : is_listed(each, view)) {
      selection.clusters.push_back(&each);
    }
  }
  co_return co_await self->ask_and_judge(std::move(selection), settings);
}

asio::awaitable<ReadinessService::Answer> ReadinessService::Impl::readiness_of_recovered_clusters(
    std::shared_ptr<Impl> self) {
  const net::Tasks::Guest guest(self->context_.tasks);
  auto selection = self->recovered_clusters();
  const auto view = self->context_.view(selection.topology);
  std::erase_if(selection.clusters, [&](const Cluster* cluster) { return !is_listed(*cluster, view); });
  co_return co_await self->ask_and_judge(std::move(selection), Settings::recent);
}

// ---- The service ----------------------------------------------------------------------------------------------------

ReadinessService::ReadinessService(Context& context, RepairPoints repair_points, SupervisorBlockers blockers)
    : impl_(std::make_shared<Impl>(context, std::move(repair_points), std::move(blockers))) {}

ReadinessService::~ReadinessService() {
  impl_->stop();
}

void ReadinessService::start() {
  impl_->start();
}
void ReadinessService::stop() {
  impl_->stop();
}
void ReadinessService::reconfigure(const SupervisorPolicy& policy) {
  impl_->reconfigure(policy);
}

asio::awaitable<std::vector<WhatIf>> ReadinessService::what_if(std::set<InstanceKey> dead) {
  return Impl::what_if(impl_, std::move(dead));
}

asio::awaitable<ReadinessService::Answer> ReadinessService::readiness(std::optional<ClusterId> cluster,
                                                                      Settings settings) {
  return Impl::readiness(impl_, std::move(cluster), settings);
}

asio::awaitable<ReadinessService::Answer> ReadinessService::readiness_of_recovered_clusters() {
  return Impl::readiness_of_recovered_clusters(impl_);
}

}  // namespace topology::supervisor
