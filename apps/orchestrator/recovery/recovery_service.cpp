// Looks at the fleet once a second, and at once when the monitor says that something has changed.
#include "recovery/recovery_service.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "logging/log.hpp"
#include "recovery/active_recoveries.hpp"
#include "recovery/aftermath.hpp"
#include "recovery/fleet_evidence.hpp"
#include "recovery/grants_check.hpp"
#include "recovery/lost_replicas.hpp"
#include "recovery/obstacles.hpp"
#include "recovery/planning.hpp"
#include "recovery/read_only_masters.hpp"
#include "recovery/recovered_kind.hpp"
#include "settings/recovery_policies.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using topology::Finding;
using topology::InstanceKey;
using topology::recovery::RecoveryReport;

namespace {

constexpr std::chrono::seconds analysis_interval{1};
// While the picture learns who replicates from a new master, which must be watched as soon as it does: one that fails
// now and is back at once, read-only by its option file, would otherwise never be missed.
constexpr std::chrono::milliseconds analysis_interval_after_recovery{50};
// A master that only the leader has lost for so long: another node leads better.
constexpr std::chrono::seconds isolation_limit{3};
constexpr std::chrono::minutes hand_over_interval{1};
// Replicas of a restarted server connect again by themselves.
constexpr std::chrono::seconds cut_off_limit{10};

// One that has died before it was seen in its new role is still a replica in the picture.
void regard_as_master(Finding& finding) {
  if (finding.recovery == topology::RecoveryKind::intermediate_master) {
    finding.code = topology::AnalysisCode::dead_master;
    finding.recovery = topology::RecoveryKind::master;
  }
}

}  // namespace

class RecoveryService::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(asio::any_io_executor executor, const Configuration& configuration, RecoveryParts parts)
      : executor_(std::move(executor)),
        configuration_(configuration),
        parts_(std::move(parts)),
        analysis_policy_(analysis_policy(configuration)),
        timer_(executor_) {}

  // Once, before anything else.
  void prepare();
  void start();
  void stop();
  void reconfigure(const Configuration& configuration);
  void wake() { timer_.cancel(); }

  std::vector<Finding> findings(Healthy healthy = Healthy::left_out) const;
  std::vector<state::RecoveryStep> live_steps() const { return active_->live_steps().all(); }
  bool is_replaced(const InstanceKey& instance) const { return active_->replaced().contains(instance); }
  [[nodiscard]] const ActiveRecoveries& active() const noexcept { return *active_; }
  [[nodiscard]] StateClient& state() const noexcept { return parts_.state; }
  asio::awaitable<topology::Result<RecoveryReport>> recover(Finding finding, RecoveryOrder order);
  asio::awaitable<RecoveryPlan> plan(Finding finding, RecoveryOrder order);

 private:
  static asio::awaitable<void> run(std::shared_ptr<Impl> self);
  static asio::awaitable<void> respond(std::shared_ptr<Impl> self, Finding finding);
  static asio::awaitable<void> hand_over(std::shared_ptr<Impl> self, InstanceKey master);
  [[nodiscard]] std::string reason_to_stay_read_only(const Finding& finding) const;
  [[nodiscard]] std::vector<api::Blocker> obstacles(const Finding& finding, GlobalRecoveries recoveries) const;
  void look();
  void master_returned(const InstanceKey& master);
  void reconnect_replicas(const InstanceKey& master);
  void reconnect_all_replicas();
  void look_at_findings(const topology::Topology& topology);
  void consider(const Finding& finding);
  [[nodiscard]] bool is_confirmed(const Finding& finding);
  [[nodiscard]] bool is_being_judged(const Finding& finding);
  [[nodiscard]] bool may_begin(const Finding& finding);
  [[nodiscard]] FleetView view() const;
  [[nodiscard]] asio::awaitable<GlobalRecoveries> global_recoveries();

  asio::any_io_executor executor_;
  Configuration configuration_;
  RecoveryParts parts_;
  topology::AnalysisPolicy analysis_policy_;
  asio::steady_timer timer_;
  std::shared_ptr<ActiveRecoveries> active_;
  std::shared_ptr<LostReplicas> lost_replicas_;
  std::shared_ptr<const topology::Topology> watched_;        // the picture that the monitor got last
  std::set<InstanceKey> considered_;                         // failures that are being responded to
  std::map<InstanceKey, topology::AnalysisCode> announced_;  // failures that hooks and log know of
  std::set<InstanceKey> waiting_;                            // failures of which the log says what they wait for
  // Since when something is so that counts only when it lasts.
  std::map<std::pair<InstanceKey, topology::AnalysisCode>, steady_clock::time_point> lasting_;
  topology::StaleCoordinatesByInstance stale_coordinates_;
  steady_clock::time_point next_hand_over_{};
  std::function<void()> wake_;
  bool has_reconnected_replicas_ = false;
  bool started_ = false;
  bool stopped_ = false;
};

