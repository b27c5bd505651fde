// A repair is an ordinary planned operation, so it is journaled, read back and undone like any other.
#include "supervisor/repairs.hpp"

#include "core/server_start.hpp"
#include "policy/holder_relay_logs.hpp"
#include "policy/interrupted_replicas.hpp"
#include "policy/members.hpp"
#include "policy/overdue_probe.hpp"
#include "policy/own_settings.hpp"
#include "policy/recovery_order.hpp"
#include "policy/role_rules.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t most_parallel_repairs = 8;
// The backoff doubles with each attempt, successful or not, so that a repair does not fight another tool.
constexpr std::chrono::seconds first_backoff{2};
constexpr std::chrono::minutes longest_backoff{10};

bool is_about_events(const Repair& repair) {
  return repair.point.kind == ReadinessPoint::Kind::events;
}

}  // namespace

Repairs::Repairs(Parts parts)
    : active_(std::move(parts.active)),
      operations_(std::move(parts.operations)),
      inspection_(std::move(parts.inspection)),
      keeper_(std::move(parts.keeper)),
      reviews_(std::move(parts.reviews)),
      tools_(active_->tools()) {}

bool Repairs::is_busy(const ClusterId& cluster) const {
  return is_stopped_ || !active_->knows_history() || active_->is_busy(cluster) || operations_->holds(cluster) ||
         repairing_.contains(cluster);
}

// ---- The records ---------------------------------------------------------------------------------------------------

// A master that was changed by hand has the settings that its operator wants.
Repairs::Task Repairs::follow(const Cluster& cluster, const Topology& topology) {
  const auto* const master = serving_master(topology, cluster);
  if (master == nullptr || is_busy(cluster.id) || active_->is_new_master(master->key()) ||
      active_->may_be_deposed(master->key())) {
    co_return;
  }
  auto record = records_[cluster.id];
  const auto is_promoting_it = [&](const auto& each) {
    return each.second.successor == master->key() &&
           (is_busy(each.first) || (each.second.has_term() && !record.has_term()));
  };
  if (record.master != master->key() && std::ranges::any_of(records_, is_promoting_it)) {
    co_return;
  }
  if ((record.master != master->key() || record.successor == master->key()) && record.has_settings()) {
    RecoveryQuery query{.cluster_id = cluster.id, .successor = master->key(), .stage = RecoveryStage::ended};
    query.page.size = 1;
    const auto question = [query](StoreView& view) { return view.recoveries(query); };
    const auto found = co_await tools_.parts.store.ask(question);
    if (!found) {
      co_return;
    }
    const bool is_promoted =
        !found->empty() && (record.successor == master->key() || found->front().ended_at > record.since ||
                            (found->front().key == record.master && record.durability != Durability::undeclared));
    const auto uid = is_promoted ? found->front().uid : std::string();
    const auto read_steps = [uid](StoreView& view) { return view.steps(uid); };
    const auto steps = co_await tools_.parts.store.ask(read_steps);
    if (!steps || is_busy(cluster.id) || records_[cluster.id].term_number != record.term_number) {
      co_return;
    }
    record = records_[cluster.id];
    // A takeover has moved the events. They count as running until they are read, since the successor may fail first.
    std::vector<mysql::ScheduledEvent> moved;
    if (read_order(*steps).is_takeover()) {  // one that has lost the old master may have lowered semi-sync
      moved = std::exchange(record.events, {});
      record = found->front().errors.empty() ? without_carried_settings(record) : record;
    }
    record =
        is_promoted || (record.has_term() && record.successor == master->key())
            ? inherited(std::move(record), master->key())
            : ClusterRecord{.members = record.members, .notes = record.notes, .term_number = record.term_number + 1};
    record.events = std::move(moved);
  }
  // What a new master or a restart has lost was not changed by another tool, so no backoff applies.
  if (!is_same_start(record.started, master->instance()->started)) {
    std::erase_if(attempts_, [&](const auto& each) { return each.first.first == master->key(); });
  }
  if (record.master != master->key() || record.started == std::chrono::sys_seconds()) {
    record.master = master->key();
    record.since = std::chrono::time_point_cast<Time::duration>(master->observation->check.last_seen);
  }
  follow_members(record.members, cluster, topology);
  record = declared(std::move(record), tools_.policy.durability(cluster));
  records_[cluster.id] = updated(std::move(record), topology, *master, inspection_->events_of(master->key()));
  if (records_[cluster.id].has_term()) {
    reviews_->consider(cluster.id, topology, *master);
  }
}

