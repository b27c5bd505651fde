// Runs the rounds and their repairs, and shows the plan to health and the analysis.
#include "supervisor/controller/controller.hpp"

#include "core/pause.hpp"
#include "operations/refusal_kind.hpp"
#include "policy/readiness_action.hpp"
#include "policy/return_rules.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/problems.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

std::string describe_outcome(const Repair& repair, const operations::Report& report) {
  const bool is_done = report.end == operations::End::done;
  if (repair.operation && !repair.changes) {
    return is_done ? report.message : format("{}: {}", repair.point.problem, report.message);
  }
  std::vector<std::string> statements;
  std::ranges::transform(report.statements, std::back_inserter(statements), &operations::Statement::text);
  std::ranges::copy(report.warnings, std::back_inserter(statements));
  return format("{}; {}: {}", repair.point.problem, is_done ? "repaired" : "the repair has failed and is retried",
                is_done ? join(statements, "; ") : report.message);
}

}  // namespace

// ---- Rounds ---------------------------------------------------------------------------------------------------------

void Controller::tick(const FleetView& view) {
  update_stalls(view);
  request_round();
}

void Controller::request_round() {
  is_round_wanted_ = true;
  if (!context_.is_stopped && !std::exchange(is_running_, true)) {
    context_.tasks.spawn("controller", run_rounds(shared_from_this()));
  }
}

Controller::Task Controller::run_rounds(std::shared_ptr<Controller> self) {
  const auto end = net::on_release([self] { self->is_running_ = false; });
  while (self->is_round_wanted_ && !self->context_.is_stopped && self->context_.activities.is_history_loaded) {
    if (const auto early = self->next_round_ - Clock::now(); early.count() > 0) {
      co_await pause_for(early);
      continue;
    }
    self->is_round_wanted_ = false;
    self->next_round_ = Clock::now() + 200ms;
    co_await self->run_round();
  }
}

Controller::Task Controller::run_round() {
  auto view = context_.view();
  updates_.check_semi_sync_replicas(view);
  for (const auto& cluster : view.topology->clusters()) {
    const auto started = view.record_of(cluster.id).started;
    co_await updates_.update(cluster, view);
    if (const auto& record = view.record_of(cluster.id); record.started != started) {
      attempts_.forget(record.master);
    }
  }
  updates_.purge(view);
  view = context_.view(view.topology);  // with the present holds
  for (auto* replicas : {&immovable_, &diverged_}) {
    std::erase_if(*replicas, [&](const InstanceKey& each) { return !view.note_on(each).lost; });
  }
  const std::function<bool(const InstanceKey&)> awaits_move = [&](const InstanceKey& replica) {
    return !immovable_.contains(replica) && new_source_of(replica, view, context_.policy) != nullptr;
  };
  co_await updates_.update_losses(view, awaits_move);
  [[maybe_unused]] const auto saved = co_await context_.keeper->save();
  if (context_.is_stopped) {
    co_return;
  }
  std::erase_if(comparisons_, [&](const auto& each) { return !view.note_on(each.first).deposed; });
  auto absent = find_absent(view);
  attempts_.begin_round(Clock::now());
  for (const auto& cluster : view.topology->clusters()) {
    if (cluster.is_guest) {
      continue;
    }
    auto own = absent.extract(cluster.id);
    const auto state = state_of(cluster, view, own ? std::move(own.mapped()) : AbsentMembers());
    begin_due_comparisons(state);
    begin_due_repairs(state);
  }
}

void Controller::begin_due_repairs(const ClusterState& state) {
  const auto& topology = *state.view.topology;
  for (auto& repair : plan(state)) {
    const auto& server = repair.point.instance;
    if (state.readings.is_in_flux && is_urgent(repair, state) && attempts_.error_of(repair).empty()) {
      context_.jobs->give_way_to(JobList::UrgentWork::repair, state.cluster.id, state.intent.master);
    }
    // A MariaDB master answers no probe while its commits wait. On any other silent server the attempt would time out.
    if (!attempts_.is_due(repair, state) || (context_.is_silent(server) && server != state.intent.master) ||
        context_.jobs->changes(server) || (repair.activity == Activity::rebuild && context_.jobs->has_rebuild())) {
      continue;
    }
    if (repair.activity == Activity::release) {
      stalled_.at(state.intent.master).note_release(Clock::now());
    }
    attempts_.begin(repair, state.cluster.id);
    context_.tasks.spawn("repair",
                         attempt(shared_from_this(), cluster_info(topology, state.cluster), std::move(repair)));
  }
}

