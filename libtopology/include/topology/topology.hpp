// An immutable picture of all known instances: who replicates from whom, and which clusters that makes.
#pragma once

#include <compare>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "topology/observation.hpp"

namespace topology {

// The stable name of a cluster for its whole life, whatever its master is; opaque text.
using ClusterId = std::string;

// Whether two ids are equal, or belong to clusters that were once one cluster.
[[nodiscard]] bool have_common_origin(const ClusterId& one, const ClusterId& other);

using NodeIndex = std::size_t;
using ClusterIndex = std::size_t;

// Transactions of a replica that its sources lacked, but only when they were looked at before it: they may have got
// them since. They are errant if the sources still lack them at a later look.
struct GtidSuspicion {
  std::string gtid_set;
  SystemTime seen{};  // on the replica
};

// One instance in the picture. Indexes refer to Topology::nodes() and Topology::clusters().
struct Node {
  std::shared_ptr<const Observation> observation;
  std::optional<NodeIndex> master;           // the primary channel's source, when known; never the node itself
  std::vector<NodeIndex> extra_masters;      // further sources of a multi-source replica
  std::optional<NodeIndex> group_primary;    // of a Group Replication secondary, when known
  std::vector<NodeIndex> replicas;           // primary-channel replicas, by key
  std::vector<NodeIndex> group_secondaries;  // those whose group_primary this is, by key
  std::vector<NodeIndex> same_server;        // other names of the same server_uuid
  ClusterIndex cluster = 0;
  unsigned depth = 0;           // hops to the cluster's root; co-masters are 0 and 1
  bool is_co_master = false;    // it and its master replicate from each other
  bool in_cycle = false;        // part of a replication ring of three or more
  bool is_detached = false;     // its master's name carries the "//" of a detached replica
  std::string errant_gtid_set;  // MySQL: own transactions that no source has; "" when none or not known
  // Multi-source replicas that have this as one of extra_masters, by key.
  std::vector<NodeIndex> extra_replicas{};
  GtidSuspicion gtid_suspicion{};
  std::optional<NodeIndex> former_source{};  // in place of `master`; see RecordedRoles

  [[nodiscard]] const InstanceKey& key() const noexcept { return observation->key; }
  // Null until the instance was measured once.
  [[nodiscard]] const Instance* instance() const noexcept { return observation->instance.get(); }
  // The key with Instance::full_hostname, if there is one.
  [[nodiscard]] InstanceKey full_name() const;
  // Whether a filter accepts the key or the full name.
  [[nodiscard]] bool matches(const std::function<bool(const InstanceKey&)>& filter) const;
  // What the node hangs under in its cluster's tree: the group's primary for a group secondary, else the master.
  [[nodiscard]] std::optional<NodeIndex> upstream() const noexcept { return group_primary ? group_primary : master; }
};

// Instances that are connected by upstream edges.
struct Cluster {
  ClusterId id;
  std::string name;   // the legacy cluster name: "host:port" of its root
  std::string alias;  // the alias if it has one, else the name
  std::string domain;
  NodeIndex root = 0;              // the naming master
  std::vector<NodeIndex> members;  // by key
  // An alias that this cluster would have too, were it not another one's; "" when there is none.
  std::string claimed_alias{};
  // Why the root counts as the master although another server claims to be; "" when none does.
  std::string reason{};
  // When the cluster was first seen apart from the one it split off from, until that one's master has been seen
  // writable since; the epoch otherwise.
  SystemTime split_at{};
  std::string full_name{};  // Node::full_name() of its root
  // It replicates from another cluster, or did so, and has no record here. Its servers are read, and never changed.
  bool is_guest = false;
};

class Topology;

// The tree below `writer` has the cluster's id, unless that server takes no writes and a member other than an old
// master does. A channel from the writer to an old master is no edge if the writer has failed, or takes writes and has
// stopped its receiver.
struct RecordedRoles {
  InstanceKey writer;
  std::vector<InstanceKey> old_masters;
  std::vector<InstanceKey> guests{};  // see Cluster::is_guest

