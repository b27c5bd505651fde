// Connects one recovery with its liveness check, its publication and the log.
#include "supervisor/recovery/recovery_run.hpp"

#include <chrono>
#include <functional>
#include <string_view>
#include <utility>

#include "core/message_text.hpp"
#include "policy/contenders.hpp"
#include "policy/data_doubts.hpp"
#include "policy/planning.hpp"
#include "policy/read_only_masters.hpp"
#include "recovery/donor.hpp"
#include "supervisor/recovery/history.hpp"
#include "supervisor/recovery/recovery_hooks.hpp"
#include "supervisor/recovery/resumption.hpp"
#include "supervisor/recovery/stored_journal.hpp"
#include "supervisor/state/probe_group.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/detail/certificate_json.hpp"
#include "topology/recovery/journal.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::RecoveryEnd;
using recovery::RecoveryReport;

namespace {

using Clock = std::chrono::steady_clock;

// Also has the successor probed at once, so that the topology soon agrees with the stores.
class StorePublication final : public recovery::Publication {
 public:
  StorePublication(Context& context, std::string alias) : context_(context), alias_(std::move(alias)) {}

  asio::awaitable<Result<void>> publish(InstanceKey successor, std::uint64_t) override {
    auto alias = alias_;
    auto published = Result<void>();
    if (context_.publish) {
      published = co_await context_.publish(std::move(alias), successor);
    }
    context_.discovery.discover_later(successor);
    co_return published;
  }

 private:
  Context& context_;
  std::string alias_;
};

// Presumes the death without a check: an operator has stated it, or the failure is not that of the server itself.
class PresumedDeath final : public recovery::Witness {
 public:
  PresumedDeath(std::string reason, FailureDetector& detector, InstanceKey failed)
      : reason_(std::move(reason)), detector_(detector), failed_(std::move(failed)) {}

  // The detector still tells which replicas live.
  asio::awaitable<Judgement> look(Clock::time_point deadline) override {
    Judgement judgement;
    if (detector_.sees(failed_) == VoterView::Word::master_lost) {
      judgement = co_await detector_.investigate(failed_, deadline);
    }
    judgement.verdict = FailureVerdict::dead;
    judgement.reason = reason_;
    co_return judgement;
  }

 private:
  std::string reason_;
  FailureDetector& detector_;
  InstanceKey failed_;
};

class DetectorCheck final : public recovery::Witness {
 public:
  DetectorCheck(FailureDetector& detector, InstanceKey failed) : detector_(detector), failed_(std::move(failed)) {}

  asio::awaitable<Judgement> look(Clock::time_point deadline) override {
    co_return co_await detector_.investigate(failed_, deadline);
  }

 private:
  FailureDetector& detector_;
  InstanceKey failed_;
};

// A master that gets no acknowledgement commits nothing, and freezing its replicas keeps it so. It may accept no login,
// so it is fenced after the promotion, like a silent one.
class StallCheck final : public recovery::Witness {
 public:
  StallCheck(FailureDetector& detector, InstanceKey master) : detector_(detector), master_(std::move(master)) {}

  asio::awaitable<Judgement> look(Clock::time_point /*deadline*/) override {
    const auto ping = detector_.last_seen(master_);
    if (ping && ping->unacknowledged_for < std::chrono::seconds(1)) {
      co_return Judgement{FailureVerdict::alive, "its commits are acknowledged again"};
    }
    co_return Judgement{FailureVerdict::dead, "its commits get no acknowledgement"};
  }

