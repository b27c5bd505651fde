// SQLite's file methods for a database that is shared within a process.
#include "storage/shared_wal_vfs.hpp"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <new>

#include "storage/gathering_file.hpp"

namespace consensus {
namespace {

// The locks 4 to 7 of the index are those of the readers of the log itself; who has all of them lets it begin anew.
constexpr unsigned log_readers = 0xf0U;
constexpr std::size_t wal_file_alignment = alignof(std::max_align_t);
// A disk has everything written before a sync is done; whoever waits for one shall not wait for a whole copy.
constexpr std::int64_t bytes_between_syncs = 512 << 10;

std::string next_name() {
  static std::atomic<std::uint64_t> made{0};
  return "consensus-shared-wal-" + std::to_string(++made);
}

constexpr std::size_t aligned(std::size_t size) {
  return (size + wal_file_alignment - 1) / wal_file_alignment * wal_file_alignment;
}

}  // namespace

// The database's file of one connection; the base's file follows it in the memory that SQLite gives.
struct SharedWalVfs::File {
  sqlite3_file base{};
  SharedWalVfs* owner = nullptr;
  bool is_holder = false;  // of the lock against everybody else
  bool is_held = false;
  unsigned shared = 0;  // locks of the index, as bits
  unsigned exclusive = 0;
  std::int64_t unsynced = 0;  // bytes that a copy has written since

  [[nodiscard]] sqlite3_file* real() {
    return reinterpret_cast<sqlite3_file*>(reinterpret_cast<char*>(this) + aligned(sizeof(File)));
  }
  [[nodiscard]] const sqlite3_io_methods& real_methods() { return *real()->pMethods; }

  int hold() {
    if (!is_holder || is_held) return SQLITE_OK;
    int code = real_methods().xLock(real(), SQLITE_LOCK_SHARED);
    if (code == SQLITE_OK) code = real_methods().xLock(real(), SQLITE_LOCK_EXCLUSIVE);
    is_held = code == SQLITE_OK;
    return code;
  }
};

struct SharedWalVfs::Methods {
  static SharedWalVfs& owner(sqlite3_vfs* vfs) { return *static_cast<SharedWalVfs*>(vfs->pAppData); }
  static File& file(sqlite3_file* raw) { return *reinterpret_cast<File*>(raw); }

  static int open(sqlite3_vfs* vfs, sqlite3_filename name, sqlite3_file* raw, int flags, int* flags_out) {
    SharedWalVfs& self = owner(vfs);
    if ((flags & SQLITE_OPEN_WAL) != 0) return self.open_wal(name, raw, flags, flags_out);
    if ((flags & SQLITE_OPEN_MAIN_DB) == 0) return self.base_.xOpen(&self.base_, name, raw, flags, flags_out);
    File* opened = new (raw) File;
    opened->owner = &self;
    const int code = self.base_.xOpen(&self.base_, name, opened->real(), flags, flags_out);
    if (opened->real()->pMethods == nullptr) {
      opened->~File();
      raw->pMethods = nullptr;
      return code;
    }
    opened->base.pMethods = &methods;
    const std::lock_guard lock(self.mutex_);
    opened->is_holder = self.files_.empty();
    self.files_.push_back(opened);
    return code;
  }

  static int close(sqlite3_file* raw) {
    File& self = file(raw);
    {
      const std::lock_guard lock(self.owner->mutex_);
      std::erase(self.owner->files_, &self);
    }
    const int code = self.real_methods().xClose(self.real());
    self.~File();
    return code;
  }

  // Passes a call on to the base's file.
  template <auto method, class... Arguments>
  static int forward(sqlite3_file* raw, Arguments... arguments) {
    return (file(raw).real_methods().*method)(file(raw).real(), arguments...);
  }
  static int write(sqlite3_file* raw, const void* from, int bytes, sqlite3_int64 offset) {
    File& self = file(raw);
    const int code = self.real_methods().xWrite(self.real(), from, bytes, offset);
    if (code != SQLITE_OK || self.is_holder) return code;
    self.unsynced += bytes;
    return self.unsynced < bytes_between_syncs ? code : sync(raw, SQLITE_SYNC_NORMAL);
  }
  static int sync(sqlite3_file* raw, int flags) {
    file(raw).unsynced = 0;
    return file(raw).real_methods().xSync(file(raw).real(), flags);
  }

  // Among the connections the locks of the index are enough.
  static int lock(sqlite3_file* raw, int) { return file(raw).hold(); }
  static int lower_lock(sqlite3_file*, int) { return SQLITE_OK; }
  static int check_reserved_lock(sqlite3_file*, int* is_reserved) {
    *is_reserved = 0;
    return SQLITE_OK;
  }

