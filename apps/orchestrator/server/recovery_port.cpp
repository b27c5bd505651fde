// Finds what an order is about, and puts the answer into the routes' words.
#include "server/recovery_port.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "recovery/obstacles.hpp"
#include "recovery/recovered_kind.hpp"
#include "recovery/recovery_service.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using api::RecoveryCommand;
using api::RecoveryOutcome;
using topology::Finding;
using topology::InstanceKey;
using Healthy = RecoveryService::Healthy;

namespace {

bool is_forced(RecoveryCommand command) {
  return command == RecoveryCommand::force_master_failover || command == RecoveryCommand::force_master_takeover;
}

// What to recover as if it were dead, whatever the analysis says of it.
void presume_dead(Finding& finding) {
  if (can_replace(finding) || finding.recovery == topology::RecoveryKind::group_member) {
    return;
  }
  finding.evidence.insert(finding.evidence.begin(), "presumed dead for this recovery");
  const bool is_master = finding.facts.is_master || finding.facts.is_co_master;
  finding.code = is_master ? topology::AnalysisCode::dead_master : topology::AnalysisCode::dead_intermediate_master;
  finding.recovery = info(finding.code).recovery;
  finding.is_actionable = true;
  finding.facts.reachability = topology::Reachability::lost;
}

std::optional<Finding> finding_of(const RecoveryService& service, const InstanceKey& key, Healthy healthy) {
  auto findings = service.findings(healthy);
  const auto found =
      std::find_if(findings.begin(), findings.end(), [&](const Finding& finding) { return finding.key == key; });
  return found == findings.end() ? std::nullopt : std::optional(std::move(*found));
}

RecoveryOrder order_of(const api::RecoveryRequest& request) {
  RecoveryOrder order;
  order.command = to_string(request.command);
  order.candidate = request.candidate;
  order.may_live = is_forced(request.command);
  order.without_hooks = request.command == RecoveryCommand::recover_lite;
  order.accept_data_loss = request.accept_data_loss;
  order.force = request.force;
  return order;
}

// What opens a read-only master is no change of roles.
RecoveryOutcome planned_opening(const RecoveryPlan& plan) {
  const auto& master = plan.finding.key;
  RecoveryOutcome outcome;
  outcome.end = RecoveryOutcome::End::recovered;
  outcome.successor = master;
  outcome.blockers = plan.obstacles;
  outcome.message = master.to_string() + " would take writes again";
  outcome.steps.push_back({.name = "promote", .instance = master, .message = "allow writes"});
  outcome.steps.push_back(
      {.name = "publish", .instance = master, .message = "name it as the master of " + plan.finding.cluster.alias});
  return outcome;
}

RecoveryOutcome planned(const RecoveryPlan& plan, bool forced) {
  if (kind_of(plan.finding) == RecoveredKind::read_only_master) {
    return planned_opening(plan);
  }
  RecoveryOutcome outcome;
  const auto& choice = plan.choice;
  outcome.end = choice.successor ? RecoveryOutcome::End::recovered : RecoveryOutcome::End::no_successor;
  outcome.successor = choice.successor;
  outcome.verdicts = choice.verdicts;
  outcome.blockers = plan.obstacles;
  outcome.message = choice.successor
                        ? choice.successor->to_string() + " would take the place of " + plan.finding.key.to_string()
                        : plan.finding.key.to_string() + " could not be replaced: " + choice.refusal;
  if (!choice.successor) {
    return outcome;
  }
  const auto add = [&](const char* name, const InstanceKey& instance, std::string message) {
    outcome.steps.push_back({.name = name, .instance = instance, .message = std::move(message)});
  };
  if (forced && kind_of(plan.finding) == RecoveredKind::master) {
    add("fence", plan.finding.key, "if it answers, end its clients' sessions and make it read-only");
  }
  for (const auto& verdict : choice.verdicts) {
    add("freeze", verdict.key, "stop receiving from " + plan.finding.key.to_string());
  }
  if (choice.catch_up_from) {
    add("catch-up", *choice.successor, "get from " + choice.catch_up_from->to_string() + " what only that one has");
  }
  add("promote", *choice.successor, "apply what was received, stop replication, allow writes");
  add("publish", *choice.successor, "name it as the master of " + plan.finding.cluster.alias);
  for (const auto& verdict : choice.verdicts) {
    const auto lost = std::ranges::find(choice.cannot_follow, verdict.key, &topology::recovery::InstanceVerdict::key);
    if (lost != choice.cannot_follow.end()) {
      add("repoint", verdict.key, "leave it as it is and report it as lost: " + lost->reason);
    } else if (verdict.key != *choice.successor) {
      add("repoint", verdict.key, "replicate from " + choice.successor->to_string());
    }
  }
  return outcome;
}

RecoveryOutcome outcome_of(const topology::recovery::RecoveryReport& report) {
  using topology::recovery::RecoveryEnd;
  RecoveryOutcome outcome;
  outcome.uid = report.epoch == 0 ? std::string() : report.uid;
  outcome.successor = report.successor;
  outcome.verdicts = report.choice.verdicts;
  for (const auto& step : report.steps) {
    outcome.steps.push_back({.name = std::string(to_string(step.step)),
                             .instance = step.instance,
                             .offset = step.begun_after,
                             .duration = step.lasted,
                             .message = step.message,
                             .failed = step.failed});
  }
  if (report.successful()) {
    outcome.end = RecoveryOutcome::End::recovered;
    outcome.errors = report.errors;
    outcome.message = report.successor == report.failed
                          ? report.failed.to_string() + " takes writes again"
                          : report.successor->to_string() + " has taken the place of " + report.failed.to_string();
    return outcome;
  }
  const bool attempted = report.end == RecoveryEnd::no_successor || report.end == RecoveryEnd::failed;
  outcome.end = attempted ? RecoveryOutcome::End::no_successor : RecoveryOutcome::End::not_attempted;
  outcome.message = report.failed.to_string() + " is not replaced";
  for (const auto& error : report.errors) {
    outcome.message += "; " + error;
  }
  return outcome;
}

}  // namespace

