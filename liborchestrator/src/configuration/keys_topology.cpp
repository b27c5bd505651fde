// Keys of connections to the topologies, discovery, host names, attributes and limits.
#include "configuration/field.hpp"

namespace orchestrator::key_table {
namespace {

template <auto M>
constexpr Field topology = field<&Configuration::topology, M>;
constexpr Key connection_keys[] = {
    Key{"MySQLTopologyUser", topology<&TopologyConnectionSettings::user>,
        "The topology account, with which orchestrator logs in to the database servers."},
    Key{"MySQLTopologyPassword", topology<&TopologyConnectionSettings::password>, "Password of that account."},
    Key{"MySQLTopologyCredentialsConfigFile", topology<&TopologyConnectionSettings::credentials_file>,
        "Credentials file for that account."},
    Key{"MySQLTopologySSLPrivateKeyFile", topology<&TopologyConnectionSettings::ssl_private_key_file>,
        "Key of the client certificate, PEM."},
    Key{"MySQLTopologySSLCertFile", topology<&TopologyConnectionSettings::ssl_cert_file>, "Client certificate, PEM."},
    Key{"MySQLTopologySSLCAFile", topology<&TopologyConnectionSettings::ssl_ca_file>,
        "CA file (PEM) for the servers' certificates."},
    Key{"MySQLTopologySSLSkipVerify", topology<&TopologyConnectionSettings::ssl_skip_verify>,
        "Do not verify the servers' certificates against MySQLTopologySSLCAFile."},
    Key{"MySQLTopologyUseMutualTLS", topology<&TopologyConnectionSettings::use_mutual_tls>,
        "Always connect with TLS, and with the client certificate if one is set."},
    Key{"MySQLTopologyUseMixedTLS", topology<&TopologyConnectionSettings::use_mixed_tls>,
        "Use TLS with each server that offers it. With MySQLTopologySSLCAFile, its certificate and name are verified."},
    Key{"MySQLTopologyMaxAllowedPacket", topology<&TopologyConnectionSettings::max_allowed_packet>,
        "Not needed: the client library takes packets of up to 1 GiB."}
        .range(-1, 1 << 30)
        .without_effect(),
    Key{"TLSCacheTTLFactor", topology<&TopologyConnectionSettings::tls_cache_ttl_factor>,
        "Not needed: connections stay open."}
        .without_effect(),
    Key{"MySQLConnectTimeoutSeconds", topology<&TopologyConnectionSettings::connect_timeout>, "Connection timeout."}
        .range(1, 3600),
    Key{"MySQLDiscoveryReadTimeoutSeconds", topology<&TopologyConnectionSettings::discovery_read_timeout>,
        "Read timeout of a probe."}
        .range(1, 3600),
    Key{"MySQLTopologyReadTimeoutSeconds", topology<&TopologyConnectionSettings::read_timeout>,
        "Not needed: each statement of an operation has its own limit."}
        .without_effect(),
    Key{"MySQLConnectionLifetimeSeconds", topology<&TopologyConnectionSettings::connection_lifetime>,
        "Age at which a connection is replaced; 0 is never."},
    Key{"DefaultInstancePort", topology<&TopologyConnectionSettings::default_instance_port>,
        "Port of an instance that is named without one."},
};

template <auto M>
constexpr Field discovery = field<&Configuration::discovery, M>;
constexpr Key discovery_keys[] = {
    Key{"InstancePollSeconds", discovery<&DiscoverySettings::poll_interval>,
        "Interval between the probes of an instance."}
        .range(1, 86400),
    Key{"DeadInstancePollSecondsMultiplyFactor", discovery<&DiscoverySettings::dead_poll_multiply_factor>,
        "Factor by which the interval grows after each failed probe."}
        .range(1, 1000),
    Key{"DeadInstancePollSecondsMax", discovery<&DiscoverySettings::dead_poll_max>,
        "Longest interval between probes of an instance that does not answer."}
        .range(1, 86400),
    Key{"DeadInstanceDiscoveryMaxConcurrency", discovery<&DiscoverySettings::dead_max_concurrency>,
        "Maximum concurrent probes of dead instances; 0 means 100."},
    Key{"DeadInstanceDiscoveryLogsEnabled", discovery<&DiscoverySettings::dead_logs_enabled>,
        "Not needed: each change of an instance's state is logged."}
        .without_effect(),
    Key{"ReasonableInstanceCheckSeconds", discovery<&DiscoverySettings::reasonable_check_age>,
        "By how much a probe may be late before the instance counts as not recently checked."},
    Key{"InstanceWriteBufferSize", discovery<&DiscoverySettings::write_buffer_size>,
        "Not needed: all changed instances are written together."}
        .range(-1, 1000000)
        .without_effect(),
    Key{"BufferInstanceWrites", discovery<&DiscoverySettings::buffer_writes>,
        "Not needed: instances are always written in batches."}
        .without_effect(),
    Key{"InstanceFlushIntervalMilliseconds", discovery<&DiscoverySettings::flush_interval>,
        "Not needed: changes are written as they occur."}
        .without_effect(),
    Key{"SkipMaxScaleCheck", discovery<&DiscoverySettings::skip_maxscale_check>,
        "Check for a MaxScale binlog server only if the handshake identifies one."},
    Key{"DiscoverByShowSlaveHosts", discovery<&DiscoverySettings::by_show_replica_hosts>,
        "Find replicas with SHOW REPLICAS as well as in the process list."},
    Key{"UnseenInstanceForgetHours", discovery<&DiscoverySettings::unseen_forget>,
        "Age at which an instance that was not seen is forgotten."}
        .range(1, 876600),
    Key{"SnapshotTopologiesIntervalHours", discovery<&DiscoverySettings::snapshot_interval>,
        "Interval between stored snapshots of the topologies; 0 disables them."},
    Key{"DiscoveryMaxConcurrency", discovery<&DiscoverySettings::max_concurrency>, "Maximum concurrent probes."}.range(
        1, 100000),
    Key{"DiscoveryQueueCapacity", discovery<&DiscoverySettings::queue_capacity>,
        "Not needed: each instance has its own poll loop."}
        .without_effect(),
    Key{"DiscoveryQueueMaxStatisticsSize", discovery<&DiscoverySettings::queue_max_statistics_size>,
        "Seconds of queue statistics kept."}
        .restart(),
    Key{"DiscoveryCollectionRetentionSeconds", discovery<&DiscoverySettings::metrics_retention>,
        "How long the metrics of each probe are kept."},
    Key{"DiscoverySeeds", discovery<&DiscoverySettings::seeds>,
        "Instances, as host or host:port, to discover at start, or when a reload adds them."},
    Key{"DiscoveryIgnoreReplicaHostnameFilters", discovery<&DiscoverySettings::ignore_replica_hostname_filters>,
        "Replicas, as host:port, that are not discovered through their master."},
    Key{"DiscoveryIgnoreMasterHostnameFilters", discovery<&DiscoverySettings::ignore_master_hostname_filters>,
        "Masters, as host:port, that are not discovered through their replica."},
    Key{"DiscoveryIgnoreHostnameFilters", discovery<&DiscoverySettings::ignore_hostname_filters>,
        "Instances, as host:port, that are not discovered at all."},
    Key{"DiscoveryIgnoreReplicationUsernameFilters", discovery<&DiscoverySettings::ignore_replication_user_filters>,
        "Replicas that replicate with such an account are not discovered."},
    Key{"EnableDiscoveryFiltersLogs", discovery<&DiscoverySettings::filter_logs_enabled>,
        "Log what the filters left out."},
    Key{"InstanceBulkOperationsWaitTimeoutSeconds", discovery<&DiscoverySettings::bulk_operations_wait>,
        "Not needed: each statement of an operation has its own limit."}
        .without_effect(),
    Key{"MaxConcurrentReplicaOperations", discovery<&DiscoverySettings::max_concurrent_replica_operations>,
        "Replicas moved at once by a planned operation. A failover moves all at once."},
    Key{"UseSuperReadOnly", discovery<&DiscoverySettings::use_super_read_only>,
        "set-read-only also sets super_read_only. Fences and takeovers always do."},
    Key{"LowerReplicaVersionAllowed", discovery<&DiscoverySettings::lower_replica_version_allowed>,
        "Let an old master or a lost replica rejoin below a master of a later release series."},
};

template <auto M>
constexpr Field hostnames = field<&Configuration::hostnames, M>;
constexpr Key hostname_keys[] = {
    Key{"HostnameResolveMethod", hostnames<&HostnameSettings::method>,
        "none and default keep a host name, cname uses its canonical name, and ip its address."},
    Key{"MySQLHostnameResolveMethod", hostnames<&HostnameSettings::mysql_method>,
        "The variable that gives a server's own name."},
    Key{"SkipBinlogServerUnresolveCheck", hostnames<&HostnameSettings::skip_binlog_server_unresolve_check>,
        "Not needed: binlog servers are not supported."}
        .without_effect(),
    Key{"ExpiryHostnameResolvesMinutes", hostnames<&HostnameSettings::resolve_expiry>,
        "How long a resolved name is kept."},
    Key{"RejectHostnameResolvePattern", hostnames<&HostnameSettings::reject_pattern>,
        "Resolved names that are not accepted."},
};

template <auto M>
constexpr Field attributes = field<&Configuration::attributes, M>;
constexpr Key attribute_keys[] = {
    Key{"SlaveLagQuery", attributes<&AttributeSettings::replication_lag_query>, "Another name of ReplicationLagQuery."}
        .same_as("ReplicationLagQuery"),
    Key{"ReplicationLagQuery", attributes<&AttributeSettings::replication_lag_query>,
        "Query that gives the replication lag in seconds, from a heartbeat table for example."},
    Key{"ReplicationUser", attributes<&AttributeSettings::replication_user>,
        "Replication account for a server that has none, such as the old master after a switchover."},
    Key{"ReplicationPassword", attributes<&AttributeSettings::replication_password>, "Password of that account."},
    Key{"ReplicationCredentialsQuery", attributes<&AttributeSettings::replication_credentials_query>,
        "Query that gives user and password of replication, and optionally CA, certificate and key; preferred to "
        "ReplicationUser."},
    Key{"ClusterNameToAlias", attributes<&AttributeSettings::cluster_name_to_alias>,
        "Aliases by cluster name; the first match counts. A list of such objects keeps its order in tools that sort "
        "keys."},
    Key{"DetectClusterAliasQuery", attributes<&AttributeSettings::cluster_alias_query>,
        "Query that gives the cluster's alias, run on its master."},
    Key{"DetectClusterDomainQuery", attributes<&AttributeSettings::cluster_domain_query>,
        "Query that gives the cluster's domain name, run on its master."},
    Key{"DetectInstanceAliasQuery", attributes<&AttributeSettings::instance_alias_query>,
        "Query that gives the instance's alias."},
    Key{"DetectPromotionRuleQuery", attributes<&AttributeSettings::promotion_rule_query>,
        "Query that gives prefer, neutral, prefer_not or must_not."},
    Key{"DataCenterPattern", attributes<&AttributeSettings::data_center_pattern>,
        "Its first group in the host name is the data center."},
    Key{"RegionPattern", attributes<&AttributeSettings::region_pattern>,
        "Its first group in the host name is the region."},
    Key{"PhysicalEnvironmentPattern", attributes<&AttributeSettings::physical_environment_pattern>,
        "Its first group in the host name is the environment."},
    Key{"DetectDataCenterQuery", attributes<&AttributeSettings::data_center_query>,
        "Query that gives the data center; preferred to the pattern."},
    Key{"DetectRegionQuery", attributes<&AttributeSettings::region_query>,
        "Query that gives the region; preferred to the pattern."},
    Key{"DetectPhysicalEnvironmentQuery", attributes<&AttributeSettings::physical_environment_query>,
        "Query that gives the environment; preferred to the pattern."},
    Key{"DetectSemiSyncEnforcedQuery", attributes<&AttributeSettings::semi_sync_enforced_query>,
        "Query that gives the instance's priority as a semi-sync replica; 0 is none."},
};

template <auto M>
constexpr Field maintenance = field<&Configuration::maintenance, M>;
constexpr Key maintenance_keys[] = {
    Key{"ReasonableReplicationLagSeconds", maintenance<&MaintenanceSettings::reasonable_replication_lag>,
        "Lag above which a replica is a problem."},
    Key{"ReasonableMaintenanceReplicationLagSeconds",
        maintenance<&MaintenanceSettings::reasonable_maintenance_replication_lag>,
        "How long a planned operation waits for a replica to catch up."},
    Key{"VerifyReplicationFilters", maintenance<&MaintenanceSettings::verify_replication_filters>,
        "Not needed: filters are always compared before a move."}
        .without_effect(),
    Key{"CandidateInstanceExpireMinutes", maintenance<&MaintenanceSettings::candidate_instance_expiry>,
        "How long a registered promotion rule lasts."},
    Key{"SupportFuzzyPoolHostnames", maintenance<&MaintenanceSettings::support_fuzzy_pool_hostnames>,
        "Accept parts of host names when a pool is submitted."},
    Key{"InstancePoolExpiryMinutes", maintenance<&MaintenanceSettings::instance_pool_expiry>,
        "How long a submitted pool lasts."},
    Key{"OSCIgnoreHostnameFilters", maintenance<&MaintenanceSettings::osc_ignore_hostname_filters>,
        "Replicas that schema change tools need not watch."},
};

}  // namespace

std::vector<Section> topology_sections() {
  return {{"Connections to the topologies", connection_keys},
          {"Discovery", discovery_keys},
          {"Host names", hostname_keys},
          {"Attributes of instances and clusters", attribute_keys},
          {"Lag, maintenance, pools", maintenance_keys}};
}

}  // namespace orchestrator::key_table
