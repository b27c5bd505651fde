// The table of commands.
#include "client/commands.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "client/nearest.hpp"
#include "client/operation_commands.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator::client {
namespace {

// The names of help topics; see client/topics.cpp.
constexpr std::string_view general = "general";
constexpr std::string_view discovery = "discovery";
constexpr std::string_view clusters_section = "cluster";
constexpr std::string_view instances = "servers";
constexpr std::string_view key_value = "routing";
constexpr std::string_view downtime = "downtime";
constexpr std::string_view tags_section = "tagging";
constexpr std::string_view recovery = "recovery";
constexpr std::string_view group = "nodes";

// clang-format off
constexpr std::array table{
  Command{"status", general, Effect::reads, "failover-readiness{/cluster}", Output::overview, "", "Show the group, the health of one cluster or each, and what to do about each problem"},
  Command{"audit", general, Effect::reads, "{audit}", Output::audit, "", "List the latest changes and who made them, for a cluster, a server or all; needs AuditToBackendDB"},
  Command{"help", general, Effect::reads, "", Output::help, "", "Describe a command or a topic"},
  Command{"which-api", general, Effect::reads, "", Output::api_url, "", "Print the URL of the API in use; of several, the leader's"},
  Command{"access-token", general, Effect::changes, "access-token?owner={owner}", Output::details_line, "", "Create an access token for a browser"},
  Command{"create-api-token", general, Effect::changes, "create-api-token?name={name}&role={role}{&clusters}{&duration}", Output::details_line, "", "Create an API token and print it; it cannot be shown again (default: valid for 90d)"},
  Command{"api-tokens", general, Effect::reads, "api-tokens", Output::tokens, "", "List the API tokens"},
  Command{"revoke-api-token", general, Effect::changes, "revoke-api-token?name={name}", Output::details_line, "", "Revoke an API token"},
  Command{"api", general, Effect::changes, "{path}", Output::raw_json, "", "Request any path of the API and print the answer's JSON, errors included"},

  Command{"discover", discovery, Effect::changes, "discover/{instance}", Output::details_key, "", "Probe a server now, and monitor it and its topology from now on"},
  Command{"async-discover", discovery, Effect::changes, "async-discover/{instance}", Output::asked_key, "", "Queue a server for discovery without waiting for the result"},
  Command{"forget", discovery, Effect::changes, "forget/{instance}", Output::nothing, "", "Stop monitoring a server; it is discovered again if a monitored server refers to it"},
  Command{"forget-cluster", discovery, Effect::changes, "forget-cluster/{cluster}", Output::nothing, "", "Stop monitoring all servers of a cluster"},
  Command{"resolve", discovery, Effect::reads, "resolve/{instance}", Output::details_key, "", "Resolve a server's name and test a TCP connection to it"},
  Command{"show-resolve-hosts", discovery, Effect::reads, "hostname-resolve-cache", Output::resolved_names, "", "List the cached host names"},
  Command{"show-unresolve-hosts", discovery, Effect::reads, "all-instances", Output::unresolved_names, "", "List the names set with register-hostname-unresolve"},
  Command{"reset-hostname-resolve-cache", discovery, Effect::changes, "reset-hostname-resolve-cache", Output::message, "", "Clear the cache of host names"},

  Command{"clusters", clusters_section, Effect::reads, "clusters-info", Output::field_of_each, "ClusterName", "List the names of all clusters"},
  Command{"clusters-alias", clusters_section, Effect::reads, "clusters-info", Output::names_and_aliases, "", "List the names and aliases of all clusters"},
  Command{"all-clusters-masters", clusters_section, Effect::reads, "masters", Output::keys, "", "List the writable master of each cluster"},
  Command{"topology", clusters_section, Effect::reads, "topology/{cluster}", Output::details_text, "", "Show the replication tree of a cluster"},
  Command{"topology-tabulated", clusters_section, Effect::reads, "topology-tabulated/{cluster}", Output::details_text, "", "Show the replication tree with columns separated by |"},
  Command{"topology-tags", clusters_section, Effect::reads, "topology-tags/{cluster}", Output::details_text, "", "Show the replication tree with the tags of each server"},
  Command{"snapshot-topologies", clusters_section, Effect::changes, "snapshot-topologies", Output::details_line, "", "Record the current master of every server"},
  Command{"which-cluster", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "ClusterName", "Print the name of a cluster"},
  Command{"set-cluster-alias", clusters_section, Effect::changes, "set-cluster-alias/{cluster}?alias={name}", Output::message, "", "Give a cluster an alias, which it keeps when its master changes"},
  Command{"which-cluster-alias", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "ClusterAlias", "Print the alias of a cluster"},
  Command{"which-cluster-domain", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "ClusterDomain", "Print the domain of a cluster"},
  Command{"which-cluster-master", clusters_section, Effect::reads, "master/{cluster}", Output::key, "", "Print the writable master of a cluster"},
  Command{"which-cluster-instances", clusters_section, Effect::reads, "cluster/{cluster}", Output::keys, "", "List the servers of a cluster"},
  Command{"which-cluster-osc-replicas", clusters_section, Effect::reads, "cluster-osc-replicas/{cluster}", Output::keys, "", "List the replicas whose lag an online schema change should monitor"},
  Command{"which-cluster-osc-running-replicas", clusters_section, Effect::reads, "cluster-osc-replicas/{cluster}", Output::keys_replicating, "", "List the replicas for an online schema change that are replicating"},
  Command{"which-cluster-gh-ost-replicas", clusters_section, Effect::reads, "cluster-gh-ost-replicas/{cluster}", Output::keys, "", "List the replicas that gh-ost can read binary logs from"},
  Command{"get-cluster-heuristic-lag", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "HeuristicLag", "Print the replication lag of a cluster in seconds"},
  Command{"which-heuristic-domain-instance", clusters_section, Effect::reads, "master/{cluster}", Output::key, "", "Print the server that a cluster's domain should point to: its writable master"},
  Command{"set-heuristic-domain-instance", clusters_section, Effect::reads, "master/{cluster}", Output::key, "", "A synonym of which-heuristic-domain-instance; it stores nothing"},
  Command{"dominant-dc", clusters_section, Effect::reads, "masters", Output::most_frequent_field, "DataCenter", "Print the data center that has the most masters"},

  Command{"instance", instances, Effect::reads, "instance/{instance}", Output::key, "", "Print the full name of a server; fail if it is unknown"},
  Command{"which-instance", instances, Effect::reads, "instance/{instance}", Output::key, "", "A synonym of instance"},
  Command{"instance-status", instances, Effect::reads, "instance/{instance}", Output::status, "", "Print the lag, status, version and settings of a server, as in the tree"},
  Command{"which-master", instances, Effect::reads, "instance/{instance}", Output::master_key, "", "Print the master of a server"},
  Command{"which-replicas", instances, Effect::reads, "instance-replicas/{instance}", Output::keys, "", "List the replicas of a server"},
  Command{"which-broken-replicas", instances, Effect::reads, "instance-replicas/{instance}", Output::keys_broken, "", "List the replicas of a server whose replication has stopped with an error"},
  Command{"which-gtid-errant", instances, Effect::reads, "instance/{instance}", Output::field, "GtidErrant", "Print the GTIDs that a server has and its master does not"},
  Command{"is-replicating", instances, Effect::reads, "instance/{instance}", Output::key_if_replicating, "", "Check whether a server is replicating"},
  Command{"is-replication-stopped", instances, Effect::reads, "instance/{instance}", Output::key_if_stopped, "", "Check whether replication is stopped on a server"},
  Command{"search", instances, Effect::reads, "search?s={search}", Output::keys, "", "List the servers that have a text in their name, version, cluster, data center or similar"},
  Command{"find", instances, Effect::reads, "all-instances", Output::keys_matching, "", "List the servers whose host:port matches a regular expression"},
  Command{"bulk-instances", instances, Effect::reads, "bulk-instances", Output::keys, "", "List all servers, like all-instances; requires write access"},
  Command{"all-instances", instances, Effect::reads, "all-instances", Output::keys, "", "List all servers"},

  Command{"submit-masters-to-kv-stores", key_value, Effect::changes, "submit-masters-to-kv-stores{/alias}", Output::details_pairs, "", "Write the master of a cluster, or of all, to the key-value stores"},
  Command{"kv-status", key_value, Effect::reads, "kv-status{/cluster}", Output::stores, "", "Show the value, epoch, sync state and last error of each key-value store, for one cluster or all"},
  Command{"proxysql-test", key_value, Effect::reads, "proxysql-servers", Output::proxies, "", "Check that the admin interface of each ProxySQL accepts orchestrator"},
  Command{"proxysql-servers", key_value, Effect::reads, "proxysql-servers", Output::proxy_servers, "", "List the servers that each ProxySQL uses"},
  Command{"retire-kv-key", key_value, Effect::changes, "retire-kv-key?key={key}", Output::message, "", "Stop updating a former key of a cluster, or all keys below a former prefix"},
  Command{"retire-kv-store", key_value, Effect::changes, "retire-kv-store?store={store}", Output::message, "", "Stop publishing to a Consul data center, or to a store that is no longer configured (consul, etcd or zookeeper)"},

  Command{"drain", downtime, Effect::recovers, "drain?{servers}&owner={owner}{&duration}{&recovery}", Output::drained, "", "Prepare servers to be stopped: move the master role and replicas away, and downtime them (default: 24h)"},
  Command{"undrain", downtime, Effect::recovers, "undrain?{servers}{&recovery}", Output::undrained, "", "Wait until drained servers have started and caught up, and end their downtime"},
  Command{"retire", downtime, Effect::recovers, "retire?instances={instances}&owner={owner}{&recovery}", Output::drained, "", "Remove servers from their cluster permanently: drain, detach and forget them"},
  Command{"downtimed", downtime, Effect::reads, "downtimed{/cluster}", Output::keys, "", "List the downtimed servers of one cluster or all"},
  Command{"which-downtimed-instances", downtime, Effect::reads, "downtimed{/cluster}", Output::keys, "", "A synonym of downtimed"},
  Command{"begin-downtime", downtime, Effect::changes, "begin-downtime/{instance}/{owner}/{reason}/{duration}", Output::details_key, "", "Downtime a server: its failures start no automatic recovery (default: 10m)"},
  Command{"end-downtime", downtime, Effect::changes, "end-downtime/{instance}", Output::details_key, "", "End the downtime of a server"},
  Command{"begin-maintenance", downtime, Effect::changes, "begin-maintenance/{instance}/{owner}/{reason}", Output::details_key, "", "Lock a server for maintenance, which bars its promotion; fail if it is already locked"},
  Command{"end-maintenance", downtime, Effect::changes, "end-maintenance/{instance}", Output::details_key, "", "Release the maintenance lock of a server"},
  Command{"in-maintenance", downtime, Effect::reads, "in-maintenance/{instance}", Output::details_line_if_any, "", "Check whether a server is locked for maintenance"},
  Command{"register-candidate", downtime, Effect::changes, "register-candidate/{instance}/{rule}", Output::details_key, "", "Set the promotion rule of a server, for CandidateInstanceExpireMinutes (default: 60)"},
  Command{"bulk-promotion-rules", downtime, Effect::reads, "bulk-promotion-rules", Output::rules, "", "List the registered promotion rules"},
  Command{"register-hostname-unresolve", downtime, Effect::changes, "register-hostname-unresolve/{instance}/{hostname}", Output::details_key, "", "Set the host name by which replicas connect to a server"},
  Command{"deregister-hostname-unresolve", downtime, Effect::changes, "deregister-hostname-unresolve/{instance}", Output::details_key, "", "Undo register-hostname-unresolve"},

  Command{"tags", tags_section, Effect::reads, "tags/{instance}", Output::texts, "", "List the tags of a server as name=value"},
  Command{"tag-value", tags_section, Effect::reads, "tag-value/{instance}?tag={tag}", Output::text, "", "Print the value of a tag of a server"},
  Command{"tagged", tags_section, Effect::reads, "tagged?tag={tag}", Output::keys, "", "List the servers that have all of the given tags"},
  Command{"tag", tags_section, Effect::changes, "tag/{instance}?tag={tag}", Output::details_key, "", "Add a tag to a server"},
  Command{"untag", tags_section, Effect::changes, "untag/{instance}?tag={tag}", Output::details_keys, "", "Remove a tag from a server"},
  Command{"untag-all", tags_section, Effect::changes, "untag-all?tag={tag}", Output::details_keys, "", "Remove a tag with the given value from all servers"},
  Command{"submit-pool-instances", tags_section, Effect::changes, "submit-pool-instances/{pool}?instances={instances}", Output::details_line, "", "Replace the members of a pool"},
  Command{"cluster-pool-instances", tags_section, Effect::reads, "cluster-pool-instances{?cluster,pool}", Output::pool_lines, "", "List the members of pools, optionally of one cluster or pool"},
  Command{"which-heuristic-cluster-pool-instances", tags_section, Effect::reads, "heuristic-cluster-pool-instances/{cluster}{/pool}", Output::details_keys, "", "List the reachable replicas of a cluster that are in a pool"},

  Command{"replication-analysis", recovery, Effect::reads, "replication-analysis{/alias}", Output::analysis, "", "List the current failures of one cluster or all; fail while orchestrator has no leader"},
  Command{"explain", recovery, Effect::reads, "explain/{cluster}", Output::explanation, "", "Show a cluster's problems, the replica that would be promoted, and what blocks automatic recovery"},
  Command{"failover-readiness", recovery, Effect::reads, "failover-readiness{/cluster}?fresh=true", Output::readiness, "", "Show the health of one cluster or each, whether it could fail over now, and what is missing"},
  Command{"what-if", recovery, Effect::reads, "what-if{?kill}", Output::what_if, "", "Show what would happen to each cluster if some servers or a data center failed"},
  Command{"recover", recovery, Effect::recovers, "recover/{instance}{/destination}{?recovery}", Output::promoted_key, "", "Recover from the failure of a server by promoting the best replica, or DESTINATION"},
  Command{"recover-lite", recovery, Effect::recovers, "recover-lite/{instance}{/destination}{?recovery}", Output::promoted_key, "", "Like recover, but run no hooks"},
  Command{"force-master-failover", recovery, Effect::recovers, "force-master-failover/{cluster}{?recovery}", Output::successor_key, "", "Fail over the master of a cluster, even if it is healthy"},
  Command{"force-master-takeover", recovery, Effect::recovers, "force-master-takeover/{cluster}/{destination}{?recovery}", Output::successor_key, "", "Like force-master-failover, and promote DESTINATION"},
  Command{"make-master", recovery, Effect::recovers, "make-master/{instance}", Output::details_key, "", "Promote a replica in place of its dead master"},
  Command{"audit-recovery", recovery, Effect::reads, "audit-recovery{/alias/}", Output::recoveries, "", "List the recent recoveries of one cluster or all, with their data loss verdicts"},
  Command{"audit-recovery-steps", recovery, Effect::reads, "v3/recoveries/{uid}/steps", Output::recovery_steps, "", "Show the steps of a recovery, also while it runs"},
  Command{"operations", recovery, Effect::reads, "operations{/cluster}", Output::operations, "", "List the recent planned operations and drains of one cluster or all, with their ids"},
  Command{"follow-operation", recovery, Effect::reads, "follow-operation/{uid}", Output::operations, "", "Show the steps of an operation until it ends; exit with 1 unless it is done"},
  Command{"abort-operation", recovery, Effect::recovers, "abort-operation/{uid}", Output::operations, "", "Have a running operation undo its changes, or a drain stop, while that is safe"},
  Command{"accept-data", recovery, Effect::changes, "accept-data/{instance}?comment={reason}", Output::message, "", "End the doubt about a server's data, so that it can be promoted"},
  Command{"ack-all-recoveries", recovery, Effect::changes, "ack-all-recoveries?comment={reason}", Output::details_line, "", "Acknowledge all recoveries, so that they no longer block the next automatic one"},
  Command{"ack-cluster-recoveries", recovery, Effect::changes, "ack-recovery/cluster/{cluster}?comment={reason}", Output::details_line, "", "Acknowledge the recoveries of a cluster"},
  Command{"ack-errant-transactions", recovery, Effect::changes, "ack-errant-transactions/{instance}?comment={reason}", Output::message, "", "A synonym of accept-data"},
  Command{"switch-site", recovery, Effect::recovers, "switch-site/{cluster}/{to}{?recovery}", Output::steps, "", "Move the writes from a cluster to its standby, without losing a transaction"},
  Command{"pair-sites", recovery, Effect::changes, "pair-sites/{cluster}/{to}", Output::steps, "", "Let the groups of a cluster and its standby reach each other"},
  Command{"unpair-sites", recovery, Effect::changes, "unpair-sites/{cluster}", Output::steps, "", "End the pair of sites at this cluster"},
  Command{"protect", recovery, Effect::changes, "protect/{cluster}?owner={owner}{&protection}", Output::message, "", "Recover a cluster automatically, whatever the configuration says"},
  Command{"unprotect", recovery, Effect::changes, "unprotect/{cluster}", Output::message, "", "End protect and override Protect; only RecoverMasterClusterFilters still applies"},
  Command{"pause", recovery, Effect::changes, "pause/{cluster}?owner={owner}&reason={reason}{&duration}", Output::message, "", "Suspend the automatic recoveries and repairs of a cluster (default: 1h)"},
  Command{"resume", recovery, Effect::changes, "resume/{cluster}", Output::message, "", "End the pause of a cluster"},
  Command{"ack-lost-protection", recovery, Effect::changes, "ack-lost-protection/{cluster}?comment={reason}", Output::message, "", "Accept that a cluster has lost automatic failover, which ends the alert"},
  Command{"ack-instance-recoveries", recovery, Effect::changes, "ack-recovery/instance/{instance}?comment={reason}", Output::details_key, "", "Acknowledge the recoveries of a failed server"},
  Command{"which-lost-in-recovery", recovery, Effect::reads, "downtimed{/cluster}", Output::keys_lost, "", "List the servers that a recovery left behind, in one cluster or all"},
  Command{"disable-global-recoveries", recovery, Effect::changes, "disable-global-recoveries", Output::details_line, "", "Disable automatic recovery for all clusters"},
  Command{"enable-global-recoveries", recovery, Effect::changes, "enable-global-recoveries", Output::details_line, "", "Enable automatic recovery"},
  Command{"check-global-recoveries", recovery, Effect::reads, "check-global-recoveries", Output::details_line, "", "Show whether automatic recovery is enabled"},

  Command{"active-nodes", group, Effect::reads, "health", Output::nodes, "", "List the host names of the available orchestrator nodes"},
  Command{"raft-leader", group, Effect::reads, "raft-leader", Output::leader, "", "Print the Raft address of the leader"},
  Command{"raft-leader-hostname", group, Effect::reads, "health", Output::leader_hostname, "", "Print the host name of the leader"},
  Command{"raft-health", group, Effect::reads, "raft-health", Output::text, "", "Check whether the node belongs to a group that has a leader"},
  Command{"reload", group, Effect::changes, "reload-nodes", Output::message, "", "Check the configuration on every node, then reload them all"},
  Command{"raft-status", group, Effect::reads, "raft-status", Output::group, "", "Show the members of the group, its failure tolerance and its problems"},
  Command{"raft-add-peer", group, Effect::changes, "raft-add-peer/{hostname}", Output::text, "", "Let the node with this Raft address join, and check that it has"},
  Command{"raft-remove-peer", group, Effect::changes, "raft-remove-peer/{hostname}", Output::text, "", "Remove the member with this Raft address from the group"},
  Command{"backup", group, Effect::reads, "raft-backup", Output::backup, "", "Write a backup of the group's state"},
  Command{"raft-elect-leader", group, Effect::changes, "raft-yield-hint/{hostname}", Output::details_line, "", "Transfer leadership to the node whose name contains HOST"},
};

constexpr std::array unavailable{
  UnavailableCommand{"regroup-replicas-bls", "binlog servers are not supported; use regroup-replicas"},
  UnavailableCommand{"custom-command", "agents are not supported; run the command with ssh or from a hook"},
};
// clang-format on

std::string modern_name(std::string_view name) {
  std::string modern(name);
  constexpr std::string_view old_word = "slave";
  if (const auto at = modern.find(old_word); at != std::string::npos) modern.replace(at, old_word.size(), "replica");
  return modern;
}

}  // namespace

