// Finds what an order is about, and puts the answer into the routes' words.
#include "node/recovery_port.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <utility>

namespace orchestrator {

namespace asio = boost::asio;
using api::RecoveryCommand;
using api::RecoveryOutcome;
using topology::Finding;
using topology::supervisor::RecoveryOrder;
using topology::supervisor::RecoveryPlan;

namespace {

RecoveryOrder order_of(const api::RecoveryRequest& request) {
  RecoveryOrder order;
  order.command = to_string(request.command);
  order.candidate = request.candidate;
  order.may_live = is_forced(request.command);
  order.without_hooks = request.command == RecoveryCommand::recover_lite;
  order.accept_data_loss = request.accept_data_loss;
  order.allow = request.allow;
  order.force = request.force;
  order.requested_by = request.requested_by;
  return order;
}

RecoveryOutcome outcome_of(const topology::recovery::RecoveryReport& report) {
  using topology::recovery::RecoveryEnd;
  RecoveryOutcome outcome;
  outcome.uid = report.epoch == 0 ? std::string() : report.uid;
  outcome.successor = report.successor;
  outcome.verdicts = report.choice.verdicts;
  outcome.steps = report.steps;
  if (report.successful()) {
    outcome.end = RecoveryOutcome::End::recovered;
    outcome.errors = report.errors;
    outcome.message = report.successor == report.failed
                          ? report.failed.to_string() + " takes writes again"
                          : report.successor->to_string() + " has taken the place of " + report.failed.to_string();
    return outcome;
  }
  outcome.is_unfinished = report.end == RecoveryEnd::unfinished;
  const bool attempted = report.end == RecoveryEnd::no_successor || report.end == RecoveryEnd::failed;
  outcome.end = attempted ? RecoveryOutcome::End::no_successor : RecoveryOutcome::End::not_attempted;
  outcome.message = report.failed.to_string() + " is not replaced";
  for (const auto& error : report.errors) {
    outcome.message += "; " + error;
  }
  return outcome;
}

RecoveryOutcome planned(const RecoveryPlan& plan) {
  const auto& report = plan.report;
  auto outcome = outcome_of(report);
  outcome.uid.clear();
  for (auto& step : outcome.steps) {
    step.begun_after = step.lasted = {};
  }
  outcome.blockers = plan.obstacles;
  outcome.statements = plan.statements;
  outcome.tree = plan.tree;
  const auto failed = plan.finding.key.to_string();
  if (report.successful() && report.successor) {
    outcome.message = report.successor == report.failed
                          ? failed + " would take writes again"
                          : report.successor->to_string() + " would take the place of " + failed;
  } else {
    outcome.message = fmt::format("{} could not be replaced: {}", failed, fmt::join(report.errors, "; "));
  }
  return outcome;
}

RecoveryOutcome not_attempted(const topology::Error& error) {
  RecoveryOutcome outcome;
  outcome.message = error.code == topology::Errc::invalid_argument ? error.context : error.message();
  return outcome;
}

}  // namespace

std::shared_ptr<const api::Recoveries::Findings> LeaderRecoveries::analysis() const {
  const auto services = leader_services_();
  return std::make_shared<const Findings>(services ? services->supervisor().findings() : Findings());
}

bool LeaderRecoveries::is_lost(const topology::InstanceKey& instance) const {
  const auto services = leader_services_();
  return services && services->supervisor().is_lost(instance);
}

std::optional<topology::InstanceKey> LeaderRecoveries::successor_of(const topology::InstanceKey& instance) const {
  const auto services = leader_services_();
  return services ? services->supervisor().successor_of(instance) : std::nullopt;
}

std::vector<state::RecoveryStep> LeaderRecoveries::live_steps() const {
  const auto services = leader_services_();
  return services ? services->supervisor().live_steps() : std::vector<state::RecoveryStep>();
}

api::Recoveries::Outcome<RecoveryOutcome> LeaderRecoveries::recover(api::RecoveryRequest request) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  auto order = order_of(request);
  if (request.dry_run) {
    const auto plan = co_await services->supervisor().plan(request.failed, std::move(order));
    co_return plan ? planned(*plan) : not_attempted(plan.error());
  }
  const auto report = co_await services->supervisor().recover(request.failed, std::move(order));
  co_return report ? outcome_of(*report) : not_attempted(report.error());
}

api::Recoveries::Outcome<api::Explanation> LeaderRecoveries::explain(topology::ClusterId cluster) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  api::Explanation explanation;
  for (Finding& finding : services->supervisor().findings(topology::Supervisor::Healthy::included)) {
    if (finding.cluster.id != cluster) {
      continue;
    }
    explanation.cluster = finding.cluster;
    if (finding.code != topology::AnalysisCode::no_problem || !finding.structure_warnings.empty()) {
      explanation.findings.push_back(std::move(finding));
    }
  }
  const auto plan = co_await services->supervisor().explain(std::move(cluster));
  explanation.plan = plan ? planned(*plan) : not_attempted(plan.error());
  if (plan) {
    explanation.subject = plan->finding.key;
    explanation.occasion =
        plan->is_hypothetical ? api::Explanation::Occasion::hypothetical : api::Explanation::Occasion::failure;
  }
  co_return explanation;
}

}  // namespace orchestrator