 private:
  FailureDetector& detector_;
  InstanceKey master_;
};

bool may_live(const RecoveryRun& run) {
  const auto journal = run.unfinished ? read_journal(run.unfinished->journal) : recovery::InterruptedRecovery();
  return run.order.may_live || journal.has_closed_master || journal.request.may_live;
}

std::unique_ptr<recovery::Witness> liveness_check_for(const Finding& finding, const RecoveryRun& run, Context& context,
                                                      const recovery::RecoveryOptions& options) {
  auto& detector = context.monitor.detector();
  if (may_live(run)) {
    const auto* const reason = run.order.is_automatic() ? "it cannot commit" : "an operator says so";
    return std::make_unique<PresumedDeath>(reason, detector, finding.key);
  }
  if (finding.code == AnalysisCode::all_intermediate_master_replicas_failing_to_connect_or_dead) {
    return std::make_unique<PresumedDeath>("it answers, but none of its replicas can connect to it", detector,
                                           finding.key);
  }
  if (finding.facts.is_stuck_on_acknowledgements) {
    return std::make_unique<StallCheck>(detector, finding.key);
  }
  if (run.unfinished) {
    return std::make_unique<ResumedCheck>(context.monitor, options, finding.key);
  }
  return std::make_unique<DetectorCheck>(detector, finding.key);
}

// The progress that another node has made; nothing for a new recovery.
template <class Failure>
void resume(Failure& failure, const std::vector<recovery::JournalEntry>& journal,
            std::vector<recovery::Contender> replicas) {
  if (!replicas.empty()) {
    failure.journal = journal;
    failure.replicas = std::move(replicas);
  }
  for (auto& replica : failure.replicas) {
    replica.is_silent = std::ranges::count(failure.lost.pings.silent_replicas, replica.instance->key) > 0;
  }
}

void log_step(const Log& log, const Finding& finding, const std::string& uid, const recovery::StepReport& step) {
  const auto instance = step.instance.hostname.empty() ? std::string() : step.instance.to_string() + ": ";
  log.write(step.failed ? LogLevel::warning : LogLevel::info,
            {.cluster = finding.cluster.alias, .instance = finding.key.to_string(), .recovery_uid = uid},
            format("recovery of cluster {}: {}, {}: {}{}", finding.cluster.alias,
                   milliseconds_text(step.begun_after + step.lasted), to_string(step.step), instance, step.message));
}

void log_report(const Log& log, const Finding& finding, const RecoveryReport& report) {
  const LogFields about{
      .cluster = finding.cluster.alias, .instance = finding.key.to_string(), .recovery_uid = report.uid};
  if (report.successful() && kind_of(finding) == RecoveredKind::read_only_master) {
    log.info(about, "recovery of cluster {}: {} takes writes again", finding.cluster.alias, finding.key.to_string());
  } else if (report.successful()) {
    log.write(report.errors.empty() ? LogLevel::info : LogLevel::warning, about,
              format("recovery of cluster {}: {} has taken the place of {}{}", finding.cluster.alias,
                     report.successor->to_string(), finding.key.to_string(),
                     report.errors.empty() ? "" : ", with errors: " + join(report.errors, "; ")));
    if (report.certificate) {
      log.info(about, "recovery of cluster {}: {}", finding.cluster.alias,
               certificate_text(certificate_at(*report.certificate, std::chrono::system_clock::now())));
    }
  } else {
    const auto* const outcome =
        kind_of(finding) == RecoveredKind::read_only_master ? "stays read-only" : "is not replaced";
    log.error(about, "recovery of cluster {}: {} {} ({}): {}", finding.cluster.alias, finding.key.to_string(), outcome,
              to_string(report.end), join(report.errors, "; "));
  }
}

// Probes the replicas of a failed server, so that a later attempt can tell if a hook has made one of them writable.
ProbeGroup probe_replicas(Context& context, const Finding& finding) {
  ProbeGroup probes(context, std::chrono::seconds(5));
  const auto silent = context.monitor.detector().pings(finding.key).silent_replicas;
  const auto topology = context.discovery.topology();
  const auto index = topology->find(finding.key);
  for (const auto replica : index ? topology->node(*index).replicas : std::vector<NodeIndex>()) {
    const auto& node = topology->node(replica);
    if (node.observation->check.last_check_valid && std::ranges::count(silent, node.key()) == 0) {
      probes.add(node.key());
    } else {
      context.discovery.discover_later(node.key());
    }
  }
  return probes;
}

// The write term lists a replica before any probe shows it below the writer.
ProbeGroup probe_moved_replicas(Context& context, const Finding& finding) {
  ProbeGroup probes(context, std::chrono::seconds(2));
  const auto view = context.view();
  const auto& record = view.record_of(finding.cluster.id);
  if (kind_of(finding) != RecoveredKind::master || record.last_writer() != finding.key) {
    return probes;
  }
  for (const auto& holder : record.holders.replicas) {
    const auto* const node = view.find(holder.key);
    if (node != nullptr && node->master != view.topology->find(finding.key)) {
      probes.add(holder.key);
    }
  }
  return probes;
}

// Starts the commands only when the probes have ended.
asio::awaitable<HookOutcome> run_after_probes(ProbeGroup probes, HookPort port, HookMoment moment, HookValues values,
                                              HookPort::Show show) {
  if (moment <= HookMoment::pre_failover) {
    co_await probes.wait();
  }
  co_return co_await port.run(moment, std::move(values), std::move(show));
}

HookOptions with_probes(HookOptions terms, Context& context, const Finding& finding) {
  terms.port.run = std::bind_front(run_after_probes, probe_replicas(context, finding), terms.port);
  return terms;
}

// Long enough for the probes that are in progress when the rescue ends.
void note_donor(Context& context, const InstanceKey& donor, const InstanceKey& master) {
  context.discovery.note_donor(donor, master, context.policy.recovery.rescue_timeout + std::chrono::minutes(1));
}

asio::awaitable<Result<std::optional<InstanceKey>>> start_donor(Context& context, RecoveryHooks& hooks,
                                                                InstanceKey master, recovery::DonorRequest request) {
  auto donor = co_await hooks.start_donor(std::move(request));
  if (donor && *donor) {
    note_donor(context, **donor, master);
  }
  co_return donor;
}

void note_earlier_donors(Context& context, const UnfinishedRecovery& unfinished) {
  for (const auto& entry : unfinished.journal) {
    for (const auto& [name, value] : entry.facts) {
      if (const auto donor = parse_instance_key(value); name == recovery::donor_fact && donor) {
        note_donor(context, *donor, unfinished.recovery.key);
      }
    }
  }
}

}  // namespace

