// Frees the read cache of a Connector/C connection while the connection is idle.
#pragma once

#include <mysql.h>
// The line above must stay first of the library's headers.
#include <ma_pvio.h>
#include <malloc.h>

#include <cstddef>
#include <cstdlib>

namespace topology::mysql {

// The library allocates 16 KiB for each connection, which was a third of the memory of a node with a large fleet. It
// has no option for that, but it reads from the socket directly while the cache is null, and frees the cache with
// free() (ma_pvio_cache_read() and ma_pvio_close() in its ma_pvio.c). Call neither function during an operation.
class ReadCache {
 public:
  // A cache that has unread bytes is kept.
  void release(MYSQL& handle) noexcept {
    auto* const io = handle.net.pvio;
    if (io == nullptr || io->cache == nullptr || io->cache_pos < io->cache + io->cache_size) {
      return;
    }
    if (bytes_ == 0) {
      bytes_ = ::malloc_usable_size(io->cache);
    }
    std::free(io->cache);  // NOLINT(cppcoreguidelines-no-malloc): the library allocates it
    io->cache = io->cache_pos = nullptr;
    io->cache_size = 0;
  }

  void restore(MYSQL& handle) const noexcept {
    if (auto* const io = handle.net.pvio; io != nullptr && io->cache == nullptr && bytes_ > 0) {
      // NOLINTNEXTLINE(cppcoreguidelines-no-malloc): the library frees it
      io->cache = io->cache_pos = static_cast<unsigned char*>(std::malloc(bytes_));
    }
  }

 private:
  std::size_t bytes_ = 0;  // of the library's own allocation, which may differ from the size in its header
};

}  // namespace topology::mysql