  friend bool operator==(const RecordedRoles&, const RecordedRoles&) = default;
};

// What the picture is made from: observations, and what remember() kept of the picture before.
struct TopologyInputs {
  // Of several observations of one key the last counts.
  std::vector<std::shared_ptr<const Observation>> observations;
  // Cluster ids known so far, by instance. Those of vanished instances do no harm.
  std::unordered_map<InstanceKey, ClusterId> cluster_ids;
  // Aliases that users set by hand; they win over every other. By cluster id.
  std::unordered_map<ClusterId, std::string> alias_overrides;
  // Aliases and domains of earlier pictures, by cluster id: for clusters whose masters say none now and whose name no
  // pattern fits, as after a failover.
  std::unordered_map<ClusterId, std::string> aliases;
  std::unordered_map<ClusterId, std::string> domains;
  // Alias for a cluster name by pattern (legacy ClusterNameToAlias); may be empty. Must not throw.
  std::function<std::string(const std::string& cluster_name)> alias_of_name;
  // Makes the id of a cluster seen for the first time. Must return a new text each time; called in the order of cluster
  // names. When empty, the id is the cluster's first name. The id of a cluster that splits off is prefixed with the one
  // it had and a slash.
  std::function<ClusterId()> new_cluster_id;
  // The root of each cluster in the latest picture: it stays the master while it answers and is writable.
  std::unordered_map<ClusterId, InstanceKey> masters{};
  // Cluster::split_at of the latest picture, where set.
  std::unordered_map<ClusterId, SystemTime> splits{};
  // What the latest picture knew of errant transactions.
  struct ErrantGtids {
    std::string gtid_set;  // Node::errant_gtid_set
    GtidSuspicion suspicion;
  };
  std::unordered_map<InstanceKey, ErrantGtids> errant_gtids{};
  // The latest result of DetectClusterAliasQuery on each cluster's master. With an entry here, a new master inherits
  // the cluster's alias and keeps it until its own result changes. Without one, the master's result is the alias.
  struct DetectedAlias {
    InstanceKey master;
    std::string alias;
    bool is_overruled = false;  // by an inherited alias
  };
  std::unordered_map<ClusterId, DetectedAlias> detected_aliases{};
  // What the stored record of each cluster says. It outranks what is inferred from the observations.
  std::unordered_map<ClusterId, RecordedRoles> roles{};
  bool are_roles_complete = false;  // no cluster is taken for a guest until then

  // Keeps what the next picture must know of this one: ids, masters, aliases, domains. An alias that was set by hand is
  // not remembered as one that was detected: it must not outlive being taken away.
  void remember(const Topology& topology);
  // The same for a part that has replaced its nodes in `before`; see Topology::with_part().
  void remember_part(const Topology& before, const Topology& part);
  // Updates detected_aliases; call it with remember() and remember_part().
  void remember_detected_aliases(const Topology& topology);
  // After a restart: fills detected_aliases so that the clusters' present masters inherit `aliases`.
  void inherit_aliases();
};

// Built once, then only read; any number of threads may read it. Building is linear in instances and edges, but for a
// sort by key and for errant transactions, which look at each MySQL replica's ancestors.
//
// Clusters are the connected components of upstream edges. A detached replica, and one whose master is not among the
// observations, is the root of its own. The root is the instance without an upstream; of a ring the member with the
// smallest key; of two co-masters the one that was the root before while it answers and is writable, else the one that
// does, else the writable one, else the one that more instances descend from, else the one with the smaller key.
//
// A cluster's id follows its master: it stays with the component whose root was the cluster's master before and still
// answers and is writable; when there is none, it goes to the component of its former members whose root is. Only then
// does the number of members count (decision 2 has the rules in full). A master whose latest check failed has not
// stopped answering while a reachable replica still receives from it.
//
// An alias belongs to one cluster. Of several that have a claim to it, the one that had it keeps it while anybody in it
// answers; the others are called by their names, see rival_masters().
//
// Errant transactions are what a replica has executed, minus everything written under the UUIDs of its ancestors (of
// all channels; group names included), minus what its sources have executed. Under its own UUID everything counts,
// except on a co-master, whose own transactions its master may merely not have seen yet. Not computed when a source is
// unmeasured. Only what sources lack that were looked at after the replica counts, so that a master above them that
// cannot be seen makes nothing errant.
class Topology {
 public:
  Topology() = default;
  [[nodiscard]] static Topology build(const TopologyInputs& inputs);

