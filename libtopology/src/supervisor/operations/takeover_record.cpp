// Records a takeover in the history when it ends. Until then, the journal of the operation says what is left to do.
#include "supervisor/operations/takeover_record.hpp"

#include "engine/operation_journal.hpp"
#include "net/try.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/cluster_info.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

Finding takeover_finding(const InstanceKey& master, const Topology& topology, Context& context,
                         const std::string& operation_journal) {
  const auto& policy = context.policy.analysis;
  Finding finding;
  finding.key = master;
  finding.code = AnalysisCode::dead_master;
  finding.recovery = RecoveryKind::master;
  finding.is_actionable = finding.facts.is_master = true;
  finding.evidence = {std::string(takeover_evidence)};
  const auto view = context.view();
  if (const auto* downtime = downtime_of(*view.annotations, master, view.now)) {
    finding.downtime.emplace().ends_at = downtime->ends_at;
  }
  const auto saved = operations::decode_journal(operation_journal);
  const auto* const plan = saved && saved->takeover ? &*saved->takeover : nullptr;
  if (const auto index = topology.find(master)) {
    // Once the candidate has forgotten its source, the old master heads a cluster that has split off.
    const auto& own = topology.cluster_of(topology.node(*index));
    const auto candidate = plan == nullptr ? index : topology.find(plan->candidate);
    const auto& other = topology.cluster_of(topology.node(candidate.value_or(*index)));
    const auto* const recorded = context.keeper->record_of(master);
    const auto& cluster = recorded != nullptr && recorded->first == other.id ? other : own;
    finding.facts.is_co_master = topology.node(*index).is_co_master;
    finding.cluster = cluster_info(topology, cluster);
    finding.cluster.has_automated_master_recovery = policy.recovers_master(cluster);
    finding.cluster.has_automated_intermediate_master_recovery = policy.recovers_intermediate_master(cluster);
    for (const auto replica : topology.node(*index).replicas) {
      finding.replicas.push_back(topology.node(replica).key());
    }
  }
  // Halfway through a takeover, any two servers may replicate from each other.
  if (plan != nullptr) {
    finding.facts.is_co_master = plan->keeps_ring;
  }
  return finding;
}

JournalOptions with_uid(JournalOptions terms, const std::string& uid) {
  terms.recovery.uid = uid;
  return terms;
}

recovery::RecoveryReport as_recovery(const InstanceKey& master, const operations::Report& report) {
  recovery::RecoveryReport result{
      .failed = master, .may_be_writable = report.may_be_writable, .steps = report.steps, .errors = report.errors};
  if (report.is_promoted) {
    result.end = recovery::RecoveryEnd::recovered;
    result.successor = report.successor;
    result.successor_coordinates = report.coordinates.to_string();
  }
  for (const auto& replica : report.replicas) {
    if (replica.key != master) {
      (replica.error.empty() ? result.followers : result.lost).push_back(replica.key);
    }
  }
  return result;
}

// Nothing keeps a co-master read-only after a restart. One that its successor could not reach at the end may have been
// lost, so it stays on the fence list until it has been read again.
bool has_rejoined(const InstanceKey& master, const operations::Report& report) {
  const auto leaves_ring_open = [](const recovery::StepReport& each) {
    return each.step == recovery::Step::forget_source && each.failed;
  };
  return std::ranges::count(report.replicas, master, &operations::ReplicaResult::key) > 0 &&
         !(report.is_co_master && std::ranges::any_of(report.steps, leaves_ring_open));
}

TransactionSet handed_over_in(const std::string& operation_journal) {
  const auto saved = operations::decode_journal(operation_journal);
  return saved && saved->takeover ? saved->takeover->final_transactions : TransactionSet();
}

}  // namespace

asio::awaitable<Result<std::vector<Command>>> commands_to_end_journal(OperationStore& store, std::string uid) {
  const auto question = [uid](StoreView& view) { return view.recoveries({.uid = uid}); };
  CO_TRY_ASSIGN(auto found, co_await store.ask(question));
  std::vector<Command> commands;
  if (!found.empty() && found.front().is_running()) {
    auto& recovery = found.front();
    recovery.ended_at = stored_now();
    recovery.errors.emplace_back("the takeover was interrupted, and has been undone or abandoned");
    commands.emplace_back(UpdateRecovery{std::move(recovery)});
  }
  commands.emplace_back(SaveJournal{std::move(uid), ""});
  co_return commands;
}

