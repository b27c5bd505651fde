// One pass over an instance's direct replicas, then the judgement of whether it can be reached.
#include "analysis/facts.hpp"

#include <algorithm>
#include <vector>

#include "analysis/replica_word.hpp"
#include "core/error_numbers.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology {
namespace {

// Sums over the replicas that are needed only while facts are collected.
struct Tally {
  std::uint32_t mysql_gtid = 0;  // of the valid replicas
  std::uint32_t mariadb_gtid = 0;
  std::uint32_t binlog_servers = 0;
  std::uint32_t connecting = 0;         // without an error so far
  bool somebody_tries_in_vain = false;  // to connect to the instance, now
  bool somebody_is_refused = false;     // by the instance, now
  std::vector<VersionNumber> logging_versions{};
};

void count_word(AnalysisFacts& facts, Tally& tally, const Node& replica, const ReplicationChannel* channel) {
  const auto word = word_of(replica, channel);
  // Only while the IO thread tries to connect does its last error tell something about now. A thread gives up after
  // SOURCE_RETRY_COUNT attempts; since MySQL 8.4 these are ten.
  const bool is_trying =
      word != ReplicaWord::unreachable && channel != nullptr && channel->io_thread == ThreadState::other;
  facts.count_valid_replicas += word == ReplicaWord::unreachable ? 0 : 1;
  facts.count_valid_replicating_replicas += word == ReplicaWord::replicating ? 1 : 0;
  facts.count_valid_receiving_replicas += word == ReplicaWord::replicating || word == ReplicaWord::receiving ? 1 : 0;
  facts.count_replicas_failing_to_connect_to_master +=
      word == ReplicaWord::cannot_connect || word == ReplicaWord::refused ? 1 : 0;
  facts.count_replicas_refused_by_master += word == ReplicaWord::refused ? 1 : 0;
  tally.connecting += word == ReplicaWord::connecting ? 1 : 0;
  tally.somebody_is_refused |= is_trying && word == ReplicaWord::refused;
  tally.somebody_tries_in_vain |= is_trying && word != ReplicaWord::refused;
}

void count_binlog_format(AnalysisFacts& facts, Tally& tally, const Instance& replica) {
  if (!replica.log_bin || !replica.log_replica_updates) {
    return;
  }
  ++facts.count_logging_replicas;
  facts.count_statement_logging_replicas += replica.binlog_format == "STATEMENT" ? 1 : 0;
  facts.count_mixed_logging_replicas += replica.binlog_format == "MIXED" ? 1 : 0;
  facts.count_row_logging_replicas += replica.binlog_format == "ROW" ? 1 : 0;
  const VersionNumber series{replica.version.number.major, replica.version.number.minor, 0};
  if (!std::ranges::contains(tally.logging_versions, series)) {
    tally.logging_versions.push_back(series);
  }
}

void count_settings(AnalysisFacts& facts, Tally& tally, const Node& replica, const ReplicationChannel* channel,
                    const ViewPolicy& view) {
  const auto* instance = replica.instance();
  if (channel == nullptr) {
    return;
  }
  if (replica.observation->check.last_check_valid) {
    tally.mysql_gtid += channel->auto_position ? 1 : 0;
    tally.mariadb_gtid += channel->uses_mariadb_gtid() ? 1 : 0;
    tally.binlog_servers += instance->version.is_binlog_server() ? 1 : 0;
  }
  facts.count_lagging_replicas += instance->lag && *instance->lag > view.reasonable_lag ? 1 : 0;
  facts.count_delayed_replicas += channel->sql_delay.count() > 0 ? 1 : 0;
  facts.count_semi_sync_replicas += instance->semi_sync.replica_enabled ? 1 : 0;
  count_binlog_format(facts, tally, *instance);
}

// A writable server whose sources are all outside the known topology is the master of its cluster: they only feed it.
void describe_instance(AnalysisFacts& facts, const Node& node) {
  const auto& instance = *node.instance();
  const auto& group = instance.group;
  const bool is_only_fed = !instance.read_only && !node.master && node.extra_masters.empty();
  facts.is_master =
      (!instance.master_key().is_valid() || is_only_fed) && (group.name.empty() || group.member_role == "PRIMARY");
  facts.is_group_member = !group.name.empty() && group.member_state != "OFFLINE";
  facts.is_binlog_server = instance.version.is_binlog_server();
  facts.is_read_only = instance.read_only;
  facts.pseudo_gtid_immediate_topology = instance.attributes.has_pseudo_gtid;
  facts.semi_sync_master_enabled = instance.semi_sync.master_enabled;
  facts.semi_sync_master_status = instance.semi_sync.master_status;
  facts.semi_sync_master_wait_for_replica_count = instance.semi_sync.master_wait_for_replica_count;
  facts.semi_sync_master_clients = instance.semi_sync.master_clients;
}

bool is_check_valid(const CheckStatus& check, const AnalysisPolicy& policy) noexcept {
  const auto longest_attempt = policy.view.poll_interval + policy.reasonable_check_age;
  return check.last_check_valid && check.last_attempted <= check.last_seen + longest_attempt;
}

const Judgement* judgement_of(const AnalysisEvidence& evidence, const InstanceKey& key, const AnalysisFacts& facts) {
  const auto found = evidence.judgements.find(key);
  if (found == evidence.judgements.end()) {
    return nullptr;
  }
  // The detector cannot judge a master whose death no replica can confirm. The codes for that case start nothing.
  const bool has_no_witness = found->second.verdict == FailureVerdict::cannot_judge && facts.count_valid_replicas == 0;
  return has_no_witness ? nullptr : &found->second;
}

// What the picture alone says.
Reachability reachability_of(const CheckStatus& check, const AnalysisFacts& facts, const Tally& tally,
                             const AnalysisPolicy& policy) {
  if (is_check_valid(check, policy)) {
    return Reachability::answers;
  }
  const bool is_alive =
      proves_alive(check.error_number) || facts.count_valid_receiving_replicas > 0 || tally.somebody_is_refused;
  return is_alive ? Reachability::unreachable : Reachability::lost;
}

Reachability corrected(Reachability reachability, FailureVerdict verdict) noexcept {
  switch (verdict) {
    case FailureVerdict::dead:
      return Reachability::lost;
    case FailureVerdict::alive:
      return Reachability::answers;
    case FailureVerdict::only_for_us:
    case FailureVerdict::cannot_judge:
      return Reachability::unreachable;
    case FailureVerdict::wait:
      return reachability == Reachability::lost ? Reachability::unreachable : reachability;
  }
  return reachability;
}

void judge(AnalysisFacts& facts, const Tally& tally, const Node& node, const AnalysisEvidence& evidence,
           const AnalysisPolicy& policy) {
  facts.reachability = reachability_of(node.observation->check, facts, tally, policy);
  facts.is_loss_confirmed = facts.reachability == Reachability::lost && tally.somebody_tries_in_vain;
  const auto* judgement = judgement_of(evidence, node.key(), facts);
  if (judgement == nullptr) {
    return;
  }
  facts.reachability = corrected(facts.reachability, judgement->verdict);
  facts.is_loss_confirmed = judgement->verdict == FailureVerdict::dead;
  facts.is_reached_by_no_node = judgement->is_reached_by_no_node;
  if (facts.is_loss_confirmed) {
    // The detector has asked the replicas; the picture is older.
    facts.count_valid_replicating_replicas = 0;
    facts.count_valid_receiving_replicas = 0;
  }
}

bool has_stale_coordinates(const Node& node, const AnalysisEvidence& evidence, const AnalysisPolicy& policy) {
  const auto found = evidence.stale_coordinates.find(node.key());
  const auto configured = policy.reasonable_locked_semi_sync;
  const auto limit = configured.count() > 0 ? configured : policy.view.reasonable_lag;
  return found != evidence.stale_coordinates.end() && node.instance() != nullptr &&
         node.instance()->self_coordinates == found->second.coordinates &&
         found->second.first_seen < evidence.now - limit;
}

void take_stall(AnalysisFacts& facts, const CommitStall& stall, const Cluster& cluster, SystemTime now,
                const AnalysisPolicy& policy) {
  facts.cannot_commit = true;
  facts.is_blocked_by_semi_sync = stall.waits_for_replicas;
  facts.is_stuck_on_acknowledgements = stall.is_stuck;
  facts.bytes_to_send = stall.bytes_to_send;
  facts.is_replaced_as_stuck =
      stall.is_stuck || (facts.count_valid_receiving_replicas > 0 && !stall.bytes_to_send &&
                         now - stall.since >= policy.stuck_master_timeout && policy.recovers_stuck_master(cluster));
  // It answers pings. MariaDB's probe hangs behind two waiting commits, so the probed count of clients is outdated.
  if (stall.waits_for_replicas && facts.reachability != Reachability::answers) {
    facts.reachability = Reachability::answers;
    facts.is_loss_confirmed = false;
    facts.semi_sync_master_enabled = facts.semi_sync_master_status = true;
    facts.semi_sync_master_clients = std::min(facts.count_semi_sync_replicas, facts.count_valid_receiving_replicas);
  }
}

void take_tally(AnalysisFacts& facts, const Tally& tally) {
  const auto valid = facts.count_valid_replicas;
  facts.mysql_gtid_immediate_topology = valid > 0 && tally.mysql_gtid == valid;
  facts.mariadb_gtid_immediate_topology = valid > 0 && tally.mariadb_gtid == valid;
  facts.binlog_server_immediate_topology = valid > 0 && tally.binlog_servers == valid;
  facts.count_major_versions_of_logging_replicas = static_cast<std::uint32_t>(tally.logging_versions.size());
}

}  // namespace

