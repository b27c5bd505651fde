// The one verdict on a cluster that pages, client, doctor and metrics show.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "topology/analysis.hpp"
#include "topology/detail/problem_table.hpp"
#include "topology/enum_names.hpp"
#include "topology/supervisor/readiness.hpp"
#include "views/store_status.hpp"

namespace orchestrator::api {

// Whether a dead master would be replaced automatically, compared with earlier. The names are stored in the state.
enum class Protection {
  none,  // it never would have been
  active,
  suspended,  // by a downtime, a maintenance lock, the global switch or an unacknowledged recovery
  lost,
  acknowledged,  // lost, and an operator has accepted that
};
BOOST_DESCRIBE_ENUM(Protection, none, active, suspended, lost, acknowledged)

struct HealthProblem {
  using Aspect = topology::supervisor::Aspect;
  Aspect aspect = Aspect::writes;
  topology::Severity severity = topology::Severity::warning;
  std::string code{};                // an analysis code, the kind of a readiness point, or a word like those
  topology::InstanceKey instance{};  // empty if it concerns the whole cluster
  std::string problem{};
  topology::Remedy remedy{};
  // As in ClusterHealth::Problem:
  std::optional<topology::supervisor::Hold> hold{};
  std::optional<topology::supervisor::PlannedAction> work{};
  std::optional<topology::supervisor::MemberStatus::State> member_state{};
  std::optional<std::size_t> cause{};
  // What it was made from:
  std::optional<topology::supervisor::ReadinessPoint::Kind> point{};
  std::optional<topology::AnalysisCode> analysis{};
};

struct HealthVerdict {
  enum class Answer { yes, no, unknown, not_applicable };
  BOOST_DESCRIBE_NESTED_ENUM(Answer, yes, no, unknown, not_applicable)
  enum class Durability { semi_sync, degraded, asynchronous, unknown };
  BOOST_DESCRIBE_NESTED_ENUM(Durability, semi_sync, degraded, asynchronous, unknown)
  // For orchestrator_failover_readiness.
  enum class FailoverState { ready, not_ready, recovered, exempt };

  topology::supervisor::ClusterReadiness readiness{};
  Answer takes_writes = Answer::unknown;
  Answer can_fail_over = Answer::unknown;
  Answer can_switch_over = Answer::unknown;
  Answer endpoints_lead_to_master = Answer::unknown;  // and nowhere else
  Durability durability = Durability::unknown;
  FailoverState failover_state = FailoverState::exempt;
  Protection protection = Protection::none;
  std::vector<HealthProblem> problems{};          // the worst first
  std::optional<std::chrono::seconds> max_lag{};  // of the replicas that are not downtimed, beyond their delay

  [[nodiscard]] topology::Severity level() const {
    return problems.empty() ? topology::Severity::none : problems.front().severity;
  }
};

// What is known of one cluster beside its readiness.
struct HealthFacts {
  bool expects_writes = false;             // so that an outage is critical
  bool is_replaced = false;                // its root is a former master of another cluster
  Protection recorded = Protection::none;  // in the state
  std::vector<const topology::Finding*> findings{};
  std::vector<const topology::Node*> former_masters{};
  std::vector<PublishedEndpoint> endpoints{};
  std::optional<std::chrono::seconds> max_lag{};
};

// Pure.
[[nodiscard]] HealthVerdict judge_health(const topology::Topology& topology, const topology::Cluster& cluster,
                                         topology::supervisor::ClusterReadiness readiness, const HealthFacts& facts);

// Whether the master's commits wait for a replica at this moment.
[[nodiscard]] HealthVerdict::Durability durability_of(const topology::Node& master);

[[nodiscard]] std::string_view name_of(Protection protection);
[[nodiscard]] std::string_view name_of(HealthProblem::Aspect aspect);
[[nodiscard]] std::string_view name_of(HealthVerdict::Answer answer);
[[nodiscard]] std::string_view name_of(HealthVerdict::Durability durability);
// "ok", "notice", "warning" or "critical".
[[nodiscard]] std::string_view level_name(topology::Severity level);
// What the death of the master could lose.
[[nodiscard]] std::string_view possible_loss(HealthVerdict::Durability durability);
// "the rejoin of db1:3306 is held: …"
[[nodiscard]] std::string describe_work(const topology::supervisor::PlannedAction& work);
// The level and the five answers in one line.
[[nodiscard]] std::string summary_of(const HealthVerdict& verdict);

}  // namespace orchestrator::api
