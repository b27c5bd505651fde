// The path of a failover comes first, then who could be promoted, then the servers' settings.
#include "policy/readiness.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>
#include <utility>

#include "core/message_text.hpp"
#include "policy/data_doubts.hpp"
#include "policy/destroyed_gtids.hpp"
#include "policy/intent.hpp"
#include "policy/outside_sources.hpp"
#include "policy/own_settings.hpp"
#include "policy/planning.hpp"
#include "policy/readiness_action.hpp"
#include "policy/readiness_data.hpp"
#include "policy/readiness_detection.hpp"
#include "policy/readiness_inputs.hpp"
#include "policy/readiness_path.hpp"
#include "policy/readiness_rules.hpp"
#include "policy/retired_replicas.hpp"
#include "policy/scenario.hpp"
#include "recovery/following.hpp"
#include "recovery/known_commits.hpp"
#include "recovery/master_history.hpp"
#include "safety/rules.hpp"
#include "safety/server_ids.hpp"
#include "topology/problems.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

using recovery::Choice;
using recovery::Verdict;
using Point = ReadinessPoint;
using Kind = Point::Kind;
using Severity = Point::Severity;

// A frozen master is judged after 1.5 s, and the steps after that take less than as long again.
constexpr std::chrono::seconds time_to_replace_silent_master{3};

Point rehearsal_point(const InstanceKey& master, const MemberNote& note) {
  const bool has_worked = note.rescue_worked != std::chrono::sys_seconds();
  const bool has_failed = !note.rescue_error.empty();
  const auto history = has_worked ? format("a rehearsed rescue last worked at {} UTC", timestamp(note.rescue_worked))
                                  : "no rehearsed rescue has worked yet";
  const Point point{has_failed ? Severity::weakens : Severity::note, Kind::rescue, master,
                    history + (has_failed ? "; the latest one failed: " + note.rescue_error : "")};
  return has_worked && !has_failed ? point : with_action(point, {"rehearse-rescue", master});
}

class Assessment {
 public:
  Assessment(const Cluster& cluster, const ReadinessFacts& facts)
      : cluster_(cluster),
        facts_(facts),
        topology_(*facts.view.topology),
        master_(topology_.node(topology_.writable_master(cluster).value_or(cluster.root))) {
    result_.cluster = cluster_info(topology_, cluster);
    result_.cluster.has_automated_master_recovery = facts.policy.analysis.recovers_master(cluster);
    result_.cluster.has_automated_intermediate_master_recovery =
        facts.policy.analysis.recovers_intermediate_master(cluster);
    result_.master = master_.key();
    result_.cluster.pause = own_.pause;
    result_.origins = facts.policy.origins(cluster);
    if (const auto& source = facts.view.record_of(cluster.id).source; source && !source->is_standby) {
      result_.origins.push_back(format("set-source: the master also replicates from {}", source->server));
    }
    if (const auto intent = intent_of(cluster, facts.view, facts.policy); intent.rebuilds) {
      if_not_rewound_ = intent.rewinds_only ? Severity::weakens : Severity::note;
    }
  }

  ClusterReadiness run() {
    result_.durability = facts_.policy.durability(cluster_);
    if (!master_.group_secondaries.empty()) {
      return std::move(result_);  // MySQL itself replaces the primary of a replication group
    }
    const auto scenario = assume_deaths(cluster_, {master_.key()}, facts_.view, facts_.policy.analysis);
    death_ = death_in(scenario);
    result_.points = check_path(master_, death_, facts_);
    result_.takeover_blockers = facts_.program.takeover_blockers;
    if (master_.instance() != nullptr && master_.instance()->is_galera_node) {
      std::erase_if(result_.points, [](const Point& each) { return each.kind == Kind::old_master; });
      add(Severity::prevents, Kind::galera, master_.key(),
          "it is a Galera node, so no replica is promoted while other nodes may take writes",
          "if it fails, relocate its replicas below another node");
      return std::move(result_);
    }
    add_boundary(result_, master_, facts_.view, facts_.policy);
    add(unrecognized_writer(master_, facts_.view));
    add(judge_master_data(master_, facts_.view));
    add_successor();
    for (const auto index : cluster_.members) {
      add_server(topology_.node(index));
    }
    if (facts_.has_rescue) {
      add(rehearsal_point(master_.key(), facts_.view.note_on(master_.key())));
    }
    add_repairs();
    std::ranges::move(retired_replica_points(facts_.view.record_of(cluster_.id), facts_.view),
                      std::back_inserter(result_.points));
    add_change_of_master();
    if (!can_replace(death_) && result_.is_ready()) {
      add(Severity::prevents, Kind::no_candidate, master_.key(),
          format("its failure would be {}, which starts no recovery", to_string(death_.code)));
    }
    std::stable_sort(result_.points.begin(), result_.points.end(),
                     [](const Point& left, const Point& right) { return left.severity < right.severity; });
    return std::move(result_);
  }