  // The members of the clusters of these nodes, and of all clusters that have a common origin with one of those.
  [[nodiscard]] std::vector<NodeIndex> related_nodes(std::span<const NodeIndex> nodes) const;
  // A copy in which `part` replaces the nodes of the same keys. `part` is built from newer observations of
  // related_nodes(), and from `inputs`. The result is what build() would make, at a fraction of the cost. Returns
  // nothing if a channel, a UUID, an alias or a record connects the part with the rest, or may do so.
  [[nodiscard]] std::optional<Topology> with_part(const Topology& part, const TopologyInputs& inputs) const;

  [[nodiscard]] std::span<const Node> nodes() const noexcept { return nodes_; }           // by key
  [[nodiscard]] std::span<const Cluster> clusters() const noexcept { return clusters_; }  // by name
  [[nodiscard]] const Node& node(NodeIndex index) const { return nodes_.at(index); }
  [[nodiscard]] const Cluster& cluster(ClusterIndex index) const { return clusters_.at(index); }
  [[nodiscard]] const Cluster& cluster_of(const Node& node) const { return clusters_.at(node.cluster); }
  // By the key in any spelling (see plain_name()).
  [[nodiscard]] std::optional<NodeIndex> find(const InstanceKey& key) const;

  // Masters of a cluster: the root, then its co-master if it has one.
  [[nodiscard]] std::vector<NodeIndex> masters(const Cluster& cluster) const;
  // The master that applications write to: measured, not read-only, a master or co-master. The last check need not be
  // valid. Nothing when every master is read-only or unknown.
  [[nodiscard]] std::optional<NodeIndex> writable_master(const Cluster& cluster) const;
  // What hangs directly under a node, by key: its replicas and the secondaries of its group.
  [[nodiscard]] std::vector<NodeIndex> children(NodeIndex index) const;
  // Everything that hangs under the node, directly or not, without the node itself, nearest first. Co-masters and the
  // members of a ring are descendants of each other.
  [[nodiscard]] std::vector<NodeIndex> descendants(NodeIndex index) const;
  // False for a node and itself.
  [[nodiscard]] bool is_descendant(NodeIndex index, NodeIndex ancestor) const;
  // The server UUIDs of the node's ancestors, the farthest first, then its own and its group's name: the legacy
  // AncestryUUID. Unknown UUIDs are left out.
  [[nodiscard]] std::vector<std::string> ancestry_uuids(NodeIndex index) const;

  // Clusters by what users write, the legacy "cluster hint": exact name, exact alias, then an instance "host[:port]"
  // of it, then the one cluster with instances whose host begins with the text up to a dot, then the one with instances
  // whose host contains it (and whose port is the given one, if one is given). Errors: Errc::invalid_argument when
  // there is none, or more than one by the rule that first found any.
  [[nodiscard]] Result<ClusterIndex> find_cluster(const std::string& hint) const;

 private:
  std::vector<Node> nodes_;
  std::vector<Cluster> clusters_;
  std::shared_ptr<const std::unordered_map<InstanceKey, NodeIndex>> by_key_;  // null if there is no node
};

// A server that applications could take for the master of a cluster, but that is not.
struct RivalMaster {
  std::string alias;   // of the cluster
  InstanceKey master;  // the one that counts: the alias means its cluster, and it is published
  InstanceKey rival;   // answers and is writable, too
  std::string reason;  // why the master counts

  friend bool operator==(const RivalMaster&, const RivalMaster&) = default;
};

// Writable co-masters beside the root, and writable masters of clusters with a claim to another one's alias; in the
// order of cluster names. Pure.
[[nodiscard]] std::vector<RivalMaster> rival_masters(const Topology& topology);

}  // namespace topology
