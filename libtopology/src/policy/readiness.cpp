// What people have decided comes first, then who could be promoted, then the servers' settings.
#include "policy/readiness.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "core/error_numbers.hpp"
#include "core/format.hpp"
#include "detection/receiver_restart.hpp"
#include "policy/own_settings.hpp"
#include "policy/planning.hpp"
#include "policy/readiness_action.hpp"
#include "policy/readiness_data.hpp"
#include "policy/readiness_inputs.hpp"
#include "policy/readiness_rules.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "safety/rules.hpp"
#include "safety/server_ids.hpp"
#include "topology/problems.hpp"
#include "topology/remedy.hpp"
#include "topology/replication_links.hpp"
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

Point point_of(const Blocker& blocker, const Finding& death) {
  const auto point = [&](Kind kind) { return Point{Severity::prevents, kind, {}, blocker.reason}; };
  if (blocker.kind == Blocker::Kind::global_switch) {
    return with_hold(point(Kind::global_switch), Hold::Kind::global_switch, {"enable-global-recoveries"});
  }
  if (blocker.kind == Blocker::Kind::downtime) {
    return death.cluster.pause.empty()
               ? with_hold(point(Kind::downtime), Hold::Kind::downtime, {"end-downtime", death.key})
               : with_hold(point(Kind::downtime), Hold::Kind::pause,
                           {.operation = "resume", .cluster = death.cluster.alias});
  }
  return {Severity::prevents,
          blocker.kind == Blocker::Kind::filter ? Kind::filter : Kind::excluded,
          {},
          blocker.reason,
          blocker.remedy};
}

