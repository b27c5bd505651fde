// From the domain's instances to their legacy JSON form.
#include "api/instance_json.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "api/quoted_message.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {
namespace {

using namespace topology;

constexpr std::string_view detached_prefix = "//";

// What follows from an instance's place in a topology.
struct Placement {
  std::string ancestry_uuids{};  // separated by commas
  std::string errant_gtid_set{};
  std::string cluster_name{};
  std::string cluster_id{};
  std::string cluster_alias{};
  std::size_t depth = 0;
  bool is_co_master = false;
  std::vector<std::string> problems{};
  std::vector<InstanceKey> same_server{};  // other names of this server
};

Placement placement_of(const Topology& topology, NodeIndex index, const InstanceView& view) {
  const auto& node = topology.node(index);
  const auto& cluster = topology.cluster_of(node);
  Placement place{.errant_gtid_set = node.errant_gtid_set,
                  .cluster_name = cluster.name,
                  .cluster_id = cluster.id,
                  .cluster_alias = cluster.alias == cluster.name ? std::string() : cluster.alias,
                  .depth = node.depth,
                  .is_co_master = node.is_co_master};
  for (const auto& uuid : topology.ancestry_uuids(index)) {
    place.ancestry_uuids += (place.ancestry_uuids.empty() ? "" : ",") + uuid;
  }
  for (const auto problem : problems(node, view.now, view.policy)) {
    place.problems.emplace_back(to_string(problem));
  }
  for (const auto other : node.same_server) {
    place.same_server.push_back(topology.node(other).key());
  }
  return place;
}

// Go's sql.NullInt64 and sql.NullBool.
void write_nullable(JsonWriter& out, const std::optional<std::chrono::seconds>& value) {
  out.begin_object().key("Int64").number(value ? value->count() : 0).key("Valid").boolean(value.has_value());
  out.end_object();
}

void write_nullable(JsonWriter& out, const std::optional<bool>& value) {
  out.begin_object().key("Bool").boolean(value.value_or(false)).key("Valid").boolean(value.has_value()).end_object();
}

void write_server(JsonWriter& out, const Instance& instance, std::string_view flavor) {
  out.key("InstanceAlias").text(instance.attributes.instance_alias);
  out.key("Uptime").number(instance.uptime.count());
  out.key("ServerID").number(instance.server_id);
  out.key("ServerUUID").text(instance.server_uuid);
  out.key("Version").text(instance.version.text);
  out.key("VersionComment").text(instance.version.comment);
  out.key("FlavorName").text(flavor);
  out.key("ReadOnly").boolean(instance.read_only);
  out.key("Binlog_format").text(instance.binlog_format);
  out.key("BinlogRowImage").text(instance.binlog_row_image);
  out.key("LogBinEnabled").boolean(instance.log_bin);
  out.key("LogSlaveUpdatesEnabled").boolean(instance.log_replica_updates);
  out.key("LogReplicationUpdatesEnabled").boolean(instance.log_replica_updates);
  write_coordinates(out.key("SelfBinlogCoordinates"), instance.self_coordinates);
}

void write_replication(JsonWriter& out, const Instance& instance, const ReplicationChannel& channel,
                       const Placement& place) {
  write_key(out.key("MasterKey"), channel.source);
  out.key("MasterUUID").text(channel.source_uuid);
  out.key("AncestryUUID").text(place.ancestry_uuids);
  out.key("IsDetachedMaster").boolean(channel.source.is_detached());
  out.key("Slave_SQL_Running").boolean(channel.sql_thread == ThreadState::running);
  out.key("ReplicationSQLThreadRuning").boolean(channel.sql_thread == ThreadState::running);
  out.key("Slave_IO_Running").boolean(channel.io_thread == ThreadState::running);
  out.key("ReplicationIOThreadRuning").boolean(channel.io_thread == ThreadState::running);
  out.key("ReplicationSQLThreadState").number(static_cast<int>(channel.sql_thread));
  out.key("ReplicationIOThreadState").number(static_cast<int>(channel.io_thread));
  out.key("HasReplicationFilters").boolean(channel.has_filters);
  out.key("GTIDMode").text(instance.gtid_mode);
  out.key("SupportsOracleGTID").boolean(!instance.gtid_mode.empty() && instance.gtid_mode != "OFF");
  out.key("UsingOracleGTID").boolean(channel.auto_position);
  out.key("UsingMariaDBGTID").boolean(channel.uses_mariadb_gtid());
  out.key("UsingPseudoGTID").boolean(instance.attributes.has_pseudo_gtid);
  write_coordinates(out.key("ReadBinlogCoordinates"), channel.read_coordinates);
  write_coordinates(out.key("ExecBinlogCoordinates"), channel.exec_coordinates);
  out.key("IsDetached").boolean(channel.exec_coordinates.file.starts_with(detached_prefix));
  write_coordinates(out.key("RelaylogCoordinates"),
                    {channel.relay_coordinates.file, channel.relay_coordinates.position, LogType::relay});
  out.key("LastSQLError").text(quoted_message(channel.last_sql_error));
  out.key("LastIOError").text(quoted_message(channel.last_io_error));
  write_nullable(out.key("SecondsBehindMaster"), channel.behind_source);
  out.key("SQLDelay").number(channel.sql_delay.count());
  out.key("ExecutedGtidSet").text(instance.executed_gtid_set);
  out.key("GtidPurged").text(instance.purged_gtid_set);
  out.key("GtidErrant").text(place.errant_gtid_set);
  // A server without a source has no lag, regardless of the age of the heartbeat that ReplicationLagQuery reads.
  const auto lag = instance.is_replica() || is_group_secondary(instance) ? instance.lag : std::nullopt;
  write_nullable(out.key("SlaveLagSeconds"), lag);
  write_nullable(out.key("ReplicationLagSeconds"), lag);
  write_keys(out.key("SlaveHosts"), instance.replicas);
  write_keys(out.key("Replicas"), instance.replicas);
  out.key("ClusterName").text(place.cluster_name);
  out.key("SuggestedClusterAlias").text(place.cluster_alias);
  out.key("DataCenter").text(instance.attributes.data_center);
  out.key("Region").text(instance.attributes.region);
  out.key("PhysicalEnvironment").text(instance.attributes.physical_environment);
  out.key("ReplicationDepth").number(place.depth);
  out.key("IsCoMaster").boolean(place.is_co_master);
  out.key("HasReplicationCredentials").boolean(instance.has_replication_credentials);
  out.key("ReplicationCredentialsAvailable").boolean(instance.replication_credentials_available);
}

void write_semi_sync(JsonWriter& out, const SemiSync& semi_sync) {
  out.key("SemiSyncAvailable").boolean(semi_sync.available);
  out.key("SemiSyncPriority").number(semi_sync.priority);
  out.key("SemiSyncMasterPluginNewVersion").boolean(semi_sync.master_plugin_new_words);
  out.key("SemiSyncReplicaPluginNewVersion").boolean(semi_sync.replica_plugin_new_words);
  out.key("SemiSyncMasterEnabled").boolean(semi_sync.master_enabled);
  out.key("SemiSyncReplicaEnabled").boolean(semi_sync.replica_enabled);
  out.key("SemiSyncMasterTimeout").number(semi_sync.master_timeout.count());
  out.key("SemiSyncMasterWaitForReplicaCount").number(semi_sync.master_wait_for_replica_count);
  out.key("SemiSyncMasterStatus").boolean(semi_sync.master_status);
  out.key("SemiSyncMasterClients").number(semi_sync.master_clients);
  out.key("SemiSyncReplicaStatus").boolean(semi_sync.replica_status);
}

void write_freshness(JsonWriter& out, const CheckStatus& check, const InstanceView& view) {
  const auto fresh = freshness(check, view.now, view.policy);
  out.key("LastSeenTimestamp").text(topology::timestamp(check.last_seen));
  out.key("IsLastCheckValid").boolean(fresh.last_check_valid);
  out.key("IsUpToDate").boolean(fresh.up_to_date);
  out.key("IsRecentlyChecked").boolean(fresh.recently_checked);
  write_nullable(out.key("SecondsSinceLastSeen"), fresh.since_last_seen);
}

void write_annotations(JsonWriter& out, const Observation& observation, const InstanceView& view) {
  const auto& annotations = *view.annotations;
  const auto rule = promotion_rule_of(annotations, observation.key, observation.instance.get(), view.now);
  out.key("IsCandidate").boolean(rule == PromotionRule::must || rule == PromotionRule::prefer);
  out.key("PromotionRule").text(to_string(rule));

  const auto* downtime = downtime_of(annotations, observation.key, view.now);
  const state::Downtime none;
  const auto& shown = downtime != nullptr ? *downtime : none;
  // In whole seconds, as the legacy backend counts.
  const auto elapsed = std::chrono::floor<std::chrono::seconds>(view.now - shown.begins_at);
  out.key("IsDowntimed").boolean(downtime != nullptr);
  out.key("DowntimeReason").text(shown.reason);
  if (view.is_lost && view.is_lost(observation.key)) {
    out.key("IsLostInRecovery").boolean(true);
  }
  out.key("DowntimeOwner").text(shown.owner);
  out.key("DowntimeEndTimestamp").text(topology::timestamp(shown.ends_at));
  out.key("ElapsedDowntime").number(downtime != nullptr ? std::chrono::nanoseconds(elapsed).count() : 0);

  const auto name = annotations.unresolved_hostnames.find(observation.key.hostname);
  out.key("UnresolvedHostname").text(name != annotations.unresolved_hostnames.end() ? name->second.unresolved : "");
}

void write_tls(JsonWriter& out, const ReplicationTls& tls) {
  out.key("AllowTLS").boolean(tls.allowed);
  out.key("ReplicationSSLCAFile").text(tls.ca_file);
  out.key("ReplicationSSLCAPath").text(tls.ca_path);
  out.key("ReplicationSSLCert").text(tls.certificate);
  out.key("ReplicationSSLCipher").text(tls.cipher);
  out.key("ReplicationSSLCRLFile").text(tls.crl_file);
  out.key("ReplicationSSLCRLPath").text(tls.crl_path);
  out.key("ReplicationSSLKey").text(tls.key);
  write_nullable(out.key("ReplicationSSLVerifyServerCert"), tls.verify_server_certificate);
  out.key("ReplicationTLSVersion").text(tls.tls_version);
  out.key("ReplicationTLSCiphersuites").text(tls.ciphersuites);
  out.key("ReplicationSourcePublicKeyPath").text(tls.source_public_key_path);
  write_nullable(out.key("ReplicationGetSourcePublicKey"), tls.get_source_public_key);
}

void write_replication_group(JsonWriter& out, const GroupReplication& group) {
  out.key("ReplicationGroupName").text(group.name);
  out.key("ReplicationGroupIsSinglePrimary").boolean(group.single_primary);
  out.key("ReplicationGroupMemberState").text(group.member_state);
  out.key("ReplicationGroupMemberRole").text(group.member_role);
  write_keys(out.key("ReplicationGroupMembers"), group.members);
  write_key(out.key("ReplicationGroupPrimaryInstanceKey"), group.primary);
}

void write_channel(JsonWriter& out, const ReplicationChannel& channel) {
  out.begin_object();
  out.key("Name").text(channel.name);
  write_key(out.key("MasterKey"), channel.source);
  out.key("MasterUUID").text(channel.source_uuid);
  out.key("User").text(channel.user);
  out.key("ReplicationIOThreadState").number(static_cast<int>(channel.io_thread));
  out.key("ReplicationSQLThreadState").number(static_cast<int>(channel.sql_thread));
  write_coordinates(out.key("ReadBinlogCoordinates"), channel.read_coordinates);
  write_coordinates(out.key("ExecBinlogCoordinates"), channel.exec_coordinates);
  out.key("LastIOError").text(quoted_message(channel.last_io_error));
  out.key("LastSQLError").text(quoted_message(channel.last_sql_error));
  write_nullable(out.key("SecondsBehindMaster"), channel.behind_source);
  out.key("SQLDelay").number(channel.sql_delay.count());
  out.key("UsingOracleGTID").boolean(channel.auto_position);
  out.key("MariaDBUsingGTID").text(channel.mariadb_using_gtid);
  out.key("RetrievedGtidSet").text(channel.retrieved_gtid_set);
  out.key("HasReplicationFilters").boolean(channel.has_filters);
  out.end_object();
}

// The legacy keys in their order, then ours.
void write_observation(JsonWriter& out, const Observation& observation, const Placement& place,
                       const InstanceView& view) {
  static const Instance never_measured;
  static const ReplicationChannel no_channel;
  const auto& instance = observation.instance ? *observation.instance : never_measured;
  const auto& channel = instance.is_replica()               ? *instance.primary_channel()
                        : instance.outside_channels.empty() ? no_channel
                                                            : instance.outside_channels.front();

  write_key(out.begin_object().key("Key"), observation.key);
  write_server(out, instance, observation.instance ? to_string(instance.version.flavour) : "");
  write_replication(out, instance, channel, place);
  write_semi_sync(out, instance.semi_sync);
  write_freshness(out, observation.check, view);
  out.key("CountMySQLSnapshots").number(0);
  write_annotations(out, observation, view);
  write_tls(out, channel.tls);
  out.key("Problems").texts(place.problems);
  out.key("LastDiscoveryLatency").number(observation.check.latency.count());
  write_replication_group(out, instance.group);
  out.key("QSP").begin_object().end_object();  // an internal object of the Go program that leaks

  out.key("ClusterId").text(place.cluster_id);
  out.key("LastCheckError").text(observation.check.error);
  out.key("ProbeWarnings").begin_array();
  for (const auto& warning : observation.warnings) {
    out.text(warning.part + ": " + warning.message);
  }
  write_keys(out.end_array().key("SameServer"), place.same_server);
  out.key("ReplicationChannels").begin_array();
  auto channels = instance.channels;
  std::ranges::copy(instance.outside_channels, std::back_inserter(channels));
  for (const auto& each : channels) {
    write_channel(out, each);
  }
  out.end_array().end_object();
}

}  // namespace

std::string observation_json(const Observation& observation, const InstanceView& view) {
  JsonWriter out;
  const Placement unplaced{.cluster_alias = observation.instance ? observation.instance->attributes.cluster_alias : ""};
  write_observation(out, observation, unplaced, view);
  return out.take();
}

void write_instance(JsonWriter& out, const Topology& topology, NodeIndex index, const InstanceView& view) {
  write_observation(out, *topology.node(index).observation, placement_of(topology, index, view), view);
}

std::string instance_json(const Topology& topology, NodeIndex index, const InstanceView& view) {
  JsonWriter out;
  write_instance(out, topology, index, view);
  return out.take();
}

std::string instances_json(const Topology& topology, const std::vector<NodeIndex>& indexes, const InstanceView& view) {
  return list_json(indexes, [&](JsonWriter& out, NodeIndex index) { write_instance(out, topology, index, view); });
}

}  // namespace orchestrator::api