// After a failure or an election just after a promotion, the topology may leave the cluster's id with the old master.
void Repairs::keep_id_with_writer(const ClusterId& cluster, const FleetView& view) {
  const auto& record = view.record_of(cluster);
  const auto& topology = *view.topology;
  const auto index = record.has_term() ? topology.find(record.last_writer()) : std::nullopt;
  const auto* const writer = index ? &topology.node(*index) : nullptr;
  if (writer != nullptr && writer->replicas.empty() && !writer->observation->check.last_check_valid) {
    tools_.parts.discovery.discover_later(writer->key());  // the detector does not tell of its return
  }
  if (writer == nullptr || writer->master || view.record_of(topology.cluster_of(*writer).id).has_term() ||
      (!writer->observation->check.last_check_valid && writer->replicas.empty())) {
    return;
  }
  const auto clusters = topology.clusters();
  const auto holder = std::ranges::find(clusters, cluster, &Cluster::id);
  if (record.successor || (holder != clusters.end() && active_->may_be_deposed(topology.node(holder->root).key()))) {
    tools_.parts.discovery.note_successor(cluster, writer->key());
  }
}

void Repairs::check_holders(const FleetView& view) {
  for (auto& [server, time] : *tools_.parts.operated_at) {  // the clock may have been set back
    time = time == SystemTime::max() ? time : std::min(time, view.now);
  }
  const auto earlier = std::exchange(checked_topology_, view.topology);
  for (auto& [cluster, record] : records_) {
    if (!is_busy(cluster)) {
      keep_id_with_writer(cluster, view);
      follow_interrupted_replicas(record, view);
    }
    if (record.holders.wait_count == 0) {
      continue;
    }
    const auto& detector = tools_.parts.monitor.detector();
    const auto ping = detector.last_seen(record.last_writer());
    if (ping && (record.holders.bypass_count != ping->semi_sync.bypass_count() || ping->precedes_shutdown ||
                 record.holders.released_at_shutdown)) {
      record.observe(recovery::term::Pinged{detector.pings(record.last_writer()).answered, view.now});
    }
    note_refetching(record, *view.topology, *earlier, ping);
    if (!is_busy(cluster)) {
      const auto& judgements = tools_.parts.monitor.judgements();
      const auto judged = judgements.find(record.last_writer());
      follow_relay_logs(record, view, judged == judgements.end() ? nullptr : &judged->second);
    }
  }
}

void Repairs::check_soon() {
  if (!is_checking_ && Clock::now() >= last_check_ + 200ms) {
    is_checking_ = true;
    tools_.parts.tasks.spawn("check for repairs", check(shared_from_this()));
  }
}

Repairs::Task Repairs::check(std::shared_ptr<Repairs> self) {
  const auto begun = Clock::now();
  const auto end_check = net::on_release([&] {
    self->last_check_ = begun;
    self->is_checking_ = false;
  });
  const bool is_loaded = co_await self->keeper_->load();
  const auto view = self->tools_.parts.view();
  const auto clusters = is_loaded ? view.topology->clusters() : std::span<const Cluster>();
  self->check_holders(view);
  std::vector<std::pair<const Cluster*, Repair>> due;
  for (const auto& cluster : clusters) {
    follow_notes(self->notes_, cluster, view);
    co_await self->follow(cluster, *view.topology);
    for (auto& repair : self->find(cluster, view)) {
      // An unfinished promotion, perhaps of an earlier leader.
      if (repair.changes && repair.point.kind == ReadinessPoint::Kind::lost_history &&
          serving_master(*view.topology, cluster) == nullptr) {
        self->tools_.parts.discovery.note_successor(cluster.id, repair.point.instance);
      }
      if (repair.is_automatic && repair.changes &&
          !hold_on(repair.activity, repair.point.instance, intent_of(cluster, view, self->tools_.policy))) {
        due.emplace_back(&cluster, std::move(repair));
      }
    }
  }
  if (!clusters.empty() && begun >= self->next_purge_) {
    self->next_purge_ = begun + 1h;
    std::erase_if(self->records_,
                  [&](const auto& each) { return std::ranges::count(clusters, each.first, &Cluster::id) == 0; });
  }
  std::erase_if(self->notes_, [&](const auto& each) { return !clusters.empty() && !view.topology->find(each.first); });
  [[maybe_unused]] const auto saved = co_await self->keeper_->save();
  for (auto& [cluster, repair] : due) {
    self->consider(*cluster, view, std::move(repair));
  }
  std::erase_if(self->attempts_, [&](const auto& each) { return each.second.seen_at + longest_backoff < begun; });
}

