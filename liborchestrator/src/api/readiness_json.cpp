// Converts the verdicts to the types that Control returns, which wire/types.hpp describes.
#include "api/readiness_json.hpp"

#include "topology/detail/problem_table.hpp"
#include "wire/write.hpp"

namespace orchestrator::api {
namespace {

std::optional<topology::InstanceKey> key_if_any(const topology::InstanceKey& key) {
  return wire::is_absent(key) ? std::nullopt : std::optional(key);
}

std::optional<ClusterHealth::Hold> published(const std::optional<topology::supervisor::Hold>& hold) {
  if (!hold) return std::nullopt;
  return ClusterHealth::Hold{std::string(to_string(hold->kind)), hold->reason, hold->release};
}

ClusterHealth::Work published(const topology::supervisor::PlannedAction& work) {
  return {work.action, std::string(to_string(work.stage)), published(work.hold), describe_work(work)};
}

ClusterHealth::Level published(topology::Severity severity) {
  return topology::parse_enum<ClusterHealth::Level>(level_name(severity)).value();
}

ClusterHealth::Answer published(HealthVerdict::Answer answer) {
  return topology::parse_enum<ClusterHealth::Answer>(name_of(answer)).value();
}

ClusterHealth::Problem published(const HealthProblem& problem) {
  return {.level = published(problem.severity),
          .aspect = std::string(name_of(problem.aspect)),
          .code = problem.code,
          .instance = key_if_any(problem.instance),
          .problem = problem.problem,
          .remedy = problem.remedy.text,
          .actions = problem.remedy.actions,
          .hold = published(problem.hold),
          .work = problem.work ? std::optional(published(*problem.work)) : std::nullopt,
          .member_state = problem.member_state,
          .cause = problem.cause};
}

ReadinessSummary::Point published(const ReadinessPoint& point) {
  return {.severity = std::string(to_string(point.severity)),
          .kind = std::string(to_string(point.kind)),
          .instance = key_if_any(point.instance),
          .problem = point.problem,
          .remedy = point.remedy,
          .is_intended = problem_row(point.kind).is_intended(),
          .action = point.action,
          .hold = published(point.hold)};
}

ClusterHealth published(const HealthVerdict& verdict) {
  ClusterHealth health{.level = published(verdict.level()),
                       .takes_writes = published(verdict.takes_writes),
                       .can_fail_over = published(verdict.can_fail_over),
                       .can_switch_over = published(verdict.can_switch_over),
                       .endpoints_lead_to_master = published(verdict.endpoints_lead_to_master),
                       .durability = std::string(name_of(verdict.durability)),
                       .max_lag = verdict.max_lag,
                       .members = verdict.readiness.members,
                       .origins = verdict.readiness.origins,
                       .summary = summary_of(verdict),
                       .protection = std::string(name_of(verdict.protection)),
                       .possible_loss = std::string(possible_loss(verdict.durability)),
                       .durability_mode = std::string(to_string(verdict.readiness.durability)),
                       .source = verdict.readiness.source,
                       .guests = verdict.readiness.guests,
                       .other_site = verdict.readiness.other_site};
  for (const auto& each : verdict.problems) health.problems.push_back(published(each));
  for (const auto& each : verdict.readiness.plan) health.plan.push_back(published(each));
  return health;
}

}  // namespace

std::string verdict_json(const HealthVerdict& verdict) {
  return wire::json_of(published(verdict));
}

std::string readiness_json(const std::vector<HealthVerdict>& verdicts) {
  return list_json(verdicts, [](JsonWriter& out, const HealthVerdict& verdict) {
    const auto& each = verdict.readiness;
    ReadinessSummary summary{each.cluster, each.is_ready(),   key_if_any(each.master), each.successor,
                             {},           published(verdict)};
    for (const auto& point : each.points) summary.points.push_back(published(point));
    wire::write(out, summary);
  });
}

}  // namespace orchestrator::api
