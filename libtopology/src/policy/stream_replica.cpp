// The record stores each choice before it is published.
#include "policy/stream_replica.hpp"

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/assessment.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology::supervisor {

namespace {

std::chrono::sys_seconds log_start_of(const InstanceKey& server, const ClusterRecord& record) {
  const auto found = std::ranges::find(record.log_starts, server, &LogStart::server);
  return found == record.log_starts.end() ? std::chrono::sys_seconds() : found->at;
}

std::chrono::hours keep_time(const Node& member, const FleetView& view, const SupervisorPolicy& policy) {
  return policy.analysis.settings_of(view.topology->cluster_of(member)).keeps_logs_for.value_or(policy.keeps_logs_for);
}

bool qualifies(const Node& replica, const ClusterRecord& record, const FleetView& view) {
  const auto& note = view.note_on(replica.key());
  if (!replica.observation->check.last_check_valid || !replica.master || note.drain || note.copies > 0 || note.lost ||
      view.topology->node(*replica.master).key() != record.last_writer()) {
    return false;
  }
  const auto& seen = *replica.instance();
  const auto& channel = *seen.primary_channel();
  const auto term = record.term();
  const auto* const listed = term.find(replica.key());
  const bool is_in_term =
      listed != nullptr && is_same_start(listed->started, seen.started) && seen.semi_sync.replica_status;
  return seen.read_only && seen.log_bin && seen.log_replica_updates && seen.binlog_filters.empty() &&
         seen.channels.size() == 1 && channel.is_replicating() && !channel.has_filters &&
         channel.sql_delay.count() == 0 && replica.errant_gtid_set.empty() &&
         downtime_of(*view.annotations, replica.key(), view.now) == nullptr && (!record.needs_proof() || is_in_term);
}

const Node* best_replica(const ClusterRecord& record, const FleetView& view) {
  const auto* const master = view.find(record.last_writer());
  const Node* best = nullptr;
  for (const auto index : master == nullptr ? std::vector<NodeIndex>() : master->replicas) {
    const auto& each = view.topology->node(index);
    if (each.key() != record.stream.replica && qualifies(each, record, view) &&
        (best == nullptr || log_start_of(each.key(), record) < log_start_of(best->key(), record))) {
      best = &each;
    }
  }
  return best;
}

// An earlier probe does not show the readers that connected shortly before the move.
const Node* probe_of_former(const Stream& stream, const FleetView& view) {
  return probe_since(*view.topology, stream.former, std::max<SystemTime>(stream.since, view.changed_at(stream.former)));
}

}  // namespace

bool has_new_logs(const Node& server, const FleetView& view, const SupervisorPolicy& policy) {
  const auto start = log_start_of(server.key(), view.record_of(view.topology->cluster_of(server).id));
  return start != std::chrono::sys_seconds() && view.now < start + keep_time(server, view, policy);
}

void follow_stream(ClusterRecord& record, const Node& master, const FleetView& view, const SupervisorPolicy& policy) {
  std::erase_if(record.log_starts,
                [&](const LogStart& each) { return view.now >= each.at + keep_time(master, view, policy); });
  auto& stream = record.stream;
  if (!policy.chooses_stream_replica) {
    stream = {};
    return;
  }
  const auto* const former = probe_of_former(stream, view);
  if (view.find(stream.former) == nullptr ||
      (former != nullptr && log_readers_of(*view.topology, *former).hosts.empty())) {
    stream.former = {};
  }
  const auto* const present = view.find(stream.replica);
  const auto* const next =
      present != nullptr && qualifies(*present, record, view) ? nullptr : best_replica(record, view);
  if (next == nullptr) {
    stream.floor.reset();
    return;
  }
  // MariaDB refuses a reader that is ahead of the server. Errant transactions would never arrive there.
  const auto of_master = recovery::logged_by(recovery::observed_state(*master.instance()));
  if (!stream.floor && stream.replica.is_valid()) {
    const bool is_read = present != nullptr && present->observation->check.last_check_valid;
    const auto logged = is_read ? recovery::logged_by(recovery::observed_state(*present->instance())) : of_master;
    stream.floor = of_master.contains(logged) ? logged : of_master;
  }
  if (!stream.floor || recovery::logged_by(recovery::observed_state(*next->instance())).contains(*stream.floor)) {
    stream = {.replica = next->key(), .former = stream.replica, .since = std::chrono::ceil<Time::duration>(view.now)};
  }
}

bool can_move_stream(const ClusterRecord& record, const FleetView& view) {
  return best_replica(record, view) != nullptr;
}

std::vector<Repair> serve_readers(const ClusterState& state) {
  const auto& view = state.view;
  const auto& stream = state.record.stream;
  std::vector<Repair> repairs;
  if (const auto* const present = view.find(stream.replica);
      present != nullptr && state.master != nullptr && !qualifies(*present, state.record, view) &&
      !can_move_stream(state.record, view) && !state.readings.is_in_flux) {
    repairs.push_back({{ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::stream, stream.replica,
                        "it is still published for the readers of the binary log, because no replica qualifies; they "
                        "may get transactions that a failover loses",
                        "bring back or add a semi-sync replica"}});
  }
  const auto* const former = probe_of_former(stream, view);
  auto readers = former == nullptr ? LogReaders() : log_readers_of(*view.topology, *former);
  if (!readers.hosts.empty() && readers.has_only_readers) {
    auto& repair = repairs.emplace_back(
        Repair{point_with_command(ReadinessPoint::Kind::stream, stream.former,
                                  format("readers of its binary log have not moved to {}", stream.replica))});
    repair.point.is_pending = true;
    repair.activity = Activity::reader_move;
    repair.delay = std::chrono::seconds(2);  // for the targets to name the next replica
    repair.changes = [hosts = std::move(readers.hosts)](const ServerState&) {
      return mysql::Changes{mysql::EndLogReaders{hosts}};
    };
  }
  return repairs;
}

}  // namespace topology::supervisor
