// The steps of judge_health() that have files of their own. All are pure.
#pragma once

#include <algorithm>

#include "health/verdict.hpp"

namespace orchestrator::api::health_steps {

using Answer = HealthVerdict::Answer;
using Aspect = HealthProblem::Aspect;
using Code = topology::AnalysisCode;
using Level = topology::Severity;
using Member = topology::supervisor::MemberStatus;
using Point = topology::supervisor::ReadinessPoint;
using Work = topology::supervisor::PlannedAction;
using topology::Action;
using topology::make_remedy;
using topology::Remedy;

// Sets takes_writes, and adds the problems of the aspects writes and fencing.
void judge_writes(const topology::Topology& topology, const topology::Cluster& cluster, const HealthFacts& facts,
                  HealthVerdict& verdict);
// Completes the plan, and gives each problem the work that would end it.
void attach_work(HealthVerdict& verdict);
// Sets HealthProblem::cause, so the problems must be in their final order.
void find_causes(HealthVerdict& verdict);

// A failover or a takeover is running.
[[nodiscard]] bool replaces_master(const Work& work, const HealthVerdict& verdict);
// Such work causes this problem for a while, and no operator should correct it.
[[nodiscard]] bool is_side_effect(const HealthProblem& problem);

[[nodiscard]] inline bool answers(const topology::Node& node) {
  return node.instance() != nullptr && node.observation->check.last_check_valid;
}
[[nodiscard]] inline bool is_writable(const topology::Node& node) {
  return answers(node) && !node.instance()->read_only;
}
// A new leader begins with stored observations.
[[nodiscard]] inline bool awaits_probe(const topology::Node& node) {
  return node.instance() != nullptr && node.observation->check.last_checked == topology::SystemTime{};
}

[[nodiscard]] inline const Point* find_point(const HealthVerdict& verdict, Point::Kind kind) {
  const auto found = std::ranges::find(verdict.readiness.points, kind, &Point::kind);
  return found == verdict.readiness.points.end() ? nullptr : &*found;
}
[[nodiscard]] inline const Member* find_member(const HealthVerdict& verdict, const topology::InstanceKey& key) {
  const auto found = std::ranges::find(verdict.readiness.members, key, &Member::key);
  return found == verdict.readiness.members.end() ? nullptr : &*found;
}
[[nodiscard]] inline Remedy remedy_of(const Point& point) {
  return {point.remedy, point.action ? std::vector{*point.action} : std::vector<Action>()};
}

}  // namespace orchestrator::api::health_steps
