// Tells an operator's change from a loss by whether the server is still the same process.
#include "policy/cluster_record.hpp"

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "core/stored_json.hpp"
#include "net/try.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/stored_term.hpp"

namespace topology {

BOOST_DESCRIBE_STRUCT(RewindProgress, (),
                      (stage, data_id, logged, transactions, target, slave_position, saved_to, destroyed))
BOOST_DESCRIBE_STRUCT(DestroyedGtids, (), (origin, gtids, was_seen))
BOOST_DESCRIBE_STRUCT(OutsideSource, (),
                      (server, channel, tls, is_standby, former_master, is_closing, options, filters_process,
                       next_server, site, domains, was_standby, is_promoting, defect, stalled_since, is_replaced,
                       is_drill, closed_at_promotion, own_writer, own_writes))
BOOST_DESCRIBE_STRUCT(SitePair::Change, (), (id, requested_by, promotions))
BOOST_DESCRIBE_STRUCT(SitePair, (),
                      (cluster, link, address, alias, master, members, promotions, is_drill, other_promotions, change))

}  // namespace topology

namespace topology::operations {
BOOST_DESCRIBE_STRUCT(Handover, (), (old_end, new_start))
}  // namespace topology::operations

namespace topology::recovery {
BOOST_DESCRIBE_STRUCT(DataMark, (), (process, flushed_lsn, slave_position, has_source, table_created, file_written))
BOOST_DESCRIBE_STRUCT(DataDoubt, (), (cause, reason, transactions))
}  // namespace topology::recovery