  static int map_index(sqlite3_file* raw, int region, int bytes, int must_extend, void volatile** address) {
    SharedWalVfs& self = *file(raw).owner;
    const std::lock_guard lock(self.mutex_);
    const auto number = static_cast<std::size_t>(region);
    *address = nullptr;
    if (number >= self.index_.size() && must_extend == 0) return SQLITE_OK;
    while (number >= self.index_.size()) {
      self.index_.push_back(std::make_unique<std::uint64_t[]>(static_cast<std::size_t>(bytes) / sizeof(std::uint64_t)));
    }
    *address = self.index_[number].get();
    return SQLITE_OK;
  }

  static int lock_index(sqlite3_file* raw, int first, int count, int flags) {
    File& self = file(raw);
    const unsigned wanted = ((1U << static_cast<unsigned>(count)) - 1) << static_cast<unsigned>(first);
    const std::lock_guard lock(self.owner->mutex_);
    if ((flags & SQLITE_SHM_UNLOCK) != 0) {
      ((flags & SQLITE_SHM_SHARED) != 0 ? self.shared : self.exclusive) &= ~wanted;
      return SQLITE_OK;
    }
    const bool is_exclusive = (flags & SQLITE_SHM_EXCLUSIVE) != 0;
    if (is_exclusive && wanted == log_readers && self.owner->permits_ == 0) return SQLITE_BUSY;
    for (const File* other : self.owner->files_) {
      if (other == &self) continue;
      const unsigned taken = is_exclusive ? other->shared | other->exclusive : other->exclusive;
      if ((taken & wanted) != 0) return SQLITE_BUSY;
    }
    (is_exclusive ? self.exclusive : self.shared) |= wanted;
    return SQLITE_OK;
  }

  static void barrier(sqlite3_file* raw) { const std::lock_guard lock(file(raw).owner->mutex_); }

  // The index stays for the other connections.
  static int unmap_index(sqlite3_file* raw, int) {
    const std::lock_guard lock(file(raw).owner->mutex_);
    file(raw).shared = file(raw).exclusive = 0;
    return SQLITE_OK;
  }

  static constexpr sqlite3_io_methods methods{
      .iVersion = 2,
      .xClose = close,
      .xRead = forward<&sqlite3_io_methods::xRead>,
      .xWrite = write,
      .xTruncate = forward<&sqlite3_io_methods::xTruncate>,
      .xSync = sync,
      .xFileSize = forward<&sqlite3_io_methods::xFileSize>,
      .xLock = lock,
      .xUnlock = lower_lock,
      .xCheckReservedLock = check_reserved_lock,
      .xFileControl = forward<&sqlite3_io_methods::xFileControl>,
      .xSectorSize = forward<&sqlite3_io_methods::xSectorSize>,
      .xDeviceCharacteristics = forward<&sqlite3_io_methods::xDeviceCharacteristics>,
      .xShmMap = map_index,
      .xShmLock = lock_index,
      .xShmBarrier = barrier,
      .xShmUnmap = unmap_index,
      .xFetch = nullptr,
      .xUnfetch = nullptr};

  // The rest is the base's affair.
  template <auto method, class... Arguments>
  static int forward_vfs(sqlite3_vfs* vfs, Arguments... arguments) {
    sqlite3_vfs& base = owner(vfs).base_;
    return (base.*method)(&base, arguments...);
  }
};

SharedWalVfs::SharedWalVfs(sqlite3_vfs& base) : base_(base), name_(next_name()) {
  vfs_.iVersion = 1;
  vfs_.szOsFile = static_cast<int>(std::max(aligned(sizeof(File)), GatheringFile::bytes_before_base())) + base.szOsFile;
  vfs_.mxPathname = base.mxPathname;
  vfs_.zName = name_.c_str();
  vfs_.pAppData = this;
  vfs_.xOpen = Methods::open;
  vfs_.xDelete = Methods::forward_vfs<&sqlite3_vfs::xDelete>;
  vfs_.xAccess = Methods::forward_vfs<&sqlite3_vfs::xAccess>;
  vfs_.xFullPathname = Methods::forward_vfs<&sqlite3_vfs::xFullPathname>;
  vfs_.xRandomness = Methods::forward_vfs<&sqlite3_vfs::xRandomness>;
  vfs_.xSleep = Methods::forward_vfs<&sqlite3_vfs::xSleep>;
  vfs_.xCurrentTime = Methods::forward_vfs<&sqlite3_vfs::xCurrentTime>;
  vfs_.xGetLastError = Methods::forward_vfs<&sqlite3_vfs::xGetLastError>;
  sqlite3_vfs_register(&vfs_, 0);
}

SharedWalVfs::~SharedWalVfs() {
  sqlite3_vfs_unregister(&vfs_);
}

int SharedWalVfs::open_wal(sqlite3_filename name, sqlite3_file* raw, int flags, int* flags_out) {
  raw->pMethods = nullptr;
  sqlite3_file* const base = GatheringFile::base_in(raw);
  const int code = base_.xOpen(&base_, name, base, flags, flags_out);
  if (base->pMethods != nullptr) GatheringFile::make(raw);
  return code;
}

void SharedWalVfs::permit(int change) {
  const std::lock_guard lock(mutex_);
  permits_ += change;
}

}  // namespace consensus
