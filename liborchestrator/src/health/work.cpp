// Shows each problem with what orchestrator does about it.
#include "health/steps.hpp"

namespace orchestrator::api::health_steps {
namespace {

bool is_recovery(const Work& work) {
  return work.action.operation == "recover";
}

bool is_transitional(Member::State state) {
  using enum Member::State;
  return state == stopped || state == broken || state == outside || state == writable || state == lagging ||
         state == joining;
}

// A failover that is held never starts, so only the readiness points tell of it.
void add_held_failover(HealthVerdict& verdict) {
  auto& plan = verdict.readiness.plan;
  const auto& points = verdict.readiness.points;
  const auto held = std::ranges::find_if(points, [](const Point& each) { return each.hold.has_value(); });
  const auto death = std::ranges::find(verdict.problems, Code::dead_master, &HealthProblem::analysis);
  if (held != points.end() && death != verdict.problems.end() &&
      verdict.readiness.cluster.has_automated_master_recovery && std::ranges::none_of(plan, is_recovery)) {
    plan.insert(plan.begin(), {.action = {"recover", death->instance}, .stage = Work::Stage::held, .hold = held->hold});
  }
}

bool would_end(const Work& work, const HealthProblem& problem) {
  const auto& operation = work.action.operation;
  if (operation == "repair" && !work.cause) {  // of a replica whose master waits for it
    return problem.aspect == Aspect::writes;
  }
  if (problem.instance != work.action.instance) {
    return false;
  }
  if (work.cause) {
    const bool is_idle =
        problem.member_state == Member::State::stopped || problem.member_state == Member::State::broken;
    return work.cause == problem.point ||
           (work.cause == Point::Kind::lost_history && problem.aspect == Aspect::writes) ||
           (work.cause == Point::Kind::writable_replica && problem.member_state == Member::State::writable) ||
           ((work.cause == Point::Kind::receiver_gave_up || work.cause == Point::Kind::not_receiving) && is_idle);
  }
  if (operation == "set-read-only") {
    return problem.aspect == Aspect::fencing;
  }
  return problem.aspect == Aspect::writes || problem.member_state.has_value();
}

// A command would be refused while the work runs, or would undo one of its steps.
void withdraw_remedies(HealthVerdict& verdict) {
  const bool is_changing =
      std::ranges::any_of(verdict.readiness.plan, [&](const Work& each) { return replaces_master(each, verdict); });
  for (auto& problem : verdict.problems) {
    if ((problem.work && problem.work->stage == Work::Stage::running) || (is_changing && is_side_effect(problem))) {
      problem.remedy = {};
      for (auto& member : verdict.readiness.members) {
        if (problem.member_state && member.key == problem.instance) member.set_remedy({});
      }
    }
  }
}

}  // namespace

bool replaces_master(const Work& work, const HealthVerdict& verdict) {
  const auto* const member = find_member(verdict, work.action.instance);
  return work.stage == Work::Stage::running && (member == nullptr || member->role != Member::Role::replica) &&
         (is_recovery(work) || work.action.operation.starts_with("graceful-master-takeover"));
}

bool is_side_effect(const HealthProblem& problem) {
  if (problem.member_state) {
    return is_transitional(*problem.member_state);
  }
  using enum Point::Kind;
  constexpr std::array kinds{not_receiving, no_replica,     no_candidate,      excluded,
                             durability,    single_failure, semi_sync_lowered, semi_sync_replicas,
                             events,        old_master,     takeover};
  return problem.aspect == Aspect::writes || problem.analysis ||
         (problem.point && std::ranges::count(kinds, *problem.point) > 0);
}

void attach_work(HealthVerdict& verdict) {
  add_held_failover(verdict);
  for (auto& work : verdict.readiness.plan) {
    if (work.hold && work.hold->kind == topology::supervisor::Hold::Kind::pause) {
      work.hold->release.cluster = verdict.readiness.cluster.alias;
    }
    const auto problem = std::ranges::find_if(
        verdict.problems, [&](const HealthProblem& each) { return !each.work && would_end(work, each); });
    if (problem != verdict.problems.end()) {
      problem->work = work;
      problem->hold = problem->hold ? problem->hold : work.hold;
    }
  }
  withdraw_remedies(verdict);
}

}  // namespace orchestrator::api::health_steps
