// Tests each remedy with a dry run. If that is refused, health shows the refusal instead of the command.
#include "supervisor/health/advisor.hpp"

#include <algorithm>

#include "core/error_numbers.hpp"
#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "policy/absent_members.hpp"
#include "policy/members.hpp"
#include "policy/overdue_probe.hpp"
#include "policy/readiness_action.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/fence/last_master.hpp"
#include "supervisor/state/job_list.hpp"
#include "topology/operations/table.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

bool is_stopped_replica(const MemberStatus& member) {
  return member.state == MemberStatus::State::stopped && member.role != MemberStatus::Role::master;
}

// The operation that would bring the member back without replacing its data.
std::optional<operations::Request> way_back(const MemberStatus& member, const InstanceKey& master) {
  using enum MemberStatus::State;
  if (member.state == writable) {
    return operations::set_read_only(member.key);
  }
  if (is_stopped_replica(member)) {
    return operations::start_replica(member.key);
  }
  if (member.state != outside || !member.remedy.empty()) {
    return std::nullopt;
  }
  if (member.role == MemberStatus::Role::old_master) {
    return operations::Request("rejoin", member.key);
  }
  return member.source ? operations::relocate(member.key, master) : operations::attach_replica(member.key, master);
}

// A new copy cures neither the network nor an account.
bool may_need_copy(const MemberStatus& member, const FleetView& view) {
  using enum MemberStatus::State;
  const auto index = view.topology->find(member.key);
  if (!index || !view.topology->node(*index).observation->check.last_check_valid ||
      member.role == MemberStatus::Role::master) {
    return false;
  }
  const auto is_about_data = [&](const ReplicationChannel& each) {
    return each.last_io_errno == 0 || is_position_refusal(each.last_io_errno);
  };
  return member.state == incomplete || member.state == diverged ||
         (member.state == broken &&
          std::ranges::all_of(view.topology->node(*index).instance()->channels, is_about_data));
}

Remedy advice_for(const operations::Request& request, const operations::Report& prediction) {
  if (prediction.end != operations::End::done) {
    return {format("{} would be refused: {}", request.operation, prediction.message)};
  }
  return make_remedy(Action{.operation = request.operation,
                            .instance = request.instance,
                            .destination = request.destination,
                            .allow = request.allow,
                            .accept_data_loss = request.accept_data_loss,
                            .is_conditional = request.operation == "rebuild"});
}

// The probe of a silent host takes seconds to fail, and the previous one shows it as the master that it was.
bool has_outdated_probe(const DeposedMaster& old_master, Context& context, const FleetView& view) {
  const auto index = view.topology->find(old_master.key);
  const auto latest = context.discovery.observation(old_master.key);
  if (!index || !latest) {
    return false;
  }
  const auto& shown = *view.topology->node(*index).observation;
  return shown.check.last_check_valid && !shown.instance->read_only &&
         (shown.check.last_seen < old_master.second_writer_since || !latest->check.last_check_valid ||
          is_overdue(*latest, context.policy.analysis.view.poll_interval, view.now));
}

OldMasters find_old_masters(Context& context, const FleetView& view) {
  OldMasters found;
  for (const auto& each : context.fence_list->all()) {
    if (const auto index = view.topology->find(each.successor); index && each.is_replaced) {
      found.by_cluster[view.topology->cluster_of(view.topology->node(*index)).id].push_back(each.key);
    }
    if (has_outdated_probe(each, context, view)) {
      found.outdated.insert(each.key);
    }
  }
  return found;
}

void mark_outdated(std::vector<MemberStatus>& members, const std::set<InstanceKey>& outdated) {
  for (auto& member : members) {
    if (member.role == MemberStatus::Role::old_master && outdated.contains(member.key)) {
      member = {
          .key = member.key,
          .role = member.role,
          .problem = member.problem.empty() ? "" : "has been replaced, and has not answered its latest probe yet"};
    }
  }
}

void explain_failed_rebuilds(ClusterReadiness& cluster) {
  for (const auto& each : cluster.plan) {
    const auto member = std::ranges::find(cluster.members, each.action.instance, &MemberStatus::key);
    if (each.action.operation == "rebuild" && !each.error.empty() && member != cluster.members.end() &&
        !member->problem.empty() && member->state != MemberStatus::State::rebuilding) {
      member->problem += "; it is not rebuilt automatically: " + each.error;
    }
  }
}

}  // namespace

