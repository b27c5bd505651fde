// Only a probe that is newer than the loss counts.
#include "policy/absent_members.hpp"

#include "core/message_text.hpp"
#include "policy/overdue_probe.hpp"
#include "recovery/assessment.hpp"
#include "topology/problems.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::supervisor {
namespace {

bool has_continued(const Node& successor, const Node& old) {
  const auto state = [](const Node& node) { return recovery::observed_state(*node.instance()); };
  return recovery::find_extra_transactions(state(old), state(successor)).empty();
}

// A replica that does not answer is shown below its last known source, which may come from a backup. It does not count
// if the successor has continued the old master's history.
bool has_no_replica_left(const Node& old, const Node& successor, const Topology& topology) {
  const auto answers = [&](NodeIndex index) { return topology.node(index).observation->check.last_check_valid; };
  return old.replicas.empty() || (std::ranges::none_of(old.replicas, answers) && has_continued(successor, old));
}

}  // namespace

// No recovery has this uid, so the server is treated like one whose recovery has been purged.
DeposedMaster replaced_unseen(const Node& old, const Node& successor, const ClusterId& cluster, const FleetView& view) {
  auto uid = format("unseen:{}:{}", old.key(), old.observation->check.last_seen.time_since_epoch().count());
  DeposedMaster deposed{.key = old.key(),
                        .recovery_uid = std::move(uid),
                        .cluster_id = cluster,
                        .successor = successor.key(),
                        .identity = identity_of(*old.instance()),
                        .successor_identity = identity_of(*successor.instance()),
                        .second_writer_since = view.now};
  for (const auto replica : successor.replicas) {
    deposed.followers.push_back(view.topology->node(replica).key());
  }
  return deposed;
}

MemberNote& file_note(MemberNotes& notes, const InstanceKey& server, const ClusterId& cluster) {
  auto& note = notes[server];
  note.key = server;
  note.cluster = cluster;
  return note;
}

void note_lost(MemberNotes& notes, const InstanceKey& server, const ClusterId& cluster, const FleetView& view) {
  auto& loss = file_note(notes, server, cluster).lost;
  if (!loss) {
    const auto* const node = view.find(server);
    loss.emplace().identity =
        node != nullptr && node->instance() != nullptr ? std::optional(identity_of(*node->instance())) : std::nullopt;
  }
  loss->cluster = cluster;
  loss->since = view.now;
}

void note_old_master(MemberNotes& notes, const DeposedMaster& server) {
  file_note(notes, server.key, server.cluster_id).deposed = server.is_settled ? std::nullopt : std::optional(server);
  if (!server.is_replaced) {
    return;
  }
  file_note(notes, server.successor, server.cluster_id).deposed.reset();
  for (auto& [key, note] : notes) {
    if (note.deposed && note.deposed->cluster_id == server.cluster_id) {
      note.deposed->follow(server);
    }
    if (note.lost && note.lost->cluster == server.cluster_id) {
      note.lost->follow(server);
    }
  }
}

std::vector<DeposedMaster> noted_as_old_master(const MemberNotes& notes) {
  std::vector<DeposedMaster> servers;
  for (const auto& [key, note] : notes) {
    if (note.deposed) {
      servers.push_back(*note.deposed);
    }
  }
  return servers;
}

bool is_stranded(const InstanceKey& server, const FleetView& view) {
  const auto& note = view.note_on(server);
  const auto* const node = note.lost && !note.deposed ? probe_since(*view.topology, server, note.lost->since) : nullptr;
  if (node == nullptr || !node->instance()->is_replica()) {
    return false;
  }
  const auto& source =
      node->master ? view.topology->node(*node->master).key() : node->instance()->primary_channel()->source;
  return std::ranges::count(note.lost->old_masters, source) > 0;
}

// After an interrupted switchover, the old master may still be below its own predecessor.
bool is_remnant(const Cluster& cluster, const FleetView& view) {
  const auto is_replaced = [&](NodeIndex index) {
    const auto& node = view.topology->node(index);
    const auto& deposed = view.note_on(node.key()).deposed;
    const auto* const successor = deposed && deposed->is_replaced ? view.find(deposed->successor) : nullptr;
    return successor != nullptr && successor->cluster != node.cluster &&
           (index == cluster.root || std::ranges::binary_search(view.record_of(deposed->cluster_id).members,
                                                                view.topology->node(cluster.root).key()));
  };
  if (cluster.members.size() == 1 && view.note_on(view.topology->node(cluster.root).key()).is_joining) {
    return true;
  }
  return serving_master(*view.topology, cluster) == nullptr && std::ranges::any_of(cluster.members, is_replaced);
}

std::vector<InstanceKey> found_again(const FleetView& view,
                                     const std::function<bool(const InstanceKey&)>& is_replaced) {
  const auto& topology = *view.topology;
  const auto replicates_since = [&](NodeIndex index, SystemTime since) {
    const auto& node = topology.node(index);
    return probe_since(topology, node.key(), since) != nullptr && is_replicating(*node.instance());
  };
  const auto is_master_again = [&](NodeIndex index, SystemTime since) {
    const auto& node = topology.node(index);
    const bool takes_writes =
        probe_since(topology, node.key(), since) != nullptr && !node.instance()->read_only && !is_replaced(node.key());
    return takes_writes &&
           std::ranges::any_of(node.replicas, [&](auto replica) { return replicates_since(replica, since); });
  };
  std::vector<InstanceKey> keys;
  for (const auto& [key, note] : *view.notes) {
    const auto index = note.lost && !note.deposed ? topology.find(key) : std::nullopt;
    if (!index) {
      continue;
    }
    const auto root = topology.cluster_of(topology.node(*index)).root;
    const auto& lost_root = view.note_on(topology.node(root).key()).lost;
    const bool has_master = root == *index || !lost_root || is_master_again(root, lost_root->since);
    if ((has_master && replicates_since(*index, note.lost->since)) || is_master_again(*index, note.lost->since)) {
      keys.push_back(key);
    }
  }
  return keys;
}

std::vector<DeposedMaster> abandoned_masters(const Cluster& cluster, const Node& master, const FleetView& view) {
  const auto& record = view.record_of(cluster.id);
  std::vector<DeposedMaster> masters;
  if (record.last_writer() != master.key() || record.members.size() <= cluster.members.size()) {
    return masters;
  }
  for (const auto& key : record.members) {
    const auto* const node = view.find(key);
    const auto* const seen = node == nullptr ? nullptr : node->instance();
    if (seen != nullptr && !node->observation->check.last_check_valid && !seen->read_only && !seen->is_replica() &&
        (seen->semi_sync.master_status || !seen->replicas.empty()) &&
        has_no_replica_left(*node, master, *view.topology) && !view.note_on(key).deposed) {
      masters.push_back(replaced_unseen(*node, master, cluster.id, view));
    }
  }
  return masters;
}

}  // namespace topology::supervisor
