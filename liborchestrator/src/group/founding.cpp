// Builds the new log beside the old one, and then swaps them.
#include "group/founding.hpp"

#include <algorithm>
#include <chrono>
#include <random>
#include <utility>

#include "group/damaged_log.hpp"
#include "group/log_replay.hpp"
#include "group/node_ports.hpp"
#include "net/try.hpp"
#include "shared/durable_file.hpp"
#include "state/proposal.hpp"

namespace orchestrator::group {

namespace fs = std::filesystem;
using namespace consensus;

namespace {

std::uint64_t random_number() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>()(device);
}

// Epochs in the key-value stores are log indexes, and the old group has gone on after the backup. No group commits an
// entry every microsecond, so the time in microseconds is above every index of every earlier group, also of one that
// was restored from the same backup. The margin covers a clock that is wrong.
Index first_index_after(Index old) {
  constexpr std::uint64_t margin = 10'000'000;
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1);
  return std::max(old + margin, Index(static_cast<std::uint64_t>(now)));
}

GroupRecord successor_of(const Founding& founding) {
  const GroupRecord& old = founding.backup.group;
  GroupRecord record;
  record.id = make_group_id(random_number());
  record.former_groups = old.former_groups;
  if (!old.id.empty()) record.former_groups.push_back(old.id);
  record.former_members = old.former_members;
  for (const Member& member : founding.former_members.members()) record.former_members.push_back(member.id.name());
  record.former_addresses = founding.former_addresses;
  return record;
}

Result<void> write_data(const fs::path& folder, const GroupOptions& options, Backup backup) {
  const auto log = make_log_store(folder);
  TRY(log->open());
  const auto snapshots = make_snapshot_store(folder);
  TRY(snapshots->open());
  const NodeId id = make_node_id(options.name, log->incarnation());
  SnapshotMeta& meta = backup.manifest.meta;
  meta.position = {first_index_after(meta.position.index), meta.position.term.next(), random_number()};
  meta.configuration = {};
  meta.configuration.voters.push_back({id, options.address});
  meta.configuration_index = meta.position.index;
  TRY(store_snapshot(backup, *snapshots));
  if (const auto code = save_group_record(folder, id, backup.group)) return storage_error(folder, code);
  Write write;
  write.hard_state = HardState{meta.position.term, std::nullopt};
  write.install = meta;
  write.must_sync = true;
  return log->write(write);
}

Result<void> store_restoration(const fs::path& folder, const GroupOptions& options, const std::string& id,
                               state::State* shared_state) {
  const state::Command put = state::PutKeyValue{{std::string(state::restoration_key), id}};
  return replay_log(*make_log_store(folder), *make_snapshot_store(folder),
                    {.name = options.name,
                     .address = options.address,
                     .last_command = state::encode_commands({&put, 1}, state::first_group_version).value(),
                     .state = shared_state});
}

// The log's database goes last: without it, the rest is not taken for a log.
Result<void> move_data(const fs::path& from, const fs::path& to) {
  std::error_code code;
  std::vector<fs::path> names;
  for (fs::directory_iterator entry(from, code), end; !code && entry != end; entry.increment(code)) {
    names.push_back(entry->path().filename());
  }
  std::ranges::partition(names, [](const fs::path& name) { return name != "log.db"; });
  for (const fs::path& name : names) {
    if (!code) fs::rename(from / name, to / name, code);
    if (!code) code = sync_directory(to);
  }
  if (code) return storage_error(to, code);
  return {};
}

}  // namespace

Result<Founded> found_group(const GroupOptions& options, Founding founding) {
  const fs::path staging = options.folder / "founding";
  std::error_code code;
  fs::remove_all(staging, code);
  if (code) return storage_error(staging, code);
  founding.backup.group = successor_of(founding);
  Founded founded{founding.backup.group.id, {}};
  Result<void> done = write_data(staging, options, std::move(founding.backup));
  if (done) done = store_restoration(staging, options, founded.group_id, founding.shared_state);
  if (done && has_log(options.folder)) {
    const auto aside = set_log_aside(options.folder, LogFate::superseded);
    if (aside) {
      founded.former_log = *aside;
    } else {
      done = aside.error();
    }
  }
  if (done) done = move_data(staging, options.folder);
  fs::remove_all(staging, code);
  if (!done) return done.error();
  return founded;
}

}  // namespace orchestrator::group