std::shared_ptr<const api::Recoveries::Findings> LeaderRecoveries::analysis() const {
  const auto services = leader_services_();
  return std::make_shared<const Findings>(services ? services->recoveries().findings() : Findings());
}

std::vector<state::RecoveryStep> LeaderRecoveries::live_steps() const {
  const auto services = leader_services_();
  return services ? services->recoveries().live_steps() : std::vector<state::RecoveryStep>();
}

api::Recoveries::Outcome<RecoveryOutcome> LeaderRecoveries::recover(api::RecoveryRequest request) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  auto& service = services->recoveries();
  auto finding = finding_of(service, request.failed, Healthy::included);
  if (!finding) {
    RecoveryOutcome unknown;
    unknown.message = request.failed.to_string() + " has no replicas that could be recovered";
    co_return unknown;
  }
  if (is_forced(request.command)) {
    presume_dead(*finding);
  }
  if (!can_recover(*finding)) {
    RecoveryOutcome nothing;
    nothing.message =
        "nothing to recover: " + request.failed.to_string() + " is " + std::string(to_string(finding->code));
    co_return nothing;
  }
  auto order = order_of(request);
  if (request.dry_run) {
    const auto plan = co_await service.plan(std::move(*finding), std::move(order));
    co_return planned(plan, is_forced(request.command));
  }
  const auto report = co_await service.recover(std::move(*finding), std::move(order));
  if (!report) {
    RecoveryOutcome refused;
    refused.message = report.error().message();
    co_return refused;
  }
  co_return outcome_of(*report);
}

api::Recoveries::Outcome<api::Explanation> LeaderRecoveries::explain(topology::ClusterId cluster) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  auto& service = services->recoveries();
  api::Explanation explanation;
  std::optional<Finding> subject;
  std::optional<Finding> master;
  for (auto& finding : service.findings(Healthy::included)) {
    if (finding.cluster.id != cluster) {
      continue;
    }
    explanation.cluster = finding.cluster;
    if (!subject && can_recover(finding)) {
      subject = finding;
    }
    if (!master && finding.facts.is_master) {
      master = finding;
    }
    if (finding.code != topology::AnalysisCode::no_problem || !finding.structure_warnings.empty()) {
      explanation.findings.push_back(std::move(finding));
    }
  }
  explanation.occasion = subject ? api::Explanation::Occasion::failure : api::Explanation::Occasion::hypothetical;
  if (!subject && master) {
    subject = std::move(master);
    presume_dead(*subject);
  }
  if (!subject) {
    explanation.plan.message = "there is no master with replicas";
    co_return explanation;
  }
  explanation.subject = subject->key;
  RecoveryOrder order;
  const auto plan = co_await service.plan(std::move(*subject), std::move(order));
  explanation.plan = planned(plan, false);
  co_return explanation;
}

}  // namespace orchestrator
