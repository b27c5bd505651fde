// The names of all fields of an observation, for its stored form.
#pragma once

#include <concepts>
#include <type_traits>

#include "topology/observation.hpp"

namespace topology::stored {

template <class T, class Of>
concept Is = std::same_as<std::remove_const_t<T>, Of>;

// each_field(value, visit) calls visit(name, member) for every member, const as the value is. The structured bindings
// refuse to compile when a member was added that is not listed.

void each_field(Is<InstanceKey> auto& value, auto&& visit) {
  auto& [hostname, port] = value;
  visit("hostname", hostname);
  visit("port", port);
}

void each_field(Is<BinlogCoordinates> auto& value, auto&& visit) {
  auto& [file, position, type] = value;
  visit("file", file);
  visit("position", position);
  visit("type", type);
}

void each_field(Is<VersionNumber> auto& value, auto&& visit) {
  auto& [major_number, minor_number, patch] = value;
  visit("major", major_number);
  visit("minor", minor_number);
  visit("patch", patch);
}

void each_field(Is<ServerVersion> auto& value, auto&& visit) {
  auto& [flavour, number, text, comment] = value;
  visit("flavour", flavour);
  visit("number", number);
  visit("text", text);
  visit("comment", comment);
}

void each_field(Is<ReplicationTls> auto& value, auto&& visit) {
  auto& [allowed, ca_file, ca_path, certificate, cipher, crl_file, crl_path, key, verify_server_certificate,
         tls_version, ciphersuites, source_public_key_path, get_source_public_key] = value;
  visit("allowed", allowed);
  visit("ca_file", ca_file);
  visit("ca_path", ca_path);
  visit("certificate", certificate);
  visit("cipher", cipher);
  visit("crl_file", crl_file);
  visit("crl_path", crl_path);
  visit("key", key);
  visit("verify_server_certificate", verify_server_certificate);
  visit("tls_version", tls_version);
  visit("ciphersuites", ciphersuites);
  visit("source_public_key_path", source_public_key_path);
  visit("get_source_public_key", get_source_public_key);
}

void each_field(Is<ReplicationChannel> auto& value, auto&& visit) {
  auto& [name, source, source_uuid, source_server_id, user, io_thread, sql_thread, read_coordinates, exec_coordinates,
         relay_coordinates, last_io_errno, last_io_error, last_sql_errno, last_sql_error, behind_source, sql_delay,
         auto_position, mariadb_using_gtid, retrieved_gtid_set, has_filters, tls, filters, has_until_condition,
         ignored_server_ids, do_domain_ids, ignored_domain_ids, has_stopped_at_until] = value;
  visit("name", name);
  visit("source", source);
  visit("source_uuid", source_uuid);
  visit("source_server_id", source_server_id);
  visit("user", user);
  visit("io_thread", io_thread);
  visit("sql_thread", sql_thread);
  visit("read_coordinates", read_coordinates);
  visit("exec_coordinates", exec_coordinates);
  visit("relay_coordinates", relay_coordinates);
  visit("last_io_errno", last_io_errno);
  visit("last_io_error", last_io_error);
  visit("last_sql_errno", last_sql_errno);
  visit("last_sql_error", last_sql_error);
  visit("behind_source", behind_source);
  visit("sql_delay", sql_delay);
  visit("auto_position", auto_position);
  visit("mariadb_using_gtid", mariadb_using_gtid);
  visit("retrieved_gtid_set", retrieved_gtid_set);
  visit("has_filters", has_filters);
  visit("tls", tls);
  visit("filters", filters);
  visit("has_until_condition", has_until_condition);
  visit("ignored_server_ids", ignored_server_ids);
  visit("do_domain_ids", do_domain_ids);
  visit("ignored_domain_ids", ignored_domain_ids);
  visit("has_stopped_at_until", has_stopped_at_until);
}

void each_field(Is<SemiSync> auto& value, auto&& visit) {
  auto& [available, master_plugin_new_words, replica_plugin_new_words, master_enabled, replica_enabled, master_timeout,
         master_wait_for_replica_count, wait_point, master_status, master_clients, replica_status,
         master_no_transactions, priority, master_off_times] = value;
  visit("available", available);
  visit("master_plugin_new_words", master_plugin_new_words);
  visit("replica_plugin_new_words", replica_plugin_new_words);
  visit("master_enabled", master_enabled);
  visit("replica_enabled", replica_enabled);
  visit("master_timeout", master_timeout);
  visit("master_wait_for_replica_count", master_wait_for_replica_count);
  visit("wait_point", wait_point);
  visit("master_status", master_status);
  visit("master_clients", master_clients);
  visit("replica_status", replica_status);
  visit("master_no_transactions", master_no_transactions);
  visit("priority", priority);
  visit("master_off_times", master_off_times);
}

void each_field(Is<GroupReplication> auto& value, auto&& visit) {
  auto& [name, single_primary, member_state, member_role, members, primary] = value;
  visit("name", name);
  visit("single_primary", single_primary);
  visit("member_state", member_state);
  visit("member_role", member_role);
  visit("members", members);
  visit("primary", primary);
}

void each_field(Is<InstanceAttributes> auto& value, auto&& visit) {
  auto& [instance_alias, cluster_alias, cluster_domain, data_center, region, physical_environment, promotion_rule,
         has_pseudo_gtid] = value;
  visit("instance_alias", instance_alias);
  visit("cluster_alias", cluster_alias);
  visit("cluster_domain", cluster_domain);
  visit("data_center", data_center);
  visit("region", region);
  visit("physical_environment", physical_environment);
  visit("promotion_rule", promotion_rule);
  visit("has_pseudo_gtid", has_pseudo_gtid);
}

void each_field(Is<Instance> auto& value, auto&& visit) {
  auto& [key, version, server_uuid, server_id, hostname, report_host, report_port, uptime, read_only, super_read_only,
         log_bin, log_replica_updates, binlog_format, binlog_row_image, self_coordinates, gtid_mode, executed_gtid_set,
         purged_gtid_set, gtid_binlog_state, channels, replicas, lag, replication_credentials_available,
         has_replication_credentials, semi_sync, group, attributes, data_directory, replication_filters, binlog_filters,
         is_galera_node, full_hostname, source_hostname, offline_mode, transaction_read_only, gtid_domain_id, started,
         bytes_received, outside_channels, dump_hosts, flushes_data, syncs_binlog, has_recovery_role, connections,
         max_connections, requires_tls, lacks_semi_sync_source, gtid_slave_pos, skipped_errors] = value;
  visit("key", key);
  visit("version", version);
  visit("server_uuid", server_uuid);
  visit("server_id", server_id);
  visit("hostname", hostname);
  visit("report_host", report_host);
  visit("report_port", report_port);
  visit("uptime", uptime);
  visit("started", started);
  visit("read_only", read_only);
  visit("super_read_only", super_read_only);
  visit("log_bin", log_bin);
  visit("log_replica_updates", log_replica_updates);
  visit("binlog_format", binlog_format);
  visit("binlog_row_image", binlog_row_image);
  visit("self_coordinates", self_coordinates);
  visit("gtid_mode", gtid_mode);
  visit("executed_gtid_set", executed_gtid_set);
  visit("purged_gtid_set", purged_gtid_set);
  visit("gtid_binlog_state", gtid_binlog_state);
  visit("channels", channels);
  visit("replicas", replicas);
  visit("lag", lag);
  visit("replication_credentials_available", replication_credentials_available);
  visit("has_replication_credentials", has_replication_credentials);
  visit("semi_sync", semi_sync);
  visit("group", group);
  visit("attributes", attributes);
  visit("data_directory", data_directory);
  visit("replication_filters", replication_filters);
  visit("binlog_filters", binlog_filters);
  visit("is_galera_node", is_galera_node);
  visit("full_hostname", full_hostname);
  visit("source_hostname", source_hostname);
  visit("offline_mode", offline_mode);
  visit("transaction_read_only", transaction_read_only);
  visit("gtid_domain_id", gtid_domain_id);
  visit("bytes_received", bytes_received);
  visit("outside_channels", outside_channels);
  visit("dump_hosts", dump_hosts);
  visit("flushes_data", flushes_data);
  visit("syncs_binlog", syncs_binlog);
  visit("has_recovery_role", has_recovery_role);
  visit("connections", connections);
  visit("max_connections", max_connections);
  visit("requires_tls", requires_tls);
  visit("lacks_semi_sync_source", lacks_semi_sync_source);
  visit("gtid_slave_pos", gtid_slave_pos);
  visit("skipped_errors", skipped_errors);
}

void each_field(Is<ProbeWarning> auto& value, auto&& visit) {
  auto& [part, message] = value;
  visit("part", part);
  visit("message", message);
}

}  // namespace topology::stored