 private:
  void add(Severity severity, Kind kind, InstanceKey instance, std::string problem, std::string remedy = {}) {
    result_.points.push_back({severity, kind, std::move(instance), std::move(problem), std::move(remedy)});
  }

  void add(std::optional<Point> point) {
    if (point) {
      result_.points.push_back(*std::move(point));
    }
  }

  // A master that the analysis leaves out still gets a finding, so that all of its blockers are listed.
  [[nodiscard]] Finding death_in(const Scenario& scenario) const {
    const auto* const analyzed = scenario.finding_of(master_.key());
    auto finding = analyzed == nullptr ? Finding() : *analyzed;
    finding.cluster = result_.cluster;
    if (analyzed != nullptr) {
      return finding;
    }
    finding.key = master_.key();
    finding.code = AnalysisCode::dead_master;
    finding.recovery = RecoveryKind::master;
    finding.is_actionable = true;
    finding.facts.reachability = Reachability::lost;
    if (const auto* downtime = downtime_of(*facts_.view.annotations, master_.key(), facts_.view.now)) {
      finding.downtime = {downtime->owner, downtime->reason, downtime->begins_at, downtime->ends_at};
    }
    return finding;
  }

  [[nodiscard]] const mysql::FailoverSettings* settings_of(const InstanceKey& key) const {
    const auto found = facts_.settings.find(key);
    return found == facts_.settings.end() || !found->second ? nullptr : &*found->second;
  }

  // The reading may be minutes old, so it counts only until a probe finds the applier further on.
  [[nodiscard]] bool is_locked(const Instance& replica) const {
    const auto* const settings = settings_of(replica.key);
    const auto* const channel = replica.primary_channel();
    return settings != nullptr && channel != nullptr && is_started(channel->sql_thread) &&
           std::ranges::any_of(settings->locked_at, [&](const auto& at) {
             return at.file == channel->exec_coordinates.file && at >= channel->exec_coordinates;
           });
  }

  // A successor that receives has all that another replica could give it.
  static bool is_needed(const InstanceKey& key, std::span<const recovery::Contender> replicas, const Choice& choice) {
    const bool receives = std::ranges::any_of(replicas, [&](const auto& each) {
      return each.state.key == choice.successor &&
             std::ranges::any_of(each.state.channels, &ReplicationChannel::is_replicating);
    });
    return key == choice.successor || (!receives && key == choice.catch_up_from);
  }

  void add_locks(std::span<const recovery::Contender> replicas, const Choice& choice) {
    for (const auto& replica : replicas) {
      const auto& key = replica.state.key;
      if (!replica.blocked_by.empty() && is_needed(key, replicas, choice)) {
        add(Severity::prevents, Kind::locked, key, "a failover needs it, and " + replica.blocked_by,
            "end the backup or transaction that holds the lock, or make another replica fit for promotion");
      }
    }
  }

  // A change of the source clears the error that has stopped an applier (seen on MySQL 8.4.2).
  void add_stopped_applier(const recovery::LostMaster& lost, std::span<const recovery::Contender> replicas,
                           const Choice& choice) {
    for (const auto& replica : replicas) {
      const auto& key = replica.state.key;
      const auto* const channel = source_channel(replica.state, lost);
      if (key == choice.successor && channel != nullptr && !is_started(channel->sql_thread)) {
        add(with_action(
            {Severity::weakens, Kind::stopped_applier, key,
             "it is the first choice, but its SQL thread is stopped, so nothing shows that it can apply its relay log"},
            {"start-replica", key}));
      }
    }
  }

