// Fills in the records and values that journal and hooks want.
#include "recovery/recovery_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <random>
#include <string_view>
#include <utility>

#include "api/analysis_json.hpp"
#include "api/certificate_json.hpp"
#include "logging/log.hpp"
#include "recovery/contenders.hpp"
#include "recovery/planning.hpp"
#include "recovery/read_only_masters.hpp"
#include "recovery/recovery_hooks.hpp"
#include "recovery/replicated_journal.hpp"
#include "recovery/resumption.hpp"
#include "settings/recovery_policies.hpp"
#include "topology/recovery/journal.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using topology::Finding;
using topology::InstanceKey;
using topology::recovery::RecoveryEnd;
using topology::recovery::RecoveryReport;

namespace {

using Clock = std::chrono::steady_clock;

std::string new_uid() {
  std::random_device device;
  std::string uid;
  for (int word = 0; word < 4; ++word) {
    uid += fmt::format("{:08x}", device());
  }
  return uid;
}

std::string joined(const std::vector<std::string>& parts) {
  return fmt::format("{}", fmt::join(parts, "; "));
}

FailedInstanceType type_of(const Finding& finding) {
  switch (finding.recovery) {
    case topology::RecoveryKind::co_master:
      return FailedInstanceType::co_master;
    case topology::RecoveryKind::intermediate_master:
      return FailedInstanceType::intermediate_master;
    case topology::RecoveryKind::group_member:
      return FailedInstanceType::group_member;
    case topology::RecoveryKind::none:
    case topology::RecoveryKind::detection_only:
    case topology::RecoveryKind::master:
    case topology::RecoveryKind::locked_semi_sync_master:
    case topology::RecoveryKind::too_many_semi_sync_replicas:
    case topology::RecoveryKind::non_writeable_master:
      return FailedInstanceType::master;
  }
  return FailedInstanceType::master;
}

std::string alias_of(const topology::Discovery& discovery, const InstanceKey& key) {
  const auto observation = discovery.observation(key);
  return observation && observation->instance ? observation->instance->attributes.instance_alias : std::string();
}

state::Detection detection_of(const Finding& finding, const RecoveryParts& parts) {
  state::Detection detection;
  detection.key = finding.key;
  detection.cluster_id = finding.cluster.id;
  detection.cluster_name = finding.cluster.name;
  detection.cluster_alias = finding.cluster.alias;
  detection.analysis = to_string(finding.code);
  detection.analysis_entry =
      api::analysis_json(finding, {.now = std::chrono::system_clock::now(), .hostname = parts.hostname});
  detection.actionable = finding.is_actionable;
  detection.detected_at = std::chrono::time_point_cast<state::Time::duration>(std::chrono::system_clock::now());
  detection.node_hostname = parts.hostname;
  return detection;
}

std::string_view type_name(RecoveredKind kind) noexcept {
  switch (kind) {
    case RecoveredKind::master:
      return "MasterRecovery";
    case RecoveredKind::intermediate_master:
      return "IntermediateMasterRecovery";
    case RecoveredKind::read_only_master:
      return "NonWriteableMasterRecovery";
  }
  return "";
}

HookSettings hooks_of(const RecoveryOrder& order, const RecoveryTools& tools) {
  return order.without_hooks ? HookSettings() : tools.configuration.hooks;
}

JournalTerms journal_terms(const Finding& finding, const RecoveryRun& run, const RecoveryTools& tools) {
  const auto& order = run.order;
  JournalTerms terms;
  terms.detection = detection_of(finding, tools.parts);
  terms.forced = !order.is_automatic();
  terms.blocks_since = terms.detection.detected_at - tools.configuration.recovery.recovery_block;
  terms.has_post_hooks = has_post_hooks(hooks_of(order, tools), kind_of(finding));
  terms.alias_of = [&discovery = tools.parts.discovery](const auto& key) { return alias_of(discovery, key); };
  if (kind_of(finding) == RecoveredKind::read_only_master) {
    // The same server's death would otherwise be no news while this detection is active.
    terms.detection.actionable = false;
    terms.forced = true;  // a master that was promoted a short time ago needs it most
    terms.blocks_nothing = true;
  }
  auto& recovery = terms.recovery;
  if (run.unfinished) {
    terms.entries = run.unfinished->journal;
    recovery = run.unfinished->recovery;
    recovery.node_hostname = tools.parts.hostname;
    return terms;
  }
  terms.order = order;
  recovery.uid = new_uid();
  recovery.key = finding.key;
  recovery.cluster_id = finding.cluster.id;
  recovery.cluster_name = finding.cluster.name;
  recovery.cluster_alias = finding.cluster.alias;
  recovery.analysis = terms.detection.analysis;
  recovery.analysis_entry = terms.detection.analysis_entry;
  recovery.type = type_name(kind_of(finding));
  recovery.recovery_type = kind_of(finding) == RecoveredKind::master ? "MasterRecoveryGTID" : "NotMasterRecovery";
  recovery.started_at = terms.detection.detected_at;
  recovery.node_hostname = tools.parts.hostname;
  return terms;
}

HookValues hook_values(const Finding& finding, const RecoveryOrder& order, const std::string& uid,
                       const std::string& hostname) {
  HookValues values;
  values.recovery_uid = uid;
  values.failure_type = to_string(finding.code);
  values.failure_description = info(finding.code).description;
  values.command = order.command;
  values.orchestrator_host = hostname;
  values.instance_type = type_of(finding);
  values.failed = finding.key;
  values.cluster_name = finding.cluster.name;
  values.cluster_alias = finding.cluster.alias;
  values.cluster_domain = finding.cluster.domain;
  values.replicas = finding.replicas;
  values.is_downtimed = finding.is_downtimed();
  values.auto_master_recovery = finding.cluster.has_automated_master_recovery;
  values.auto_intermediate_master_recovery = finding.cluster.has_automated_intermediate_master_recovery;
  return values;
}

// Also lets discovery look at the successor at once, so that the picture soon agrees with the stores.
class StorePublication final : public topology::recovery::Publication {
 public:
  StorePublication(RecoveryParts& parts, std::string alias) : parts_(parts), alias_(std::move(alias)) {}