bool is_login_refused(const Error& error) {
  return error.code == Errc::tls_failed || is_connection_refusal(error.number);
}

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
  }

  ClusterReadiness run() {
    if (!master_.group_secondaries.empty()) {
      return std::move(result_);  // MySQL itself replaces the primary of a replication group
    }
    add_decisions();
    if (master_.instance() != nullptr && master_.instance()->is_galera_node) {
      add(Severity::prevents, Kind::galera, master_.key(),
          "it is a Galera node, so no replica is promoted while other nodes may take writes",
          "if it fails, relocate its replicas below another node");
      return std::move(result_);
    }
    add_other_writers();
    add_dependencies();
    add_stores();
    add_successor();
    for (const auto index : cluster_.members) {
      add_server(topology_.node(index));
    }
    if (facts_.has_rescue) {
      add(rehearsal_point(master_.key(), facts_.view.note_on(master_.key())));
    }
    add_repairs();
    add_change_of_master();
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

  // As the master's death would be found.
  [[nodiscard]] Finding death() const {
    Finding finding;
    finding.key = master_.key();
    finding.cluster = result_.cluster;
    finding.code = AnalysisCode::dead_master;
    finding.recovery = RecoveryKind::master;
    finding.is_actionable = true;
    finding.facts.reachability = Reachability::lost;
    if (const auto* downtime = downtime_of(*facts_.view.annotations, master_.key(), facts_.view.now)) {
      finding.downtime = {downtime->owner, downtime->reason, downtime->begins_at, downtime->ends_at};
    }
    return finding;
  }

  void add_decisions() {
    for (const auto& obstacle : obstacles_to(death(), facts_.recoveries)) {
      add(point_of(obstacle, death()));
    }
    const auto recent = std::find_if(facts_.recent_recoveries.begin(), facts_.recent_recoveries.end(),
                                     [&](const Recovery& each) { return each.cluster_id == cluster_.id; });
    if (recent != facts_.recent_recoveries.end()) {
      add(with_action(
          {Severity::prevents,
           Kind::recent_recovery,
           {},
           "the recovery of " + recent->key.to_string() +
               " is not acknowledged; it blocks the next automatic one until " +
               timestamp(recent->ended_at + own_.recovery_block.value_or(facts_.policy.recovery_block)) + " UTC"},
          conditional({.operation = "ack-cluster-recoveries", .cluster = cluster_.alias})));
      result_.points.back().remedy += " -r TEXT";
    }
    if (const auto* maintenance = maintenance_of(*facts_.view.annotations, master_.key(), facts_.view.now)) {
      add(with_hold({Severity::prevents, Kind::downtime, master_.key(),
                     "it is in maintenance by " + maintenance->owner + ", so its failure is not analyzed"},
                    Hold::Kind::maintenance, {"end-maintenance", master_.key()}));
    }
    if (master_.matches(facts_.policy.analysis.ignore)) {
      add(Severity::prevents, Kind::filter, master_.key(), "RecoveryIgnoreHostnameFilters matches its name",
          "remove that pattern from RecoveryIgnoreHostnameFilters");
    }
  }

  void add_other_writers() {
    const auto writers = master_.observation->check.last_check_valid
                             ? std::vector<InstanceKey>()
                             : recovery::promoted_elsewhere(topology_, master_.key());
    if (!writers.empty() && !master_.replicas.empty()) {
      add(Severity::prevents, Kind::old_master, master_.key(),
          format("its former replica {} takes writes, so a failover would make a second master", writers.front()),
          format("relocate the remaining replicas below {}", writers.front()));
    }
  }

  void add_dependencies() {
    const auto* master = master_.instance();
    if (master == nullptr) {
      return;
    }
    if (facts_.state_server && is_same_server(*facts_.state_server, identity_of(*master))) {
      add(facts_.policy.has_other_nodes ? Severity::weakens : Severity::prevents, Kind::state_on_master, master_.key(),
          "this node keeps its state database on it, and cannot record a recovery while it is down",
          "use BackendDB sqlite, or a MySQLOrchestratorHost outside this cluster");
    }
    std::string sources;
    for (const auto& channel : master->channels) {
      const auto source = topology_.find(channel.source);
      const bool is_member = (source && topology_.node(*source).cluster == master_.cluster &&
                              topology_.node(*source).instance() != nullptr) ||
                             (master_.is_co_master && &channel == master->primary_channel());
      if (channel.source.is_valid() && is_started(channel.io_thread) && !is_member) {
        sources += (sources.empty() ? "" : ", ") + channel.source.to_string();
      }
    }
    if (!sources.empty()) {
      add(Severity::weakens, Kind::outside_source, master_.key(),
          "it replicates from " + sources + ", outside this cluster; its successor would not",
          "set that replication up on the successor, for example in PostMasterFailoverProcesses");
    }
  }

  void add_stores() {
    std::string errors;
    for (const auto& store : facts_.stores) {
      if (!store.is_reachable) {
        errors += (errors.empty() ? "" : "; ") +
                  (store.error.starts_with(store.store) ? store.error : store.store + " (" + store.error + ")");
      }
    }
    if (!errors.empty()) {
      add(Severity::weakens, Kind::store, {}, "a new master could not be published to " + errors,
          "repair the store; kv-status shows its state");
    }
    std::vector<std::string> problems;
    std::vector<std::string> remedies;
    for (const auto& store : facts_.stores) {
      for (const auto& [alias, problem, remedy] : store.advice) {
        if (alias == cluster_.alias) {
          problems.push_back(store.store + ": " + problem);
          remedies.insert(remedies.end(), std::ranges::count(remedies, remedy) == 0 ? 1 : 0, remedy);
        }
      }
    }
    if (!problems.empty()) {
      add(Severity::weakens, Kind::store_settings, {}, join(problems, "; "), join(remedies, "; "));
    }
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

  [[nodiscard]] Choice choose() {
    const auto finding = death();
    const FailureDetails details{finding, facts_.policy, std::nullopt};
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
      }
    }
    const auto durability = std::exchange(failure.lost.durability, Durability::undeclared);
    auto choice = choose_successor(failure.lost, failure.replicas, failure.policy);
    failure.lost.durability = durability;  // a missing proof is a point of its own
    std::ranges::move(judge_data(master_, failure, choice, *facts_.view.notes), std::back_inserter(result_.points));
    find_marker_followers(failure, choice);
    add_errant(failure.lost, failure.replicas, choice);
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

  // They only lower a rank, so a failover spreads them when no better replica is left.
  void add_errant(const recovery::LostMaster& lost, std::span<const recovery::Contender> replicas,
                  const Choice& choice) {
    const auto servers = recovery::readable_among(replicas);
    const auto history = recovery::MasterHistory::make(lost, servers);
    for (const auto& replica : replicas) {
      const bool is_successor = replica.state.key == choice.successor;
      const auto errant = replica.trouble.empty() ? history->errant(replica).transactions : TransactionSet();
      if (errant.empty()) {
        continue;
      }
      if (!is_needed(replica.state.key, replicas, choice)) {
        add(Severity::weakens, Kind::errant, replica.state.key, format("it has errant transactions: {}", errant),
            "compare its data with the master's, and rebuild it if they differ");
      } else {
        add(Severity::weakens, Kind::errant, replica.state.key,
            format("{} errant transactions, which other replicas may then apply: {}",
                   is_successor ? "it would be promoted with" : "the successor would fetch its", errant),
            "rebuild it, or make another replica fit for promotion");
      }
    }
  }

  // A master counts as dead only after a replica has failed to connect to it.
  void add_witnesses() {
    const auto would_connect = [&](NodeIndex index) {
      const auto& replica = topology_.node(index);
      const auto* const channel = channel_between(topology_, master_, replica);
      return channel != nullptr &&
             (is_started(channel->io_thread) || can_restart_receiver(replica.instance()->version, *channel));
    };
    if (std::ranges::none_of(replicas_on_any_channel(master_), would_connect)) {
      add(Severity::prevents, Kind::not_receiving, master_.key(),
          "the receivers of all its replicas are stopped, so none could confirm its death",
          "use start-replica on one of them");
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
      add_witnesses();
      return;
    }
    const bool all_excluded = std::all_of(choice_.verdicts.begin(), choice_.verdicts.end(),
                                          [](const auto& each) { return each.verdict == Verdict::excluded; });
    add(Severity::prevents, Kind::no_candidate, master_.key(),
        all_excluded ? "no replica can take its place" : "no replica can take its place: " + choice_.refusal);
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

  [[nodiscard]] bool uses_gtids() const {
    const auto by_gtid = [&](NodeIndex index) {
      const auto& replica = topology_.node(index);
      return replica.instance() != nullptr && replicates_by_gtid(*replica.instance());
    };
    return master_.replicas.size() < 2 || std::ranges::any_of(master_.replicas, by_gtid);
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
                               .failover_time = time_to_replace_silent_master + patience,
                               .cluster_uses_gtids = uses_gtids(),
                               .follows_by_markers = follows_by_markers(node),
                               .master_settings = settings_of(master_.key()),
                               .has_write_term = facts_.policy.durability(cluster_) == Durability::wait,
                               .now = facts_.view.now});
    }
    const auto lost = std::ranges::find(choice_.cannot_follow, node.key(), &recovery::InstanceVerdict::key);
    if (!is_downtimed && choice_.successor && lost != choice_.cannot_follow.end() &&
        std::ranges::count(points, Kind::no_gtid, &Point::kind) == 0 &&
        std::ranges::count(marker_followers_, node.key()) == 0) {
      add(Severity::weakens, Kind::cannot_follow, node.key(),
          "it could not replicate from " + choice_.successor->to_string() + " and would be lost: " + lost->reason);
    }
    const bool is_explained = std::any_of(points.begin(), points.end(),
                                          [](const Point& point) { return point.severity == Severity::prevents; });
    const auto* verdict = verdict_on(node);
    if (!choice_.successor && !is_explained && verdict != nullptr && verdict->verdict == Verdict::excluded) {
      add(Severity::prevents, Kind::excluded, node.key(), "it cannot be promoted: " + verdict->reason);
    }
    add_passed_over(node);
    std::move(points.begin(), points.end(), std::back_inserter(result_.points));
    if (!is_downtimed) {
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
  }

  void add_repairs() {
    if (facts_.repair_points) {
      std::ranges::move(facts_.repair_points(cluster_, facts_.view), std::back_inserter(result_.points));
    }
  }

  void add_silence(const Node& node) {
    const auto& check = node.observation->check;
    const auto asked = facts_.settings.find(node.key());
    if (!check.last_check_valid) {
      add(Severity::unknown, Kind::unreachable, node.key(), why_silent(check));
      result_.points.back().is_pending = check.last_checked == SystemTime();
    } else if (asked != facts_.settings.end() && !asked->second && is_login_refused(asked->second.error())) {
      // A recovery opens new connections, and gives up no living replica unread.
      add(verdict_on(node) == nullptr ? Severity::weakens : Severity::prevents, Kind::login_refused, node.key(),
          "a recovery could not log in: " + asked->second.error().message(),
          "check MySQLTopologyUser, its password and the server's connection limits");
    } else if (asked != facts_.settings.end() && !asked->second) {
      add(Severity::unknown, Kind::unreachable, node.key(),
          "its settings cannot be read: " + asked->second.error().message());
    } else if (const auto refused = std::ranges::find(facts_.refused_logins, node.key(), &RefusedLogin::server);
               refused != facts_.refused_logins.end() && refused->accepts_previous) {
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
  Choice choice_;
  std::vector<InstanceKey> marker_followers_;
  ClusterReadiness result_;
};

}  // namespace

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
