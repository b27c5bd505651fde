// Both settings are best effort: the server works without them, for a smaller fleet.
#include "server/process_limits.hpp"

#include <malloc.h>
#include <sys/resource.h>

#include <algorithm>

namespace orchestrator {

void prepare_for_many_connections() noexcept {
  // No higher, because hooks inherit the limit, and some programs close every possible descriptor.
  constexpr rlim_t enough_files = 65'536;
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = std::max(files.rlim_cur, std::min(files.rlim_max, enough_files));
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  // Each connection has a stack of 256 KiB, most of which is never touched. In a mapping of its own, that part takes no
  // memory. Unless the threshold is set, malloc() raises it when such a block is freed; see mallopt(3). Smaller
  // blocks, such as the read cache of each query or a long GTID set, are allocated too often for a system call.
  constexpr int own_mapping_bytes = 240 * 1024;
  ::mallopt(M_MMAP_THRESHOLD, own_mapping_bytes);  // NOLINT(concurrency-mt-unsafe): there is one thread yet
}

}  // namespace orchestrator