void renew(recovery::Contender& contender, Context& context) {
  const auto view = context.view();
  const auto index = view.topology->find(contender.instance->key);
  if (index && view.topology->node(*index).instance() != nullptr) {
    auto now = contender_of(view.topology->node(*index), view, context.policy);
    contender.rule = now.rule;
    contender.veto = std::move(now.veto);
    add_data_notes(contender, view);
    contender.has_new_logs = now.has_new_logs;
    contender.second_choice = std::move(now.second_choice);
  }
}

asio::awaitable<RecoveryReport> carry_out(const FleetView& view, const FailureDetails& details, const RecoveryRun& run,
                                          std::string uid, recovery::RecoveryOptions options, recovery::Ports ports) {
  const auto& finding = details.finding;
  const auto entries = run.unfinished ? run.unfinished->journal : std::vector<recovery::JournalEntry>();
  auto replicas = journaled_replicas(entries, view, details.settings);
  auto own = details.settings.operations;
  own.choose_account(finding.key, own);
  options.credentials_query = own.credentials_query;
  options.replication_account = own.replication_account;
  if (view.record_of(finding.cluster.id).is_standby()) {
    options.promotion = recovery::Promotion::standby;
  }
  RecoveryReport report;
  if (kind_of(finding) == RecoveredKind::read_only_master) {
    auto master = read_only_master(view, details);
    master.uid = uid;
    master.journal = entries;
    report = co_await open_master(std::move(master), options, ports);
  } else if (kind_of(finding) == RecoveredKind::intermediate_master) {
    auto failure = intermediate_master_failure(view, details);
    failure.uid = uid;
    resume(failure, entries, std::move(replicas));
    report = co_await recover_intermediate_master(std::move(failure), options, ports);
  } else {
    auto failure = ordered_master_failure(view, details, run.order);
    failure.uid = uid;
    failure.may_live = may_live(run);
    resume(failure, entries, std::move(replicas));
    report = co_await recover_master(std::move(failure), options, ports);
  }
  co_return report;
}

