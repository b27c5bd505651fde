// Asks the functions that a failover asks, with the latest probes in place of its readings.
#include "policy/readiness_data.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/message_text.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/readiness_action.hpp"
#include "recovery/assessment.hpp"
#include "recovery/doubt.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "recovery/known_commits.hpp"
#include "recovery/transactions.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

class DataPoints {
 public:
  DataPoints(const Node& master, const recovery::MasterFailure& failure, const recovery::Choice& choice,
             const MemberNotes& notes, const std::optional<MasterLastSeen>& last_ping)
      : master_(*master.instance()),
        answers_(master.observation->check.last_check_valid),
        is_stalled_(last_ping && last_ping->unacknowledged_for.count() > 0),
        has_markers_(failure.policy.has_markers),
        lost_(failure.lost),
        replicas_(failure.replicas),
        choice_(choice),
        notes_(notes) {}

  std::vector<ReadinessPoint> run() && {
    if (answers_ && master_.read_only && !master_.is_replica() && master_.outside_channels.empty()) {
      add_lost_history();
    }
    if (lost_.rules.needs_proof && choice_.successor) {
      add_missing_proof();
    }
    for (const auto& replica : replicas_) {
      add_only_copy(replica);
    }
    return std::move(points_);
  }

 private:
  using Kind = ReadinessPoint::Kind;
  using Severity = ReadinessPoint::Severity;

  // A replica that was probed later may have what the master wrote just before it became read-only; the next probe
  // corrects that. A master with an outside channel does not stand still.
  void add_lost_history() {
    std::vector<const ServerState*> states;
    for (const auto* replica : recovery::readable_among(replicas_)) {
      if (const auto& doubt = note_on(notes_, replica->state.key).doubt; doubt && doubt->is_from_reset()) {
        return;  // the master's logs were reset, and it has the rows; see assess_reopening()
      }
      states.push_back(&replica->state);
    }
    if (const auto lost = recovery::describe_lost_history(observed_state(master_), states, {lost_.holders.baseline});
        !lost.empty()) {
      points_.push_back(with_action({Severity::weakens, Kind::lost_history, master_.key, "it " + lost},
                                    {"force-master-failover", master_.key}));
    }
  }

  void add_missing_proof() {
    const auto& successor =
        *std::ranges::find(replicas_, *choice_.successor, [](const auto& each) { return each.state.key; });
    // While the master lives and its commits are acknowledged, a replica is about to have the baseline.
    auto has = answers_ && !is_stalled_ ? lost_.holders.baseline : TransactionSet();
    for (const auto* replica : recovery::readable_among(replicas_)) {
      has = has.united(replica->state.received);
    }
    const auto doubt = doubt_about_durability(lost_, replicas_, successor, has);
    if (doubt.empty()) {
      add_single_failures();
      return;
    }
    points_.push_back(missing_proof(doubt));
  }

  [[nodiscard]] ReadinessPoint missing_proof(const std::string& doubt) const {
    ReadinessPoint point{Severity::prevents, Kind::durability, master_.key,
                         "a failover needs --accept-data-loss, because Durability is \"wait\" and " + doubt};
    const auto& role = master_.semi_sync;
    const bool has_replica = std::ranges::any_of(replicas_, is_connected);
    const auto can_get_role = [this](const recovery::Contender& replica) {
      return is_receiving(replica) && replica.state.semi_sync.available && !note_on(notes_, replica.state.key).drain &&
             std::ranges::any_of(replica.state.channels, &ReplicationChannel::is_replicating);
    };
    if (!answers_) {
      point.remedy = "start the servers that are down";
    } else if (!role.master_enabled && (has_replica || std::ranges::any_of(replicas_, can_get_role))) {
      return with_action(std::move(point), {"enable-semi-sync-master", master_.key});
    } else if (!role.master_enabled) {
      point.remedy = "start or attach a semi-sync replica";
    } else if (role.master_status && !waits_indefinitely(role)) {
      point.remedy = format("SET GLOBAL rpl_semi_sync_{}_timeout = {}",
                            role.master_plugin_new_words ? "source" : "master", endless_semi_sync_timeout.count());
    } else {
      point.remedy = "start and discover all of its semi-sync replicas";
      if (std::cmp_greater(role.master_clients, std::ranges::count_if(replicas_, is_connected))) {
        point.remedy += "; if one has left, KILL its Binlog Dump session, which an idle master keeps";
      }
      // Semi-sync works, so the next review of the write term is likely to end the doubt.
      point.is_pending = role.master_status && has_replica && !master_.read_only;
    }
    return point;
  }

  static bool is_connected(const recovery::Contender& replica) {
    return is_receiving(replica) && replica.state.semi_sync.replica_status;
  }

  static bool is_receiving(const recovery::Contender& replica) {
    return replica.trouble.empty() &&
           std::ranges::count(replica.state.channels, ThreadState::running, &ReplicationChannel::io_thread) > 0;
  }