TakeoverRecord::TakeoverRecord(Context& context, ActiveRecoveries& active, const operations::Request& request,
                               const std::string& uid, const std::string& operation_journal)
    : active_(active),
      operation_journal_(operation_journal),
      context_(context),
      before_(context_.discovery.topology()),
      finding_(takeover_finding(request.instance, *before_, context_, operation_journal)),
      run_{.order = {.command = request.operation,
                     .candidate = request.destination,
                     .force = request.force,
                     .allow = request.allow,
                     .requested_by = request.requested_by}},
      journal_(context_.store, with_uid(journal_options(finding_, run_, context_), uid)),
      live_(context_.live_steps.add(uid, journal_.origin())),
      hooks_(*live_, hook_options(finding_, run_, context_, journal_)) {}

void TakeoverRecord::connect(operations::Ports& ports) {
  ports.run_hooks = [this](HookMoment moment, const operations::Report& report) { return run_hooks(moment, report); };
  ports.publish = [this](InstanceKey successor) { return publish(std::move(successor)); };
  ports.record = [this](const operations::Report& report) { return record(report); };
  // The latest probe may be older than the fence, and would show two writers.
  ports.on_fenced = [this](const InstanceKey& old_master) {
    context_.discovery.amend(old_master, [](Instance& probed) { probed.read_only = true; });
  };
}

asio::awaitable<Result<bool>> TakeoverRecord::run_hooks(HookMoment moment, const operations::Report& report) {
  has_asked_hooks_ = true;
  const bool is_switched_by_hand = report.error.refusal == info(Refusal::second_writer).name;
  const bool is_reverted = moment == HookMoment::post_takeover_window && !report.is_promoted && !is_switched_by_hand;
  const auto master = is_reverted ? finding_.key : report.successor.value_or(finding_.key);
  hooks_.set_successor(master, report.is_promoted ? report.coordinates.to_string() : "");
  if (moment == HookMoment::pre_takeover_window) {
    CO_TRY(co_await release(master));
  }
  if (moment == HookMoment::pre_takeover_window || moment == HookMoment::post_takeover_window) {
    window_ = moment == HookMoment::pre_takeover_window ? Window::open : Window::closed;
  }
  if (moment == HookMoment::post_takeover_window && !report.is_promoted && context_.resume_writes) {
    co_await context_.resume_writes(finding_.cluster.alias);
  }
  auto ran = co_await hooks_.run_list(moment);
  if (ran && moment == HookMoment::pre_takeover_window && context_.pause_writes) {
    co_await context_.pause_writes(finding_.cluster.alias);
  }
  if (!ran && moment == HookMoment::on_failure_detection &&
      !(context_.policy.detection_hooks_can_veto && !run_.order.overrides().allows(Refusal::hook_veto))) {
    context_.log.warning({}, "{}; this prevents no takeover", ran.error().context);
    co_return true;
  }
  co_return ran;
}

asio::awaitable<void> TakeoverRecord::close_window(const operations::Report& report, bool is_resumed) {
  if (window_ == Window::open ||
      (window_ == Window::unknown && is_resumed && report.end != operations::End::unfinished)) {
    const auto ran = co_await run_hooks(HookMoment::post_takeover_window, report);
    if (!ran) {
      context_.log.warning({}, "{}", ran.error().context);
    }
  }
}

// A former master that has only just rejoined may still be on the fence list, of this leader or the next.
asio::awaitable<Result<void>> TakeoverRecord::release(InstanceKey candidate) {
  const auto* const fenced = context_.fence_list->find(candidate);
  if (fenced == nullptr) {
    co_return Result<void>();
  }
  std::vector<Command> commands;
  commands.emplace_back(RecordRecoveryStep{
      settlement_remark(*fenced, Settlement::rejoined, format("{} replicates from its cluster again", candidate))});
  CO_TRY(co_await context_.store.apply(std::move(commands)));
  context_.fence_list->remove(candidate);
  co_return Result<void>();
}

asio::awaitable<Result<void>> TakeoverRecord::publish(InstanceKey successor) {
  active_.record_takeover(finding_, successor);
  auto published = Result<void>();
  if (context_.publish && !context_.view().record_of(finding_.cluster.id).is_standby()) {
    published = co_await context_.publish(finding_.cluster.alias, successor);
  }
  co_return published;
}

