// Caches the settings of the servers, and evaluates the latest topology with them.
#include "supervisor/health/readiness_service.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/error_numbers.hpp"
#include "core/server_start.hpp"
#include "core/time_slice.hpp"
#include "policy/absent_members.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/own_settings.hpp"
#include "policy/readiness.hpp"
#include "policy/readiness_log.hpp"
#include "policy/readiness_pending.hpp"
#include "policy/recovery_history.hpp"
#include "supervisor/health/predictions.hpp"
#include "supervisor/health/server_settings.hpp"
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
constexpr std::chrono::seconds lock_check_interval{10};
constexpr auto token = asio::as_tuple(asio::use_awaitable);

bool may_be_locked(const Topology& topology, const InstanceKey& server) {
  const auto index = topology.find(server);
  const auto* const instance = index ? topology.node(*index).instance() : nullptr;
  const auto* const channel = instance == nullptr ? nullptr : instance->primary_channel();
  return channel != nullptr && instance->lag > channel->sql_delay + lock_check_interval;
}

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
        turn_(context.executor, steady_clock::time_point::max()) {}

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
    settings_.clear();  // it may be another account
    checked_.clear();
    last_topology_.reset();
  }

  static asio::awaitable<Answer> readiness(std::shared_ptr<Impl> self, std::optional<ClusterId> cluster,
                                           Settings settings);
  static asio::awaitable<Answer> readiness_of_recovered_clusters(std::shared_ptr<Impl> self);
  static asio::awaitable<std::vector<WhatIf>> what_if(std::shared_ptr<Impl> self, std::set<InstanceKey> dead);

 private:
  // Only the holder of the turn reads the servers.
  struct Turn {
    explicit Turn(Impl& of) : impl(of) { impl.is_asking_ = true; }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;
    ~Turn() {
      impl.is_asking_ = false;
      impl.turn_.cancel();  // all: the next in line may have been given up
    }
    Impl& impl;
  };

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
  void update_logins();
  void forget_settings(const InstanceKey& server);
  void forget_restarted_servers(const Topology& topology);
  asio::awaitable<void> guard();
  [[nodiscard]] std::optional<Settings> due_check();
  // Settings that are there are not read again unless they must be fresh.
  [[nodiscard]] std::vector<InstanceKey> servers_to_read(const ClusterSelection& selection, Settings settings) const;
  [[nodiscard]] asio::awaitable<Result<void>> read_decisions(Facts& facts) const;
  asio::awaitable<void> ask_servers(const ClusterSelection& selection, Settings settings);
  [[nodiscard]] std::vector<RefusedLogin> refused_logins() const;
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
  asio::steady_timer turn_;  // waited on for the turn to ask
  bool is_asking_ = false;
  SettingsByServer settings_;
  std::map<InstanceKey, steady_clock::time_point> read_at_;
  std::map<InstanceKey, std::chrono::sys_seconds> processes_;  // the start of each server, as its last probe showed it
  std::optional<ServerIdentity> state_server_;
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
    self->update_logins();
    self->forget_restarted_servers(*self->context_.discovery.topology());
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
    [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
  }
}

// Runs after each new reading of settings, and after a while for records and servers that were not ready.
asio::awaitable<void> ReadinessService::Impl::guard() {
  const auto records = context_.records->size();
  if (!context_.activities.is_history_loaded || (steady_clock::now() < next_guard_ && records == guarded_records_)) {
    co_return;
  }
  next_guard_ = steady_clock::now() + lock_check_interval;
  guarded_records_ = records;
  const auto changed = co_await guard_restarts(context_, settings_, state_server_);
  for (const auto& server : changed) {
    forget_settings(server);
  }
}

void ReadinessService::Impl::forget_settings(const InstanceKey& server) {
  settings_.erase(server);
  checked_.erase(server);
  last_topology_.reset();
}

// A restart replaces every setting with that of the option file.
void ReadinessService::Impl::forget_restarted_servers(const Topology& topology) {
  std::erase_if(processes_, [&](const auto& each) {
    const auto index = topology.find(each.first);
    const auto* const probe = index ? topology.node(*index).instance() : nullptr;
    const bool is_outdated = probe == nullptr || !is_same_start(probe->started, each.second);
    if (is_outdated) {
      forget_settings(each.first);
    }
    return is_outdated;
  });
}