FleetView RecoveryService::Impl::view() const {
  return {parts_.discovery.topology(), parts_.operators.annotations(), std::chrono::system_clock::now()};
}

std::vector<Finding> RecoveryService::Impl::findings(Healthy healthy) const {
  const auto now = view();
  auto evidence = evidence_of(now);
  evidence.judgements = parts_.monitor.judgements();
  evidence.stale_coordinates = stale_coordinates_;
  auto policy = analysis_policy_;
  policy.include_no_problem = healthy == Healthy::included;
  return topology::analyze(*now.topology, evidence, policy);
}

// ---- Looking -------------------------------------------------------------------------------------------------------

void RecoveryService::Impl::prepare() {
  wake_ = [weak = weak_from_this()] {
    if (const auto self = weak.lock()) {
      self->wake();
    }
  };
  active_ = std::make_shared<ActiveRecoveries>(executor_, configuration_, parts_, wake_);
  const auto is_busy = [active = active_](const topology::ClusterId& cluster) {
    return !active->knows_history() || active->is_busy(cluster);
  };
  lost_replicas_ = std::make_shared<LostReplicas>(executor_, configuration_, parts_, is_busy);
}

void RecoveryService::Impl::start() {
  started_ = true;
  parts_.monitor.lead({wake_, [this](const InstanceKey& master) { master_returned(master); }});
  active_->start();
  asio::co_spawn(executor_, run(shared_from_this()), asio::detached);
}

