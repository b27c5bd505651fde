// Replicas of intermediate masters that are gone with the master count as its own.
#include "policy/failure_scope.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "policy/contenders.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/durability_proof.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology::supervisor {
namespace {

using recovery::Contender;
using recovery::LostMaster;

class Scope {
 public:
  Scope(const FleetView& view, const FailureDetails& details)
      : view_(view), topology_(*view.topology), details_(details), lost_(topology_.find(details.finding.key)) {}

  [[nodiscard]] LostMaster lost() const {
    LostMaster lost;
    lost.key = details_.finding.key;
    if (lost_) {
      const auto& node = topology_.node(*lost_);
      lost.instance = node.observation->instance;
      if (const auto root = topology_.cluster_of(node).root; node.is_co_master && root != *lost_) {
        lost.standby_of = topology_.node(root).key();
      }
    }
    lost.last_seen = last_seen(lost.instance.get());
    lost.pings = details_.pings;
    return lost;
  }

  [[nodiscard]] std::vector<Contender> replicas() const {
    std::vector<Contender> replicas;
    std::set<NodeIndex> seen;
    std::vector<NodeIndex> sources;
    if (lost_) {
      sources.push_back(*lost_);
    }
    for (std::size_t at = 0; at < sources.size(); ++at) {
      for (const auto index : replicas_on_any_channel(topology_.node(sources[at]))) {
        const auto& node = topology_.node(index);
        if (node.instance() == nullptr || index == *lost_ || !seen.insert(index).second) {
          continue;
        }
        replicas.push_back(contender(node));
        // The replicas of a multi-source replica follow its primary source.
        if (!node.observation->check.last_check_valid && node.master == sources[at]) {
          sources.push_back(index);
        }
      }
    }
    return replicas;
  }

  void add_durability(LostMaster& lost, std::span<const Contender> replicas) const {
    const auto& record = view_.record_of(details_.finding.cluster.id);
    const auto* const cluster = lost_ ? &topology_.cluster_of(topology_.node(*lost_)) : nullptr;
    // During a promotion the lost master may head a cluster without the alias.
    const bool is_current = cluster != nullptr && cluster->id == details_.finding.cluster.id;
    const auto rules = rules_of(is_current ? details_.settings.durability(*cluster) : record.durability);
    // A successor that is lost before its first probe still appears to replicate from its predecessor.
    if (record.successor == lost.key) {
      lost.standby_of.reset();
      lost.last_seen = lost.last_seen.united(record.holders.baseline);
    }
    if ((rules.needs_proof || record.last_writer() == lost.key) && lost.standby_of && !is_confirmed_standby(lost)) {
      lost.standby_of.reset();
    }
    const auto* const writer =
        lost.standby_of ? topology_.node(*topology_.find(*lost.standby_of)).instance() : lost.instance.get();
    if (rules.manages_semi_sync && writer != nullptr && writer->read_only &&
        (record.successor || !is_same_start(writer->started, record.started))) {
      lost.recorded_wait_count = static_cast<std::uint32_t>(record.wait_count.actual);
    }
    lost.rules = lost.standby_of ? DurabilityRules() : rules;
    if (const auto* const node = view_.find(lost.key)) {
      lost.log_readers = log_readers_of(*view_.topology, *node).hosts;
    }
    if (!lost.rules.needs_proof) {
      return;
    }
    lost.stream_replica = record.stream.replica;
    lost.recorded_wait_count = static_cast<std::uint32_t>(record.wait_count.wanted);
    lost.refuses_connections = details_.refuses_connections;
    if (record.last_writer() == lost.key) {
      lost.holders = next(record.term(), recovery::term::Pinged{lost.pings.answered, view_.now}).value().holders;
      drop_moved_replicas(lost, replicas, record);
    }
  }

  [[nodiscard]] std::vector<Contender> direct_replicas() const {
    std::vector<Contender> replicas;
    if (lost_) {
      add(replicas_on_any_channel(topology_.node(*lost_)), replicas);
    }
    return replicas;
  }

  // The siblings of the lost server, and the master of all of them; or the ONLINE members of its group.
  [[nodiscard]] std::vector<Contender> new_sources() const {
    std::vector<Contender> servers;
    const auto* const lost = lost_ ? topology_.node(*lost_).instance() : nullptr;
    if (lost != nullptr && details_.finding.recovery == RecoveryKind::group_member) {
      for (const auto& node : topology_.nodes()) {
        const auto* const member = node.instance();
        if (member != nullptr && member != lost && member->group.name == lost->group.name &&
            member->group.member_state == "ONLINE") {
          servers.push_back(contender(node));
        }
      }
      return servers;
    }
    const auto master = lost_ ? topology_.node(*lost_).master : std::nullopt;
    if (master) {
      add(topology_.node(*master).replicas, servers);
      add({*master}, servers);
    }
    return servers;
  }

