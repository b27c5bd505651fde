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

constexpr std::string_view general = "General";
constexpr std::string_view discovery = "Discovery";
constexpr std::string_view clusters_section = "Clusters";
constexpr std::string_view instances = "Instances";
constexpr std::string_view key_value = "Key-value stores";
constexpr std::string_view downtime = "Downtime, maintenance, candidates";
constexpr std::string_view tags_section = "Tags and pools";
constexpr std::string_view recovery = "Recovery";
constexpr std::string_view group = "Group of servers";

// clang-format off
constexpr std::array table{
  Command{"help", general, Effect::reads, "", Output::help, "", "Print the options and the commands"},
  Command{"which-api", general, Effect::reads, "", Output::api_url, "", "Which API is used: the one given, or the leader's of several"},
  Command{"access-token", general, Effect::changes, "access-token?owner={owner}", Output::details_line, "", "Generate an access token for a browser (AuthenticationMethod token); needs the right to change things"},
  Command{"create-api-token", general, Effect::changes, "create-api-token?name={name}&role={role}{&clusters}{&duration}", Output::details_line, "", "Create an API token and print it; it cannot be shown again"},
  Command{"api-tokens", general, Effect::reads, "api-tokens", Output::tokens, "", "List the API tokens"},
  Command{"revoke-api-token", general, Effect::changes, "revoke-api-token?name={name}", Output::details_line, "", "Revoke an API token"},
  Command{"api", general, Effect::changes, "{path}", Output::raw_json, "", "Request any path of the API (-P) and print the answer's JSON, errors included"},

  Command{"discover", discovery, Effect::changes, "discover/{instance}", Output::details_key, "", "Look at a server now and keep watching it and its topology"},
  Command{"async-discover", discovery, Effect::changes, "async-discover/{instance}", Output::asked_key, "", "The same without waiting for the result"},
  Command{"forget", discovery, Effect::changes, "forget/{instance}", Output::nothing, "", "Forget a server; it comes back when something that is watched refers to it"},
  Command{"forget-cluster", discovery, Effect::changes, "forget-cluster/{cluster}", Output::nothing, "", "Forget all servers of a cluster"},
  Command{"resolve", discovery, Effect::reads, "resolve/{instance}", Output::details_key, "", "Resolve a server's name and test a TCP connection to it"},
  Command{"show-resolve-hosts", discovery, Effect::reads, "hostname-resolve-cache", Output::resolved_names, "", "The cached host names"},
  Command{"show-unresolve-hosts", discovery, Effect::reads, "all-instances", Output::unresolved_names, "", "The names given with register-hostname-unresolve"},
  Command{"reset-hostname-resolve-cache", discovery, Effect::changes, "reset-hostname-resolve-cache", Output::message, "", "Clear the cache of host names"},

  Command{"clusters", clusters_section, Effect::reads, "clusters-info", Output::field_of_each, "ClusterName", "Names of all clusters"},
  Command{"clusters-alias", clusters_section, Effect::reads, "clusters-info", Output::names_and_aliases, "", "Names and aliases of all clusters"},
  Command{"all-clusters-masters", clusters_section, Effect::reads, "masters", Output::keys, "", "The writeable master of each cluster"},
  Command{"topology", clusters_section, Effect::reads, "topology/{cluster}", Output::details_text, "", "A cluster's replication tree"},
  Command{"topology-tabulated", clusters_section, Effect::reads, "topology-tabulated/{cluster}", Output::details_text, "", "The same with columns separated by |"},
  Command{"topology-tags", clusters_section, Effect::reads, "topology-tags/{cluster}", Output::details_text, "", "The tree with the servers' tags"},
  Command{"snapshot-topologies", clusters_section, Effect::changes, "snapshot-topologies", Output::details_line, "", "Keep where every server is now"},
  Command{"which-cluster", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "ClusterName", "Name of the cluster that a server belongs to"},
  Command{"which-cluster-alias", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "ClusterAlias", "Alias of that cluster"},
  Command{"which-cluster-domain", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "ClusterDomain", "Domain of that cluster"},
  Command{"which-cluster-master", clusters_section, Effect::reads, "master/{cluster}", Output::key, "", "The writeable master of that cluster"},
  Command{"which-cluster-instances", clusters_section, Effect::reads, "cluster/{cluster}", Output::keys, "", "All servers of that cluster"},
  Command{"which-cluster-osc-replicas", clusters_section, Effect::reads, "cluster-osc-replicas/{cluster}", Output::keys, "", "Replicas whose lag an online schema change should watch"},
  Command{"which-cluster-osc-running-replicas", clusters_section, Effect::reads, "cluster-osc-replicas/{cluster}", Output::keys_replicating, "", "Those of them that replicate"},
  Command{"which-cluster-gh-ost-replicas", clusters_section, Effect::reads, "cluster-gh-ost-replicas/{cluster}", Output::keys, "", "Replicas that gh-ost can read binary logs from"},
  Command{"get-cluster-heuristic-lag", clusters_section, Effect::reads, "cluster-info/{cluster}", Output::field, "HeuristicLag", "The lag of a cluster in seconds"},
  Command{"which-heuristic-domain-instance", clusters_section, Effect::reads, "master/{cluster}", Output::key, "", "The server that a cluster's domain should name: its writeable master"},
  Command{"set-heuristic-domain-instance", clusters_section, Effect::reads, "master/{cluster}", Output::key, "", "The same; nothing needs to be stored"},
  Command{"dominant-dc", clusters_section, Effect::reads, "masters", Output::most_frequent_field, "DataCenter", "The data centre where most masters are"},

  Command{"instance", instances, Effect::reads, "instance/{instance}", Output::key, "", "The full name of a server, which says that it is known"},
  Command{"which-instance", instances, Effect::reads, "instance/{instance}", Output::key, "", "The same"},
  Command{"instance-status", instances, Effect::reads, "instance/{instance}", Output::status, "", "Lag, status, version and settings of a server, as in the tree"},
  Command{"which-master", instances, Effect::reads, "instance/{instance}", Output::master_key, "", "The master of a server"},
  Command{"which-replicas", instances, Effect::reads, "instance-replicas/{instance}", Output::keys, "", "The replicas of a server"},
  Command{"which-broken-replicas", instances, Effect::reads, "instance-replicas/{instance}", Output::keys_broken, "", "Those of them whose replication has failed"},
  Command{"which-gtid-errant", instances, Effect::reads, "instance/{instance}", Output::field, "GtidErrant", "GTIDs that a server has and its master has not"},
  Command{"is-replicating", instances, Effect::reads, "instance/{instance}", Output::key_if_replicating, "", "Whether a server replicates"},
  Command{"is-replication-stopped", instances, Effect::reads, "instance/{instance}", Output::key_if_stopped, "", "Whether a server's replication is stopped"},
  Command{"search", instances, Effect::reads, "search?s={search}", Output::keys, "", "Servers with a text in their name, version, cluster, data centre and the like"},
  Command{"find", instances, Effect::reads, "all-instances", Output::keys_matching, "", "Servers whose host:port matches a regular expression"},
  Command{"bulk-instances", instances, Effect::reads, "bulk-instances", Output::keys, "", "The same, for those who may change something"},
  Command{"all-instances", instances, Effect::reads, "all-instances", Output::keys, "", "All servers"},

  Command{"submit-masters-to-kv-stores", key_value, Effect::changes, "submit-masters-to-kv-stores{/alias}", Output::details_pairs, "", "Write the master of a cluster (-alias), or of all, to the key-value stores"},
  Command{"kv-status", key_value, Effect::reads, "kv-status{/cluster}", Output::stores, "", "What each key-value store says of a cluster (-alias), or of all: value, epoch, in step or not, the last error"},
  Command{"retire-kv-key", key_value, Effect::changes, "retire-kv-key?key={key}", Output::message, "", "Stop updating a former key of a cluster (--key), or all keys below a former prefix"},
  Command{"retire-kv-store", key_value, Effect::changes, "retire-kv-store?store={store}", Output::message, "", "Give up a Consul data center, or a store that is no longer configured (--store dc2, consul, etcd or zookeeper)"},

  Command{"downtimed", downtime, Effect::reads, "downtimed{/cluster}", Output::keys, "", "Downtimed servers, of a cluster or of all"},
  Command{"which-downtimed-instances", downtime, Effect::reads, "downtimed{/cluster}", Output::keys, "", "The same"},
  Command{"begin-downtime", downtime, Effect::changes, "begin-downtime/{instance}/{owner}/{reason}/{duration}", Output::details_key, "", "Say that a server's failures are expected for a while: nothing is done about them"},
  Command{"end-downtime", downtime, Effect::changes, "end-downtime/{instance}", Output::details_key, "", "End that"},
  Command{"begin-maintenance", downtime, Effect::changes, "begin-maintenance/{instance}/{owner}/{reason}", Output::details_key, "", "Lock a server for maintenance; fails while somebody else has it"},
  Command{"end-maintenance", downtime, Effect::changes, "end-maintenance/{instance}", Output::details_key, "", "End that"},
  Command{"in-maintenance", downtime, Effect::reads, "in-maintenance/{instance}", Output::details_line_if_any, "", "Whether a server is locked for maintenance"},
  Command{"register-candidate", downtime, Effect::changes, "register-candidate/{instance}/{rule}", Output::details_key, "", "Say how much a server is wanted as a master; lasts an hour, unless the configuration says otherwise"},
  Command{"bulk-promotion-rules", downtime, Effect::reads, "bulk-promotion-rules", Output::rules, "", "All that is said so"},
  Command{"register-hostname-unresolve", downtime, Effect::changes, "register-hostname-unresolve/{instance}/{hostname}", Output::details_key, "", "Name a server's host otherwise (-hostname) to its replicas"},
  Command{"deregister-hostname-unresolve", downtime, Effect::changes, "deregister-hostname-unresolve/{instance}", Output::details_key, "", "End that"},

  Command{"tags", tags_section, Effect::reads, "tags/{instance}", Output::texts, "", "Tags of a server, as name=value"},
  Command{"tag-value", tags_section, Effect::reads, "tag-value/{instance}?tag={tag}", Output::text, "", "The value of one"},
  Command{"tagged", tags_section, Effect::reads, "tagged?tag={tag}", Output::keys, "", "Servers with all of these tags"},
  Command{"tag", tags_section, Effect::changes, "tag/{instance}?tag={tag}", Output::details_key, "", "Tag a server"},
  Command{"untag", tags_section, Effect::changes, "untag/{instance}?tag={tag}", Output::details_keys, "", "Take a tag from a server"},
  Command{"untag-all", tags_section, Effect::changes, "untag-all?tag={tag}", Output::details_keys, "", "Take a tag with that value from all servers"},
  Command{"submit-pool-instances", tags_section, Effect::changes, "submit-pool-instances/{pool}?instances={instances}", Output::details_line, "", "Say which servers are in a pool (-i, separated by commas), in place of those that were"},
  Command{"cluster-pool-instances", tags_section, Effect::reads, "cluster-pool-instances{?cluster,pool}", Output::pool_lines, "", "What is in pools: of all clusters and pools, or of those given"},
  Command{"which-heuristic-cluster-pool-instances", tags_section, Effect::reads, "heuristic-cluster-pool-instances/{cluster}{/pool}", Output::details_keys, "", "Replicas of a cluster that answer and are in a pool"},

  Command{"replication-analysis", recovery, Effect::reads, "replication-analysis{/alias}", Output::analysis, "", "What is wrong, in a cluster (-alias) or in all"},
  Command{"explain", recovery, Effect::reads, "explain/{cluster}", Output::explanation, "", "What is wrong with a cluster, who would be promoted and why nobody else, and what keeps it from happening"},
  Command{"failover-readiness", recovery, Effect::reads, "failover-readiness{/cluster}?fresh=true", Output::readiness, "", "Whether a cluster (-alias), or every one, could fail over now, and what is missing; the exit status is 1 when one could not"},
  Command{"recover", recovery, Effect::recovers, "recover/{instance}{/destination}{?recovery}", Output::promoted_key, "", "Recover from the failure of a server now (-i), by promoting the best replica or the one given with -d"},
  Command{"recover-lite", recovery, Effect::recovers, "recover-lite/{instance}{/destination}{?recovery}", Output::promoted_key, "", "The same without hooks"},
  Command{"force-master-failover", recovery, Effect::recovers, "force-master-failover/{cluster}{?recovery}", Output::successor_key, "", "Fail over the master of a cluster, whether it is well or not"},
  Command{"force-master-takeover", recovery, Effect::recovers, "force-master-takeover/{cluster}/{destination}{?recovery}", Output::successor_key, "", "The same, and the replica given with -d takes its place"},
  Command{"make-master", recovery, Effect::recovers, "make-master/{instance}", Output::details_key, "", "Promote a replica (-i) in place of its dead master"},
  Command{"audit-recovery", recovery, Effect::reads, "audit-recovery{/alias/}", Output::recoveries, "", "What was recovered lately, in a cluster (-alias) or in all, and what clients may have lost by it"},
  Command{"ack-all-recoveries", recovery, Effect::changes, "ack-all-recoveries?comment={reason}", Output::details_line, "", "Acknowledge all recoveries, so that the next failure is recovered at once"},
  Command{"ack-cluster-recoveries", recovery, Effect::changes, "ack-recovery/cluster/{cluster}?comment={reason}", Output::details_line, "", "The same of one cluster"},
  Command{"ack-instance-recoveries", recovery, Effect::changes, "ack-recovery/instance/{instance}?comment={reason}", Output::details_key, "", "The same of one failed server"},
  Command{"which-lost-in-recovery", recovery, Effect::reads, "downtimed{/cluster}", Output::keys_lost, "", "Servers that a recovery left behind, of a cluster or of all"},
  Command{"disable-global-recoveries", recovery, Effect::changes, "disable-global-recoveries", Output::details_line, "", "Let nothing be recovered automatically"},
  Command{"enable-global-recoveries", recovery, Effect::changes, "enable-global-recoveries", Output::details_line, "", "End that"},
  Command{"check-global-recoveries", recovery, Effect::reads, "check-global-recoveries", Output::details_line, "", "Whether it is so"},

  Command{"active-nodes", group, Effect::reads, "health", Output::nodes, "", "Host names of the nodes that the server reports as available"},
  Command{"raft-leader", group, Effect::reads, "raft-leader", Output::leader, "", "Address of the group's leader"},
  Command{"raft-leader-hostname", group, Effect::reads, "health", Output::leader_hostname, "", "Host name of the group's leader"},
  Command{"raft-health", group, Effect::reads, "raft-health", Output::text, "", "Whether the server belongs to a group that has a leader"},
  Command{"raft-status", group, Effect::reads, "raft-status", Output::group, "", "The members, how many more failures the group survives, and what is wrong with it"},
  Command{"raft-add-peer", group, Effect::changes, "raft-add-peer/{hostname}", Output::text, "", "Check that the node with this Raft address (-hostname) is a member, or say how it joins"},
  Command{"raft-remove-peer", group, Effect::changes, "raft-remove-peer/{hostname}", Output::text, "", "Remove the member with this Raft address (-hostname) from the group"},
  Command{"backup", group, Effect::reads, "raft-backup", Output::backup, "", "Write a backup of the group's state to --file"},
  Command{"raft-elect-leader", group, Effect::changes, "raft-yield-hint/{hostname}", Output::details_line, "", "Let the server whose name contains -hostname lead; asks the leader"},
};

constexpr std::array unavailable{
  UnavailableCommand{"regroup-replicas-bls", "binlog servers are not supported; use regroup-replicas"},
  UnavailableCommand{"custom-command", "agents are not supported; run the command with ssh or from a hook"},
  UnavailableCommand{"continuous", "discovery runs in the server; start orchestrator http"},
  UnavailableCommand{"redeploy-internal-db", "the server creates and upgrades its tables when it starts"},
  UnavailableCommand{"internal-suggest-promoted-replacement", "use explain, or recover with --dry-run"},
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
    return Failure{"No command given. Use -c <command>; orchestrator-client --help lists the commands"};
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
  std::vector<std::string_view> names;
  for (const Command& command : all) names.push_back(command.name);
  const auto suggestion = nearest(modern, names);
  return Failure{"Unknown command '" + std::string(name) + "'." +
                 (suggestion ? " Did you mean '" + *suggestion + "'?" : std::string()) +
                 " orchestrator-client --help lists the commands"};
}

}  // namespace orchestrator::client