asio::awaitable<RecoveryReport> run_recovery(Context& context, Finding finding, RecoveryRun run) {
  const auto begun = std::chrono::system_clock::now();
  const auto probes = probe_moved_replicas(context, finding);
  co_await probes.wait();
  const auto view = context.view();
  const auto& judgements = context.monitor.judgements();
  const FailureDetails details{finding,
                               context.policy,
                               context.monitor.detector().last_seen(finding.key),
                               context.monitor.detector().pings(finding.key),
                               begun,
                               judgements.contains(finding.key) && judgements.at(finding.key).is_refused};
  // The last ping is newer than the last reading of the mark, and is forgotten with the master.
  if (auto& notes = context.keeper->notes();
      details.last_seen && notes.contains(finding.key) && notes.at(finding.key).data_mark) {
    auto& lsn = notes.at(finding.key).data_mark->flushed_lsn;
    lsn = std::max(lsn, details.last_seen->flushed_lsn);
  }
  StoredJournal journal(context.store, journal_options(finding, run, context));
  StorePublication publication(context, finding.cluster.alias);
  const auto uid = journal.recovery().uid;
  const auto live = context.live_steps.add(uid, journal.origin());
  RecoveryHooks hooks(*live, with_probes(hook_options(finding, run, context, journal), context, finding));
  auto options = context.policy.recovery;
  if (!run.order.without_hooks && context.hooks.has_commands(HookMoment::rescue)) {
    options.start_donor = std::bind_front(start_donor, std::ref(context), std::ref(hooks), finding.key);
    options.cancel_donor = [&hooks] { hooks.cancel_donor(); };
  }
  if (run.unfinished) {
    note_earlier_donors(context, *run.unfinished);
  }
  options.on_servers_read = std::bind_front(&RecordKeeper::record_servers, context.keeper, view.topology);
  options.renew = [&context](recovery::Contender& contender) { renew(contender, context); };
  auto confirmations = context.monitor.detector().keep_confirmations(finding.key);
  options.on_promoted = [&](const RecoveryReport& report) {
    confirmations.reset();
    report_old_master(run, journal, report);
  };
  const auto witness = liveness_check_for(finding, run, context, options);
  recovery::Ports ports{journal, publication, hooks, *witness, &live->progress()};
  live->progress().on_outcome = [log = context.log, finding, uid](const recovery::StepReport& step) {
    log_step(log, finding, uid, step);
  };

  auto report = co_await carry_out(view, details, run, uid, options, ports);
  if (report.epoch == 0 && report.end == RecoveryEnd::refused) {
    // The hooks must report a failure whose recovery is blocked by an earlier one.
    [[maybe_unused]] const auto told = co_await hooks.run(recovery::Step::detection_hooks, report);
  } else if (report.end != RecoveryEnd::unfinished && report.end != RecoveryEnd::refused && !hooks.was_cut_off() &&
             journal.has_post_hooks()) {
    co_await journal.post_hooks_ended();
  }
  log_report(context.log, finding, report);
  co_return report;
}

asio::awaitable<void> finish_hooks(Context& context, std::shared_ptr<const UnfinishedRecovery> unfinished) {
  const auto finding = failure_of(unfinished->recovery, *context.discovery.topology());
  const RecoveryRun run{.order = unfinished->order, .unfinished = unfinished};
  StoredJournal journal(context.store, journal_options(finding, run, context));
  const auto live = context.live_steps.add(unfinished->recovery.uid, journal.origin());
  RecoveryHooks hooks(*live, hook_options(finding, run, context, journal));
  const auto report = report_of(unfinished->recovery);
  context.log.info({.cluster = finding.cluster.alias, .recovery_uid = unfinished->recovery.uid},
                   "recovery of cluster {}: the hooks that another node had begun are finished", finding.cluster.alias);
  const auto ran = co_await hooks.run(recovery::Step::post_hooks, report);
  if (!ran) {
    context.log.warning({}, "{}", ran.error().message());
  }
  if (!hooks.was_cut_off()) {
    co_await journal.post_hooks_ended();
  }
}

asio::awaitable<void> announce_failure(Context& context, Finding finding) {
  std::vector<Command> commands;
  commands.emplace_back(RegisterDetection{detection_of(finding, context)});
  const auto answers = co_await context.store.apply(std::move(commands));
  if (!answers) {
    context.log.warning({}, "the failure of {} cannot be recorded: {}", finding.key.to_string(),
                        answers.error().message());
    co_return;
  }
  if (answers->front().existed) {
    co_return;
  }
  context.log.warning({.cluster = finding.cluster.alias, .instance = finding.key.to_string()},
                      "cluster {}: {} of {}: {}", finding.cluster.alias, to_string(finding.code),
                      finding.key.to_string(), join(finding.evidence, "; "));
  LiveRecovery unlisted({}, {});
  HookOptions terms{.port = context.hooks, .values = hook_values(finding, {}, "", context.hostname)};
  RecoveryHooks hooks(unlisted, with_probes(std::move(terms), context, finding));
  const auto ran = co_await hooks.run_list(HookMoment::on_failure_detection);
  if (!ran) {
    context.log.warning({}, "{}", ran.error().context);
  }
}

}  // namespace topology::supervisor