  // The other one of two masters that replicate from each other.
  [[nodiscard]] const Node* other_co_master() const {
    if (!lost_ || !topology_.node(*lost_).is_co_master) {
      return nullptr;
    }
    return &topology_.node(*topology_.node(*lost_).master);
  }

 private:
  // The last probe of a dead server may be stored, and older than its promotion. Its former master then replicates from
  // it, and the two look like co-masters.
  [[nodiscard]] bool is_confirmed_standby(const LostMaster& lost) const {
    const auto& partner = *view_.find(*lost.standby_of);
    const auto& pings = lost.pings.answered;
    return (partner.observation->check.last_check_valid && !partner.instance()->read_only) ||
           (!pings.empty() && pings.back().read_only && !lost.pings.has_missed_failure);
  }

  // The failover does not read a holder that has left the master, so the baseline must stand in for it.
  void drop_moved_replicas(LostMaster& lost, std::span<const Contender> replicas, const ClusterRecord& record) const {
    std::erase_if(lost.holders.replicas, [&](const ReplicaProcess& holder) {
      const auto index = topology_.find(holder.key);
      if (!index || !lost.holders.is_in_baseline(holder.key) ||
          std::ranges::count(replicas, holder.key, [](const Contender& each) { return each.instance->key; }) > 0) {
        return false;
      }
      // It may have been moved below the master since any earlier probe.
      const auto& node = topology_.node(*index);
      const auto& check = node.observation->check;
      const bool has_departed = record.has_departed(holder.key);
      const bool has_left = has_departed || (check.last_check_valid && check.last_attempted >= details_.probed_since);
      const bool is_moved = node.master || (has_departed && node.is_detached);
      if (!has_left || !(record.successor || is_moved)) {
        return false;
      }
      lost.moved_holders += is_moved ? 1 : 0;
      if (lost.instance) {
        const auto received = recovery::received_from(*lost.instance, observed_state(*node.instance()));
        lost.holders.baseline = lost.holders.baseline.united(received);
      }
      return true;
    });
  }

  void add(const std::vector<NodeIndex>& indexes, std::vector<Contender>& to) const {
    for (const auto index : indexes) {
      const auto& node = topology_.node(index);
      if (node.instance() != nullptr && index != *lost_) {
        to.push_back(contender(node));
      }
    }
  }

  [[nodiscard]] Contender contender(const Node& node) const {
    auto contender =
        contender_of(node, view_, details_.settings, details_.last_seen ? details_.last_seen->at : SystemTime());
    contender.is_silent = std::ranges::count(details_.pings.silent_replicas, node.key()) > 0;
    return contender;
  }

  // The detector asks several times a second, the probe once.
  [[nodiscard]] TransactionSet last_seen(const Instance* instance) const {
    if (instance == nullptr) {
      return {};
    }
    const bool is_mariadb = instance->version.is_mariadb();
    std::string text = is_mariadb ? instance->gtid_binlog_state : instance->executed_gtid_set;
    if (const auto& seen = details_.last_seen) {
      const auto& newer = is_mariadb ? seen->gtid_binlog_state : seen->gtid;
      text = newer.empty() ? text : newer;
    }
    auto set = TransactionSet::parse(instance->version.flavour, text);
    return set ? std::move(*set) : TransactionSet();
  }

  const FleetView& view_;
  const Topology& topology_;
  const FailureDetails& details_;
  std::optional<NodeIndex> lost_;
};

}  // namespace

recovery::MasterFailure master_failure(const FleetView& view, const FailureDetails& details) {
  const Scope scope(view, details);
  recovery::MasterFailure failure;
  failure.lost = scope.lost();
  failure.replicas = scope.replicas();
  scope.add_durability(failure.lost, failure.replicas);
  failure.evidence = join(details.finding.evidence, "; ");
  const auto* other = scope.other_co_master();
  const bool takes_writes = other != nullptr && other->instance() != nullptr && !other->instance()->read_only;
  if (other != nullptr && (details.settings.co_master_must_promote_other_co_master || takes_writes)) {
    failure.policy.other_co_master = other->key();
  }
  return failure;
}

recovery::IntermediateMasterFailure intermediate_master_failure(const FleetView& view, const FailureDetails& details) {
  const Scope scope(view, details);
  recovery::IntermediateMasterFailure failure;
  failure.lost = scope.lost();
  failure.replicas = scope.direct_replicas();
  failure.servers = scope.new_sources();
  failure.evidence = join(details.finding.evidence, "; ");
  return failure;
}

}  // namespace topology::supervisor