std::span<const Command> commands() {
  static const std::vector<Command> all = [] {
    std::vector<Command> joined(table.begin(), table.end());
    const auto planned = operation_commands();
    joined.insert(std::ranges::find(joined, group, &Command::section), planned.begin(), planned.end());
    return joined;
  }();
  return all;
}

std::span<const UnavailableCommand> unavailable_commands() {
  return unavailable;
}

std::string_view search_text(const Options& options) {
  return options.pattern.empty() ? options.instance : options.pattern;
}

Result<Command> find_command(std::string_view name) {
  if (name.empty()) {
    return Failure{"No command given. Try orchestrator-client status; orchestrator-client --help lists the commands"};
  }
  // As given first: enslave-master is a synonym.
  const auto* row = topology::operations::find_operation(name);
  const std::string modern = modern_name(name);
  if (row == nullptr) row = topology::operations::find_operation(modern);
  const auto all = commands();
  const auto found = std::ranges::find(all, row != nullptr ? row->name : std::string_view(modern), &Command::name);
  if (found != all.end()) return *found;
  for (const UnavailableCommand& command : unavailable) {
    if (command.name != modern) continue;
    return Failure{"Command '" + std::string(name) + "' is not available: " + std::string(command.advice)};
  }
  if (modern == "failover") {
    return Failure{
        "Unknown command 'failover'. Use switchover if the master works, recover if it has failed, or "
        "force-master-failover to replace it regardless"};
  }
  std::vector<std::string_view> names;
  for (const Command& command : all) names.push_back(command.name);
  const auto suggestion = nearest(modern, names);
  return Failure{"Unknown command '" + std::string(name) + "'." +
                 (suggestion ? " Did you mean '" + *suggestion + "'?" : std::string()) +
                 " orchestrator-client help all lists the commands"};
}

}  // namespace orchestrator::client
