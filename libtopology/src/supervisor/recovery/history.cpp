// Fills in the records and values that describe a recovery.
#include "supervisor/recovery/history.hpp"

#include "policy/absent_members.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/own_settings.hpp"
#include "policy/recovered_kind.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::supervisor {

using recovery::RecoveryReport;

namespace {

FailedInstanceType type_of(const Finding& finding) {
  switch (finding.facts.is_co_master ? RecoveryKind::co_master : finding.recovery) {
    case RecoveryKind::co_master:
      return FailedInstanceType::co_master;
    case RecoveryKind::intermediate_master:
      return FailedInstanceType::intermediate_master;
    case RecoveryKind::group_member:
      return FailedInstanceType::group_member;
    case RecoveryKind::none:
    case RecoveryKind::detection_only:
    case RecoveryKind::master:
    case RecoveryKind::locked_semi_sync_master:
    case RecoveryKind::too_many_semi_sync_replicas:
    case RecoveryKind::non_writeable_master:
      return FailedInstanceType::master;
  }
  return FailedInstanceType::master;
}

std::string alias_of(const Discovery& discovery, const InstanceKey& key) {
  const auto observation = discovery.observation(key);
  return observation && observation->instance ? observation->instance->attributes.instance_alias : std::string();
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

HookPort hooks_of(const RecoveryOrder& order, Context& context) {
  return order.without_hooks ? HookPort() : context.hooks;
}

}  // namespace

Detection detection_of(const Finding& finding, Context& context) {
  Detection detection;
  detection.key = finding.key;
  detection.cluster_id = finding.cluster.id;
  detection.cluster_name = finding.cluster.name;
  detection.cluster_alias = finding.cluster.alias;
  detection.analysis = to_string(finding.code);
  detection.analysis_entry = context.describe(finding, {});
  detection.actionable = finding.is_actionable;
  detection.detected_at = stored_now();
  detection.node_hostname = context.hostname;
  return detection;
}

JournalOptions journal_options(const Finding& finding, const RecoveryRun& run, Context& context) {
  const auto& order = run.order;
  JournalOptions options;
  options.detection = detection_of(finding, context);
  if (!order.is_automatic()) {
    options.detection.analysis_entry = context.describe(finding, order);
  }
  options.kind = kind_of(finding);
  options.forced = !order.is_automatic();
  options.blocks_since = options.detection.detected_at -
                         recovery_block_of(finding.cluster.id, *context.discovery.topology(), context.policy);
  options.has_post_hooks = has_post_hooks(hooks_of(order, context), kind_of(finding));
  options.on_end = std::bind_front(record_outcome, std::ref(context), finding, order);
  options.log = context.log;
  if (order.is_takeover()) {
    options.has_post_hooks = options.has_post_hooks || context.hooks.has_commands(HookMoment::post_graceful_takeover);
    options.acknowledgement = "planned takeover";
  }
  options.alias_of = [&discovery = context.discovery](const auto& key) { return alias_of(discovery, key); };
  if (kind_of(finding) == RecoveredKind::read_only_master) {
    // Otherwise the death of the same server would not count as new while this detection is active.
    options.detection.actionable = false;
    options.forced = true;  // a master that was promoted a short time ago needs it most
    options.acknowledgement = "the master was not replaced";
  }
  auto& recovery = options.recovery;
  if (run.unfinished) {
    options.entries = run.unfinished->journal;
    recovery = run.unfinished->recovery;
    recovery.node_hostname = context.hostname;
    return options;
  }
  options.order = order;
  recovery.uid = new_uid();
  recovery.key = finding.key;
  recovery.cluster_id = finding.cluster.id;
  recovery.cluster_name = finding.cluster.name;
  recovery.cluster_alias = finding.cluster.alias;
  recovery.analysis = options.detection.analysis;
  recovery.analysis_entry = options.detection.analysis_entry;
  recovery.type = type_name(kind_of(finding));
  recovery.recovery_type = kind_of(finding) == RecoveredKind::master ? "MasterRecoveryGTID" : "NotMasterRecovery";
  recovery.started_at = options.detection.detected_at;
  recovery.node_hostname = context.hostname;
  return options;
}

HookValues hook_values(const Finding& finding, const RecoveryOrder& order, const std::string& uid,
                       const std::string& hostname) {
  HookValues values;
  values.recovery_uid = uid;
  values.failure_type = to_string(finding.code);
  values.failure_description = is_presumed_dead(finding) ? "" : info(finding.code).description;
  values.command = order.command_hint();
  values.requested_command = order.command;
  values.orchestrator_host = hostname;
  values.instance_type = type_of(finding);
  values.failed = finding.key;
  values.cluster_name = finding.cluster.name;
  values.cluster_alias = finding.cluster.alias;
  // The Go program falls back to the name only for a failure that its analysis has found.
  values.cluster_domain =
      finding.cluster.domain.empty() && values.command.empty() ? finding.cluster.name : finding.cluster.domain;
  values.replicas = finding.replicas;
  values.is_downtimed = finding.is_downtimed();
  values.auto_master_recovery = finding.cluster.has_automated_master_recovery;
  values.auto_intermediate_master_recovery = finding.cluster.has_automated_intermediate_master_recovery;
  return values;
}

void report_old_master(const RecoveryRun& run, const StoredJournal& journal, const RecoveryReport& report) {
  auto recovery = journal.recovery();
  if (recovery.type != type_name(RecoveredKind::master)) {
    return;
  }
  recovery.ended_at = stored_now();
  recovery.successful = report.successful();
  recovery.successor = report.successor.value_or(InstanceKey{});
  recovery.successor_coordinates = report.successor_coordinates;
  recovery.participants = report.followers;
  run.on_old_master(replaced_by(recovery, report.may_be_writable, journal.entries(), run.order));
}

HookOptions hook_options(const Finding& finding, const RecoveryRun& run, Context& context, StoredJournal& journal) {
  HookOptions options{.port = hooks_of(run.order, context),
                      .values = hook_values(finding, run.order, journal.recovery().uid, context.hostname),
                      .kind = kind_of(finding),
                      .is_news = [&journal, &run] { return journal.is_news() || run.unfinished; }};
  options.detection_can_veto =
      context.policy.detection_hooks_can_veto && !run.order.overrides().allows(Refusal::hook_veto);
  options.alias_of = [&context](const auto& key) { return alias_of(context.discovery, key); };
  options.on_ended = [&journal](HookMoment moment, std::vector<RecoveryStep> remarks) {
    return journal.hooks_ended(moment, std::move(remarks));
  };
  options.is_takeover = run.order.is_takeover();
  options.log = context.log;
  options.on_claim_ended = [&journal, &run](const RecoveryReport& report) {
    report_old_master(run, journal, report);
    run.on_claim_ended(report);
  };
  if (run.around_pre_hooks) {
    options.port.run = [&run, plain = options.port.run](HookMoment moment, HookValues values, HookPort::Show show) {
      auto hooks = plain(moment, std::move(values), std::move(show));
      return moment <= HookMoment::pre_failover ? run.around_pre_hooks(moment, std::move(hooks)) : std::move(hooks);
    };
  }
  if (run.unfinished) {
    options.ended = run.unfinished->ended_hooks;
    // The finding of a resumed recovery is made from its record, which lacks these.
    std::ranges::transform(read_journal(run.unfinished->journal).replicas, std::back_inserter(options.values.replicas),
                           &recovery::JournaledReplica::key);
    if (!options.values.command.empty()) {
      options.values.failure_description.clear();
    }
  }
  return options;
}

namespace {

void record_successor(ClusterRecord& record, const Finding& finding, const RecoveryOrder& order,
                      const recovery::RecoveryReport& report) {
  record = with_successor(std::move(record), *report.successor);
  if (record.needs_proof() && !order.is_takeover()) {  // a takeover may follow before the successor is probed
    record.wait_count.actual = record.holders.wait_count;
  }
  const bool keeps_ring = order.is_takeover() && finding.facts.is_co_master;
  record.has_former_source = !keeps_ring && std::ranges::any_of(report.steps, [](const recovery::StepReport& each) {
    return each.step == recovery::Step::forget_source && each.failed;
  });
}

}  // namespace

std::vector<Command> record_outcome(Context& context, const Finding& finding, const RecoveryOrder& order,
                                    const recovery::RecoveryReport& report, const std::vector<DeposedMaster>& deposed) {
  auto& keeper = *context.keeper;
  const auto& cluster = finding.cluster.id;
  const auto view = context.view();
  std::vector<Command> commands;
  auto lost = report.lost;
  if (report.successful() && report.successor && kind_of(finding) == RecoveredKind::master) {
    lost.push_back(finding.key);
    record_successor(keeper.records()[cluster], finding, order, report);
    if (!report.successor_doubt.empty() && !keeper.data_doubt(*report.successor)) {
      file_note(keeper.notes(), *report.successor, cluster).doubt = {recovery::DataDoubt::Cause::errant_transactions,
                                                                     report.successor_doubt};
    }
    // A downtime that is left from an earlier recovery would block the successor's own failover.
    if (auto end = end_loss(keeper.notes(), *report.successor, view)) {
      commands.push_back(std::move(*end));
    }
  }
  if (!report.successful() || order.is_takeover()) {
    lost.clear();
  }
  for (const auto& server : lost) {
    note_lost(keeper.notes(), server, cluster, view);
    auto& loss = *keeper.notes()[server].lost;
    loss.lacks_downtime = operators_downtime(view, server) != nullptr;
    if (!loss.lacks_downtime) {
      commands.push_back(lost_downtime(server, view.now, context.policy.lost_instances_downtime));
    }
  }
  for (const auto& server : deposed) {
    note_old_master(keeper.notes(), server);
  }
  if (!lost.empty() || !deposed.empty()) {
    commands.push_back(keeper.save_command(cluster));
  }
  return commands;
}

}  // namespace topology::supervisor