  asio::awaitable<topology::Result<void>> publish(InstanceKey successor, std::uint64_t) override {
    auto alias = alias_;
    const auto published = co_await parts_.publish(std::move(alias), successor);
    parts_.discovery.discover_later(successor);
    co_return published;
  }

 private:
  RecoveryParts& parts_;
  std::string alias_;
};

// Asks nobody: an operator says so, or the failure is not one of the server itself.
class StatedWitness final : public topology::recovery::Witness {
 public:
  StatedWitness(std::string reason, topology::FailureDetector& detector, InstanceKey failed)
      : reason_(std::move(reason)), detector_(detector), failed_(std::move(failed)) {}

  // The detector still tells which replicas live.
  asio::awaitable<topology::Judgement> look(Clock::time_point deadline) override {
    topology::Judgement judgement;
    if (detector_.sees(failed_) == topology::VoterView::Word::master_lost) {
      judgement = co_await detector_.investigate(failed_, deadline);
    }
    judgement.verdict = topology::FailureVerdict::dead;
    judgement.reason = reason_;
    co_return judgement;
  }

 private:
  std::string reason_;
  topology::FailureDetector& detector_;
  InstanceKey failed_;
};

class DetectorWitness final : public topology::recovery::Witness {
 public:
  DetectorWitness(topology::FailureDetector& detector, InstanceKey failed)
      : detector_(detector), failed_(std::move(failed)) {}

  asio::awaitable<topology::Judgement> look(Clock::time_point deadline) override {
    auto judgement = co_await detector_.investigate(failed_, deadline);
    co_return judgement;
  }

