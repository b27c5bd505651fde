// A preloaded library that records how much of each file a server has synced, so that a power cut can lose the rest.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>

namespace {

// The record is an array of sizes, indexed by inode number. Database::lose_unsynced_data() reads it.
int sync_and_record(long call, int descriptor) {
  struct stat before{};
  const bool is_file = fstat(descriptor, &before) == 0 && S_ISREG(before.st_mode);
  if (syscall(call, descriptor) != 0) return -1;
  if (const int record = is_file ? open("/run/mysqld/synced-sizes", O_WRONLY | O_CREAT | O_CLOEXEC, 0600) : -1;
      record >= 0) {
    const std::int64_t size = before.st_size;
    [[maybe_unused]] const auto written =
        pwrite(record, &size, sizeof size, static_cast<off_t>(before.st_ino * sizeof size));
    close(record);
  }
  return 0;
}

}  // namespace

extern "C" int fsync(int descriptor) {
  return sync_and_record(SYS_fsync, descriptor);
}

extern "C" int fdatasync(int descriptor) {
  return sync_and_record(SYS_fdatasync, descriptor);
}
