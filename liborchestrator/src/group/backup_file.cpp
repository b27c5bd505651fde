// Converts between a stored snapshot and a backup file.
#include "group/backup_file.hpp"

#include <utility>

#include "net/try.hpp"
#include "shared/backup_envelope.hpp"
#include "state/bytes.hpp"

namespace orchestrator::group {

using namespace consensus;

Result<std::string> encode_backup(SnapshotStore& snapshots, const GroupRecord& group) {
  TRY_ASSIGN(const auto published, snapshots.list());
  if (published.empty()) return make_error(Errc::storage_failed, "there is no snapshot");
  const SnapshotManifest& manifest = published.front();
  TRY_ASSIGN(const auto reader, snapshots.read(manifest.id));
  std::string bytes(backup_header);
  state::append_text(bytes, encode(group));
  state::append_text(bytes, encode(manifest));
  constexpr std::size_t room_for_checksum = 64;
  bytes.reserve(bytes.size() + manifest.size + room_for_checksum);
  for (std::uint32_t number = 0; number < manifest.chunk_checksums.size(); ++number) {
    TRY_ASSIGN(const auto chunk, reader->read_chunk(number));
    bytes += chunk;
  }
  return with_checksum(std::move(bytes));
}

Result<Backup> decode_backup(std::string_view file) {
  if (!file.starts_with(backup_header)) return make_error(Errc::corrupt, "is not a backup that this release can read");
  const auto content = backup_content(file);
  if (!content) return make_error(Errc::corrupt, "is damaged or incomplete: its checksum does not match");
  state::ByteReader reader(*content);
  auto group = decode_group_record(reader.text());
  auto manifest = decode_manifest(reader.text());
  if (!group || !manifest || manifest->size != reader.left()) return make_error(Errc::corrupt, "is malformed");
  return Backup{std::move(*group), std::move(*manifest), reader.raw(reader.left())};
}

Result<void> store_snapshot(const Backup& backup, SnapshotStore& snapshots) {
  TRY_ASSIGN(const auto receiver, snapshots.receive(backup.manifest));
  const std::size_t size = backup.manifest.chunk_size;
  for (std::uint32_t number = 0; number < backup.manifest.chunk_checksums.size(); ++number) {
    TRY(receiver->put_chunk(number, backup.chunks.substr(number * size, size)));
  }
  return receiver->publish();
}

}  // namespace orchestrator::group