asio::awaitable<Advisor::Advice> Advisor::advise(MemberStatus member, InstanceKey master) {
  Advice advice{{member.remedy, member.actions}};
  bool needs_copy = may_need_copy(member, context_.view());
  if (const auto request = way_back(member, master)) {
    auto report = co_await operations_->predict(*request);
    // An ordinary move would bring along what the replica has received from an old master.
    if (request->operation == "relocate") {
      auto comparison = *request;
      comparison.is_lost_replica = true;
      const auto compared = co_await operations_->predict(std::move(comparison));
      report.lines = compared.lines;
    }
    advice.extra = join(report.lines, ", ");
    needs_copy = !report.lines.empty() || report.error.refusal == info(Refusal::purged_logs).name;
    advice.remedy = needs_copy ? Remedy() : advice_for(*request, report);
  }
  if (!needs_copy) {
    co_return advice;
  }
  operations::Request rebuild("rebuild", member.key);
  const auto view = context_.view();
  const auto* const node = view.find(member.key);
  const auto* const top = view.find(master);
  if (node == nullptr || top == nullptr) {
    co_return advice;
  }
  if (member.role != MemberStatus::Role::old_master && node->cluster != top->cluster) {
    rebuild.destination = master;
    rebuild.allow.emplace_back(info(Refusal::not_a_replica).name);
  }
  rebuild.accept_data_loss = true;
  auto report = co_await operations_->predict(rebuild);
  if (report.error.refusal == info(Refusal::semi_sync).name) {  // it is the last replica that acknowledges
    rebuild.allow.emplace_back(report.error.refusal);
    report = co_await operations_->predict(rebuild);
    const auto delay = context_.policy.analysis.settings_of(view.topology->cluster_of(*top)).write_alone_after;
    report.warnings.push_back(delay > 0s
                                  ? format("a rebuild stops commits for {} s", delay.count())
                                  : "commits wait during a rebuild, unless you first use disable-semi-sync-master");
  }
  rebuild.accept_data_loss = report.loses_data;
  const auto* const purpose = report.end != operations::End::done ? ""
                              : report.extra_transactions == 0    ? "to replace its data, run: "
                              : context_.policy.operations.save_directory.empty()
                                  ? "to destroy them, once you have exported what you need, run: "
                              : report.method == operations::RebuildMethod::rewind
                                  ? "to save them to a file and undo them, run: "
                                  : "to save them to a file and replace its data, run: ";
  // The warnings say why the cheaper method is not used.
  const auto warnings = report.warnings.empty() ? "" : join(report.warnings, "; ") + "; ";
  advice.remedy = make_remedy(advice.remedy, advice.remedy.text.empty() ? "" : "; ", warnings, purpose,
                              advice_for(rebuild, report));
  co_return advice;
}

asio::awaitable<void> Advisor::work(std::shared_ptr<Advisor> self) {
  const auto leave = net::on_release([self] { --self->workers_; });
  while (!self->queue_.empty() && !self->context_.is_stopped) {
    const auto entry = self->queue_.back().lock();
    self->queue_.pop_back();
    if (!entry) {
      continue;
    }
    const auto master = entry->members.front().key;
    Answers answers;
    if (entry->has_writer) {
      auto takeover = operations::takeover(master);
      const auto report = co_await self->operations_->predict(std::move(takeover));
      answers.takeover_refusal = report.end == operations::End::done ? "" : report.message;
    }
    for (const auto& member : entry->members) {
      if (!member.problem.empty() && (entry->has_writer || is_stopped_replica(member)) && !self->context_.is_stopped) {
        auto advice = co_await self->advise(member, master);
        answers.members.emplace(member.key, std::move(advice));
      }
    }
    if (const auto source = self->context_.keeper->outside_source(master); source && !source->defect.empty()) {
      const MemberStatus copy{
          .key = master, .role = MemberStatus::Role::replica, .state = MemberStatus::State::diverged};
      answers.members.insert_or_assign(master, co_await self->advise(copy, master));
    }
    entry->lifetime = answers == entry->answers ? std::min<Clock::duration>(2 * entry->lifetime, 10min) : 2s;
    entry->answers = std::move(answers);
    entry->since = Clock::now();
    entry->is_pending = false;
  }
}

Advisor::EntryPtr Advisor::entry_for(const ClusterReadiness& cluster, const Node* writer, Asker asker) {
  constexpr std::size_t most_workers = 8;
  const auto shape = [](const MemberStatus& each) {
    return std::tie(each.key, each.role, each.state, each.semi_sync, each.source, each.remedy);
  };
  decltype(Entry::points) points;
  for (const auto& point : cluster.points) {
    points.emplace_back(point.instance, point.kind);
  }
  auto& entry = entries_[cluster.cluster.id];
  if (!entry || entry->has_writer != (writer != nullptr) || entry->points != points ||
      !std::ranges::equal(entry->members, cluster.members, {}, shape, shape)) {
    entry = std::make_shared<Entry>(Entry{cluster.members, std::move(points)});
    entry->has_writer = writer != nullptr;
  }
  const auto age = Clock::now() - entry->since;
  const bool is_due = asker == Asker::monitor ? age > (entry->answers ? 10min : 1min) && queue_.size() < most_workers
                                              : asker == Asker::fresh || !entry->answers || age > entry->lifetime ||
                                                    (asker == Asker::cluster && age > 10s);
  if (is_due && !std::exchange(entry->is_pending, true)) {
    queue_.push_back(entry);
    if (workers_ < most_workers) {
      ++workers_;
      context_.tasks.spawn("prediction", work(shared_from_this()));
    }
  }
  return entry;
}

