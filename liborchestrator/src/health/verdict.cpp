// One step for each question of the verdict.
#include "health/verdict.hpp"

#include <algorithm>
#include <utility>

#include "health/problem_codes.hpp"
#include "health/steps.hpp"

namespace orchestrator::api {
namespace health_steps {
namespace {

class HealthAssessment {
 public:
  HealthAssessment(const topology::Topology& topology, const topology::Cluster& cluster, const HealthFacts& facts)
      : topology_(topology),
        cluster_(cluster),
        facts_(facts),
        master_(topology.node(topology.writable_master(cluster).value_or(cluster.root))) {}

  HealthVerdict run(topology::supervisor::ClusterReadiness readiness) {
    verdict_.readiness = std::move(readiness);
    verdict_.protection = facts_.recorded;
    verdict_.max_lag = facts_.max_lag;
    if (cluster_.is_guest) {
      add({Aspect::replication, Level::notice, std::string(problem_code::guest.name), master_.key(),
           "it is a guest, so this group only reads it and its replicas"});
      return std::move(verdict_);
    }
    if (!facts_.is_replaced) {
      judge_writes(topology_, cluster_, facts_, verdict_);
      judge_protection();
    }
    judge_failover();
    judge_switchover();
    judge_durability();
    judge_endpoints();
    add_findings();
    add_members();
    attach_work(verdict_);
    std::ranges::stable_sort(verdict_.problems, std::greater(), &HealthProblem::severity);
    find_causes(verdict_);
    return std::move(verdict_);
  }

 private:
  // A command that only shows more is no action.
  [[nodiscard]] Remedy see(std::string_view command) const {
    return {topology::client_command(command, cluster_.alias)};
  }
  static bool prevents(const Point& point) { return point.severity == Point::Severity::prevents; }
  static bool weakens(const Point& point) { return point.severity == Point::Severity::weakens; }
  [[nodiscard]] bool has_drained_member() const {
    return std::ranges::any_of(verdict_.readiness.members, [](const Member& each) {
      return each.state == Member::State::drained && each.problem.empty();
    });
  }
  static bool suspends(const Point& point) {
    return problem_row(point.kind).suspends() && (point.kind != Point::Kind::outside_source || prevents(point));
  }
  [[nodiscard]] bool has(Point::Kind kind) const { return find_point(verdict_, kind) != nullptr; }
  // It takes writes, or is a standby whose master answers.
  [[nodiscard]] bool is_in_service() const {
    return verdict_.takes_writes == Answer::yes ||
           std::ranges::count(verdict_.problems, "standby", &HealthProblem::code) > 0;
  }
  [[nodiscard]] bool is_probed() const {
    return std::ranges::none_of(cluster_.members, [&](auto index) { return awaits_probe(topology_.node(index)); });
  }

  // Some member's first probe is due, and not yet late.
  [[nodiscard]] bool awaits_probes() const {
    return std::ranges::any_of(verdict_.readiness.points, [](const Point& each) {
      return each.is_pending && each.kind == Point::Kind::unreachable;
    });
  }
  // Whether it can fail over does not depend on a fact that is still to be gathered.
  [[nodiscard]] bool is_known() const {
    const auto is_certain = [](const Point& each) { return prevents(each) && !each.is_pending; };
    const auto& points = verdict_.readiness.points;
    return is_probed() && (std::ranges::none_of(points, prevents) || std::ranges::any_of(points, is_certain));
  }
  // It is true whatever the probes show.
  static bool is_decision(const Point& point) { return point.hold || point.kind == Point::Kind::recent_recovery; }

  void add(HealthProblem problem) { verdict_.problems.push_back(std::move(problem)); }
  void add(Aspect aspect, Level level, const Point& point) {
    const bool is_premature = point.is_pending || (prevents(point) && !is_decision(point) && awaits_probes());
    add({.aspect = aspect,
         .severity = is_premature ? Level::notice : level,
         .code = std::string(to_string(point.kind)),
         .instance = point.instance,
         .problem = point.problem,
         .remedy = is_premature ? Remedy() : remedy_of(point),
         .hold = point.hold,
         .point = point.kind});
  }