// ---- Findings ------------------------------------------------------------------------------------------------------

std::vector<Repair> Repairs::find(const Cluster& cluster, const FleetView& view) const {
  auto repairs = find_around_master(cluster, view);
  if (!active_->is_busy(cluster.id) && !operations_->holds(cluster.id)) {
    std::ranges::move(start_interrupted_replicas(view.record_of(cluster.id), view), std::back_inserter(repairs));
  }
  return repairs;
}

std::vector<Repair> Repairs::find_around_master(const Cluster& cluster, const FleetView& view) const {
  if (auto repairs = remove_former_source(cluster, view); !repairs.empty()) {
    return repairs;
  }
  const auto* const master = serving_master(*view.topology, cluster);
  if (master == nullptr) {
    const auto* const old_master = active_->deposed().find(view.topology->node(cluster.root).key());
    return old_master == nullptr ? std::vector<Repair>() : finish_promotion(cluster, *old_master, view, tools_.policy);
  }
  const auto record = records_.find(cluster.id);
  if (record == records_.end() || record->second.master != master->key() || active_->may_be_deposed(master->key())) {
    return {};
  }
  auto repairs = repairs_of(cluster, record->second, view, tools_.policy);
  if (record->second.has_term()) {
    const auto ping = tools_.parts.monitor.detector().last_seen(master->key());
    std::ranges::move(role_repairs_of(cluster, view, tools_.policy, ping), std::back_inserter(repairs));
  }
  // A hook may have enabled the events, which the first inspection of the new master shows.
  const bool awaits_events = !master->replicas.empty() && inspection_->events_of(master->key()) == nullptr;
  for (auto& repair : repairs) {
    repair.delay = is_about_events(repair) && awaits_events ? 5s : repair.delay;
  }
  return repairs;
}

std::vector<ReadinessPoint> Repairs::points(const Cluster& cluster, const FleetView& view) const {
  std::vector<ReadinessPoint> points;
  for (auto& repair : find(cluster, view)) {
    const auto attempts = attempts_.find({repair.point.instance, repair.point.kind});
    if (attempts != attempts_.end() && !attempts->second.error.empty()) {
      repair.point.problem += "; the repair has failed: " + attempts->second.error;
    }
    points.push_back(std::move(repair.point));
  }
  std::ranges::move(inspection_->points(cluster, view), std::back_inserter(points));
  return points;
}

std::unordered_map<InstanceKey, std::string> Repairs::lowered_semi_sync() const {
  std::unordered_map<InstanceKey, std::string> lowered;
  for (const auto& [cluster, record] : records_) {
    if (auto text = describe_lowered_semi_sync(record); !text.empty() && !active_->may_be_deposed(record.master)) {
      lowered.emplace(record.master, std::move(text));
    }
  }
  return lowered;
}

// ---- Repairing -----------------------------------------------------------------------------------------------------

void Repairs::consider(const Cluster& cluster, const FleetView& view, Repair repair) {
  const auto now = Clock::now();
  auto& attempts = attempts_[{repair.point.instance, repair.point.kind}];
  attempts.found_at =
      attempts.seen_at >= last_check_ && attempts.seen_at != Clock::time_point() ? attempts.found_at : now;
  attempts.seen_at = now;
  if (now < attempts.found_at + repair.delay || now < attempts.next || is_busy(cluster.id) ||
      repairing_.size() >= most_parallel_repairs) {
    return;
  }
  if (const auto seen = tools_.parts.discovery.observation(repair.point.instance);
      seen && !repair.lowers_role && is_overdue(*seen, tools_.policy.analysis.view.poll_interval, view.now)) {
    return;  // the attempt would time out, and hold up the cluster meanwhile
  }
  attempts.backoff =
      std::clamp<Clock::duration>(2 * attempts.backoff, first_backoff,
                                  repair.activity == Activity::essential_repair ? 2 * first_backoff : longest_backoff);
  attempts.next = now + attempts.backoff;
  repairing_.insert(cluster.id);
  tools_.parts.tasks.spawn("repair",
                           attempt(shared_from_this(), cluster_info(*view.topology, cluster), std::move(repair)));
}

