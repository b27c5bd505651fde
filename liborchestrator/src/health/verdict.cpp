// One step for each question of the verdict.
#include "health/verdict.hpp"

#include <algorithm>
#include <utility>

#include "topology/durability.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {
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
    if (!facts_.is_replaced) {
      judge_writes();
      judge_protection();
    }
    judge_failover();
    judge_switchover();
    judge_durability();
    judge_endpoints();
    add_findings();
    add_members();
    std::ranges::stable_sort(verdict_.problems, std::greater(), &HealthProblem::severity);
    return std::move(verdict_);
  }

 private:
  using Answer = HealthVerdict::Answer;
  using Aspect = HealthProblem::Aspect;
  using Code = topology::AnalysisCode;
  using Level = topology::Severity;
  using Member = topology::supervisor::MemberStatus;
  using Point = topology::supervisor::ReadinessPoint;

  static std::string command_for(const topology::Node& server, const std::string& command) {
    return topology::client_command(command, server.key());
  }
  [[nodiscard]] std::string cluster_command(const std::string& command) const {
    return topology::client_command(command, cluster_.alias);
  }
  static bool answers(const topology::Node& node) {
    return node.instance() != nullptr && node.observation->check.last_check_valid;
  }
  static bool is_writable(const topology::Node& node) { return answers(node) && !node.instance()->read_only; }
  // A new leader begins with stored observations.
  static bool awaits_probe(const topology::Node& node) {
    return node.instance() != nullptr && node.observation->check.last_checked == topology::SystemTime{};
  }
  static bool prevents(const Point& point) { return point.severity == Point::Severity::prevents; }
  // The other points that weaken one are advice about settings, or are reported with their members.
  static bool spoils_failover(const Point& point) {
    using enum Point::Kind;
    constexpr std::array kinds{missing_grants, binary_log,     no_gtid, cannot_follow, login_refused,
                               hook,           single_failure, rescue,  option_file};
    return point.severity == Point::Severity::weakens && std::ranges::count(kinds, point.kind) > 0;
  }
  [[nodiscard]] bool has_drained_member() const {
    return std::ranges::any_of(verdict_.readiness.members, [](const Member& each) {
      return each.state == Member::State::drained && each.problem.empty();
    });
  }
  static bool suspends(const Point& point) {
    return point.kind == Point::Kind::downtime || point.kind == Point::Kind::global_switch ||
           point.kind == Point::Kind::recent_recovery || point.kind == Point::Kind::durability;
  }
  [[nodiscard]] const Point* find(Point::Kind kind) const {
    const auto found = std::ranges::find(verdict_.readiness.points, kind, &Point::kind);
    return found == verdict_.readiness.points.end() ? nullptr : &*found;
  }
  [[nodiscard]] bool has(Point::Kind kind) const { return find(kind) != nullptr; }
  [[nodiscard]] bool is_probed() const {
    return std::ranges::none_of(cluster_.members, [&](auto index) { return awaits_probe(topology_.node(index)); });
  }

  void add(HealthProblem problem) { verdict_.problems.push_back(std::move(problem)); }
  void add(Aspect aspect, Level level, const Point& point) {
    add({aspect, level, std::string(to_string(point.kind)), point.instance, point.problem, point.remedy});
  }
  void add_outage(std::string_view code, const std::string& cause, std::string remedy) {
    verdict_.takes_writes = Answer::no;
    const auto level = facts_.expects_writes         ? Level::critical
                       : cluster_.members.size() > 1 ? Level::warning
                                                     : Level::notice;
    add({Aspect::writes, level, std::string(code), master_.key(), "the cluster takes no writes: " + cause,
         std::move(remedy)});
  }

  // The analysis leaves out a master that is in maintenance or ignored, so the probes count as well.
  void judge_writes() {
    const auto found = std::ranges::find(facts_.findings, master_.key(), &topology::Finding::key);
    const auto* const finding = found == facts_.findings.end() ? nullptr : *found;
    const auto code = finding == nullptr ? Code::no_problem : finding->code;
    const auto& points = verdict_.readiness.points;
    const auto lock = std::ranges::find_if(
        points, [&](const Point& each) { return each.kind == Point::Kind::locked && each.instance == master_.key(); });
    if (awaits_probe(master_)) {
      add({Aspect::writes, Level::notice, "not-probed", master_.key(), "it has not been probed yet"});
    } else if (finding == nullptr ? seems_dead() : finding->facts.reachability == topology::Reachability::lost) {
      const auto name = topology::to_string(code == Code::no_problem ? Code::dead_master : code);
      may_wait_alone() ? add_outage(name, "its master is down, or waits for a semi-sync replica",
                                    "start it or, if it runs, use attach-replica or reattach-replica")
                       : add_outage(name, "its master is down", dead_master_remedy());
    } else if (code == Code::master_cannot_commit) {
      add_outage(topology::to_string(code), "its master cannot commit",
                 "check its disk and its semi-sync replicas, or run: " + stuck_master_command(finding->facts));
    } else if (code == Code::locked_semi_sync_master ||
               (code == Code::locked_semi_sync_master_hypothesis && finding->facts.cannot_commit)) {
      add_outage(topology::to_string(code), "its master waits for semi-sync replicas",
                 "start a semi-sync replica, or accept asynchronous commits: " +
                     command_for(master_, "disable-semi-sync-master"));
    } else if (!answers(master_)) {
      judge_unreadable_master();
    } else if (const auto* lost = find(Point::Kind::lost_history)) {
      add_outage("read-only-master", "its master is read-only, and " + lost->problem, lost->remedy);
    } else if (master_.instance()->read_only) {
      add_outage("read-only-master", "its master is read-only", read_only_remedy());
    } else if (lock != points.end()) {
      add_outage(to_string(lock->kind), "a global read lock blocks its master", lock->remedy);
    } else {
      verdict_.takes_writes = Answer::yes;
    }
    for (const auto* former : facts_.former_masters) {
      if (is_writable(*former) && former != &master_) {
        add({Aspect::fencing, Level::critical, "former-master", former->key(),
             "it is an old master and is writable, so clients may write to two masters",
             command_for(*former, "set-read-only")});
      }
    }
  }

  // MariaDB answers no probe while its commits wait, and a master without replicas is not pinged.
  [[nodiscard]] bool may_wait_alone() const {
    const auto* const server = master_.instance();
    return server != nullptr && server->version.is_mariadb() && topology::waits_indefinitely(server->semi_sync) &&
           master_.replicas.empty() && master_.observation->check.error_number == 0;
  }

  [[nodiscard]] std::string dead_master_remedy() const {
    if (const auto* replaced = find(Point::Kind::old_master); replaced != nullptr && !replaced->remedy.empty()) {
      return replaced->remedy;
    }
    if (!verdict_.readiness.successor) {
      return "start it; no replica can take its place";
    }
    return has(Point::Kind::durability) ? "start it and any replica that is down; only if they are gone for good, use "
                                          "recover with --accept-data-loss"
                                        : "start it, or run: " + command_for(master_, "recover");
  }

  // A master whose probe hangs may accept no login, and cannot be fenced then.
  [[nodiscard]] std::string stuck_master_command(const topology::AnalysisFacts& facts) const {
    return facts.is_stuck_on_acknowledgements
               ? command_for(master_, "recover")
               : cluster_command("force-master-failover") + (answers(master_) ? "" : " --allow failed-fence");
  }

  // It waits for acknowledgements without a limit, and all of its replicas say that they send none.
  [[nodiscard]] bool is_cut_off_from_replicas() const {
    const auto is_disconnected = [&](topology::NodeIndex index) {
      const auto& replica = topology_.node(index);
      return answers(replica) && replica.instance()->primary_channel()->io_thread != topology::ThreadState::running;
    };
    return master_.instance() != nullptr && topology::waits_indefinitely(master_.instance()->semi_sync) &&
           !master_.replicas.empty() && std::ranges::all_of(master_.replicas, is_disconnected);
  }

  // Error numbers from 2000 to 2999 are the client library's; only a living server sends others.
  [[nodiscard]] bool seems_dead() const {
    const auto& check = master_.observation->check;
    const auto receives = [&](topology::NodeIndex index) {
      const auto& replica = topology_.node(index);
      const auto* const channel = answers(replica) ? replica.instance()->primary_channel() : nullptr;
      return channel != nullptr && channel->io_thread == topology::ThreadState::running;
    };
    return !check.last_check_valid && !check.partial_success &&
           (check.error_number == 0 || check.error_number / 1000 == 2) &&
           std::ranges::none_of(master_.replicas, receives);
  }

  void judge_unreadable_master() {
    constexpr unsigned too_many_connections = 1040;
    constexpr unsigned offline_mode = 3032;
    const auto& check = master_.observation->check;
    if (check.error_number == too_many_connections) {
      add_outage("connections-refused", "its master has too many connections",
                 "end idle sessions, or raise max_connections");
    } else if (check.error_number == offline_mode) {
      add_outage("connections-refused", "its master is in offline mode", "SET GLOBAL offline_mode = OFF");
    } else if (is_cut_off_from_replicas()) {
      add_outage(topology::to_string(Code::unreachable_master), "no semi-sync replica reaches its master",
                 "repair the network, or run: " + cluster_command("force-master-failover"));
    } else {
      add({Aspect::writes, Level::warning, std::string(topology::to_string(Code::unreachable_master)), master_.key(),
           "whether it takes writes is unknown: " + check.error,
           "if applications cannot write, run: " + cluster_command("force-master-failover")});
    }
  }

  // Making it writable must not create a second writer.
  [[nodiscard]] std::string read_only_remedy() const {
    const auto remedy = command_for(master_, "set-writeable");
    for (const auto index : cluster_.members) {
      if (const auto& other = topology_.node(index); is_writable(other)) {
        return other.key().to_string() +
               " is writable; unless it was promoted by hand, run: " + command_for(other, "set-read-only") + ", then " +
               remedy;
      }
    }
    const bool has_source = master_.instance()->is_replica() && !master_.is_co_master;
    return (has_source
                ? "unless its source " + master_.instance()->master_key().to_string() + " takes the writes, run: "
                : "") +
           remedy;
  }

  // Faults are expected during an outage, planned work and the time after a recovery. A filter is never excused.
  void judge_protection() {
    const auto& points = verdict_.readiness.points;
    const auto fault =
        std::ranges::find_if(points, [](const Point& each) { return prevents(each) && !suspends(each); });
    const auto suspension = std::ranges::find_if(points, suspends);
    const bool is_excused = has(Point::Kind::downtime) || has_drained_member() || has(Point::Kind::recent_recovery);
    const bool takes_writes = verdict_.takes_writes == Answer::yes;
    auto& protection = verdict_.protection;
    const bool was_protected = protection == Protection::active || protection == Protection::suspended;
    if (is_probed()) {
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
      const auto cause = fault == points.end() ? Point{.problem = "it has not been seen ready since"} : *fault;
      add({Aspect::protection, Level::critical, "protection-lost", cause.instance,
           "automatic failover is lost: " + cause.problem,
           (cause.remedy.empty() ? cluster_command("failover-readiness") : cause.remedy) +
               "; to accept the loss, run: " + cluster_command("ack-lost-protection") + " -r TEXT"});
    } else if (protection == Protection::suspended && suspension != points.end()) {
      add(Aspect::protection, Level::warning, *suspension);
    }
  }

  [[nodiscard]] HealthVerdict::FailoverState failover_state() const {
    using State = HealthVerdict::FailoverState;
    const auto is_fault = [](const Point& point) { return prevents(point) && !is_intended(point.kind); };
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
    verdict_.can_fail_over = !is_probed() ? Answer::unknown : verdict_.readiness.is_ready() ? Answer::yes : Answer::no;
    verdict_.failover_state = failover_state();
    const bool is_urgent = verdict_.failover_state == HealthVerdict::FailoverState::not_ready;
    for (const auto& point : verdict_.readiness.points) {
      if (facts_.is_replaced && point.kind == Point::Kind::downtime) {
        continue;  // ending it would not help
      }
      if (point.kind == Point::Kind::unknown_input || point.kind == Point::Kind::unstable_filter ||
          point.kind == Point::Kind::accounts || point.kind == Point::Kind::durability_setting) {
        add(Aspect::settings, Level::warning, point);
      } else if (point.kind == Point::Kind::only_copy && verdict_.readiness.cluster.has_automated_master_recovery) {
        add(Aspect::failover, Level::warning, point);
      } else if (point.kind == Point::Kind::semi_sync_lowered || point.kind == Point::Kind::events) {
        add(point.kind == Point::Kind::events ? Aspect::replication : Aspect::durability, Level::warning, point);
      } else if ((spoils_failover(point) && verdict_.readiness.cluster.has_automated_master_recovery) ||
                 point.kind == Point::Kind::filter || point.kind == Point::Kind::no_replica) {
        add(Aspect::failover, Level::notice, point);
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
    const bool is_possible =
        verdict_.takes_writes == Answer::yes && readiness.successor && readiness.takeover_blockers.empty();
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
      add({Aspect::durability, Level::warning, "semi-sync-degraded", master_.key(),
           "too few replicas acknowledge its commits, so a failover may lose transactions",
           "start the semi-sync replicas, or add one with enable-semi-sync-replica"});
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
             endpoint.is_known ? "endpoint-wrong" : "endpoint-unknown",
             {},
             endpoint.store + ": " + endpoint.error,
             endpoint.remedy.empty() ? cluster_command("kv-status") : endpoint.remedy});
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
             cluster_command("explain")});
      }
    }
  }

  void add_members() {
    for (const auto& member : verdict_.readiness.members) {
      if (!member.problem.empty()) {
        add({Aspect::replication, Level::warning, "instance", member.key, "it " + member.problem,
             member.remedy.empty() && member.state != Member::State::rebuilding ? cluster_command("explain")
                                                                                : member.remedy});
      } else if (member.state == Member::State::drained) {
        add({Aspect::replication, Level::notice, "drained", member.key, "it is drained",
             "use undrain when the work is done"});
      }
    }
  }

  const topology::Topology& topology_;
  const topology::Cluster& cluster_;
  const HealthFacts& facts_;
  const topology::Node& master_;
  HealthVerdict verdict_;
};

}  // namespace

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
  return HealthAssessment(topology, cluster, facts).run(std::move(readiness));
}

}  // namespace orchestrator::api