  void add_single_failures() {
    const auto& home = master_.attributes.data_center;
    std::map<std::string, std::size_t> ackers;  // by what fails together
    auto survivors = replicas_;
    std::size_t total = 0;
    for (auto& replica : survivors) {
      const auto& place = replica.instance->attributes.data_center;
      if (is_connected(replica)) {
        ++total;
        ++ackers[place.empty() || place == home ? replica.state.key.to_string() : "data center " + place];
      }
      replica.trouble += !home.empty() && place == home ? "its data center is lost" : "";
    }
    std::vector<std::string> problems;
    for (const auto& [name, count] : ackers) {
      if (total - count < lost_.holders.wait_count) {
        problems.push_back(format("commits would wait if {} failed", name));
      }
    }
    if (!doubt_about_semi_sync_replicas(lost_, survivors).empty()) {
      problems.push_back(
          format("a failover would wait if data center {} failed, because a semi-sync replica is there too", home));
    }
    if (!problems.empty()) {
      points_.push_back({Severity::weakens, Kind::single_failure, master_.key, join(problems, "; "),
                         "keep one more semi-sync replica than the wait count, each in a data center of its own"});
    }
  }

  // A failover discards nothing that a living replica holds and that a client may have been told of.
  void add_only_copy(const recovery::Contender& replica) {
    const auto& key = replica.state.key;
    auto reason = recovery::why_cannot_pass_on(*replica.instance, master_);
    const auto* const channel = source_channel(replica.state, lost_);
    const auto verdict = std::ranges::find(choice_.verdicts, key, &recovery::InstanceVerdict::key);
    const bool is_excluded = verdict != choice_.verdicts.end() && verdict->verdict == recovery::Verdict::excluded;
    if (reason.empty() && !master_.semi_sync.master_enabled && is_excluded &&
        !recovery::doubt_about_successor(replica, lost_, replicas_).empty()) {
      reason = "has data in doubt";
    } else if (reason.empty() && is_excluded && recovery::lacks_gtids(replica) && !has_markers_) {
      reason = "has neither GTIDs nor Pseudo-GTID markers";
    }
    if (reason.empty() || channel == nullptr || (channel->sql_delay.count() == 0 && !is_excluded)) {
      return;
    }
    const auto problem = format("{}: if only it has the last transaction, a failover {}", reason,
                                channel->sql_delay.count() > 0 ? "waits for the delay" : "needs --accept-data-loss");
    if (master_.semi_sync.master_enabled && replica.state.semi_sync.replica_status) {
      points_.push_back(
          with_action({Severity::weakens, replica.state.log_bin ? Kind::semi_sync_replicas : Kind::only_copy, key,
                       "it acknowledges and " + problem},
                      {"disable-semi-sync-replica", key}));
    } else if (!master_.semi_sync.master_enabled && choice_.successor.value_or(key) != key && replica.trouble.empty() &&
               is_started(channel->io_thread) && replica.state.log_bin) {  // or else binary-log names it
      points_.push_back({Severity::weakens, Kind::only_copy, key, "it " + problem,
                         "use semi-sync with the other replicas, or move it below one of them"});
    }
  }

  const Instance& master_;
  bool answers_;
  bool is_stalled_;  // its commits get no acknowledgement
  bool has_markers_;
  const recovery::LostMaster& lost_;
  const std::vector<recovery::Contender>& replicas_;
  const recovery::Choice& choice_;
  const MemberNotes& notes_;
  std::vector<ReadinessPoint> points_;
};

}  // namespace

std::vector<ReadinessPoint> judge_data(const Node& master, const recovery::MasterFailure& failure,
                                       const recovery::Choice& choice, const MemberNotes& notes,
                                       const std::optional<MasterLastSeen>& last_ping) {
  return master.instance() == nullptr ? std::vector<ReadinessPoint>()
                                      : DataPoints(master, failure, choice, notes, last_ping).run();
}

std::optional<ReadinessPoint> judge_known_commits(const recovery::LostMaster& lost,
                                                  std::span<const recovery::Contender> replicas,
                                                  const Topology& topology, std::uint64_t allowed_loss) {
  const auto check_of = [&](const InstanceKey& key) { return topology.node(*topology.find(key)).observation->check; };
  const bool answers = check_of(lost.key).last_check_valid;
  std::optional<std::uint64_t> least;
  for (const auto* const replica : recovery::readable_among(replicas)) {
    const auto probed_at = check_of(replica->instance->key).last_attempted;
    const auto known = lost.pings.answered.empty() && answers ? TransactionSet() : known_commits(lost, probed_at);
    const auto missing = recovery::count_missing(known, replica->state.received.united(replica->state.executed));
    least = std::min(missing, least.value_or(missing));
  }
  if (least.value_or(0) <= allowed_loss) {
    return std::nullopt;
  }
  return ReadinessPoint{ReadinessPoint::Severity::prevents, ReadinessPoint::Kind::durability, lost.key,
                        format("a failover needs --accept-data-loss, because no replica has received its last {}",
                               recovery::count_of(*least, "commit")),
                        answers ? "let a replica receive from it; check the network and the replicas' receivers"
                                : "start the servers that are down"};
}

}  // namespace topology::supervisor