// Reads the identities, by which the fence list knows the servers.
recovery::JournalEntry TakeoverRecord::evidence(const operations::Report& report) const {
  const auto identity = [this](const InstanceKey& key) {
    const auto index = before_->find(key);
    const auto* const instance = index ? before_->node(*index).instance() : nullptr;
    return instance == nullptr ? std::nullopt : std::optional(identity_of(*instance));
  };
  const auto candidate = report.successor.value_or(InstanceKey());
  const recovery::JournaledReplica replica{
      .key = candidate, .source = finding_.key, .identity = identity(candidate), .tls = report.tls};
  recovery::JournalEntry entry{
      .step = recovery::Step::save_evidence, .message = "planned takeover", .facts = journal_facts(replica)};
  if (const auto master = identity(finding_.key)) {
    std::ranges::move(recovery::journal_facts(*master), std::back_inserter(entry.facts));
  }
  return entry;
}

// A successor that dies before its next probe would otherwise be replaced as a read-only co-master without semi-sync,
// and the last transactions of the old master would count as errant on every other server.
void TakeoverRecord::note_role(const operations::Report& report) const {
  auto& discovery = context_.discovery;
  const auto handed_over = handed_over_in(operation_journal_);
  discovery.amend(*report.successor, [&](Instance& successor) {
    // Not united(), which keeps only the newest GTID of a MariaDB domain instead of one for each server.
    auto& logged = successor.version.is_mariadb() ? successor.gtid_binlog_state : successor.executed_gtid_set;
    const auto listed = (logged.empty() ? "" : logged + ",") + handed_over.to_string();
    if (const auto both = TransactionSet::parse(successor.version.flavour, listed); both && !handed_over.empty()) {
      logged = both->to_string();
    }
    successor.read_only = successor.super_read_only = false;
    std::erase_if(successor.channels, [&](const ReplicationChannel& channel) {
      return !report.is_co_master && discovery.resolved(channel.source) == finding_.key;
    });
    if (report.semi_sync_wait_count > 0) {
      successor.semi_sync.master_enabled = successor.semi_sync.master_status = true;
      successor.semi_sync.master_wait_for_replica_count = report.semi_sync_wait_count;
    }
  });
}

asio::awaitable<Result<void>> TakeoverRecord::record(const operations::Report& report) {
  if (report.is_promoted) {
    note_role(report);
    if (context_.store_topology) {
      co_await context_.store_topology();
    }
  }
  const auto question = [uid = journal_.recovery().uid](StoreView& view) { return view.recoveries({.uid = uid}); };
  const auto known = co_await context_.store.ask(question);
  if (known && !known->empty() && !known->front().is_running()) {
    co_return Result<void>();  // before the operation was interrupted
  }
  CO_TRY_ASSIGN(const auto epoch, co_await journal_.claim());
  auto done = co_await journal_.record(evidence(report));
  auto result = as_recovery(finding_.key, report);
  result.uid = journal_.recovery().uid;
  result.epoch = epoch;
  if (has_rejoined(finding_.key, report)) {
    journal_.add_last_step(settlement_remark({.key = finding_.key, .recovery_uid = result.uid}, Settlement::rejoined,
                                             format("{} replicates from its successor", finding_.key)));
  }
  if (done) {
    done = co_await journal_.finish(result);
  }
  if (!done) {
    co_return done;
  }
  context_.fence_list->add(journal_.deposed(result));
  recorded_ = std::move(result);
  co_return done;
}

asio::awaitable<Result<bool>> TakeoverRecord::run_post_hooks() {
  if (!recorded_ || !journal_.has_post_hooks()) {
    co_return false;
  }
  auto ran = co_await hooks_.run(recovery::Step::post_hooks, *recorded_);
  if (!hooks_.was_cut_off()) {
    co_await journal_.post_hooks_ended();
  }
  co_return ran;
}

asio::awaitable<Result<bool>> TakeoverRecord::run_failure_hooks(const operations::Report& report, bool is_resumed) {
  if (report.is_promoted || report.end == operations::End::unfinished || !(has_asked_hooks_ || is_resumed)) {
    co_return false;
  }
  co_return co_await run_hooks(HookMoment::post_unsuccessful_takeover, report);
}

}  // namespace topology::supervisor
