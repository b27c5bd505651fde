// Keys of Raft, key-value stores, Pseudo-GTID, Graphite and agents.
#include "configuration/field.hpp"

namespace orchestrator::key_table {
namespace {

template <auto M>
constexpr Field raft = field<&Configuration::raft, M>;
constexpr Key raft_keys[] = {
    Key{"RaftEnabled", raft<&RaftSettings::enabled>,
        "Join or found a group. Otherwise the node runs alone, with its log in the directory SQLite3DataFile.raft."}
        .restart(),
    Key{"RaftNodeId", raft<&RaftSettings::node_id>,
        "Unique name of this node, stored at the first start; by default RaftAdvertise. Here and in RaftBind, "
        "RaftAdvertise and HTTPAdvertise, ${NAME} is an environment variable."}
        .of_one_node()
        .restart(),
    Key{"RaftBind", raft<&RaftSettings::bind>, "Address to listen on for the other nodes."}.of_one_node().restart(),
    Key{"RaftAdvertise", raft<&RaftSettings::advertise>,
        "The address at which the other nodes reach this one; by default RaftBind."}
        .of_one_node()
        .restart(),
    Key{"RaftDataDir", raft<&RaftSettings::data_dir>, "Directory of this node's log, vote and snapshots."}.restart(),
    Key{"DefaultRaftPort", raft<&RaftSettings::default_port>, "Port of a node that is named without one."}
        .range(0, 65535)
        .restart(),
    Key{"RaftNodes", raft<&RaftSettings::nodes>,
        "All nodes, as host or host:port, including this one. Once the group is founded, the list only helps the "
        "members to find each other."}
        .restart(),
    Key{"RaftJoin", raft<&RaftSettings::join>,
        "Members of an existing group, which a new node joins instead of founding one."}
        .restart(),
    Key{"RaftRemoveSilentVoterSeconds", raft<&RaftSettings::remove_silent_voter>,
        "Time after which the leader removes a silent voter that has been replaced; 0 is never. The node joins again "
        "if it returns."}
        .restart(),
    Key{"RaftSSLPrivateKeyFile", raft<&RaftSettings::ssl_private_key_file>,
        "Key of this node's certificate. With the next two keys, the nodes use mutual TLS."}
        .restart(),
    Key{"RaftSSLCertFile", raft<&RaftSettings::ssl_cert_file>, "This node's certificate for the other nodes."}
        .restart(),
    Key{"RaftSSLCAFile", raft<&RaftSettings::ssl_ca_file>, "CA file for the nodes' certificates."}.restart(),
    Key{"RaftSSLValidNames", raft<&RaftSettings::ssl_valid_names>,
        "DNS names or IP addresses, one of which each node's certificate must have; *.DOMAIN stands for any one label. "
        "Empty admits every certificate of RaftSSLCAFile."}
        .restart(),
};

template <auto M>
constexpr Field kv = field<&Configuration::kv, M>;
constexpr Key kv_keys[] = {
    Key{"KVClusterMasterPrefix", kv<&KvSettings::cluster_master_prefix>,
        "Prefix of the masters' keys. A leading slash is dropped; / alone is the root of the store."},
    Key{"ConsulAddress", kv<&KvSettings::consul_address>,
        "Consul agent, host:port, http[s]://host[:port][/path] or unix:///path; masters are published there."}
        .restart(),
    Key{"ConsulScheme", kv<&KvSettings::consul_scheme>, "https checks the agent's certificate."}.restart(),
    Key{"ConsulAclToken", kv<&KvSettings::consul_acl_token>, "ACL token; by default CONSUL_HTTP_TOKEN."},
    Key{"ConsulCAFile", kv<&KvSettings::consul_ca_file>, "CA file (PEM) for the agent; by default the system's."}
        .restart(),
    Key{"ConsulCertFile", kv<&KvSettings::consul_cert_file>, "Client certificate (PEM) for the agent."}.restart(),
    Key{"ConsulPrivateKeyFile", kv<&KvSettings::consul_private_key_file>, "Its private key (PEM)."}.restart(),
    Key{"ConsulSkipVerify", kv<&KvSettings::consul_skip_verify>, "Do not verify the agent's certificate."}.restart(),
    Key{"ConsulCrossDataCenterDistribution", kv<&KvSettings::consul_cross_data_center_distribution>,
        "Publish in every Consul data center."}
        .restart(),
    Key{"ConsulKVStoreProvider", kv<&KvSettings::consul_provider>,
        "consul writes each cluster in a transaction of its own, consul-txn several together."}
        .restart(),
    Key{"ConsulMaxKVsPerTransaction", kv<&KvSettings::consul_max_kvs_per_transaction>,
        "Keys in one transaction of consul-txn, from 5 to 64."}
        .restart(),
    Key{"ZkAddress", kv<&KvSettings::zk_address>,
        "ZooKeeper servers, host[:port], separated by commas, then optionally /chroot; masters are published there."}
        .restart(),
    Key{"ZkUser", kv<&KvSettings::zk_user>, "User for ZooKeeper's digest authentication."}.restart(),
    Key{"ZkPassword", kv<&KvSettings::zk_password>, "Password of that user."}.restart(),
    Key{"ZkAcl", kv<&KvSettings::zk_acl>,
        "ACL of new znodes; the owner is ZkUser, and owner-writes lets everybody read. With ZkUser, the default is "
        "owner-writes."}
        .restart(),
    Key{"EtcdAddresses", kv<&KvSettings::etcd_addresses>,
        "Members of an etcd cluster, [http[s]://]host[:port]; masters are published there."}
        .restart(),
    Key{"EtcdUser", kv<&KvSettings::etcd_user>, "User of etcd, if it authenticates."}.restart(),
    Key{"EtcdPassword", kv<&KvSettings::etcd_password>, "Password of that user."},
    Key{"EtcdCAFile", kv<&KvSettings::etcd_ca_file>, "CA file (PEM) for etcd; by default the system's."}.restart(),
    Key{"EtcdCertFile", kv<&KvSettings::etcd_cert_file>, "Client certificate (PEM) for etcd."}.restart(),
    Key{"EtcdPrivateKeyFile", kv<&KvSettings::etcd_private_key_file>, "Its private key (PEM)."}.restart(),
    Key{"EtcdSkipVerify", kv<&KvSettings::etcd_skip_verify>, "Do not verify etcd's certificates."}.restart(),
    Key{"KubernetesMasterServices", kv<&KvSettings::kubernetes_master_services>,
        "Services without a selector, by cluster alias; the master is published as their EndpointSlice."},
    Key{"KubernetesReplicaServices", kv<&KvSettings::kubernetes_replica_services>,
        "The same for the healthy replicas; each of these clusters needs a master Service too."},
    Key{"KubernetesNamespace", kv<&KvSettings::kubernetes_namespace>, "Namespace of those Services."}.restart(),
    Key{"KubernetesAddress", kv<&KvSettings::kubernetes_address>,
        "API server, [https://]host[:port]; KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT when empty."}
        .restart(),
    Key{"KubernetesTokenFile", kv<&KvSettings::kubernetes_token_file>,
        "Token of the service account; read again every minute and when it is refused."}
        .restart(),
    Key{"KubernetesCAFile", kv<&KvSettings::kubernetes_ca_file>,
        "CA file (PEM) for the API server; the system's when empty."}
        .restart(),
    Key{"KubernetesAddressType", kv<&KvSettings::kubernetes_address_type>, "Address family of the EndpointSlices."}
        .restart(),
    Key{"KVClusterStreamPrefix", kv<&KvSettings::cluster_stream_prefix>,
        "Prefix of the stream replicas' keys, such as mysql/stream; empty publishes none."}
        .restart(),
    Key{"KVClusterReplicasPrefix", kv<&KvSettings::cluster_replicas_prefix>,
        "Prefix of the lists of healthy replicas, such as mysql/replicas; empty publishes none."}
        .restart(),
    Key{"HealthyReplicaMaxLagSeconds", kv<&KvSettings::replica_max_lag>,
        "A replica with more lag fails its check; a configured delay counts as lag."}
        .restart(),
    Key{"HealthyReplicaRemoveAfterSeconds", kv<&KvSettings::replica_remove_after>,
        "How long a healthy replica must fail its checks before it gets no more reads."}
        .restart(),
    Key{"HealthyReplicaAddAfterSeconds", kv<&KvSettings::replica_add_after>,
        "How long it must pass them before it gets reads again."}
        .restart(),
};

template <auto M>
constexpr Key pseudo_gtid(std::string_view name, std::string_view meaning) {
  return Key{name, field<&Configuration::pseudo_gtid, M>, meaning};
}
using P = PseudoGtidSettings;
constexpr Key pseudo_gtid_keys[] = {
    pseudo_gtid<&P::automatic>("AutoPseudoGTID", "Write Pseudo-GTID markers, and set the keys below accordingly."),
    pseudo_gtid<&P::pattern>("PseudoGTIDPattern", "Pattern of a marker in the binary log."),
    pseudo_gtid<&P::pattern_is_fixed_substring>("PseudoGTIDPatternIsFixedSubstring",
                                                "The pattern is plain text, not a regular expression."),
    pseudo_gtid<&P::monotonic_hint>("PseudoGTIDMonotonicHint",
                                    "Not needed: the search does not rely on the order of entries.")
        .without_effect(),
    pseudo_gtid<&P::detect_query>("DetectPseudoGTIDQuery", "Query that returns whether markers are written."),
    pseudo_gtid<&P::binlog_events_chunk_size>("BinlogEventsChunkSize", "Binary log events read at once.")
        .range(1, 10000000),
    pseudo_gtid<&P::skip_binlog_events_containing>("SkipBinlogEventsContaining",
                                                   "Events with such text are not compared."),
};

template <auto M>
constexpr Key graphite(std::string_view name, std::string_view meaning) {
  return Key{name, field<&Configuration::graphite, M>, meaning};
}
using G = GraphiteSettings;
constexpr Key graphite_keys[] = {
    graphite<&G::address>("GraphiteAddr", "Graphite server, host:port; metrics are sent there."),
    graphite<&G::path>("GraphitePath",
                       "Prefix of the metrics; {hostname} stands for this host. Nothing is sent while it is empty."),
    graphite<&G::convert_hostname_dots_to_underscores>("GraphiteConvertHostnameDotsToUnderscores",
                                                       "Write the host name with underscores."),
    graphite<&G::poll_interval>("GraphitePollSeconds", "Interval between updates; 0 disables them."),
};

template <auto M>
constexpr Key agent(std::string_view name) {
  constexpr std::string_view meaning =
      "Agents and seeds are not supported; use the clone plugin, XtraBackup or mariadb-backup.";
  return Key{name, field<&Configuration::agents, M>, meaning}.restart().without_effect();
}
using A = AgentSettings;
constexpr Key agent_keys[] = {
    agent<&A::serve_http>("ServeAgentsHttp"),
    agent<&A::server_port>("AgentsServerPort"),
    agent<&A::use_ssl>("AgentsUseSSL"),
    agent<&A::use_mutual_tls>("AgentsUseMutualTLS"),
    agent<&A::ssl_skip_verify>("AgentSSLSkipVerify"),
    agent<&A::ssl_private_key_file>("AgentSSLPrivateKeyFile"),
    agent<&A::ssl_cert_file>("AgentSSLCertFile"),
    agent<&A::ssl_ca_file>("AgentSSLCAFile"),
    agent<&A::ssl_valid_ous>("AgentSSLValidOUs"),
    agent<&A::poll_interval>("AgentPollMinutes"),
    agent<&A::unseen_forget>("UnseenAgentForgetHours"),
    agent<&A::stale_seed_fail>("StaleSeedFailMinutes"),
    agent<&A::seed_acceptable_bytes_diff>("SeedAcceptableBytesDiff"),
    agent<&A::seed_wait_before_send>("SeedWaitSecondsBeforeSend"),
};

}  // namespace

std::vector<Section> integration_sections() {
  return {entries_section(),
          {"Raft", raft_keys},
          {"Key-value stores", kv_keys},
          proxysql_section(),
          {"Pseudo-GTID", pseudo_gtid_keys},
          {"Graphite", graphite_keys},
          {"Agents", agent_keys}};
}

}  // namespace orchestrator::key_table
