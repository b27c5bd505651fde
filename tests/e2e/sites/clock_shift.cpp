// A library for LD_PRELOAD that shifts the wall clock by the seconds in the file $CLOCK_SHIFT, a native 64-bit integer.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>

#include <cstdint>
#include <cstdlib>
#include <ctime>

namespace {

const volatile std::int64_t* map_shift() {
  const char* const path = std::getenv("CLOCK_SHIFT");
  const int file = path == nullptr ? -1 : ::open(path, O_RDONLY | O_CLOEXEC);
  void* const mapped = ::mmap(nullptr, sizeof(std::int64_t), PROT_READ, MAP_SHARED, file, 0);
  return mapped == MAP_FAILED ? nullptr : static_cast<const volatile std::int64_t*>(mapped);
}

}  // namespace

extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t clock, timespec* time) noexcept {
  static auto* const real = reinterpret_cast<int (*)(clockid_t, timespec*)>(dlsym(RTLD_NEXT, __func__));
  const int result = real(clock, time);
  if (result == 0 && clock == CLOCK_REALTIME) {
    static const auto* const shift = map_shift();
    time->tv_sec += shift == nullptr ? 0 : *shift;
  }
  return result;
}