namespace topology::supervisor {

BOOST_DESCRIBE_STRUCT(DrainedState, (), (was_writable, was_stopped, was_semi_sync_replica, master_wait_count))
BOOST_DESCRIBE_STRUCT(Loss, (), (cluster, old_masters, successor, identity, successor_identity, lacks_downtime))
BOOST_DESCRIBE_STRUCT(DeposedMaster, (),
                      (key, recovery_uid, cluster_id, successor, followers, identity, successor_identity, successor_tls,
                       successor_options, was_master, is_replaced, had_source, is_demoted, stays_stopped, handover))
BOOST_DESCRIBE_STRUCT(RaisedLimit, (), (configured, previous, raised))
BOOST_DESCRIBE_STRUCT(ApplierStop, (), (applied, log))
BOOST_DESCRIBE_STRUCT(MemberNote, (),
                      (key, cluster, drain, harmless, applier_error, copies, rescue_worked, rescue_error,
                       unflushed_process, data_mark, lost, deposed, rewind, connection_limit, may_hold, is_joining,
                       unflushed_log, doubt, unflushed_setting, crash_risk, log_gap, applier_stop, filters,
                       accepted_skips))
BOOST_DESCRIBE_STRUCT(UndeclaredSource, (), (server, master, options))
BOOST_DESCRIBE_STRUCT(Guest, (), (server, role, stalled_since, sought_until, stopped_since))
BOOST_DESCRIBE_STRUCT(LogStart, (), (server, at))
BOOST_DESCRIBE_STRUCT(Stream, (), (replica, floor, former, since))
BOOST_DESCRIBE_STRUCT(MemberStart, (), (server, is_read_only, is_guarded, started, is_guard_verified))
BOOST_DESCRIBE_STRUCT(KeptValue, (), (wanted, actual, is_being_lowered))
BOOST_DESCRIBE_STRUCT(KeptReplica, (), (key, started, acknowledges, is_excluded, address))
BOOST_DESCRIBE_STRUCT(ClusterRecord, (),
                      (master, since, started, wait_count, timeout_ms, waits_after_sync, replicas, events,
                       missing_events, durability, holders, members, notes, successor, term_number, has_former_source,
                       interrupted, limits_timeout, master_address, departed, restoration, source, undeclared_sources,
                       is_closed_by_hand, log_starts, stream, second_writers, starts, guests, is_fed_by_own_standby,
                       pair, unpaired_standby_seen))

namespace {

constexpr std::uint64_t default_timeout_ms = 10'000;  // of both vendors

enum class Process { same, restarted };

// The start times of a crash loop are too close to tell apart, so a server that has just started counts as restarted.
Process follow_start(std::chrono::sys_seconds& started, const Node& node) {
  const auto& server = *node.instance();
  const auto now = topology::start_of(server, node.observation->check.last_seen);
  const bool is_same = is_same_start(now, started);
  started = is_same ? started : now;
  return is_same && server.uptime > 2 * start_tolerance ? Process::same : Process::restarted;
}

// Returns whether an operator has lowered it.
bool follow_value(KeptValue& value, std::uint64_t seen, Process process) {
  const bool is_chosen = process == Process::same && seen < value.actual && !value.is_being_lowered;
  value.wanted = is_chosen ? seen : std::max(value.wanted, seen);
  value.is_being_lowered = value.is_being_lowered && seen == value.actual;
  value.actual = seen;
  return is_chosen;
}

KeptReplica& entry_of(std::vector<KeptReplica>& replicas, const InstanceKey& key) {
  const auto found = std::ranges::find(replicas, key, &KeptReplica::key);
  return found != replicas.end() ? *found : replicas.emplace_back(KeptReplica{.key = key});
}

void follow_replicas(ClusterRecord& record, const Topology& topology, const Node& master,
                     const IsChanging& is_changing) {
  std::erase_if(record.replicas, [&](const KeptReplica& each) {
    return record.wait_count.wanted == 0 || each.key == master.key() ||
           (!topology.find(each.key) && record.term().find(each.key) == nullptr);
  });
  for (const auto index : master.replicas) {
    const auto& node = topology.node(index);
    if (record.wait_count.wanted > 0 && node.observation->check.last_check_valid &&
        !(is_changing && is_changing(node.key()))) {
      auto& entry = entry_of(record.replicas, node.key());
      const bool has_role = node.instance()->semi_sync.replica_enabled;
      const bool is_disabled = follow_value(entry.acknowledges, has_role ? 1 : 0, follow_start(entry.started, node));
      entry.is_excluded = !has_role && (entry.is_excluded || is_disabled);
      entry.address = node.observation->address.empty() ? entry.address : node.observation->address;
    }
  }
}

}  // namespace

Result<void> ClusterRecord::change_term(const recovery::TermEvent& event) {
  auto before = term();
  if (is_unconfirmed() && std::holds_alternative<recovery::term::Open>(event)) {  // an operator's choice
    before.holders = {.baseline = holders.baseline};
  }
  TRY_ASSIGN(auto changed, recovery::next(std::move(before), event));
  if (changed.writer != last_writer()) {
    successor = changed.writer == master ? std::nullopt : std::optional(changed.writer);
    end_interruption(changed.writer);
  }
  const auto* const admit = std::get_if<recovery::term::Admit>(&event);
  std::erase_if(departed, [&](const InstanceKey& each) {
    return changed.number != term_number || !holders.is_in_baseline(each) || !changed.holders.is_in_baseline(each) ||
           (admit != nullptr && admit->replica.key == each);
  });
  term_number = changed.number;
  holders = std::move(changed.holders);
  return {};
}

bool ClusterRecord::observe(const recovery::TermEvent& event) {
  const auto before = holders;
  return change_term(event) && holders != before;
}

MemberStart ClusterRecord::start_of(const InstanceKey& server) const {
  const auto found = std::ranges::find(starts, server, &MemberStart::server);
  return found == starts.end() ? MemberStart{server} : *found;
}

bool ClusterRecord::end_interruption(const InstanceKey& replica) {
  return std::erase_if(interrupted, [&](const ReplicaProcess& each) { return each.key == replica; }) > 0;
}

const KeptReplica* ClusterRecord::find_replica(const InstanceKey& key) const {
  const auto found = std::ranges::find(replicas, key, &KeptReplica::key);
  return found == replicas.end() ? nullptr : &*found;
}

bool ClusterRecord::has_departed(const InstanceKey& replica) const {
  return std::ranges::count(departed, replica) > 0 && holders.is_in_baseline(replica);
}

bool ClusterRecord::excludes(const InstanceKey& replica) const {
  const auto* const kept = find_replica(replica);
  return kept != nullptr && kept->is_excluded;
}

const Node* serving_master(const Topology& topology, const Cluster& cluster) {
  const auto index = topology.writable_master(cluster);
  const auto* const node = index ? &topology.node(*index) : nullptr;
  return node != nullptr && node->observation->check.last_check_valid && node->instance()->group.name.empty() ? node
                                                                                                              : nullptr;
}

// The successor of a journal that an earlier release has begun may have no write term.
ClusterRecord with_successor(ClusterRecord record, const InstanceKey& successor) {
  if (record.last_writer() != successor) {
    record.holders = {};
  }
  record.successor = successor;
  return record;
}

// The old master is to acknowledge in place of the replica that was promoted.
ClusterRecord inherited(ClusterRecord record, const InstanceKey& successor) {
  entry_of(record.replicas, record.master) = {
      .key = record.master, .acknowledges = {.wanted = 1}, .address = std::exchange(record.master_address, {})};
  if (std::exchange(record.successor, std::nullopt) != successor) {
    record.holders = {};
  }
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
                      const std::vector<mysql::ScheduledEvent>* events, const IsChanging& is_changing) {
  const auto& role = master.instance()->semi_sync;
  const auto process = follow_start(record.started, master);
  if (std::exchange(record.successor, std::nullopt)) {  // an operator has chosen another master
    record.holders = {};
  }
  follow_value(record.wait_count, role.master_enabled ? std::max(1U, role.master_wait_for_replica_count) : 0, process);
  for (const auto& note : record.notes) {
    record.wait_count.wanted =
        std::max<std::uint64_t>(record.wait_count.wanted, note.drain ? note.drain->master_wait_count : 0);
  }
  if (record.wait_count.wanted == 0) {
    record.timeout_ms = record.waits_after_sync = {};
  } else {
    follow_value(record.timeout_ms, static_cast<std::uint64_t>(role.master_timeout.count()), process);
    if (record.limits_timeout && std::chrono::milliseconds(record.timeout_ms.wanted) >= endless_semi_sync_timeout) {
      record.timeout_ms.wanted = default_timeout_ms;
    }
    follow_value(record.waits_after_sync, role.wait_point == "AFTER_SYNC" ? 1 : 0, process);
  }
  follow_replicas(record, topology, master, is_changing);
  if (record.needs_proof() && !master.observation->address.empty()) {
    record.master_address = master.observation->address;
  }
  if (events != nullptr) {
    record.events = *events;
    std::erase_if(record.missing_events, [events](const auto& each) { return std::ranges::count(*events, each) > 0; });
  }
  return record;
}

ClusterRecord declared(ClusterRecord record, Durability durability) {
  const auto before = std::exchange(record.durability, durability);
  if (before == durability) {
    return record;
  }
  record.limits_timeout = before == Durability::wait && durability == Durability::lose;
  record.holders = {};
  if (durability != Durability::undeclared) {
    record.wait_count.wanted = std::max<std::uint64_t>(1, record.wait_count.wanted);
  }
  if (durability == Durability::wait) {
    record.timeout_ms.wanted = std::max<std::uint64_t>(endless_semi_sync_timeout.count(), record.timeout_ms.wanted);
    record.waits_after_sync.wanted = 1;
  }
  return record;
}

std::optional<mysql::SemiSyncSource> last_source_role(const ClusterRecord& record) {
  // A master that has committed alone waits again if it has a replica.
  const auto count = record.needs_proof() && record.wait_count.wanted > 0
                         ? std::max(1U, record.holders.wait_count)
                         : static_cast<std::uint32_t>(record.wait_count.actual);
  if (count == 0) {
    return std::nullopt;
  }
  return mysql::SemiSyncSource{true, count, std::chrono::milliseconds(record.timeout_ms.wanted),
                               record.waits_after_sync.wanted > 0 ? "AFTER_SYNC" : ""};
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
  if (parts.empty() && record.waits_too_long()) {
    return format("the durability is lose, but the semi-sync timeout is {} ms", record.timeout_ms.actual);
  }
  return parts.empty() ? "" : "since a recovery or restart, " + join(parts, " and ");
}

std::string describe_wanted(const ClusterRecord& record) {
  const auto semi_sync = record.wait_count.wanted == 0 ? std::string("no semi-sync")
                                                       : format("semi-sync with wait count {} and timeout {} ms",
                                                                record.wait_count.wanted, record.timeout_ms.wanted);
  return format("{}, and {} scheduled events", semi_sync, record.events.size() + record.missing_events.size());
}

std::string encode(ClusterRecord record, const std::string& restoration) {
  record.restoration = restoration;
  return stored::to_text(record);
}

Result<ClusterRecord> decode_cluster_record(std::string_view text, const std::string& restoration) {
  auto record = stored::from_text<ClusterRecord>(text);
  if (!record || std::exchange(record->restoration, {}) == restoration || restoration.empty()) {
    return record;
  }
  // Any member may have replaced the recorded master since the backup.
  record->holders.is_restored = record->names_writer() && !record->is_standby();
  if (record->pair) {
    record->pair->change.reset();
  }
  if (record->rules().manages_semi_sync) {
    // As after a restart, a setting that has fallen is no operator's choice: a leader may have lowered it.
    record->started = {};
    for (auto& replica : record->replicas) {
      replica.started = {};
    }
  }
  return record;
}

}  // namespace topology::supervisor