void Advisor::fill_in(ClusterReadiness& cluster, const Answers& answers) {
  if (!answers.takeover_refusal.empty()) {
    cluster.takeover_blockers.push_back({ReadinessPoint::Severity::weakens,
                                         ReadinessPoint::Kind::takeover,
                                         {},
                                         "a switchover would be refused: " + answers.takeover_refusal});
  }
  for (auto& member : cluster.members) {
    const auto advice = answers.members.find(member.key);
    if (advice == answers.members.end()) {
      continue;
    }
    // The master of a standby that needs a rebuild has no problem as a member.
    const auto defect = std::ranges::find(cluster.points, ReadinessPoint::Kind::source_broken, &ReadinessPoint::kind);
    if (member.problem.empty() && defect != cluster.points.end() && defect->instance == member.key) {
      const auto& [text, actions] = advice->second.remedy;
      defect->remedy = text + (actions.empty() ? "" : "; then rebuild each of its replicas");
      defect->action = actions.empty() ? std::nullopt : std::optional(actions.front());
      continue;
    }
    member.set_remedy(advice->second.remedy);
    if (!advice->second.extra.empty()) {
      member.state = MemberStatus::State::diverged;
      member.problem += ", and has transactions that the master lacks: " + advice->second.extra;
    }
  }
}

void Advisor::mark_rebuilds(std::vector<MemberStatus>& members) const {
  for (auto& member : members) {
    for (const auto& each :
         context_.jobs->changes(member.key) ? operations_->running() : std::vector<RunningOperation>()) {
      if (each.request.operation == "rebuild" && each.request.instance == member.key) {
        member.state = MemberStatus::State::rebuilding;
        member.problem = "is being rebuilt" + (each.steps.empty() ? "" : ": " + each.steps.back().message);
        member.set_remedy({});
      }
    }
  }
}

std::vector<MemberStatus> Advisor::assess(const Cluster& cluster, const OldMasters& old_masters,
                                          const FleetView& view) const {
  auto limits = context_.policy.analysis.view;
  limits.reasonable_lag = context_.policy.analysis.settings_of(cluster).reasonable_lag.value_or(limits.reasonable_lag);
  const auto own = old_masters.by_cluster.find(cluster.id);
  auto members = members_of(cluster, own == old_masters.by_cluster.end() ? std::span<const InstanceKey>() : own->second,
                            view, limits);
  mark_rebuilds(members);
  mark_outdated(members, old_masters.outdated);
  return members;
}

std::map<ClusterId, std::vector<MemberStatus>> Advisor::settled_members(const std::set<ClusterId>& clusters) const {
  std::map<ClusterId, std::vector<MemberStatus>> found;
  if (context_.is_stopped) {
    return found;
  }
  const auto view = context_.view();
  const auto old_masters = find_old_masters(context_, view);
  for (const auto& cluster : view.topology->clusters()) {
    const auto is_unsettled = [&](NodeIndex index) {
      const auto& node = view.topology->node(index);
      return node.observation->check.last_checked == SystemTime() || context_.jobs->takes_over(node.key());
    };
    if (clusters.contains(cluster.id) && !context_.activities.must_wait(Work::member_events, cluster.id) &&
        std::ranges::none_of(cluster.members, is_unsettled)) {
      found[cluster.id] = is_remnant(cluster, view) ? std::vector<MemberStatus>() : assess(cluster, old_masters, view);
    }
  }
  return found;
}

