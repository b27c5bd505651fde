// Names the files in a node's folder.
#include "group/node_ports.hpp"

#include <utility>

#include "consensus/file_snapshot_store.hpp"
#include "consensus/memory_log_store.hpp"
#include "consensus/memory_snapshot_store.hpp"
#include "consensus/sqlite_log_store.hpp"

namespace orchestrator::group {

using namespace consensus;

Error storage_error(const std::filesystem::path& path, const std::error_code& code) {
  return make_error(Errc::storage_failed, path.string() + ": " + code.message());
}

bool has_log(const std::filesystem::path& folder) {
  return std::filesystem::exists(folder / "log.db");
}

std::unique_ptr<LogStore> make_log_store(const std::filesystem::path& folder) {
  if (folder.empty()) return std::make_unique<MemoryLogStore>();
  SqliteLogOptions options;
  options.file = folder / "log.db";
  return std::make_unique<SqliteLogStore>(std::move(options));
}

std::unique_ptr<SnapshotStore> make_snapshot_store(const std::filesystem::path& folder) {
  if (folder.empty()) return std::make_unique<MemorySnapshotStore>();
  FileSnapshotOptions options;
  options.folder = folder / "snapshots";
  return std::make_unique<FileSnapshotStore>(std::move(options));
}

TcpTransportOptions tcp_options(const GroupOptions& options) {
  TcpTransportOptions tcp;
  tcp.group = transport_group;
  tcp.listen = options.listen;
  tcp.address = options.address;
  tcp.tls = options.tls;
  tcp.hides_incarnation = !options.admits_anybody;
  return tcp;
}

}  // namespace orchestrator::group
