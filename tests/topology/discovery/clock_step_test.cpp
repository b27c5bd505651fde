// The age of a probe after a step of the time of day.
#include <dlfcn.h>

#include <atomic>
#include <ctime>

#include "discovery_fixture.hpp"
#include "topology/problems.hpp"

using namespace discovery_test;

namespace {
std::atomic<std::time_t> clock_shift{0};
}

extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t clock, timespec* time) noexcept {
  static auto* const real = reinterpret_cast<int (*)(clockid_t, timespec*)>(dlsym(RTLD_NEXT, __func__));
  const int result = real(clock, time);
  time->tv_sec += clock == CLOCK_REALTIME ? clock_shift.load() : 0;
  return result;
}

TEST_CASE("a step of the time of day does not change the age of a probe") {
  sandbox::Topology servers(of_mariadb(sandbox::star(1)));
  auto policy = quick();
  policy.probing = Probing::on_request;
  Loop loop(policy);
  const auto key = key_of(servers.master());
  const auto is_recent_after = [&](std::chrono::seconds time) {
    const auto picture = loop.discovery.topology();
    const auto& check = picture->node(picture->find(key).value()).observation->check;
    return freshness(check, std::chrono::system_clock::now() + time, {.poll_interval = 10s}).recently_checked;
  };
  for (const std::time_t shift : {3600, 7200, -3600}) {
    CAPTURE(shift);
    REQUIRE(loop.discover(key));
    const auto before = std::chrono::system_clock::now();
    clock_shift = shift;
    REQUIRE(std::chrono::abs(std::chrono::system_clock::now() - before) > 30min);
    CHECK(is_recent_after(0s));
    CHECK_FALSE(is_recent_after(60s));
  }
  clock_shift = 0;
}