asio::awaitable<void> Advisor::complete(std::vector<ClusterReadiness>& clusters, Asker asker) {
  const auto view = context_.view();
  const auto& topology = *view.topology;
  const auto old_masters = find_old_masters(context_, view);
  std::erase_if(entries_, [oldest = Clock::now() - 1h](const auto& each) { return each.second->since < oldest; });
  std::vector<std::pair<ClusterReadiness*, EntryPtr>> asked;
  for (auto& each : clusters) {
    const auto index = topology.find(each.master);
    if (!index) {
      continue;
    }
    const auto& master = topology.node(*index);
    const auto& cluster = topology.cluster_of(master);
    each.members = assess(cluster, old_masters, view);
    const bool heads_standby = view.record_of(cluster.id).is_standby() && master.observation->check.last_check_valid;
    const auto* const writer = heads_standby ? &master : serving_master(topology, cluster);
    const bool can_start_replica =
        master.observation->check.last_check_valid && std::ranges::any_of(each.members, is_stopped_replica);
    if (each.members.size() > 1 && (writer != nullptr || can_start_replica) &&
        !context_.activities.must_wait(Work::advice, cluster.id)) {
      asked.emplace_back(&each, entry_for(each, writer, asker));
    }
  }
  add_takeovers(clusters, operations_->running());
  co_await add_recoveries(clusters, context_);
  const auto is_pending = [](const auto& each) { return each.second->is_pending; };
  const auto deadline = Clock::now() + (asker == Asker::monitor ? 0s : 3s);
  while (!context_.is_stopped && Clock::now() < deadline && std::ranges::any_of(asked, is_pending)) {
    co_await pause_for(5ms);
  }
  for (const auto& [cluster, entry] : asked) {
    if (entry->answers) {
      cluster->is_takeover_checked = entry->has_writer;
      fill_in(*cluster, *entry->answers);
    }
    explain_failed_rebuilds(*cluster);
  }
}

asio::awaitable<Supervisor::Readiness> with_old_masters(asio::awaitable<Supervisor::Readiness> question,
                                                        Context& context, [[maybe_unused]] net::Tasks::Guest guest) {
  auto clusters = co_await std::move(question);
  if (!clusters) {
    co_return clusters;
  }
  for (auto& each : *clusters) {
    if (!context.fence_list->reason_not_to_replace(each.master).empty()) {
      continue;
    }
    if (auto left = describe_departure(each.master, context); !left.problem.empty()) {
      for (auto& point : each.points) {
        if (point.kind == ReadinessPoint::Kind::durability) {
          point.remedy = left.remedy;
          point.action = left.action;
        }
      }
      each.points.insert(each.points.begin(),
                         {ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::lost_history, each.master,
                          std::move(left.problem), std::move(left.remedy), std::nullopt, left.action});
    }
  }
  co_return clusters;
}

namespace {

std::string running_steps_of(const Recovery& recovery, const LiveSteps& live) {
  std::vector<std::string> steps;
  for (const auto& step : live.all()) {
    if (step.recovery_uid == recovery.uid && step.phase == running_phase) {
      steps.push_back(step.name + (step.message.empty() ? "" : ": " + step.message));
    }
  }
  return join(steps, "; ");
}

// Null unless the server's last probe has failed.
const CheckStatus* failed_check_of(const InstanceKey& server, const Topology& topology) {
  const auto index = topology.find(server);
  const auto* const check = index ? &topology.node(*index).observation->check : nullptr;
  return check != nullptr && !check->last_check_valid && check->last_checked != SystemTime() ? check : nullptr;
}

}  // namespace

void add_takeovers(std::vector<ClusterReadiness>& clusters, const std::vector<RunningOperation>& running) {
  for (const auto& each : running) {
    const auto* const row = operations::find_operation(each.request.operation);
    if (row == nullptr || row->kind != operations::Kind::takeover || each.steps.empty()) {
      continue;
    }
    for (auto& cluster : clusters) {
      if (cluster.master == each.request.instance) {
        cluster.plan.insert(cluster.plan.begin(),
                            {.action = {std::string(row->name), cluster.master, each.request.destination},
                             .stage = PlannedAction::Stage::running,
                             .progress = each.steps.back().message});
      }
    }
  }
}

boost::asio::awaitable<void> add_recoveries(std::vector<ClusterReadiness>& clusters, Context& context) {
  const auto topology = context.discovery.topology();
  for (auto& cluster : clusters) {
    const auto* const failed = failed_check_of(cluster.master, *topology);
    if (failed == nullptr && context.activities.recovery_in(cluster.cluster.id) == nullptr) {
      continue;
    }
    const auto question = [id = cluster.cluster.id](StoreView& view) { return view.recoveries({.cluster_id = id}); };
    const auto recoveries = co_await context.store.ask(question);
    if (!recoveries || recoveries->empty()) {
      continue;
    }
    const auto& latest = *std::ranges::max_element(*recoveries, {}, &Recovery::id);
    const Action recover{"recover", latest.key};
    if (latest.is_running()) {
      cluster.plan.insert(cluster.plan.begin(), {.action = recover,
                                                 .stage = PlannedAction::Stage::running,
                                                 .progress = running_steps_of(latest, context.live_steps)});
    } else if (failed != nullptr && !latest.successful && latest.key == cluster.master &&
               latest.ended_at > failed->last_seen) {
      cluster.plan.insert(
          cluster.plan.begin(),
          {.action = recover, .stage = PlannedAction::Stage::failed, .error = join(latest.errors, "; ")});
    }
  }
}

}  // namespace topology::supervisor
