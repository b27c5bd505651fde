// Keeps writes until something else is asked for.
#include "storage/gathering_file.hpp"

#include <new>
#include <string_view>

namespace consensus {
namespace {

// SQLite's own file system writes the lower 17 bits of a size and takes the rest for a full disk.
constexpr std::size_t most_pending_bytes = (128U << 10U) - 1;
constexpr std::size_t alignment = alignof(std::max_align_t);

}  // namespace

struct GatheringFile::Methods {
  static GatheringFile& file(sqlite3_file* raw) { return *reinterpret_cast<GatheringFile*>(raw); }
  static const sqlite3_io_methods& of_base(sqlite3_file* raw) { return *file(raw).base()->pMethods; }

  static int close(sqlite3_file* raw) {
    GatheringFile& self = file(raw);
    const int flushed = self.flush();
    const int closed = of_base(raw).xClose(self.base());
    self.~GatheringFile();
    return flushed == SQLITE_OK ? closed : flushed;
  }
  // Passes a call on to the base's file.
  template <auto method, class... Arguments>
  static int forward(sqlite3_file* raw, Arguments... arguments) {
    return (of_base(raw).*method)(file(raw).base(), arguments...);
  }

  template <auto method, class... Arguments>
  static int flush_and_forward(sqlite3_file* raw, Arguments... arguments) {
    const int code = file(raw).flush();
    return code == SQLITE_OK ? forward<method>(raw, arguments...) : code;
  }
  static int write(sqlite3_file* raw, const void* from, int bytes, sqlite3_int64 offset) {
    GatheringFile& self = file(raw);
    const std::string_view piece(static_cast<const char*>(from), static_cast<std::size_t>(bytes));
    const bool follows = offset == self.begin_ + static_cast<sqlite3_int64>(self.pending_.size());
    if (!follows || self.pending_.size() + piece.size() > most_pending_bytes) {
      const int code = self.flush();
      if (code != SQLITE_OK) return code;
      self.begin_ = offset;
    }
    self.pending_.append(piece);
    return SQLITE_OK;
  }

  // Locks are those of the database's file.
  static constexpr sqlite3_io_methods methods{
      .iVersion = 1,
      .xClose = close,
      .xRead = flush_and_forward<&sqlite3_io_methods::xRead>,
      .xWrite = write,
      .xTruncate = flush_and_forward<&sqlite3_io_methods::xTruncate>,
      .xSync = flush_and_forward<&sqlite3_io_methods::xSync>,
      .xFileSize = flush_and_forward<&sqlite3_io_methods::xFileSize>,
      .xLock = nullptr,
      .xUnlock = nullptr,
      .xCheckReservedLock = nullptr,
      .xFileControl = forward<&sqlite3_io_methods::xFileControl>,
      .xSectorSize = forward<&sqlite3_io_methods::xSectorSize>,
      .xDeviceCharacteristics = forward<&sqlite3_io_methods::xDeviceCharacteristics>,
      .xShmMap = nullptr,
      .xShmLock = nullptr,
      .xShmBarrier = nullptr,
      .xShmUnmap = nullptr,
      .xFetch = nullptr,
      .xUnfetch = nullptr};
};

std::size_t GatheringFile::bytes_before_base() {
  return (sizeof(GatheringFile) + alignment - 1) / alignment * alignment;
}

sqlite3_file* GatheringFile::base_in(sqlite3_file* memory) {
  return reinterpret_cast<sqlite3_file*>(reinterpret_cast<char*>(memory) + bytes_before_base());
}

void GatheringFile::make(sqlite3_file* memory) {
  (new (memory) GatheringFile)->head_.pMethods = &Methods::methods;
}

sqlite3_file* GatheringFile::base() {
  return base_in(&head_);
}

int GatheringFile::flush() {
  if (pending_.empty()) return SQLITE_OK;
  const int code = base()->pMethods->xWrite(base(), pending_.data(), static_cast<int>(pending_.size()), begin_);
  pending_.clear();
  return code;
}

}  // namespace consensus