  // Faults are expected during an outage, planned work and the time after a recovery. A filter is never excused.
  void judge_protection() {
    const auto& points = verdict_.readiness.points;
    const auto fault =
        std::ranges::find_if(points, [](const Point& each) { return prevents(each) && !suspends(each); });
    const auto suspension = std::ranges::find_if(points, suspends);
    const bool is_excused = has(Point::Kind::downtime) || has_drained_member() || has(Point::Kind::recent_recovery);
    const bool takes_writes = is_in_service();
    auto& protection = verdict_.protection;
    const bool was_protected = protection == Protection::active || protection == Protection::suspended;
    if (is_known()) {
      const bool is_fit =
          fault == points.end() && takes_writes && verdict_.readiness.cluster.has_automated_master_recovery;
      if (!is_fit && was_protected &&
          (has(Point::Kind::filter) || (fault != points.end() && takes_writes && !is_excused))) {
        protection = Protection::lost;
      } else if (is_fit || was_protected) {
        protection = suspension == points.end() ? Protection::active : Protection::suspended;
      }
    }
    if (protection == Protection::lost) {
      const auto cause = fault == points.end() ? Point{.problem = "it has not been seen ready since then"} : *fault;
      add({Aspect::protection, Level::critical, std::string(problem_code::protection_lost.name), cause.instance,
           "automatic failover is lost: " + cause.problem,
           make_remedy(cause.remedy.empty() ? see("failover-readiness") : remedy_of(cause),
                       "; to accept the loss, run: ",
                       Action{.operation = "ack-lost-protection", .cluster = cluster_.alias, .is_conditional = true},
                       " -r TEXT")});
      verdict_.problems.back().point = fault == points.end() ? std::nullopt : std::optional(fault->kind);
    } else if (protection == Protection::suspended && suspension != points.end()) {
      add(Aspect::protection, Level::warning, *suspension);
    }
  }

  [[nodiscard]] HealthVerdict::FailoverState failover_state() const {
    using State = HealthVerdict::FailoverState;
    const auto is_fault = [](const Point& point) { return prevents(point) && !problem_row(point.kind).is_intended(); };
    if (verdict_.protection == Protection::lost) return State::not_ready;
    if (verdict_.readiness.is_ready()) return State::ready;
    if (has(Point::Kind::recent_recovery)) return State::recovered;
    const auto& cluster = verdict_.readiness.cluster;
    const bool is_named = cluster.has_automated_master_recovery || cluster.has_automated_intermediate_master_recovery;
    const bool is_exempt = !is_named || facts_.is_replaced || !is_probed() || has(Point::Kind::downtime) ||
                           has_drained_member() || verdict_.protection == Protection::acknowledged;
    return is_exempt || std::ranges::none_of(verdict_.readiness.points, is_fault) ? State::exempt : State::not_ready;
  }

  void judge_failover() {
    verdict_.can_fail_over = !is_known()                                                     ? Answer::unknown
                             : verdict_.readiness.is_ready() && !has(Point::Kind::lost_host) ? Answer::yes
                                                                                             : Answer::no;
    verdict_.failover_state = failover_state();
    const bool is_urgent = verdict_.failover_state == HealthVerdict::FailoverState::not_ready;
    for (const auto& point : verdict_.readiness.points) {
      // The end of that downtime would not help.
      if ((facts_.is_replaced && point.kind == Point::Kind::downtime) ||
          (point.kind == Point::Kind::outside_source && is_listed(point))) {
        continue;
      }
      using When = topology::supervisor::ProblemRow::When;
      const auto [when, aspect, level] = problem_row(point.kind).listing;
      const bool is_recovered = verdict_.readiness.cluster.has_automated_master_recovery;
      if (point.kind == Point::Kind::login_refused && !prevents(point) && point.instance != master_.key()) {
        add(Aspect::failover, Level::warning, point);
      } else if (point.kind == Point::Kind::read_only && point.instance == master_.key() && is_writable(master_) &&
                 is_recovered) {
        // A server does not see a line that was added for setup until its next start.
        const bool is_certain = weakens(point) && !rules_of(verdict_.readiness.durability).manages_semi_sync;
        add(Aspect::settings, is_certain ? Level::warning : Level::notice, point);
      } else if (when == When::if_known) {
        add(aspect, point.severity == Point::Severity::unknown ? Level::notice : level, point);
      } else if (when == When::always || (when == When::once && !is_listed(point)) ||
                 (is_recovered && (when == When::if_recovered || (when == When::if_it_weakens && weakens(point))))) {
        add(aspect, level, point);
      } else if (prevents(point) && !is_listed(point)) {
        add(Aspect::failover, is_urgent && !suspends(point) ? Level::critical : Level::warning, point);
      }
    }
  }

  [[nodiscard]] bool is_listed(const Point& point) const {
    return std::ranges::any_of(verdict_.problems, [&](const HealthProblem& each) {
      return each.instance == point.instance && each.problem == point.problem;
    });
  }

  void judge_switchover() {
    const auto& readiness = verdict_.readiness;
    if (!is_probed()) {
      return;
    }
    const bool is_possible = is_in_service() && readiness.successor && readiness.takeover_blockers.empty();
    verdict_.can_switch_over = !is_possible                    ? Answer::no
                               : readiness.is_takeover_checked ? Answer::yes
                                                               : Answer::unknown;
    for (const auto& point : readiness.takeover_blockers) {
      if (verdict_.takes_writes == Answer::yes && !is_listed(point)) {
        add(Aspect::switchover, Level::notice, point);
      }
    }
  }