  void add_successor_doubts(const recovery::LostMaster& lost, std::span<const recovery::Contender> replicas,
                            const Choice& choice) {
    const auto readable = recovery::readable_among(replicas);
    const auto found =
        std::ranges::find(readable, choice.successor, [](const auto* each) { return std::optional(each->state.key); });
    if (found == readable.end()) {
      return;
    }
    const auto* const successor = *found;
    if (const auto doubt = recovery::doubt_about_filters(*successor, lost); !doubt.empty()) {
      add(Severity::unknown, Kind::unknown_input, *choice.successor, "it " + doubt + ", and may lack data",
          "grant SELECT on performance_schema.replication_applier_global_filters (MySQL 8.0), or attach a replica "
          "without filters");
    }
    for (const auto& risk : safety::may_succeed(*successor, {lost, {}, nullptr}, "")) {
      if (risk.refusal == Refusal::locked) {
        add(Severity::weakens, Kind::locked, *choice.successor, "it is the first choice, but " + risk.reason);
      }
    }
    safety::Objections risks;
    safety::add_ignoring_replicas(*successor, lost.instance.get(), risks);
    if (!risks.empty()) {
      add(Severity::weakens, Kind::cannot_follow, *choice.successor,
          "it is the first choice, but " + risks.front().reason,
          "give each server its own server_id, and check IGNORE_SERVER_IDS and the domain filters");
    }
  }

  // The probes of the replicas count as they are, however level their receivers seem.
  void add_known_loss(const FailureDetails& details) {
    auto failure = ordered_master_failure(facts_.view, details, RecoveryOrder());
    if (!facts_.pings) {
      return;
    }
    add_observed_states(topology_, failure.replicas);
    failure.lost.pings = facts_.pings(master_.key());
    const auto allowed = keeps_known_commits(failure.lost, failure.policy) || failure.lost.rules.needs_proof
                             ? 0
                             : failure.policy.acceptable_loss.value_or(recovery::default_acceptable_loss);
    add(judge_known_commits(failure.lost, failure.replicas, topology_, allowed));
  }

  // The narrowest command that would find a successor for a master that is down.
  [[nodiscard]] std::optional<Action> find_override(recovery::MasterFailure failure) const {
    if (master_.observation->check.last_check_valid) {
      return std::nullopt;
    }
    auto& allow = failure.policy.allow;
    const auto has_successor = [&] {
      return choose_successor(failure.lost, failure.replicas, failure.policy).successor.has_value();
    };
    for (const bool accepts_loss : {false, true}) {
      using enum Refusal;
      constexpr std::array overridable{no_binary_log,  binlog_filters, outside_channel, lag, applier_behind,
                                       promotion_rule, place};
      allow = overridable | std::views::transform([](Refusal each) { return std::string(info(each).name); }) |
              std::ranges::to<std::vector>();
      failure.policy.accept_any_loss = accepts_loss;
      if (!has_successor()) {
        continue;
      }
      for (const auto each : overridable) {
        std::erase(allow, info(each).name);
        if (!has_successor()) {
          allow.emplace_back(info(each).name);
        }
      }
      return Action{
          .operation = "recover", .instance = master_.key(), .allow = allow, .accept_data_loss = accepts_loss};
    }
    return std::nullopt;
  }

  [[nodiscard]] Choice choose() {
    const FailureDetails details{death_, facts_.policy, std::nullopt};
    auto failure = observed_master_failure(facts_.view, details, RecoveryOrder());
    for (auto& contender : failure.replicas) {
      const auto* settings = settings_of(contender.instance->key);
      facts_.view.note_on(contender.instance->key).show_applier_error(contender.state);
      contender.blocked_by = is_locked(*contender.instance) ? "its applier waits for a lock" : "";
      // A failover does not wait for an applier with UNTIL. One that keeps up has ended its work by then.
      if (const auto* const channel = source_channel(contender.state, failure.lost);
          channel != nullptr && channel->has_until_condition && channel->is_replicating() &&
          channel->sql_delay.count() == 0 && contender.lag.value_or(std::chrono::seconds::max()).count() <= 1) {
        contender.state.executed = contender.state.received;
      }
      if (contender.veto.empty() && settings != nullptr && !settings->may_promote) {
        contender.veto = "the orchestrator's account lacks privileges there";
      } else if (const auto* const refused = facts_.refused_login(contender.instance->key)) {
        contender.veto = "it accepts no new login: " + refused->error;
      }
    }
    failure.policy.acceptable_loss = failure.policy.acceptable_loss.value_or(recovery::default_acceptable_loss);
    const bool needs_proof = std::exchange(failure.lost.rules.needs_proof, false);
    auto choice = choose_successor(failure.lost, failure.replicas, failure.policy);
    failure.lost.rules.needs_proof = needs_proof;  // a missing proof is a point of its own
    if (!choice.successor) {
      override_ = find_override(failure);
    }
    const auto ping = facts_.last_ping ? facts_.last_ping(master_.key()) : std::nullopt;
    std::ranges::move(judge_data(master_, failure, choice, *facts_.view.notes, ping),
                      std::back_inserter(result_.points));
    if (choice.successor && !std::ranges::contains(result_.points, Kind::durability, &Point::kind)) {
      add_known_loss(details);
    }
    find_marker_followers(failure, choice);
    std::ranges::move(judge_errant(failure), std::back_inserter(result_.points));
    add_locks(failure.replicas, choice);
    add_stopped_applier(failure.lost, failure.replicas, choice);
    add_successor_doubts(failure.lost, failure.replicas, choice);
    return choice;
  }

