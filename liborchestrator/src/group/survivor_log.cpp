// Replays a copy of the log in a temporary group of one.
#include "group/survivor_log.hpp"

#include <utility>

#include "consensus/memory_log_store.hpp"
#include "consensus/memory_snapshot_store.hpp"
#include "group/backup_file.hpp"
#include "group/log_replay.hpp"
#include "group/node_ports.hpp"
#include "net/try.hpp"

namespace orchestrator::group {

using namespace consensus;

namespace {

constexpr const char* replay_name = "replay";

// Everything after the snapshot, and then a configuration in which the temporary node is the only voter.
Result<Write> entries_to_replay(LogStore& log, const StoredLog& stored, const std::optional<SnapshotMeta>& snapshot,
                                Incarnation incarnation) {
  constexpr std::size_t batch_bytes = 4U << 20U;
  Write write;
  write.install = snapshot;
  LogPosition last = snapshot ? snapshot->position : LogPosition{};
  if (last.index < stored.base.index) return make_error(Errc::corrupt, "the snapshot before the log is missing");
  while (last.index < stored.last.index) {
    TRY_ASSIGN(auto entries, log.read(last.index.next(), stored.last.index, batch_bytes));
    if (!follows(entries.front(), last)) break;  // a snapshot from the leader has replaced this log
    last = entries.back().position();
    write.append.insert(write.append.end(), entries.begin(), entries.end());
  }
  Configuration alone;
  alone.voters.push_back({make_node_id(replay_name, incarnation), replay_name});
  write.hard_state = HardState{std::max(stored.hard_state.term, last.term).next(), std::nullopt};
  write.append.push_back(make_entry(last, write.hard_state->term, EntryKind::configuration, encode(alone)));
  return write;
}

Result<void> copy_newest_snapshot(SnapshotStore& from, SnapshotStore& to) {
  TRY_ASSIGN(const auto bytes, encode_backup(from, {}));
  TRY_ASSIGN(const auto backup, decode_backup(bytes));
  return store_snapshot(backup, to);
}

NodeIdentity identity_in(const GroupOptions& options, const LogStore& log, const StoredLog& stored) {
  NodeIdentity identity;
  identity.id = make_node_id(options.name, log.incarnation());
  identity.address = options.address;
  identity.group = load_group_record(options.folder, identity.id);
  identity.configuration =
      (stored.configurations.empty() ? stored.base_configuration : stored.configurations.back()).configuration;
  identity.last_term = stored.last.term;
  identity.last_index = stored.last.index;
  return identity;
}

}  // namespace

Result<Survivor> read_survivor(const GroupOptions& options) {
  if (!has_log(options.folder)) return make_error(Errc::invalid_argument, options.folder.string() + " has no log");
  const auto log = make_log_store(options.folder);
  TRY_ASSIGN(const auto stored, log->open());
  Survivor survivor{identity_in(options, *log, stored), {}, stored.damage};
  if (survivor.identity.configuration.voters.empty()) {
    return make_error(Errc::invalid_argument, "the log in " + options.folder.string() + " belongs to no group");
  }
  const auto snapshots = make_snapshot_store(options.folder);
  TRY_ASSIGN(const auto newest, snapshots->open());

  MemoryLogStore log_copy;
  MemorySnapshotStore snapshots_copy(SnapshotFormat{});
  const auto meta = newest ? std::optional(newest->meta) : std::nullopt;
  TRY_ASSIGN(const auto write, entries_to_replay(*log, stored, meta, log_copy.incarnation()));
  TRY(log_copy.log()->apply(write));
  if (meta) TRY(copy_newest_snapshot(*snapshots, snapshots_copy));
  TRY(replay_log(log_copy, snapshots_copy, {.name = replay_name, .address = replay_name}));
  TRY_ASSIGN(auto backup, encode_backup(snapshots_copy, survivor.identity.group));
  survivor.backup = std::move(backup);
  return survivor;
}

}  // namespace orchestrator::group
