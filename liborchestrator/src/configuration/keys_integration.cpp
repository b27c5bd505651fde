// Keys of Raft, key-value stores, Pseudo-GTID, Graphite and agents.
#include "configuration/field.hpp"

namespace orchestrator::key_table {
namespace {

template <auto M>
constexpr Field raft = field<&Configuration::raft, M>;
constexpr Key raft_keys[] = {
    Key{"RaftEnabled", raft<&RaftSettings::enabled>,
        "Share the state with other nodes, or be ready to. Otherwise this node is a group of its own, whose log lies "
        "in "
        "the directory SQLite3DataFile.raft."}
        .restart(),
    Key{"RaftNodeId", raft<&RaftSettings::node_id>,
        "Name of this node, unique in the group. Kept in RaftDataDir at the first start, so that the address may "
        "change "
        "later; RaftAdvertise when empty. Here, in RaftBind, RaftAdvertise and HTTPAdvertise, ${NAME} is replaced by "
        "that environment variable."}
        .of_one_node()
        .restart(),
    Key{"RaftBind", raft<&RaftSettings::bind>, "Address to listen on for the other nodes."}.of_one_node().restart(),
    Key{"RaftAdvertise", raft<&RaftSettings::advertise>, "That address as the others see it; RaftBind when empty."}
        .of_one_node()
        .restart(),
    Key{"RaftDataDir", raft<&RaftSettings::data_dir>, "Directory of this node's log, vote and snapshots."}.restart(),
    Key{"DefaultRaftPort", raft<&RaftSettings::default_port>, "Port of a node that is named without one."}
        .range(0, 65535)
        .restart(),
    Key{"RaftNodes", raft<&RaftSettings::nodes>,
        "All nodes that form the group, as host or host:port, this one included; it is founded when all are there. "
        "The members are then kept in the log, and this list only helps them to find each other."}
        .restart(),
    Key{"RaftJoin", raft<&RaftSettings::join>,
        "Any members of a group, as host or host:port: a node without a group joins theirs instead of forming one."}
        .restart(),
    Key{"RaftRemoveSilentVoterSeconds", raft<&RaftSettings::remove_silent_voter>,
        "The leader removes a voter that has been silent for so long, once its replacement votes. The removed node "
        "joins again if it returns. 0: never."}
        .restart(),
    Key{"RaftSSLPrivateKeyFile", raft<&RaftSettings::ssl_private_key_file>,
        "Key of this node's certificate. With the next two, nodes speak TLS and check each other's certificates."}
        .restart(),
    Key{"RaftSSLCertFile", raft<&RaftSettings::ssl_cert_file>, "This node's certificate for the other nodes."}
        .restart(),
    Key{"RaftSSLCAFile", raft<&RaftSettings::ssl_ca_file>,
        "Authorities that the nodes' certificates are checked against."}
        .restart(),
    Key{"RaftSSLValidNames", raft<&RaftSettings::ssl_valid_names>,
        "DNS names or IP addresses, one of which each node's certificate must have; *.DOMAIN stands for any one label. "
        "Empty admits every certificate of RaftSSLCAFile."}
        .restart(),
};

template <auto M>
constexpr Field kv = field<&Configuration::kv, M>;
constexpr Key kv_keys[] = {
    Key{"KVClusterMasterPrefix", kv<&KvSettings::cluster_master_prefix>,
        "Where masters are published; a slash at its start is dropped, and / alone is the root of the store."},
    Key{"ConsulAddress", kv<&KvSettings::consul_address>,
        "Consul agent, host:port, http[s]://host[:port][/path] or unix:///path; masters are published there."}
        .restart(),
    Key{"ConsulScheme", kv<&KvSettings::consul_scheme>, "https checks the agent's certificate."}.restart(),
    Key{"ConsulAclToken", kv<&KvSettings::consul_acl_token>,
        "Token sent to Consul, or ${NAME} of an environment variable; CONSUL_HTTP_TOKEN when empty."},
    Key{"ConsulCAFile", kv<&KvSettings::consul_ca_file>,
        "Authorities (PEM) that sign the agent's certificate; the system's when empty."}
        .restart(),
    Key{"ConsulCertFile", kv<&KvSettings::consul_cert_file>, "Certificate (PEM) shown to the agent."}.restart(),
    Key{"ConsulPrivateKeyFile", kv<&KvSettings::consul_private_key_file>, "Its private key (PEM)."}.restart(),
    Key{"ConsulSkipVerify", kv<&KvSettings::consul_skip_verify>, "Take any certificate of the agent."}.restart(),
    Key{"ConsulCrossDataCenterDistribution", kv<&KvSettings::consul_cross_data_center_distribution>,
        "Publish in every Consul data center."}
        .restart(),
    Key{"ConsulKVStoreProvider", kv<&KvSettings::consul_provider>,
        "consul writes each cluster in a transaction of its own, consul-txn several together."}
        .restart(),
    Key{"ConsulMaxKVsPerTransaction", kv<&KvSettings::consul_max_kvs_per_transaction>,
        "Keys that consul-txn writes at once, brought into 5 to 64; the five of a cluster are never split."}
        .restart(),
    Key{"ZkAddress", kv<&KvSettings::zk_address>,
        "ZooKeeper servers, host[:port], separated by commas, then optionally /chroot; masters are published there."}
        .restart(),
    Key{"ZkUser", kv<&KvSettings::zk_user>, "User for ZooKeeper's digest authentication."}.restart(),
    Key{"ZkPassword", kv<&KvSettings::zk_password>, "Its password, or ${NAME} of an environment variable."}.restart(),
    Key{"ZkAcl", kv<&KvSettings::zk_acl>, "Who may read and write the nodes that are created; the owner is ZkUser."}
        .restart(),
    Key{"EtcdAddresses", kv<&KvSettings::etcd_addresses>,
        "Members of an etcd cluster, [http[s]://]host[:port]; masters are published there."}
        .restart(),
    Key{"EtcdUser", kv<&KvSettings::etcd_user>, "User of etcd, if it authenticates."}.restart(),
    Key{"EtcdPassword", kv<&KvSettings::etcd_password>, "Its password, or ${NAME} of an environment variable."},
    Key{"EtcdCAFile", kv<&KvSettings::etcd_ca_file>,
        "Authorities (PEM) that sign the members' certificates; the system's when empty."}
        .restart(),
    Key{"EtcdCertFile", kv<&KvSettings::etcd_cert_file>, "Certificate (PEM) shown to the members."}.restart(),
    Key{"EtcdPrivateKeyFile", kv<&KvSettings::etcd_private_key_file>, "Its private key (PEM)."}.restart(),
    Key{"EtcdSkipVerify", kv<&KvSettings::etcd_skip_verify>, "Take any certificate of a member."}.restart(),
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
        "Authorities (PEM) that sign the API server's certificate; the system's when empty."}
        .restart(),
    Key{"KubernetesAddressType", kv<&KvSettings::kubernetes_address_type>, "Address family of the EndpointSlices."}
        .restart(),
    Key{"KVClusterStreamPrefix", kv<&KvSettings::cluster_stream_prefix>,
        "Where the replica for readers of the binary log is published in Consul, etcd and ZooKeeper, such as "
        "mysql/stream; nowhere when empty."}
        .restart(),
    Key{"KVClusterReplicasPrefix", kv<&KvSettings::cluster_replicas_prefix>,
        "Where healthy replicas are published in Consul, etcd and ZooKeeper, such as mysql/replicas; nowhere when "
        "empty."}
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
    pseudo_gtid<&P::automatic>("AutoPseudoGTID", "Inject Pseudo-GTID entries and set the keys below accordingly."),
    pseudo_gtid<&P::pattern>("PseudoGTIDPattern", "How an entry is recognised in a binary log."),
    pseudo_gtid<&P::pattern_is_fixed_substring>("PseudoGTIDPatternIsFixedSubstring",
                                                "The pattern is plain text, not a regular expression."),
    pseudo_gtid<&P::monotonic_hint>("PseudoGTIDMonotonicHint",
                                    "Not needed: the search does not rely on the order of entries.")
        .without_effect(),
    pseudo_gtid<&P::detect_query>("DetectPseudoGTIDQuery", "Query that tells whether entries are injected."),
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
    graphite<&G::poll_interval>("GraphitePollSeconds", "Time between two sendings; 0 is never."),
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
