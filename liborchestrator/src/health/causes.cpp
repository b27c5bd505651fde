// Finds the problems that are only consequences of another one. They stay in the list, which scripts and alerts read.
#include "health/steps.hpp"

namespace orchestrator::api::health_steps {
namespace {

using CauseRule = bool (*)(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& verdict);

// What the master, or the cluster, lacks when replicas are out of service.
bool is_lack_of_replicas(const HealthProblem& problem) {
  using enum Point::Kind;
  using enum topology::AnalysisCode;
  constexpr std::array kinds{no_replica,     no_candidate,       not_receiving,     durability,
                             single_failure, semi_sync_replicas, semi_sync_lowered, takeover};
  constexpr std::array codes{master_single_replica_dead,
                             master_single_replica_not_replicating,
                             all_master_replicas_not_replicating,
                             all_master_replicas_not_replicating_or_dead,
                             all_co_master_replicas_not_replicating,
                             locked_semi_sync_master_hypothesis};
  // A point with an action of its own has a cause of its own.
  const bool is_curable = problem.point == durability && !problem.remedy.actions.empty();
  return !is_curable && ((problem.point && std::ranges::count(kinds, *problem.point) > 0) ||
                         (problem.analysis && std::ranges::count(codes, *problem.analysis) > 0));
}

bool is_out_of_service(const HealthProblem& problem) {
  using enum Member::State;
  const auto state = problem.member_state.value_or(ok);
  return state != ok && state != writable && state != lagging && (state != diverged || problem.work);
}

bool follows_change_of_master(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& verdict) {
  return cause.work && replaces_master(*cause.work, verdict) && is_side_effect(effect);
}

// The probe, the analysis and the readiness check each report a server's failure.
bool repeats_failure(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& /*verdict*/) {
  if (cause.instance != effect.instance) {
    return false;
  }
  if (effect.aspect == Aspect::writes) {
    return cause.aspect == Aspect::writes && &cause < &effect;
  }
  if (cause.aspect == Aspect::writes || cause.aspect == Aspect::fencing) {
    return effect.member_state || effect.analysis || (cause.analysis && is_lack_of_replicas(effect)) ||
           effect.point == Point::Kind::old_master;
  }
  return cause.member_state &&
         (effect.analysis || (is_out_of_service(cause) &&
                              (effect.point == Point::Kind::excluded || effect.point == Point::Kind::not_receiving ||
                               effect.point == Point::Kind::cannot_follow)));
}

bool follows_dead_source(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& verdict) {
  if (cause.member_state != Member::State::unreachable ||
      !(effect.analysis || effect.point == Point::Kind::not_receiving)) {
    return false;
  }
  const auto* const replica = find_member(verdict, effect.instance);
  return replica != nullptr && replica->source == cause.instance;
}

bool follows_missing_replica(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& verdict) {
  const auto& master = verdict.readiness.master;
  // A replica that is well and cannot be promoted shows that there is another cause.
  const auto is_well = [&](const Member& each) {
    return each.key != master && each.problem.empty() && each.state != Member::State::drained;
  };
  if (effect.point == Point::Kind::no_candidate && std::ranges::any_of(verdict.readiness.members, is_well)) {
    return false;
  }
  return is_out_of_service(cause) && cause.instance != master && is_lack_of_replicas(effect) &&
         (effect.instance == master || effect.instance.hostname.empty());
}

bool follows_missing_role(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& verdict) {
  using enum Point::Kind;
  return cause.point == semi_sync_lowered && effect.instance == verdict.readiness.master &&
         (effect.point == single_failure || effect.point == durability || effect.point == semi_sync_replicas);
}

bool loses_protection(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& /*verdict*/) {
  return cause.aspect == Aspect::protection && effect.aspect == Aspect::failover && cause.point == effect.point &&
         cause.instance == effect.instance && cause.hold == effect.hold;
}

bool follows_failed_target(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& /*verdict*/) {
  return cause.aspect == Aspect::endpoints && effect.point == Point::Kind::store;
}

// Accounts replicate, so all servers report the same one.
bool repeats_account(const HealthProblem& cause, const HealthProblem& effect, const HealthVerdict& /*verdict*/) {
  return (effect.point == Point::Kind::password_expiry || effect.point == Point::Kind::missing_grants) &&
         &cause < &effect && cause.problem == effect.problem && cause.remedy == effect.remedy;
}

// The first rule that applies counts.
constexpr auto cause_rules =
    std::to_array<CauseRule>({follows_change_of_master, repeats_failure, follows_dead_source, follows_missing_replica,
                              follows_missing_role, follows_failed_target, loses_protection, repeats_account});

}  // namespace

void find_causes(HealthVerdict& verdict) {
  auto& problems = verdict.problems;
  const auto root_of = [&](std::size_t index) {
    while (const auto cause = problems[index].cause) index = *cause;
    return index;
  };
  for (const auto rule : cause_rules) {
    for (std::size_t effect = 0; effect < problems.size(); ++effect) {
      for (std::size_t cause = 0; cause < problems.size() && !problems[effect].cause; ++cause) {
        if (root_of(cause) != effect && rule(problems[cause], problems[effect], verdict))
          problems[effect].cause = cause;
      }
    }
  }
  for (auto& each : problems) {
    if (each.cause) each.cause = root_of(*each.cause);
  }
}

}  // namespace orchestrator::api::health_steps
