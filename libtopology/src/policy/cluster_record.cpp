// Tells an operator's change from a loss by whether the server is still the same process.
#include "policy/cluster_record.hpp"

#include "core/format.hpp"
#include "core/stored_json.hpp"

namespace topology::supervisor {

BOOST_DESCRIBE_STRUCT(KeptValue, (), (wanted, actual))
BOOST_DESCRIBE_STRUCT(KeptReplica, (), (key, started, acknowledges))
BOOST_DESCRIBE_STRUCT(ClusterRecord, (),
                      (master, since, started, wait_count, timeout_ms, waits_after_sync, replicas, events,
                       missing_events))

namespace {

enum class Process { same, restarted };

// Uptime is in whole seconds, and is read a moment before the probe ends.
Process follow_start(std::chrono::sys_seconds& started, const Node& node) {
  constexpr std::chrono::seconds tolerance{2};
  const auto now =
      std::chrono::floor<std::chrono::seconds>(node.observation->check.last_seen) - node.instance()->uptime;
  if (std::chrono::abs(now - started) <= tolerance) {
    return Process::same;
  }
  started = now;
  return Process::restarted;
}

void follow_value(KeptValue& value, std::uint64_t seen, Process process) {
  value.wanted = process == Process::same && seen < value.actual ? seen : std::max(value.wanted, seen);
  value.actual = seen;
}

KeptReplica& entry_of(std::vector<KeptReplica>& replicas, const InstanceKey& key) {
  const auto found = std::ranges::find(replicas, key, &KeptReplica::key);
  return found != replicas.end() ? *found : replicas.emplace_back(KeptReplica{.key = key});
}

void follow_replicas(ClusterRecord& record, const Topology& topology, const Node& master) {
  std::erase_if(record.replicas, [&](const KeptReplica& each) {
    return record.wait_count.wanted == 0 || each.key == master.key() || !topology.find(each.key);
  });
  for (const auto index : master.replicas) {
    const auto& node = topology.node(index);
    if (record.wait_count.wanted > 0 && node.observation->check.last_check_valid) {
      auto& entry = entry_of(record.replicas, node.key());
      follow_value(entry.acknowledges, node.instance()->semi_sync.replica_enabled ? 1 : 0,
                   follow_start(entry.started, node));
    }
  }
}

}  // namespace

const Node* serving_master(const Topology& topology, const Cluster& cluster) {
  const auto index = topology.writable_master(cluster);
  const auto* const node = index ? &topology.node(*index) : nullptr;
  return node != nullptr && node->observation->check.last_check_valid && node->instance()->group.name.empty() ? node
                                                                                                              : nullptr;
}

// The old master is to acknowledge in place of the replica that was promoted.
ClusterRecord inherited(ClusterRecord record, const InstanceKey& successor) {
  entry_of(record.replicas, record.master) = {.key = record.master, .acknowledges = {.wanted = 1}};
  record.master = successor;
  record.started = {};
  for (auto& event : std::exchange(record.events, {})) {
    if (std::ranges::count(record.missing_events, event) == 0) {
      record.missing_events.push_back(std::move(event));
    }
  }
  return record;
}

ClusterRecord without_carried_settings(ClusterRecord record) {
  record.events.clear();
  if (!record.wait_count.is_lowered()) {
    for (auto* value : {&record.wait_count, &record.timeout_ms, &record.waits_after_sync}) {
      *value = value->is_lowered() ? *value : KeptValue();
    }
  }
  return record;
}

ClusterRecord updated(ClusterRecord record, const Topology& topology, const Node& master,
                      const std::vector<mysql::ScheduledEvent>* events) {
  const auto& role = master.instance()->semi_sync;
  const auto process = follow_start(record.started, master);
  follow_value(record.wait_count, role.master_enabled ? std::max(1U, role.master_wait_for_replica_count) : 0, process);
  if (record.wait_count.wanted == 0) {
    record.timeout_ms = record.waits_after_sync = {};
  } else {
    follow_value(record.timeout_ms, static_cast<std::uint64_t>(role.master_timeout.count()), process);
    follow_value(record.waits_after_sync, role.wait_point == "AFTER_SYNC" ? 1 : 0, process);
  }
  follow_replicas(record, topology, master);
  if (events != nullptr) {
    record.events = *events;
    std::erase_if(record.missing_events, [events](const auto& each) { return std::ranges::count(*events, each) > 0; });
  }
  return record;
}

std::string describe_lowered_semi_sync(const ClusterRecord& record) {
  std::vector<std::string> parts;
  if (const auto& count = record.wait_count; count.is_lowered()) {
    parts.push_back(count.actual == 0 ? format("semi-sync is off (wait count was {})", count.wanted)
                                      : format("the semi-sync wait count is {} (was {})", count.actual, count.wanted));
  }
  if (record.timeout_ms.is_lowered()) {
    parts.push_back(
        format("the semi-sync timeout is {} ms (was {} ms)", record.timeout_ms.actual, record.timeout_ms.wanted));
  }
  if (record.waits_after_sync.is_lowered()) {
    parts.emplace_back("the semi-sync wait point is not AFTER_SYNC");
  }
  return parts.empty() ? "" : "since a recovery or restart, " + join(parts, " and ");
}

std::string describe_wanted(const ClusterRecord& record) {
  const auto semi_sync = record.wait_count.wanted == 0 ? std::string("no semi-sync")
                                                       : format("semi-sync with wait count {} and timeout {} ms",
                                                                record.wait_count.wanted, record.timeout_ms.wanted);
  return format("{}, and {} scheduled events", semi_sync, record.events.size() + record.missing_events.size());
}

std::string encode(const ClusterRecord& record) {
  return stored::to_text(record);
}

Result<ClusterRecord> decode_cluster_record(std::string_view text) {
  return stored::from_text<ClusterRecord>(text);
}

}  // namespace topology::supervisor