 private:
  topology::FailureDetector& detector_;
  InstanceKey failed_;
};

bool may_live(const RecoveryRun& run) {
  const auto journal =
      run.unfinished ? read_journal(run.unfinished->journal) : topology::recovery::InterruptedRecovery();
  return run.order.may_live || journal.has_closed_master || journal.request.may_live;
}

std::unique_ptr<topology::recovery::Witness> witness_for(const Finding& finding, const RecoveryRun& run,
                                                         const RecoveryTools& tools,
                                                         const topology::recovery::RecoveryOptions& options) {
  auto& detector = tools.parts.monitor.detector();
  if (may_live(run)) {
    return std::make_unique<StatedWitness>("an operator says so", detector, finding.key);
  }
  if (finding.code == topology::AnalysisCode::all_intermediate_master_replicas_failing_to_connect_or_dead) {
    return std::make_unique<StatedWitness>("it answers, but none of its replicas can connect to it", detector,
                                           finding.key);
  }
  if (run.unfinished) {
    return std::make_unique<ResumedWitness>(tools.parts.monitor, options, finding.key);
  }
  return std::make_unique<DetectorWitness>(detector, finding.key);
}

// What another node had done already; nothing for a new recovery.
template <class Failure>
void resume(Failure& failure, const std::vector<topology::recovery::JournalEntry>& journal,
            std::vector<topology::recovery::Contender> replicas) {
  if (!replicas.empty()) {
    failure.journal = journal;
    failure.replicas = std::move(replicas);
  }
  for (auto& replica : failure.replicas) {
    replica.is_silent = std::ranges::count(failure.lost.pings.silent_replicas, replica.instance->key) > 0;
  }
}

// Hooks may have registered another candidate, or begun a maintenance.
void renew(topology::recovery::Contender& contender, const RecoveryTools& tools) {
  const FleetView view{tools.parts.discovery.topology(), tools.parts.operators.annotations(),
                       std::chrono::system_clock::now()};
  const auto index = view.topology->find(contender.instance->key);
  if (index && view.topology->node(*index).instance() != nullptr) {
    auto now = contender_of(view.topology->node(*index), view, tools.configuration.recovery);
    contender.rule = now.rule;
    contender.veto = std::move(now.veto);
    contender.second_choice = std::move(now.second_choice);
  }
}

// The state need not remember them any longer as still to come.
asio::awaitable<void> end_hooks(ReplicatedJournal& journal) {
  std::string step(to_string(topology::recovery::Step::post_hooks));
  std::string phase = "done";
  std::string message;
  co_await journal.remark(std::move(step), std::move(phase), std::move(message));
}

void log_report(const Finding& finding, const RecoveryReport& report) {
  const LogFields about{
      .cluster = finding.cluster.alias, .instance = finding.key.to_string(), .recovery_uid = report.uid};
  for (const auto& step : report.steps) {
    const auto instance = step.instance.hostname.empty() ? std::string() : step.instance.to_string() + ": ";
    log(step.failed ? spdlog::level::warn : spdlog::level::info, about,
        fmt::format("recovery of cluster {}: {:.1f} ms, {}: {}{}", finding.cluster.alias,
                    static_cast<double>((step.begun_after + step.lasted).count()) / 1000, to_string(step.step),
                    instance, step.message));
  }
  if (report.successful() && kind_of(finding) == RecoveredKind::read_only_master) {
    log_info(about, "recovery of cluster {}: {} takes writes again", finding.cluster.alias, finding.key.to_string());
  } else if (report.successful()) {
    log_info(about, "recovery of cluster {}: {} has taken the place of {}{}", finding.cluster.alias,
             report.successor->to_string(), finding.key.to_string(),
             report.errors.empty() ? "" : ", with errors: " + joined(report.errors));
    if (report.certificate) {
      log_info(about, "recovery of cluster {}: {}", finding.cluster.alias,
               certificate_text(certificate_at(*report.certificate, std::chrono::system_clock::now())));
    }
  } else {
    const auto* const outcome =
        kind_of(finding) == RecoveredKind::read_only_master ? "stays read-only" : "is not replaced";
    log_error(about, "recovery of cluster {}: {} {} ({}): {}", finding.cluster.alias, finding.key.to_string(), outcome,
              to_string(report.end), joined(report.errors));
  }
}

void tell_deposed(const RecoveryRun& run, const ReplicatedJournal& journal, const RecoveryReport& report) {
  auto recovery = journal.recovery();
  if (recovery.type != type_name(RecoveredKind::master)) {
    return;
  }
  recovery.successful = report.successful();
  recovery.successor = report.successor.value_or(InstanceKey{});
  recovery.participants = report.followers;
  run.on_deposed(deposed_by(recovery, report.may_be_writable, read_journal(journal.entries())));
}

// All arguments but the finding outlive the result.
HookTerms hook_terms(const Finding& finding, const RecoveryRun& run, const RecoveryTools& tools,
                     ReplicatedJournal& journal) {
  HookTerms terms{.settings = hooks_of(run.order, tools),
                  .values = hook_values(finding, run.order, journal.recovery().uid, tools.parts.hostname),
                  .kind = kind_of(finding),
                  .is_news = [&journal, &run] { return journal.is_news() || run.unfinished; }};
  terms.detection_can_veto = tools.configuration.recovery.detection_hooks_can_veto && !run.order.force;
  terms.alias_of = [&tools](const auto& key) { return alias_of(tools.parts.discovery, key); };
  terms.on_ended = [&journal](const HookReport& ran) { return journal.hooks_ended(ran); };
  terms.on_claim_ended = [&journal, &run](const RecoveryReport& report) {
    tell_deposed(run, journal, report);
    run.on_claim_ended(report);
  };
  if (run.unfinished) {
    terms.ended = run.unfinished->ended_hooks;
  }
  return terms;
}

}  // namespace