// A server is read again when it begins or ceases to refuse new logins, or its privileges change.
void ReadinessService::Impl::update_logins() {
  context_.monitor.try_logins();
  for (const auto& [server, grants_hash] : context_.monitor.take_changed_logins()) {
    const auto known = settings_.find(server);
    if (known != settings_.end() && !(known->second && known->second->grants_hash == grants_hash)) {
      forget_settings(server);
    }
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
  const auto found = co_await self->ask_and_judge(std::move(selection), settings);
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
  std::erase_if(self->settings_, [&](const auto& known) { return !self->checked_.contains(known.first); });
  std::erase_if(self->read_at_, [&](const auto& known) { return !self->checked_.contains(known.first); });
  for (const auto& line : self->log_.lines_about(*found)) {
    self->context_.log.warning({}, "{}", line);
  }
}

// ---- Asking and judging ---------------------------------------------------------------------------------------------

std::vector<InstanceKey> ReadinessService::Impl::servers_to_read(const ClusterSelection& selection,
                                                                 Settings settings) const {
  auto servers = selection.servers();
  for (const auto& each : context_.monitor.refused_logins()) {
    if (each.is_silent) {
      std::erase(servers, each.server);  // it would only delay the answer
    }
  }
  if (settings == Settings::recent) {
    std::erase_if(servers, [&](const InstanceKey& server) {
      const auto read = read_at_.find(server);
      const auto known = settings_.find(server);
      if (read == read_at_.end() || known == settings_.end()) {
        return false;
      }
      const auto age = steady_clock::now() - read->second;
      return known->second ? age < lock_check_interval || !may_be_locked(*selection.topology, server)
                           : age < retry_interval;
    });
  }
  return servers;
}

asio::awaitable<Result<void>> ReadinessService::Impl::read_decisions(Facts& facts) const {
  const auto disabled = co_await context_.store.ask(std::mem_fn(&StoreView::recoveries_disabled));
  if (!disabled) {
    co_return disabled.error();
  }
  const auto now = stored_now();
  const auto& topology = *facts.view.topology;
  RecoveryQuery query;
  query.ended_since = now - longest_recovery_block(topology, *facts.policy);
  query.notice = RecoveryNotice::unacknowledged;
  const auto question = [query](StoreView& view) { return view.recoveries(query); };
  const auto recent = co_await context_.store.ask(question);
  if (!recent) {
    co_return recent.error();
  }
  for (const auto& recovery : *recent) {
    const bool blocks = recovery.blocks_next(now - recovery_block_of(recovery.cluster_id, topology, *facts.policy));
    if (blocks && can_block(recovery, RecoveredKind::master)) {
      facts.recent_recoveries.push_back(recovery);
    }
    if (blocks && can_block(recovery, RecoveredKind::intermediate_master)) {
      facts.all.blocked_moves.push_back(recovery.cluster_id);
    }
  }
  facts.all.recoveries = *disabled ? GlobalRecoveries::disabled : GlobalRecoveries::enabled;
  co_return Result<void>();
}

asio::awaitable<void> ReadinessService::Impl::ask_servers(const ClusterSelection& selection, Settings settings) {
  forget_restarted_servers(*context_.discovery.topology());
  auto servers = servers_to_read(selection, settings);
  while (is_asking_ && !servers.empty()) {
    [[maybe_unused]] const auto [code] = co_await turn_.async_wait(token);
    servers = servers_to_read(selection, settings);
  }
  if (servers.empty()) {
    co_return;
  }
  const Turn turn(*this);
  if (context_.find_state_server) {
    state_server_ = co_await context_.find_state_server();
  }
  const auto policy = policy_;
  auto found = co_await read_settings(context_.tasks, *policy, std::move(servers));
  for (auto& [server, answer] : found) {
    if (answer && policy->observes_only) {
      answer->may_promote = true;  // a trial needs no privileges for changes, so missing ones are only a warning
    }
    settings_.insert_or_assign(server, std::move(answer));
    read_at_[server] = steady_clock::now();
    if (const auto index = selection.topology->find(server); index && selection.topology->node(*index).instance()) {
      processes_[server] = selection.topology->node(*index).instance()->started;
    }
  }
  next_guard_ = {};
}

// The reading of a server's settings is a login too. It is the later one if it was asked for.
std::vector<RefusedLogin> ReadinessService::Impl::refused_logins() const {
  auto all = context_.monitor.refused_logins();
  for (const auto& [server, answer] : settings_) {
    if (!answer && (answer.error().code == Errc::tls_failed || is_connection_refusal(answer.error().number))) {
      all.insert(all.begin(), {.server = server,
                               .error = answer.error().message(),
                               .has_held_session = context_.monitor.detector().held_session(server) != nullptr});
    }
  }
  std::erase_if(all, [&](const RefusedLogin& each) {
    const auto known = settings_.find(each.server);
    return !each.accepts_previous && known != settings_.end() && known->second &&
           read_at_.at(each.server) > each.tried_at;
  });
  return all;
}

asio::awaitable<std::vector<ClusterReadiness>> ReadinessService::Impl::judge(const ClusterSelection& selection,
                                                                             Facts& facts) const {
  auto& all = facts.all;
  facts.view = context_.view(selection.topology);
  all.state_server = state_server_;
  all.stores = context_.store_health();
  all.repair_points = repair_points_;
  all.has_rescue = context_.hooks.has_commands(HookMoment::rescue);
  all.refused_logins = refused_logins();
  all.supervisor_blockers = blockers_;
  all.last_ping = [this](const InstanceKey& master) { return context_.monitor.detector().last_seen(master); };
  all.pings = [this](const InstanceKey& master) { return context_.monitor.detector().pings(master); };
  for (const auto* cluster : selection.clusters) {
    for (const auto member : cluster->members) {
      if (const auto known = settings_.find(selection.topology->node(member).key()); known != settings_.end()) {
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

// Nothing else may run between the last reading of settings_ and the copy that judge() makes.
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
  const auto gathered = co_await gather(selection, settings, facts);
  if (!gathered) {
    co_return gathered.error();
  }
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
  auto results = co_await self->predictions_.what_if(clusters, dead, facts.all);
  co_return results;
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
  auto answer = co_await self->ask_and_judge(std::move(selection), settings);
  co_return answer;
}

asio::awaitable<ReadinessService::Answer> ReadinessService::Impl::readiness_of_recovered_clusters(
    std::shared_ptr<Impl> self) {
  const net::Tasks::Guest guest(self->context_.tasks);
  auto selection = self->recovered_clusters();
  const auto view = self->context_.view(selection.topology);
  std::erase_if(selection.clusters, [&](const Cluster* cluster) { return !is_listed(*cluster, view); });
  auto answer = co_await self->ask_and_judge(std::move(selection), Settings::recent);
  co_return answer;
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