asio::awaitable<void> RecoveryService::Impl::run(std::shared_ptr<Impl> self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto held = self->parts_.hold();
  while (!self->stopped_) {
    if (!self->active_->knows_history()) {
      co_await self->active_->learn_history();
    }
    co_await self->active_->end_backoffs();
    self->look();
    self->timer_.expires_after(self->active_->has_just_recovered() ? analysis_interval_after_recovery
                                                                   : analysis_interval);
    [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
  }
}

// Soon after a restart the picture shows whether the master takes writes. A recovery sees to the replicas itself.
void RecoveryService::Impl::master_returned(const InstanceKey& master) {
  parts_.discovery.discover_later(master);
  reconnect_replicas(master);
}

void RecoveryService::Impl::reconnect_replicas(const InstanceKey& master) {
  const auto topology = parts_.discovery.topology();
  const auto index = topology->find(master);
  if (index && !active_->is_busy(topology->cluster_of(topology->node(*index)).id) &&
      !active_->replaced().contains(master)) {
    parts_.monitor.detector().reconnect_replicas(master);
  }
}

void RecoveryService::Impl::look() {
  if (stopped_) {
    return;
  }
  const auto now = view();
  if (now.topology != watched_) {
    watched_ = now.topology;
    parts_.monitor.watch(masters_to_watch(*watched_, configuration_.recovery));
  }
  active_->look_at_roles(*now.topology);
  lost_replicas_->look_at(now);
  auto found = found_again(now, active_->replaced());
  std::erase_if(found, [this](const InstanceKey& key) { return lost_replicas_->is_pending(key); });
  end_lost_downtimes(executor_, parts_, found);
  const auto lost_here = parts_.monitor.lost_only_here(isolation_limit);
  if (lost_here && steady_clock::now() >= next_hand_over_) {
    next_hand_over_ = steady_clock::now() + hand_over_interval;
    asio::co_spawn(executor_, hand_over(shared_from_this(), *lost_here), asio::detached);
  }
  if (active_->knows_history()) {
    reconnect_all_replicas();
    look_at_findings(*now.topology);
  }
}

// Of masters that came back while nobody led.
void RecoveryService::Impl::reconnect_all_replicas() {
  if (std::exchange(has_reconnected_replicas_, true)) {
    return;
  }
  for (const auto& master : masters_to_watch(*watched_, configuration_.recovery)) {
    reconnect_replicas(master.key);
  }
}

void RecoveryService::Impl::look_at_findings(const topology::Topology& topology) {
  const auto begun = steady_clock::now();
  auto found = findings();
  const auto lasted = steady_clock::now() - begun;
  // A replaced master stays dead until somebody repairs it; that must not raise an alert.
  auto open = found;
  std::erase_if(open, [this](const Finding& finding) { return !active_->reason_not_to_replace(finding.key).empty(); });
  parts_.metrics.fleet_analysed(open, lasted);
  stale_coordinates_ = topology::update_stale_coordinates(stale_coordinates_, found, std::chrono::system_clock::now());
  const auto is_over = [&](const InstanceKey& key, std::optional<topology::AnalysisCode> code) {
    return std::ranges::none_of(
        found, [&](const Finding& finding) { return finding.key == key && (!code || finding.code == *code); });
  };
  std::erase_if(announced_, [&](const auto& known) { return is_over(known.first, known.second); });
  std::erase_if(waiting_, [&](const InstanceKey& key) { return is_over(key, std::nullopt); });
  std::erase_if(lasting_, [&](const auto& known) { return is_over(known.first.first, known.first.second); });
  for (auto& finding : found) {
    if (active_->is_new_master(finding.key)) {
      regard_as_master(finding);
    }
    if (is_looked_at(topology, finding.cluster.id, parts_.monitor.judgements())) {
      consider(finding);
    }
  }
}

// Others see a master that this node has lost: they would notice its death, and this one would not.
asio::awaitable<void> RecoveryService::Impl::hand_over(std::shared_ptr<Impl> self, InstanceKey master) {
  constexpr std::chrono::seconds patience{1};
  const auto held = self->parts_.hold();
  const auto deadline = steady_clock::now() + patience;
  const auto views = co_await self->parts_.monitor.ask_voters(master, deadline);
  const auto count = [&](topology::VoterView::Word word) {
    return std::ranges::count(views, word, &topology::VoterView::word);
  };
  using Word = topology::VoterView::Word;
  if (self->stopped_ || count(Word::master_answers) <= count(Word::master_lost)) {
    co_return;
  }
  spdlog::warn("only this node cannot reach {}: another one shall lead", master.to_string());
  const auto yielded = co_await self->parts_.state.yield_leadership();
  if (!yielded) {
    spdlog::warn("nobody takes over: {}", yielded.error().message());
  }
}

// ---- Responding ----------------------------------------------------------------------------------------------------

// A picture that shows a server as dead is second to the detector, which has looked at it just now.
bool RecoveryService::Impl::is_confirmed(const Finding& finding) {
  const bool is_cut_off =
      finding.code == topology::AnalysisCode::all_intermediate_master_replicas_failing_to_connect_or_dead;
  const bool is_read_only = kind_of(finding) == RecoveredKind::read_only_master;
  if (!is_cut_off && !is_read_only) {
    return parts_.monitor.is_dead(finding.key);
  }
  if (is_read_only && active_->is_new_master(finding.key)) {
    return false;  // it has been opened, and the picture is older
  }
  const auto now = steady_clock::now();
  const auto since = lasting_.try_emplace({finding.key, finding.code}, now).first->second;
  const auto limit = is_cut_off ? cut_off_limit : read_only_patience(*parts_.discovery.topology(), finding.key);
  return now - since >= limit;
}

// A probe may fail just before the detector's verdict. The hooks would then run twice for one crash.
bool RecoveryService::Impl::is_being_judged(const Finding& finding) {
  constexpr std::chrono::seconds longest_wait{1};
  if (finding.code != topology::AnalysisCode::unreachable_master || parts_.monitor.judgements().contains(finding.key)) {
    return false;
  }
  const auto now = steady_clock::now();
  return now - lasting_.try_emplace({finding.key, finding.code}, now).first->second < longest_wait;
}

// Nobody may write to two servers, not even on an operator's word.
std::string RecoveryService::Impl::reason_to_stay_read_only(const Finding& finding) const {
  if (kind_of(finding) != RecoveredKind::read_only_master) {
    return {};
  }
  if (active_->may_be_deposed(finding.key)) {
    return "another server has taken the place of " + finding.key.to_string();
  }
  const auto rival = rival_of(*parts_.discovery.topology(), finding.key);
  return rival.empty() ? "" : finding.key.to_string() + " may not be the master: " + rival;
}

std::vector<api::Blocker> RecoveryService::Impl::obstacles(const Finding& finding, GlobalRecoveries recoveries) const {
  auto blockers = obstacles_to(finding, recoveries);
  auto reason = kind_of(finding) == RecoveredKind::master ? active_->reason_not_to_replace(finding.key)
                                                          : reason_to_stay_read_only(finding);
  if (!reason.empty()) {
    blockers.push_back({api::Blocker::Kind::not_actionable, std::move(reason), ""});
  }
  return blockers;
}

bool RecoveryService::Impl::may_begin(const Finding& finding) {
  if (active_->is_resting(finding)) {
    return false;
  }
  if (kind_of(finding) == RecoveredKind::read_only_master) {
    return true;
  }
  const auto reason = active_->reason_to_wait(finding);
  if (!reason.empty() && waiting_.insert(finding.key).second) {
    log_warning({.cluster = finding.cluster.alias, .instance = finding.key.to_string()},
                "recovery of cluster {} waits: {}", finding.cluster.alias, reason);
  }
  return reason.empty();
}

void RecoveryService::Impl::consider(const Finding& finding) {
  const bool is_handled = finding.recovery == topology::RecoveryKind::none || active_->is_busy(finding.cluster.id) ||
                          active_->replaced().contains(finding.key) || considered_.contains(finding.key);
  if (is_handled || is_being_judged(finding)) {
    return;
  }
  const auto known = announced_.find(finding.key);
  const bool is_known = known != announced_.end() && known->second == finding.code;
  const bool confirmed = is_confirmed(finding);
  const bool recovers = confirmed && obstacles(finding, GlobalRecoveries::enabled).empty();
  if (recovers ? !may_begin(finding) : is_known || (can_recover(finding) && !confirmed)) {
    return;
  }
  considered_.insert(finding.key);
  asio::co_spawn(executor_, respond(shared_from_this(), finding), asio::detached);
}

asio::awaitable<GlobalRecoveries> RecoveryService::Impl::global_recoveries() {
  const auto question = [](state::State& state) { return state.recoveries_disabled(); };
  const auto disabled = co_await parts_.state.ask(question);
  if (!disabled) {
    co_return GlobalRecoveries::unknown;
  }
  co_return *disabled ? GlobalRecoveries::disabled : GlobalRecoveries::enabled;
}

asio::awaitable<void> RecoveryService::Impl::respond(std::shared_ptr<Impl> self, Finding finding) {
  const auto held = self->parts_.hold();
  const auto recoveries = co_await self->global_recoveries();
  const auto obstacles = self->obstacles(finding, recoveries);
  self->considered_.erase(finding.key);
  if (self->stopped_ || self->active_->is_busy(finding.cluster.id)) {
    co_return;
  }
  if (obstacles.empty()) {
    if (self->may_begin(finding)) {  // others may have begun meanwhile
      self->active_->begin(std::move(finding));
    }
    co_return;
  }
  const auto known = self->announced_.find(finding.key);
  const bool is_news = known == self->announced_.end() || known->second != finding.code;
  self->announced_[finding.key] = finding.code;
  if (!is_news) {
    co_return;
  }
  if (can_recover(finding)) {
    log_warning({.cluster = finding.cluster.alias, .instance = finding.key.to_string()},
                "cluster {}: {} is not recovered: {}", finding.cluster.alias, finding.key.to_string(),
                to_text(obstacles));
  }
  if (!finding.skippable_due_to_downtime) {
    co_await announce_failure(self->active_->tools(), finding);
  }
}

// ---- Operators -----------------------------------------------------------------------------------------------------

asio::awaitable<topology::Result<RecoveryReport>> RecoveryService::Impl::recover(Finding finding, RecoveryOrder order) {
  const auto reason = reason_to_stay_read_only(finding);
  if (!reason.empty()) {
    co_return topology::make_error(topology::Errc::canceled, reason);
  }
  const auto active = active_;
  auto report = co_await active->recover(std::move(finding), std::move(order));
  co_return report;
}

asio::awaitable<RecoveryPlan> RecoveryService::Impl::plan(Finding finding, RecoveryOrder order) {
  const auto self = shared_from_this();
  const auto recoveries = co_await global_recoveries();
  RecoveryPlan plan;
  plan.obstacles = obstacles(finding, recoveries);
  const auto now = view();
  const FailureDetails details{finding, configuration_.recovery, parts_.monitor.detector().last_seen(finding.key),
                               parts_.monitor.detector().pings(finding.key)};
  plan.choice = planned_choice(now, details, configuration_, order);
  plan.finding = std::move(finding);
  std::vector<InstanceKey> servers;
  for (const auto& verdict : plan.choice.verdicts) {
    servers.push_back(verdict.key);
  }
  const auto missing = co_await find_missing_grants(executor_, configuration_, std::move(servers));
  auto cluster = plan.finding.cluster.id;
  auto past = co_await past_blockers(parts_.state, std::move(cluster), configuration_.recovery.recovery_block);
  std::ranges::move(past, std::back_inserter(plan.obstacles));
  std::ranges::move(blockers_of(missing), std::back_inserter(plan.obstacles));
  const auto waits = active_->reason_to_wait(plan.finding);
  if (!waits.empty()) {
    plan.obstacles.push_back({api::Blocker::Kind::too_many_recoveries, waits, ""});
  }
  co_return plan;
}

void RecoveryService::Impl::stop() {
  if (std::exchange(stopped_, true)) {
    return;
  }
  timer_.cancel();
  parts_.metrics.forget_findings();
  if (started_) {
    parts_.monitor.follow();
  }
  active_->stop();
}

void RecoveryService::Impl::reconfigure(const Configuration& configuration) {
  configuration_ = configuration;
  analysis_policy_ = analysis_policy(configuration);
  watched_ = nullptr;
  active_->reconfigure();
  timer_.cancel();
}

// ---- The service ---------------------------------------------------------------------------------------------------

RecoveryService::RecoveryService(asio::any_io_executor executor, const Configuration& configuration,
                                 RecoveryParts parts)
    : impl_(std::make_shared<Impl>(std::move(executor), configuration, std::move(parts))) {
  impl_->prepare();
}

RecoveryService::~RecoveryService() {
  impl_->stop();
}

void RecoveryService::start() {
  impl_->start();
}

void RecoveryService::stop() {
  impl_->stop();
}

void RecoveryService::reconfigure(const Configuration& configuration) {
  impl_->reconfigure(configuration);
}

void RecoveryService::fleet_has_changed() {
  impl_->wake();
}

std::vector<Finding> RecoveryService::findings(Healthy healthy) const {
  return impl_->findings(healthy);
}

std::vector<state::RecoveryStep> RecoveryService::live_steps() const {
  return impl_->live_steps();
}

bool RecoveryService::is_replaced(const InstanceKey& instance) const {
  return impl_->is_replaced(instance);
}

std::string RecoveryService::reason_not_to_replace(const InstanceKey& master) const {
  return impl_->active().reason_not_to_replace(master);
}

asio::awaitable<state::Result<std::vector<DeposedMaster>>> RecoveryService::deposed_masters() {
  auto masters = co_await impl_->state().ask(read_deposed_masters);
  co_return masters;
}

asio::awaitable<topology::Result<RecoveryReport>> RecoveryService::recover(Finding finding, RecoveryOrder order) {
  return impl_->recover(std::move(finding), std::move(order));
}

asio::awaitable<RecoveryPlan> RecoveryService::plan(Finding finding, RecoveryOrder order) {
  return impl_->plan(std::move(finding), std::move(order));
}

}  // namespace orchestrator
