// Describes the routes below /api/ for docs/reference/http-api.md, which takes their paths and rights from the router.
#pragma once

#include <array>
#include <string_view>

namespace orchestrator::api {

// Planned operations are described by the client's table of commands instead.
struct RouteDescription {
  std::string_view section;
  std::string_view names;   // the first segments of the paths, separated by blanks
  std::string_view answer;  // in Markdown; "Bare:" begins an answer that has no envelope
};

inline constexpr auto route_descriptions = [] {
  constexpr std::string_view discovery = "Discovery";
  constexpr std::string_view topologies = "Topology";
  constexpr std::string_view annotations = "Downtimes, tags and pools";
  constexpr std::string_view protection = "Health and protection";
  constexpr std::string_view recovery = "Recovery";
  constexpr std::string_view publishing = "Publishing";
  constexpr std::string_view tokens = "Tokens";
  constexpr std::string_view nodes = "Nodes";
  return std::to_array<RouteDescription>({
      {discovery, "discover", "Probes and records the instance, and returns it."},
      {discovery, "async-discover", "Begins a discovery without waiting for it."},
      {discovery, "refresh", "Probes the instance, and returns its key."},
      {discovery, "forget forget-cluster", "Stops monitoring the instance or the cluster."},
      {discovery, "resolve", "Tests a TCP connection, and returns the instance's key."},
      {discovery, "hostname-resolve-cache", "The known host names, each with the name that it resolves to"},
      {discovery, "reset-hostname-resolve-cache", "Looks the host names up again."},
      {topologies, "clusters", "Bare: the names of the clusters"},
      {topologies, "clusters-info cluster-info",
       "Bare: ClusterInfo. With `?owning=true`, an old master or a detached replica gives the cluster that it came "
       "from."},
      {topologies, "cluster instance-replicas all-instances", "Bare: instances"},
      {topologies, "masters master", "Bare: the writable master of each cluster, or of one"},
      {topologies, "instance", "Bare: one [instance](#fields)"},
      {topologies, "problems", "Bare: the instances that have `Problems`"},
      {topologies, "search", "Bare: the instances that match the text or `?s=`"},
      {topologies, "topology topology-tabulated topology-tags", "The tree as text: plain, with columns, or with tags"},
      {topologies, "bulk-instances", "Bare: the keys of all instances"},
      {topologies, "cluster-osc-replicas cluster-osc-slaves",
       "Bare: the replicas whose lag a schema change should watch; the two busiest of each source and data center, in "
       "the first three tiers"},
      {topologies, "cluster-gh-ost-replicas",
       "Bare: the replicas that log all changes as rows, those with the fewest replicas first"},
      {topologies, "snapshot-topologies", "Records the current topologies."},
      {topologies, "set-cluster-alias", "Sets the alias to `?alias=`; an empty value removes it."},
      {topologies, "audit", "Bare: a page of audit entries, if `AuditToBackendDB` is set"},
      {annotations, "begin-downtime",
       "Sets or replaces a downtime. The duration is a number with `s`, `m`, `h`, `d` or `w`, and defaults to 10 "
       "minutes."},
      {annotations, "end-downtime", "Ends the downtime, if there is one."},
      {annotations, "downtimed",
       "Bare: the downtimed instances. `IsLostInRecovery` marks those that a recovery has lost."},
      {annotations, "begin-maintenance", "Locks the instance for 10 minutes; an error if it is locked."},
      {annotations, "end-maintenance", "Releases the lock."},
      {annotations, "in-maintenance", "`Message` is `true` or `false`."},
      {annotations, "maintenance", "Bare: the active locks"},
      {annotations, "register-candidate", "Sets the promotion rule for `CandidateInstanceExpireMinutes`."},
      {annotations, "bulk-promotion-rules", "Bare: the registered promotion rules, or `null`"},
      {annotations, "register-hostname-unresolve deregister-hostname-unresolve",
       "Sets or removes the name by which replicas connect to the instance."},
      {annotations, "tag", "Sets the tag of the path, or `?tag=NAME[=VALUE]`."},
      {annotations, "untag untag-all",
       "Removes the tag of the path or of `?tag=`, and returns the untagged instances."},
      {annotations, "tags tag-value", "Bare: all tags as `name=value`, or the value of one"},
      {annotations, "tagged",
       "Bare: the keys that match all comma-separated tags of `?tag=`. `~name` matches tagged instances without that "
       "tag, and `~name=value` those with another value."},
      {annotations, "submit-pool-instances",
       "Replaces the pool's members with `?instances=HOST:PORT,…` for `InstancePoolExpiryMinutes`."},
      {annotations, "cluster-pool-instances",
       "The keys by pool. Without a cluster in the path, bare: a list, filtered by `?cluster=` and `?pool=`"},
      {annotations, "heuristic-cluster-pool-instances heuristic-cluster-pool-lag",
       "The reachable replicas in the pools, or their largest lag in seconds"},
      {protection, "failover-readiness",
       "Each cluster's [`Health`](#fields), `IsReady`, successor and `Points`. Server settings may be ten minutes old; "
       "`?fresh=true` reads them again."},
      {protection, "explain",
       "The cluster's `Health`, the successor, the reasons against other replicas, and any blockers"},
      {protection, "what-if",
       "What the loss of `?kill=HOST:PORT,…` or `?kill-dc=` [would "
       "cause](../explanation/durability.md#simulate-a-failure)"},
      {protection, "replication-analysis",
       "The current [analysis codes](health.md#analysis-codes), also of downtimed instances"},
      {protection, "protect unprotect",
       "[Turns automatic failover on](../how-to/clusters.md#protect-or-pause-a-cluster) or off. `protect` takes "
       "`?durability=`, `?rebuild=` and `?writeAloneAfter=`."},
      {protection, "pause resume", "Begins a pause with `?reason=` and `?duration=`, or ends it."},
      {protection, "disable-global-recoveries enable-global-recoveries", "Sets the global switch."},
      {protection, "check-global-recoveries", "`disabled` or `enabled`"},
      {protection, "automated-recovery-filters", "The configured recovery filters"},
      {protection, "ack-lost-protection accept-data ack-errant-transactions",
       "Accepts [lost protection](health.md#lost-protection) or [data in doubt](data-in-doubt.md), with "
       "`?comment=`."},
      {protection, "drain undrain retire",
       "[Drains](../how-to/routine.md#restart-or-patch-a-server), returns or "
       "[retires](../how-to/rebuild.md#retire-a-server) `?instances=HOST:PORT,…`, and returns `Servers`, `Steps` and "
       "`Warnings`. All take `dry-run` and the [overrides](#parameters); the first two also `dc`, `owner`, `duration`, "
       "`timeout` and `tag`."},
      {protection, "running-operations",
       "`Id`, `Tag`, `Operation`, `Key` and the `Steps` so far of each running operation"},
      {recovery, "recover recover-lite",
       "Recovers the instance, and returns the successor's key. `recover-lite` and `?skipProcesses=true` skip the "
       "hooks."},
      {recovery, "force-master-failover force-master-takeover",
       "Replaces even a healthy master, and returns the TopologyRecovery."},
      {recovery, "make-master", "Recovers the instance's master, with this instance as the candidate."},
      {recovery, "rejoin",
       "Makes an [old master](old-masters.md) a replica, and returns its source. An error lists any extra "
       "transactions."},
      {recovery, "ack-recovery ack-all-recoveries", "Acknowledges recoveries, with `?comment=`."},
      {recovery, "audit-recovery",
       "Bare: a page of TopologyRecovery. `?unacknowledged=true` and `?activeOnly=true` filter it. A cluster's former "
       "names count too."},
      {recovery, "audit-recovery-steps", "Bare: the steps of a recovery"},
      {recovery, "audit-failure-detection",
       "Bare: detected failures. `RelatedRecoveryId` is the latest completed recovery, or 0."},
      {recovery, "all-active-recoveries active-cluster-recovery", "Bare: the recoveries that run, or whose hooks do"},
      {recovery, "recently-active-cluster-recovery recently-active-instance-recovery",
       "Bare: the recoveries of the last 5 minutes in the cluster, or that promoted the instance"},
      {recovery, "blocked-recoveries", "Bare: the blocked recoveries, each with the one that blocks it"},
      {recovery, "replication-analysis-changelog",
       "Bare: the latest 1,000 detected failures by instance, as `TIME;CODE,`"},
      {publishing, "kv-status", "The [contents of each store](#fields)"},
      {publishing, "proxysql-servers", "Each proxy's `Address`, any `Error`, and its runtime `Servers`"},
      {publishing, "master-check replica-check",
       "Status 200 for a writable master or a [healthy replica](publishing.md#healthy-replicas); otherwise 503 with "
       "the reason"},
      {publishing, "submit-masters-to-kv-stores",
       "Publishes the masters, and returns the pairs; an error if a write fails, or there is no store or no reachable "
       "master."},
      {publishing, "retire-kv-key retire-kv-store",
       "Stops updating a [former](publishing.md#former-keys) `?key=` or `?store=`."},
      {tokens, "create-api-token",
       "Returns a new [API token](security.md#api-tokens) for `?name=` and `?role=`, and optionally `?clusters=` and "
       "`?duration=`."},
      {tokens, "api-tokens revoke-api-token", "Lists the tokens, or revokes `?name=`."},
      {tokens, "access-token", "Returns a new [access token](security.md#access-tokens) for `?owner=`."},
      {nodes, "health status",
       "This node's health; status 500 if it cannot record its observations. `StatusEndpoint` moves `status`."},
      {nodes, "lb-check _ping", "Bare: `\"OK\"`"},
      {nodes, "leader-check routed-leader-check",
       "Bare: `\"OK\"` on the leader, or wherever the leader can be reached"},
      {nodes, "raft-state raft-leader raft-health raft-peers raft-status",
       "Bare: this node's view of the group. `raft-status` has `Members`, `FailureTolerance` and "
       "[`Findings`](health.md#the-group)."},
      {nodes, "grab-election",
       "Transfers leadership to this node or, with a [shared database](nodes.md#a-shared-database), to any other."},
      {nodes, "reelect raft-yield raft-yield-hint",
       "Transfers leadership to any other member, or to one whose name or address contains the text."},
      {nodes, "raft-add-peer raft-remove-peer",
       "Bare: the member's address. `raft-add-peer` admits the node, and fails until it has joined."},
      {nodes, "raft-backup", "A binary [backup](../how-to/maintain.md#back-up) of the state"},
      {nodes, "raft-snapshot", "Bare: `snapshot created`"},
      {nodes, "raft-follower-health-report", "Bare: `health reported`; kept for older scripts"},
      {nodes, "reload-nodes", "Checks and reloads the configuration of all nodes."},
      {nodes, "reload-configuration",
       "Reloads this node. `?config=` adds a file until the next reload; it must be one that the node reads, or be "
       "below `ExtraConfigDirectories`."},
      {nodes, "headers", "Bare: the request's headers, with secrets masked"},
      {nodes, "discovery-metrics-raw discovery-metrics-aggregated", "Bare: the probes of the last seconds, up to 120"},
      {nodes, "discovery-queue-metrics-raw discovery-queue-metrics-aggregated",
       "Bare: running and waiting probes, one sample a second; the queue is `DEFAULT`"},
  });
}();

}  // namespace orchestrator::api