Repairs::Task Repairs::attempt(std::shared_ptr<Repairs> self, ClusterInfo cluster, Repair repair) {
  const auto& point = repair.point;
  operations::Request request("repair", point.instance);
  request.repair = repair.changes;
  if (repair.lowers_role) {
    auto& record = self->records_[cluster.id];
    const auto kept = std::ranges::find(record.replicas, point.instance, &KeptReplica::key);
    (kept == record.replicas.end() ? record.wait_count : kept->acknowledges).is_being_lowered = true;
    const auto saved = co_await self->keeper_->save(cluster.id);
    request.repair = saved ? request.repair : nullptr;
  }
  const auto result = co_await self->operations_->run(request);
  self->repairing_.erase(cluster.id);
  const auto& report = result.report;
  const bool is_done = report.end == operations::End::done;
  self->attempts_[{point.instance, point.kind}].error =
      is_done || (report.statements.empty() && report.error.refusal == info(Refusal::precondition).name)
          ? ""
          : report.message;
  if (is_done) {
    self->note_done(request, cluster.id, is_about_events(repair));
  }
  if (report.statements.empty() && report.warnings.empty()) {
    co_return;
  }
  std::vector<std::string> statements;
  std::ranges::transform(report.statements, std::back_inserter(statements), &operations::Statement::text);
  std::ranges::copy(report.warnings, std::back_inserter(statements));
  const auto message =
      format("{}; {}: {}", point.problem, is_done ? "repaired" : "the repair has failed and is retried",
             is_done ? join(statements, "; ") : report.message);
  auto& parts = self->tools_.parts;
  parts.log.write(is_done ? LogLevel::info : LogLevel::warning,
                  {.cluster = cluster.alias, .instance = point.instance.to_string()},
                  format("cluster {}: {}: {}", cluster.alias, point.instance, message));
  parts.events.on_repair(cluster, point.instance, message);
}

// ---- Operators' requests -------------------------------------------------------------------------------------------

operations::Request Repairs::completed(operations::Request request) const {
  const auto view = tools_.parts.view();
  const auto index = view.topology->find(request.instance);
  if (request.operation != "repair" || !index) {
    return request;
  }
  auto repairs = find(view.topology->cluster_of(view.topology->node(*index)), view);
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

// An operation may take a server out of its cluster before any check has seen it there.
void Repairs::record_members(const InstanceKey& server) {
  const auto topology = tools_.parts.discovery.topology();
  const auto index = topology->find(server);
  if (!keeper_->is_loaded() || !index) {
    return;
  }
  const auto& cluster = topology->cluster_of(topology->node(*index));
  const auto* const master = serving_master(*topology, cluster);
  if (master != nullptr && !is_busy(cluster.id) && !active_->may_be_deposed(master->key())) {
    follow_members(records_[cluster.id].members, cluster, *topology);
  }
}

asio::awaitable<OperationResult> Repairs::run(operations::Request request) {
  const net::Tasks::Guest guest(tools_.parts.tasks);
  record_members(request.instance);
  request = completed(std::move(request));
  auto result = co_await operations_->run(request);
  const auto topology = tools_.parts.discovery.topology();
  if (const auto index = topology->find(request.instance); index && result.report.end == operations::End::done) {
    note_done(request, topology->cluster_of(topology->node(*index)).id, request.operation == "repair");
    check_soon();
  }
  co_return result;
}

void Repairs::note_done(const operations::Request& request, const ClusterId& cluster, bool has_moved_events) {
  using operations::Kind;
  if (operations::find_operation(request.operation)->kind == Kind::stop) {
    keeper_->end_interruption(request.instance);
  }
  const auto found = records_.find(cluster);
  if (found == records_.end()) {
    return;
  }
  auto& record = found->second;
  const auto& row = *operations::find_operation(request.operation);
  const bool disables = row.variant == operations::Variant::plain;
  if (request.instance == record.master && has_moved_events) {
    std::ranges::move(std::exchange(record.missing_events, {}), std::back_inserter(record.events));
    inspection_->forget_events(record.master);
  } else if (request.instance == record.master && row.kind == Kind::semi_sync_source) {
    record.wait_count = record.timeout_ms = record.waits_after_sync = {};
  } else if (const auto replica = std::ranges::find(record.replicas, request.instance, &KeptReplica::key);
             replica != record.replicas.end() && row.kind == Kind::semi_sync_replica && disables) {
    replica->acknowledges = {};
    replica->is_excluded = true;
  }
}

}  // namespace topology::supervisor
