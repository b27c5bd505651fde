// Makes the program that links this file run in virtual time.
//
// These definitions take the place of the C library's. An event loop that would wait for a timer advances the clocks
// instead, so timeouts cost nothing and a busy machine causes none. While another thread exists, time passes no
// faster than real time, because the loop may be waiting for that thread. The program must talk to no other process.
#include <sys/epoll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <ctime>

namespace {

constexpr std::int64_t microseconds_per_second = 1'000'000;
std::atomic<std::int64_t> elapsed_microseconds = 0;

// The directory has two links, and one more for each thread (proc(5)).
bool has_other_thread() {
  struct stat tasks{};
  return stat("/proc/self/task", &tasks) == 0 && tasks.st_nlink > 3;
}

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC) {
    return static_cast<int>(syscall(SYS_clock_gettime, clock, time));
  }
  static timespec origins[2];
  auto& origin = origins[clock == CLOCK_REALTIME ? 0 : 1];
  if (origin.tv_sec == 0) syscall(SYS_clock_gettime, clock, &origin);
  const auto elapsed = ++elapsed_microseconds;  // so that a loop that only reads the clock ends too
  time->tv_sec = origin.tv_sec + elapsed / microseconds_per_second;
  time->tv_nsec = elapsed % microseconds_per_second * 1000;
  return 0;
}

// Without a timer descriptor, Asio passes the time until its next timer to epoll_wait.
extern "C" int timerfd_create(clockid_t /*clock*/, int /*flags*/) noexcept {
  errno = ENOSYS;
  return -1;
}

extern "C" int epoll_wait(int descriptor, epoll_event* events, int capacity, int timeout_ms) {
  const bool is_real = timeout_ms < 0 || (timeout_ms > 0 && has_other_thread());
  const int wait_ms = is_real ? std::min(timeout_ms, 1) : timeout_ms;
  const int ready = epoll_pwait(descriptor, events, capacity, is_real ? wait_ms : 0, nullptr);
  if (ready == 0) elapsed_microseconds += std::int64_t{wait_ms} * 1000;
  return ready;
}