  // The choice knows only GTIDs.
  void find_marker_followers(const recovery::MasterFailure& failure, const Choice& choice) {
    const auto successor = std::ranges::find(failure.replicas, choice.successor,
                                             [](const auto& each) { return std::optional(each.state.key); });
    for (const auto& replica : failure.replicas) {
      if (successor != failure.replicas.end() && replica.trouble.empty() &&
          follows_by_markers(topology_.node(*topology_.find(replica.instance->key))) &&
          first_veto(
              safety::may_replicate(replica, *successor,
                                    {.role = safety::SourceRole::future_master, .former_source = master_.instance()}))
              .empty()) {
        marker_followers_.push_back(replica.instance->key);
      }
    }
  }

  void add_reuse(const InstanceKey& successor) {
    const auto has_entries = [](const MemberNote& note) { return !note.may_hold.empty(); };
    if (std::ranges::none_of(facts_.view.record_of(cluster_.id).notes, has_entries)) {
      return;
    }
    if (auto problem = describe_reuse(successor, facts_.view); !problem.empty()) {
      add(Severity::weakens, Kind::destroyed_gtids, successor, std::move(problem),
          "start those servers so that they are examined, or rebuild or forget them");
    }
  }

  void add_successor() {
    if (master_.replicas.empty() && master_.extra_replicas.empty()) {
      add(Severity::prevents, Kind::no_replica, master_.key(), "it has no replica that could take its place",
          "attach a replica, or discover it");
      return;
    }
    choice_ = choose();
    result_.successor = choice_.successor;
    if (choice_.successor) {
      add(missing_witness(master_, facts_));
      add_reuse(*choice_.successor);
      const auto& successor = *facts_.view.find(*choice_.successor)->instance();
      if (master_.instance() != nullptr) {
        if (auto lockout = safety::find_lockout(facts_.view.login_facts(successor),
                                                facts_.view.login_facts(*master_.instance()))) {
          add(lockout->is_certain ? Severity::prevents : Severity::weakens, Kind::admission, successor.key,
              std::move(lockout->problem), std::move(lockout->remedy));
        }
        add(judge_lost_host(master_, successor, facts_));
      }
      return;
    }
    const bool all_excluded = std::all_of(choice_.verdicts.begin(), choice_.verdicts.end(),
                                          [](const auto& each) { return each.verdict == Verdict::excluded; });
    add(Severity::prevents, Kind::no_candidate, master_.key(),
        all_excluded ? "no replica can take its place" : "no replica can take its place: " + choice_.refusal);
    if (auto& point = result_.points.back(); override_) {
      point.remedy = "start it; if it is gone for good, run: ";
      point = with_action(std::move(point), *override_);
    }
  }

  // Null for the master, and for who would not take part in a recovery.
  [[nodiscard]] const recovery::InstanceVerdict* verdict_on(const Node& node) const {
    const auto found = std::find_if(choice_.verdicts.begin(), choice_.verdicts.end(),
                                    [&](const auto& each) { return each.key == node.key(); });
    return found == choice_.verdicts.end() ? nullptr : &*found;
  }