// ---- Repairs --------------------------------------------------------------------------------------------------------

Controller::Task Controller::attempt(std::shared_ptr<Controller> self, ClusterInfo cluster, Repair repair) {
  const auto end = net::on_release([&] { self->attempts_.withdraw(repair); });
  if (!repair.obstacle.empty()) {
    self->conclude(cluster, repair, operations::refused_report(operations::refusal("{}", repair.obstacle)));
    co_return;
  }
  const bool is_on_replica = repair.point.instance != self->context_.view().record_of(cluster.id).last_writer();
  std::optional<AutomaticRun> automatic = AutomaticRun{
      std::bind_front(&Controller::confirm, self.get(), cluster.id, repair), repair.identities, is_on_replica};
  auto request = repair.request();
  const auto result = co_await self->operations_->run(std::move(request), std::move(automatic));
  if (!self->withdrawn_.extract(repair.point.instance)) {
    self->conclude(cluster, repair, result.report);
  }
}

// Runs once the repair has its locks. Repair::changes checks the server again by itself; an operation must still be in
// the plan.
asio::awaitable<Result<void>> Controller::confirm(ClusterId cluster, Repair repair) {
  const auto& server = repair.point.instance;
  const auto withdraw = [&] {
    withdrawn_.insert(server);
    return operations::refusal("the repair is withdrawn");
  };
  if (repair.activity == Activity::rebuild) {
    co_await compare(shared_from_this(), server);
  }
  const auto recoveries = co_await context_.read_global_switch();
  const auto view = context_.view();
  const auto clusters = view.topology->clusters();
  const auto found = std::ranges::find(clusters, cluster, &Cluster::id);
  if (recoveries == GlobalRecoveries::unknown || found == clusters.end() ||
      context_.activities.must_wait(Work::urgent_repair, cluster)) {
    co_return withdraw();
  }
  const auto is_same = [&](const Repair& each) {
    return each.point == repair.point && each.activity == repair.activity && each.obstacle.empty() &&
           each.request().value == repair.request().value;
  };
  if (const auto state = state_of(*found, view, find_absent(view)[cluster]);
      hold_on(repair, state) || (repair.operation && std::ranges::none_of(plan(state), is_same))) {
    co_return withdraw();
  }
  auto saved = Result<void>();
  if (repair.lowers_role) {
    auto& record = context_.keeper->records()[cluster];
    const auto kept = std::ranges::find(record.replicas, server, &KeptReplica::key);
    (kept == record.replicas.end() ? record.wait_count : kept->acknowledges).is_being_lowered = true;
    saved = co_await context_.keeper->save(cluster);
  }
  co_return saved;
}

// Each success is audited, and each failure that differs from the last one.
void Controller::conclude(const ClusterInfo& cluster, const Repair& repair, const operations::Report& report) {
  const auto& server = repair.point.instance;
  const bool is_done = report.end == operations::End::done;
  const bool is_needless =
      !repair.operation && report.statements.empty() && report.error.refusal == info(Refusal::precondition).name;
  const bool is_new_error = attempts_.end(repair, is_done || is_needless ? "" : report.message, Clock::now());
  if (is_needless && repair.activity != Activity::release) {
    context_.log.info({.cluster = cluster.alias, .instance = server.to_string()},
                      "cluster {}: {}: {}; not repaired, because a new reading does not confirm it", cluster.alias,
                      server, repair.point.problem);
  }
  // A stopped replica may be movable once it runs.
  if (const auto seen = context_.keeper->last_probe(server);
      repair.activity == Activity::replica_move && seen && is_replicating(*seen) &&
      (report.error.code == Errc::unsupported || report.error.code == Errc::wrong_server)) {
    immovable_.insert(server);
  }
  if (repair.activity == Activity::replica_move && report.extra_transactions > 0) {
    diverged_.insert(server);
  }
  if (is_done && repair.activity == Activity::reader_move) {
    context_.keeper->records()[cluster.id].stream.former = {};
  }
  if (is_done) {
    diverged_.erase(server);
    updates_.record_success(repair.request(), cluster.id, repair.point.kind == ReadinessPoint::Kind::events);
    comparisons_.erase(server);
    context_.fence_list->read_again(server);
    request_round();
  }
  if (is_done ? report.statements.empty() && report.warnings.empty() : !is_new_error) {
    return;
  }
  const auto message = describe_outcome(repair, report);
  context_.log.write(is_done ? LogLevel::info : LogLevel::warning,
                     {.cluster = cluster.alias, .instance = server.to_string()},
                     format("cluster {}: {}: {}", cluster.alias, server, message));
  context_.events.on_repair(cluster, server, message);
}