const Downtime* active_downtime(const AnalysisEvidence& evidence, const InstanceKey& key) noexcept {
  const auto found = evidence.downtimes.find(key);
  return found != evidence.downtimes.end() && found->second.ends_at > evidence.now ? &found->second : nullptr;
}

AnalysisFacts collect_facts(const Topology& topology, NodeIndex index, const AnalysisEvidence& evidence,
                            const AnalysisPolicy& policy) {
  const auto& node = topology.node(index);
  AnalysisFacts facts;
  facts.last_check_partial_success = node.observation->check.partial_success;
  facts.was_measured = node.instance() != nullptr;
  facts.is_master = !node.upstream();
  if (node.instance() != nullptr) {
    describe_instance(facts, node);
    const auto word = word_of(node, node.instance()->primary_channel());
    facts.is_failing_to_connect_to_master = word == ReplicaWord::cannot_connect || word == ReplicaWord::refused;
    facts.has_stale_coordinates = has_stale_coordinates(node, evidence, policy);
  }
  facts.is_co_master = node.is_co_master;
  facts.is_cluster_master = topology.cluster_of(node).root == index;
  facts.replication_depth = node.depth;
  facts.enforce_exact_semi_sync_replicas = policy.enforce_exact_semi_sync_replicas;
  const auto own = facts.is_master ? policy.settings_of(topology.cluster_of(node)) : ClusterSettings();
  facts.recover_non_writeable_master = own.recover_non_writeable_master.value_or(policy.recover_non_writeable_master);

  Tally tally;
  facts.count_replicas = static_cast<std::uint32_t>(node.replicas.size() + node.extra_replicas.size());
  for (const auto each : replicas_on_any_channel(node)) {
    const auto& replica = topology.node(each);
    const bool is_downtimed = active_downtime(evidence, replica.key()) != nullptr;
    facts.count_downtimed_replicas += is_downtimed ? 1 : 0;
    facts.has_errant_gtid_replicas |= !is_downtimed && !replica.errant_gtid_set.empty();
    facts.gtid_modes_differ |= node.instance() != nullptr && replica.instance() != nullptr &&
                               node.instance()->gtid_mode != replica.instance()->gtid_mode;
    const auto* channel = channel_between(topology, node, replica);
    count_word(facts, tally, replica, channel);
    count_settings(facts, tally, replica, channel, policy.view);
  }
  take_tally(facts, tally);
  judge(facts, tally, node, evidence, policy);
  const bool is_dead = facts.reachability == Reachability::lost && evidence.judgements.contains(node.key());
  // An attempt to connect to a silent server shows its error only after the replica's net timeout.
  facts.count_replicas_failing_to_connect_to_master += is_dead ? tally.connecting : 0;
  if (const auto stall = evidence.commit_stalls.find(node.key());
      stall != evidence.commit_stalls.end() &&
      (stall->second.waits_for_replicas ? !is_dead : facts.reachability != Reachability::lost)) {
    take_stall(facts, stall->second, topology.cluster_of(node), evidence.now, policy);
  }
  facts.is_successor = evidence.successors.contains(node.key());
  facts.is_semi_sync_lowered = evidence.lowered_semi_sync.contains(node.key());
  return facts;
}

}  // namespace topology
