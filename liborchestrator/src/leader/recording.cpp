// Compares observations in kind.
#include "leader/recording.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "topology/supervisor/readiness.hpp"

namespace orchestrator {
namespace {

using topology::Instance;
using topology::ReplicationChannel;

auto kind_of(const ReplicationChannel& channel) {
  return std::tie(channel.name, channel.source, channel.source_uuid, channel.user, channel.io_thread,
                  channel.sql_thread, channel.last_io_errno, channel.last_sql_errno, channel.sql_delay,
                  channel.auto_position, channel.mariadb_using_gtid, channel.has_filters, channel.filters, channel.tls,
                  channel.ignored_server_ids);
}

auto role_of(const Instance& instance) {
  return std::tie(instance.version.text, instance.server_uuid, instance.server_id, instance.hostname,
                  instance.report_host, instance.report_port, instance.read_only, instance.super_read_only,
                  instance.log_bin, instance.log_replica_updates, instance.binlog_format, instance.binlog_row_image,
                  instance.gtid_mode, instance.replicas, instance.has_replication_credentials, instance.group,
                  instance.attributes, instance.data_directory, instance.replication_filters, instance.binlog_filters,
                  instance.is_galera_node, instance.full_hostname, instance.source_hostname);
}

auto semi_sync_of(const Instance& instance) {
  const auto& semi_sync = instance.semi_sync;
  return std::tie(semi_sync.available, semi_sync.master_enabled, semi_sync.replica_enabled, semi_sync.master_timeout,
                  semi_sync.master_wait_for_replica_count, semi_sync.wait_point, semi_sync.master_status,
                  semi_sync.replica_status, semi_sync.priority);
}

bool same_channels(const Instance& left, const Instance& right) {
  return std::equal(left.channels.begin(), left.channels.end(), right.channels.begin(), right.channels.end(),
                    [](const auto& a, const auto& b) { return kind_of(a) == kind_of(b); });
}

bool same_kind(const Instance& left, const Instance& right) {
  return role_of(left) == role_of(right) && semi_sync_of(left) == semi_sync_of(right) && same_channels(left, right);
}

// The texts may tell of values that differ each time.
bool same_parts(const std::vector<topology::ProbeWarning>& left, const std::vector<topology::ProbeWarning>& right) {
  return std::ranges::equal(left, right, {}, &topology::ProbeWarning::part, &topology::ProbeWarning::part);
}

auto position_of(const Instance& instance) {
  return std::tie(instance.executed_gtid_set, instance.gtid_binlog_state, instance.self_coordinates);
}

bool has_outdated_record(const topology::Topology& topology, const topology::Node& master,
                         const RecordedObservation& recorded) {
  const auto has_become_stale = [&](topology::NodeIndex index) {
    const auto& replica = *topology.node(index).observation;
    const auto seen = master.observation->check.last_seen;
    return (topology::supervisor::was_not_receiving(replica, seen) &&
            !topology::supervisor::was_not_receiving(replica, recorded.at)) ||
           (recorded.at < replica.writable_since && replica.writable_since < seen);
  };
  return position_of(*master.instance()) != position_of(*recorded.instance) ||
         std::ranges::any_of(master.replicas, has_become_stale);
}

}  // namespace

std::vector<topology::InstanceKey> masters_to_record(
    const topology::Topology& topology,
    const std::function<const RecordedObservation*(const topology::InstanceKey&)>& recorded) {
  std::vector<std::pair<topology::SystemTime, topology::InstanceKey>> outdated;
  for (const auto& cluster : topology.clusters()) {
    for (const auto index : topology.masters(cluster)) {
      const auto& master = topology.node(index);
      const bool has_replicas = !master.replicas.empty() || !master.extra_replicas.empty();
      const auto* record = has_replicas && master.instance() != nullptr ? recorded(master.key()) : nullptr;
      if (record != nullptr && record->instance && has_outdated_record(topology, master, *record)) {
        outdated.emplace_back(record->at, master.key());
      }
    }
  }
  std::ranges::sort(outdated);
  outdated.resize(std::min(outdated.size(), most_positions_per_round));
  std::vector<topology::InstanceKey> masters;
  masters.reserve(outdated.size());
  for (auto& [at, key] : outdated) {
    masters.push_back(std::move(key));
  }
  return masters;
}

bool is_worth_recording(const topology::Observation& now, const RecordedObservation& recorded) {
  if (!now.instance) {
    return false;
  }
  if (!recorded.instance || recorded.valid != now.check.last_check_valid ||
      recorded.not_receiving_since != now.not_receiving_since || recorded.left_master != now.left_master) {
    return true;
  }
  if (now.check.last_check_valid && now.check.last_seen - recorded.at >= record_lifetime) {
    return true;
  }
  // The instance of a failed probe is the old one, its warnings may be, too.
  if (now.check.last_check_valid && !same_parts(now.warnings, recorded.warnings)) {
    return true;
  }
  return now.instance != recorded.instance && !same_kind(*now.instance, *recorded.instance);
}

void order_by_cluster(std::vector<state::InstanceRecord>& records,
                      const std::function<bool(const std::string& cluster_id)>& is_known) {
  std::ranges::stable_partition(records,
                                [&](const state::InstanceRecord& record) { return is_known(record.cluster_id); });
}

}  // namespace orchestrator