  // What it means when the server cannot be promoted; nothing when nobody wants it to be.
  [[nodiscard]] std::optional<Severity> if_unfit(const Node& node) const {
    const auto& view = facts_.view;
    const auto rule = promotion_rule_of(*view.annotations, node.key(), node.instance(), view.now);
    if (&node == &master_) {
      return Severity::weakens;
    }
    if (verdict_on(node) == nullptr || rule == PromotionRule::must_not) {
      return std::nullopt;
    }
    return choice_.successor ? Severity::weakens : Severity::prevents;
  }

  [[nodiscard]] bool is_needed_for_proof(const Node& node) const {
    return rules_of(result_.durability).needs_proof && verdict_on(node) != nullptr && recovery::is_acknowledging(node);
  }

  [[nodiscard]] bool follows_by_markers(const Node& node) const {
    const auto* const instance = node.instance();
    return facts_.policy.recovery.pseudo_gtid.is_marker && instance != nullptr && !instance->version.is_mariadb() &&
           !instance->supports_mysql_gtid();
  }

  // The rank of a running replica changes with its lag, so only a stopped one is reported.
  void add_passed_over(const Node& node) {
    const auto is_preferred = [&](const Node& each) {
      return promotion_rule_of(*facts_.view.annotations, each.key(), each.instance(), facts_.view.now) ==
             PromotionRule::prefer;
    };
    const auto* const verdict = verdict_on(node);
    if (choice_.successor && verdict != nullptr && is_preferred(node) && !is_replicating(*node.instance()) &&
        !is_preferred(*facts_.view.find(*choice_.successor))) {
      add(Severity::weakens, Kind::excluded, node.key(),
          "it is preferred, but would not be promoted: " + verdict->reason);
    }
  }

  void add_server(const Node& node) {
    const bool is_downtimed = downtime_of(*facts_.view.annotations, node.key(), facts_.view.now) != nullptr;
    std::vector<Point> points;
    if (!is_downtimed && node.instance() != nullptr && master_.instance() != nullptr) {
      const auto patience = facts_.policy.patience(cluster_);
      points = judge_settings({.instance = *node.instance(),
                               .master = *master_.instance(),
                               .settings = settings_of(node.key()),
                               .if_unfit = if_unfit(node),
                               .is_needed_for_proof = is_needed_for_proof(node),
                               .failover_time = time_to_replace_silent_master + patience,
                               .follows_by_markers = follows_by_markers(node),
                               .master_settings = settings_of(master_.key()),
                               .needs_proof = rules_of(result_.durability).needs_proof,
                               .now = facts_.view.now,
                               .if_not_rewound = if_not_rewound_,
                               .starts_read_only = facts_.view.record_of(cluster_.id).start_of(node.key()).is_read_only,
                               .is_prepared = rules_of(result_.durability).manages_semi_sync ||
                                              !result_.cluster.has_automated_master_recovery});
    }
    const auto lost = std::ranges::find(choice_.cannot_follow, node.key(), &recovery::InstanceVerdict::key);
    if (!is_downtimed && choice_.successor && lost != choice_.cannot_follow.end() &&
        std::ranges::count(points, Kind::no_gtid, &Point::kind) == 0 &&
        std::ranges::count(marker_followers_, node.key()) == 0) {
      add(Severity::weakens, Kind::cannot_follow, node.key(),
          "it could not replicate from " + choice_.successor->to_string() + " and would be lost: " + lost->reason);
    }
    const bool is_explained = facts_.refused_login(node.key()) != nullptr ||
                              std::any_of(points.begin(), points.end(),
                                          [](const Point& point) { return point.severity == Severity::prevents; });
    const auto* verdict = verdict_on(node);
    if (!choice_.successor && !is_explained && verdict != nullptr && verdict->verdict == Verdict::excluded) {
      add(Severity::prevents, Kind::excluded, node.key(), "it cannot be promoted: " + verdict->reason);
    }
    add_passed_over(node);
    std::move(points.begin(), points.end(), std::back_inserter(result_.points));
    if (!is_downtimed || facts_.refused_login(node.key()) != nullptr) {
      add_silence(node);
    }
    if (!is_downtimed && node.instance() != nullptr && node.observation->check.last_check_valid && if_unfit(node)) {
      add(unknown_inputs(node, choice_with(own_, facts_.policy)));
    }
  }