  void judge_durability() {
    verdict_.durability = durability_of(master_);
    if (verdict_.durability == HealthVerdict::Durability::degraded && !facts_.is_replaced) {
      add({Aspect::durability,
           Level::warning,
           std::string(problem_code::semi_sync_degraded.name),
           master_.key(),
           "too few replicas acknowledge its commits, so a failover may lose transactions",
           {"start the semi-sync replicas, or add one with enable-semi-sync-replica"}});
      verdict_.problems.back().point = Point::Kind::semi_sync_replicas;
    }
  }

  // The stores are compared only while there is a master to publish.
  void judge_endpoints() {
    auto& answer = verdict_.endpoints_lead_to_master;
    answer = facts_.endpoints.empty() ? Answer::not_applicable : is_writable(master_) ? Answer::yes : Answer::unknown;
    for (const auto& endpoint : facts_.endpoints) {
      if (!endpoint.error.empty()) {
        answer = endpoint.is_known || answer == Answer::no ? Answer::no : Answer::unknown;
        add({Aspect::endpoints,
             Level::critical,
             std::string(endpoint.is_known ? problem_code::endpoint_wrong.name : problem_code::endpoint_unknown.name),
             {},
             endpoint.error.starts_with(endpoint.store) ? endpoint.error : endpoint.store + ": " + endpoint.error,
             endpoint.remedy.empty() ? see("kv-status") : Remedy{endpoint.remedy}});
      }
    }
  }

  void add_findings() {
    for (const auto* finding : facts_.findings) {
      const auto& row = topology::info(finding->code);
      const bool is_master = finding->key == master_.key();
      if (row.severity == Level::none || finding->is_downtimed() || finding->skippable_due_to_downtime ||
          (is_master && facts_.is_replaced)) {
        continue;
      }
      const auto same = std::ranges::find_if(verdict_.problems, [&](const HealthProblem& each) {
        return each.aspect == Aspect::writes && is_master &&
               (each.code == row.name || row.code == Code::non_writeable_master);
      });
      if (same != verdict_.problems.end()) {
        same->severity = std::max(same->severity, row.severity);
      } else {
        add({Aspect::replication, row.severity, std::string(row.name), finding->key, std::string(row.description),
             see("explain")});
        verdict_.problems.back().analysis = finding->code;
      }
    }
  }

  void add_members() {
    for (const auto& member : verdict_.readiness.members) {
      HealthProblem problem{.aspect = Aspect::replication,
                            .code = std::string(problem_code::instance.name),
                            .instance = member.key,
                            .problem = "it " + member.problem,
                            .remedy = {member.remedy, member.actions},
                            .member_state = member.state};
      if (member.problem.empty() && member.state == Member::State::drained) {
        const Action undrain{"undrain", member.key};
        problem.severity = Level::notice;
        problem.code = problem_code::drained.name;
        problem.problem = "it is drained";
        problem.remedy = make_remedy("use ", mention(undrain), " when the work is done");
        problem.hold = {topology::supervisor::Hold::Kind::drain, member.key.to_string() + " is drained", undrain};
      } else if (member.problem.empty()) {
        continue;
      } else if (member.state == Member::State::unknown) {
        problem.severity = awaits_probes() ? Level::notice : Level::warning;
      } else if (member.remedy.empty() && member.state != Member::State::rebuilding) {
        problem.remedy = see("explain");
      }
      add(std::move(problem));
    }
  }

  const topology::Topology& topology_;
  const topology::Cluster& cluster_;
  const HealthFacts& facts_;
  const topology::Node& master_;
  HealthVerdict verdict_;
};

}  // namespace
}  // namespace health_steps

HealthVerdict::Durability durability_of(const topology::Node& master) {
  using Durability = HealthVerdict::Durability;
  if (!master.observation->check.last_check_valid || master.instance() == nullptr) {
    return Durability::unknown;
  }
  const auto& semi_sync = master.instance()->semi_sync;
  if (!semi_sync.master_enabled) {
    return Durability::asynchronous;
  }
  const bool is_acknowledged = semi_sync.master_clients >= std::max(1U, semi_sync.master_wait_for_replica_count);
  return semi_sync.master_status && is_acknowledged ? Durability::semi_sync : Durability::degraded;
}

HealthVerdict judge_health(const topology::Topology& topology, const topology::Cluster& cluster,
                           topology::supervisor::ClusterReadiness readiness, const HealthFacts& facts) {
  return health_steps::HealthAssessment(topology, cluster, facts).run(std::move(readiness));
}

}  // namespace orchestrator::api