asio::awaitable<OperationResult> Controller::run(operations::Request request) {
  const net::Tasks::Guest guest(context_.tasks);
  if (const auto* const row = operations::find_operation(request.operation);
      context_.policy.observes_only && row != nullptr && row->changes_servers()) {
    OperationResult refused;
    refused.report = operations::refused_report(operations::refusal("{}", observe_only_reason));
    co_return refused;
  }
  updates_.record_members(request.instance);
  updates_.record_second_writer(request);
  request = completed(std::move(request));
  auto result = co_await operations_->run(request);
  const auto topology = context_.discovery.topology();
  if (const auto index = topology->find(request.instance); index && result.report.end == operations::End::done) {
    updates_.record_success(request, topology->cluster_of(topology->node(*index)).id, request.operation == "repair");
    request_round();
  }
  co_return result;
}

// A problem of a server that an operator is working on is expected, unless orchestrator has caused it.
std::vector<ReadinessPoint> Controller::points(const Cluster& cluster, const FleetView& view) const {
  std::vector<ReadinessPoint> points;
  const auto state = state_of(cluster, view);
  for (auto& repair : plan(state)) {
    if (!repair.is_readiness_point() || (repair.activity == Activity::repair && is_on_server(hold_on(repair, state)))) {
      continue;
    }
    if (const auto error = attempts_.error_of(repair); !error.empty()) {
      repair.point.problem += "; the repair has failed: " + error;
    }
    points.push_back(std::move(repair.point));
  }
  if (const auto reopened = context_.activities.reopened_at.find(state.intent.master);
      reopened != context_.activities.reopened_at.end() && Clock::now() < reopened->second + 10min) {
    points.push_back(with_action({ReadinessPoint::Severity::note, ReadinessPoint::Kind::reopened, reopened->first,
                                  "it was made read-only, and RecoverNonWriteableMaster has made it writable again",
                                  "to keep it read-only, first run: "},
                                 {.operation = "pause", .cluster = cluster.alias}));
  }
  std::ranges::move(inspection_->points(cluster, view), std::back_inserter(points));
  return points;
}

void Controller::add_plans(std::vector<ClusterReadiness>& clusters) const {
  const auto view = context_.view();
  auto absent = find_absent(view);
  for (auto& each : clusters) {
    if (const auto* const master = view.find(each.master)) {
      const auto& cluster = view.topology->cluster_of(*master);
      const auto state = state_of(cluster, view, std::move(absent[cluster.id]));
      each.plan = attempts_.describe(plan(state), state);
    }
  }
}

void Controller::add_evidence(AnalysisEvidence& evidence) const {
  for (const auto& [master, stalled] : stalled_) {
    if (auto stall = stall_of(master)) {
      stall->is_stuck = stalled.is_stuck();
      stall->bytes_to_send = stalled.bytes_to_send();
      evidence.commit_stalls.emplace(master, std::move(*stall));
    }
  }
  evidence.commit_stalls.merge(inspection_->commit_stalls());
  for (const auto& [cluster, record] : *context_.records) {
    if (auto text = describe_lowered_semi_sync(record);
        !text.empty() && context_.fence_list->role_of(record.master) < MasterRole::old) {
      evidence.lowered_semi_sync.emplace(record.master, std::move(text));
    }
  }
}

operations::Request Controller::completed(operations::Request request) const {
  const auto view = context_.view();
  const auto index = view.topology->find(request.instance);
  if (request.operation != "repair" || !index) {
    return request;
  }
  auto repairs = plan(state_of(view.topology->cluster_of(view.topology->node(*index)), view));
  std::erase_if(repairs, [&](const Repair& each) {
    return each.point.instance != request.instance || !each.changes || each.lowers_role;
  });
  request.repair = [repairs = std::move(repairs)](const ServerState& state) {
    mysql::Changes all;
    for (const auto& repair : repairs) {
      std::ranges::move(repair.changes(state), std::back_inserter(all));
    }
    return all;
  };
  return request;
}

}  // namespace topology::supervisor
