// Restoring the state machine from a stored snapshot.
#include "node/restoring.hpp"

#include <algorithm>
#include <utility>

#include "net/try.hpp"

namespace consensus {
namespace {

Result<std::unique_ptr<SnapshotReader>> find_snapshot(SnapshotStore& snapshots, const SnapshotMeta& meta) {
  TRY_ASSIGN(auto all, snapshots.list());
  const auto at = std::find_if(all.begin(), all.end(),
                               [&](const SnapshotManifest& one) { return one.meta.position == meta.position; });
  if (at == all.end()) {
    return make_error(Errc::corrupt, "the snapshot at " + std::to_string(meta.position.index.value()) + " is gone");
  }
  return snapshots.read(at->id);
}

}  // namespace

Result<Restoring> Restoring::begin(StateMachine& state_machine, SnapshotMeta meta) {
  TRY_ASSIGN(auto sink, state_machine.restore_snapshot(meta.position.index));
  return Restoring(std::move(meta), std::move(sink));
}

Result<void> Restoring::take(std::string piece) {
  TRY_ASSIGN(const auto rest, header_.take(piece));
  if (rest.empty()) return {};
  return sink_->write(rest.size() == piece.size() ? std::move(piece) : std::string(rest));
}

Result<void> Restoring::finish(Applier& applier) {
  if (!header_.complete()) return make_error(Errc::malformed, "snapshot ends within its header");
  TRY_ASSIGN(auto keys, RememberedKeys::from_bytes(header_.keys()));
  TRY(sink_->finish());
  applier.start_at(meta_.position, {meta_.configuration_index, meta_.configuration}, std::move(keys));
  return {};
}

Result<void> restore_from_store(NodePorts& ports, const SnapshotMeta& meta, Applier& applier) {
  TRY_ASSIGN(auto reader, find_snapshot(ports.snapshots, meta));
  TRY_ASSIGN(auto restoring, Restoring::begin(ports.state_machine, meta));
  for (;;) {
    TRY_ASSIGN(auto piece, reader->read());
    if (piece.empty()) return restoring.finish(applier);
    TRY(restoring.take(std::move(piece)));
  }
}

}  // namespace consensus