asio::awaitable<RecoveryReport> run_recovery(RecoveryTools tools, Finding finding, RecoveryRun run) {
  const auto& order = run.order;
  const FleetView view{tools.parts.discovery.topology(), tools.parts.operators.annotations(),
                       std::chrono::system_clock::now()};
  const FailureDetails details{finding, tools.configuration.recovery,
                               tools.parts.monitor.detector().last_seen(finding.key),
                               tools.parts.monitor.detector().pings(finding.key)};
  ReplicatedJournal journal(tools.parts.state, journal_terms(finding, run, tools));
  StorePublication publication(tools.parts, finding.cluster.alias);
  const auto uid = journal.recovery().uid;
  const auto live = tools.live_steps.add(uid, journal.origin());
  RecoveryHooks hooks(tools.hooks, *live, hook_terms(finding, run, tools, journal));
  auto options = recovery_options(tools.configuration);
  options.renew = [&tools](topology::recovery::Contender& contender) { renew(contender, tools); };
  options.on_promoted = [&run, &journal](const RecoveryReport& report) { tell_deposed(run, journal, report); };
  const auto witness = witness_for(finding, run, tools, options);
  topology::recovery::Ports ports{journal, publication, hooks, *witness, &live->progress()};
  const auto entries = journal.entries();
  auto replicas = journaled_replicas(entries, view, tools.configuration.recovery);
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
    auto failure = ordered_master_failure(view, details, tools.configuration, order);
    failure.uid = uid;
    failure.may_live = may_live(run);
    resume(failure, entries, std::move(replicas));
    report = co_await recover_master(std::move(failure), options, ports);
  }
  if (report.epoch == 0 && report.end == RecoveryEnd::refused) {
    // Somebody must hear of a failure that an earlier recovery keeps from being recovered.
    [[maybe_unused]] const auto told = co_await hooks.run(topology::recovery::Step::detection_hooks, report);
  } else if (report.end != RecoveryEnd::unfinished && report.end != RecoveryEnd::refused && !hooks.was_cut_off() &&
             has_post_hooks(hooks_of(order, tools), kind_of(finding))) {
    co_await end_hooks(journal);
  }
  log_report(finding, report);
  co_return report;
}

asio::awaitable<void> finish_hooks(RecoveryTools tools, std::shared_ptr<const UnfinishedRecovery> unfinished) {
  const auto finding = failure_of(unfinished->recovery, *tools.parts.discovery.topology());
  const RecoveryRun run{.order = unfinished->order, .unfinished = unfinished};
  ReplicatedJournal journal(tools.parts.state, journal_terms(finding, run, tools));
  const auto live = tools.live_steps.add(unfinished->recovery.uid, journal.origin());
  RecoveryHooks hooks(tools.hooks, *live, hook_terms(finding, run, tools, journal));
  const auto report = report_of(unfinished->recovery);
  log_info({.cluster = finding.cluster.alias, .recovery_uid = unfinished->recovery.uid},
           "recovery of cluster {}: the hooks that another node had begun are finished", finding.cluster.alias);
  const auto ran = co_await hooks.run(topology::recovery::Step::post_hooks, report);
  if (!ran) {
    spdlog::warn("{}", ran.error().message());
  }
  if (!hooks.was_cut_off()) {
    co_await end_hooks(journal);
  }
}

asio::awaitable<void> announce_failure(RecoveryTools tools, Finding finding) {
  std::vector<state::Command> commands;
  commands.emplace_back(state::RegisterDetection{detection_of(finding, tools.parts)});
  const auto answers =
      co_await tools.parts.state.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  if (!answers) {
    spdlog::warn("the failure of {} cannot be recorded: {}", finding.key.to_string(), answers.error().message());
    co_return;
  }
  if (answers->front().existed) {
    co_return;
  }
  log_warning({.cluster = finding.cluster.alias, .instance = finding.key.to_string()}, "cluster {}: {} of {}: {}",
              finding.cluster.alias, to_string(finding.code), finding.key.to_string(), joined(finding.evidence));
  auto list = hook_list(tools.configuration.hooks, HookMoment::on_failure_detection);
  auto values = hook_values(finding, {}, "", tools.parts.hostname);
  const auto report = co_await tools.hooks.run(std::move(list), std::move(values));
  if (!report.succeeded()) {
    spdlog::warn("{}", report.first_failure());
  }
}

}  // namespace orchestrator