  void add_change_of_master() {
    if (master_.instance() == nullptr) {
      return;
    }
    std::vector<const Node*> candidates;
    for (const auto& each : choice_.verdicts) {
      const auto index = topology_.find(each.key);
      if (each.verdict != Verdict::excluded && index && topology_.node(*index).instance() != nullptr) {
        candidates.push_back(&topology_.node(*index));
      }
    }
    add(unstable_filters(cluster_, candidates, facts_.policy));
    add(mixed_accounts(cluster_, topology_, facts_.policy));
    add(missing_account(master_, candidates, facts_.policy));
    if (result_.cluster.has_automated_master_recovery && !rules_of(result_.durability).manages_semi_sync &&
        !candidates.empty() && !master_.instance()->read_only && !waits_indefinitely(master_.instance()->semi_sync)) {
      add(missing_durability(*master_.instance(), facts_.policy));
    }
  }

  void add_repairs() {
    if (facts_.repair_points) {
      std::ranges::move(facts_.repair_points(cluster_, facts_.view), std::back_inserter(result_.points));
    }
  }

  void add_silence(const Node& node) {
    const auto& check = node.observation->check;
    const auto asked = facts_.settings.find(node.key());
    if (const auto* const refused = facts_.refused_login(node.key())) {
      // A recovery gives up no living replica unread, but it can read one through the detector's connection.
      // If it is silent, it cannot be the source of the commits that the successor lacks.
      const bool is_needed =
          verdict_on(node) != nullptr && (!refused->has_held_session || !choice_.successor ||
                                          (refused->is_silent && is_needed_for_proof(node) &&
                                           !recovery::is_acknowledging(*facts_.view.find(*choice_.successor))));
      add(is_needed ? Severity::prevents : Severity::weakens, Kind::login_refused, node.key(),
          (refused->is_silent ? "it answers on open connections, but a recovery could not log in: "
                              : "a recovery could not log in: ") +
              refused->error,
          refused->is_silent ? "check the server's limit on open files, and the firewall rules for new connections"
                             : "check MySQLTopologyUser, its password and the server's connection limits");
    } else if (!check.last_check_valid) {
      add(Severity::unknown, Kind::unreachable, node.key(), why_silent(check));
      result_.points.back().is_pending = check.last_checked == SystemTime();
    } else if (asked != facts_.settings.end() && !asked->second) {
      add(Severity::unknown, Kind::unreachable, node.key(),
          "its settings cannot be read: " + asked->second.error().message());
    } else if (std::ranges::count(facts_.refused_logins, node.key(), &RefusedLogin::server) > 0) {
      add(Severity::weakens, Kind::accounts, node.key(),
          "it accepts only the previous account or password, which a restart of this node forgets",
          "finish the rotation on the servers, or correct MySQLTopologyUser and its password");
    }
  }

  const Cluster& cluster_;
  const ReadinessFacts& facts_;
  const Topology& topology_;
  const Node& master_;
  const ClusterSettings own_ = facts_.policy.analysis.settings_of(cluster_);
  std::optional<Severity> if_not_rewound_;
  Finding death_;
  Choice choice_;
  std::optional<Action> override_;  // if there is no successor
  std::vector<InstanceKey> marker_followers_;
  ClusterReadiness result_;
};

}  // namespace

const RefusedLogin* ReadinessFacts::refused_login(const InstanceKey& server) const {
  const auto found = std::ranges::find(refused_logins, server, &RefusedLogin::server);
  return found == refused_logins.end() || found->accepts_previous ? nullptr : &*found;
}

bool is_left_behind(const Cluster& cluster, const FleetView& view) {
  const auto& root = view.topology->node(cluster.root);
  return cluster.members.size() == 1 &&
         (!root.observation->check.last_check_valid || downtime_of(*view.annotations, root.key(), view.now) != nullptr);
}

std::vector<InstanceKey> servers_to_ask(const Topology& topology, const Cluster& cluster) {
  std::vector<InstanceKey> servers;
  for (const auto index : cluster.members) {
    const auto& node = topology.node(index);
    if (cluster.members.size() > 1 && node.instance() != nullptr && node.observation->check.last_check_valid &&
        !node.instance()->version.is_binlog_server()) {
      servers.push_back(node.key());
    }
  }
  return servers;
}

ClusterReadiness readiness_of(const Cluster& cluster, const ReadinessFacts& facts) {
  return Assessment(cluster, facts).run();
}

}  // namespace topology::supervisor
