// When a node counts as overloaded, and what gives way.
#include "node/load.hpp"

#include "catch.hpp"

namespace {

using namespace std::chrono_literals;
using orchestrator::Load;

struct SampledLoad : Load {
  void run(int samples, Clock::duration delay, int cpu_percent, std::size_t waiting_probes = 0) {
    for (int sample_number = 0; sample_number < samples; ++sample_number) {
      now += sample_pause + delay;
      used += (sample_pause + delay) * cpu_percent / 100;
      sample(now, used, waiting_probes);
    }
  }

  Clock::time_point now;
  Clock::duration used{};
};

}  // namespace

TEST_CASE("One long request, a busy loop that is on time and a starved process are no overload") {
  SampledLoad load;
  load.run(1, 5s, 100);
  CHECK_FALSE(load.is_overloaded());
  load.run(100, 1ms, 95);
  CHECK_FALSE(load.is_overloaded());
  load.run(100, 1s, 2);
  CHECK_FALSE(load.is_overloaded());
  CHECK(load.admits("/api/all-instances", load.now));
  CHECK(load.admits("/api/all-instances", load.now));
}

TEST_CASE("The longest hold of the event loop is shown for at least a minute, and for two at most") {
  Load load;
  auto now = Load::Clock::time_point() + 1h;
  const auto tick_for = [&](Load::Clock::duration time) {
    for (const auto end = now + time; now < end;) load.tick(now += Load::tick_pause);
  };
  tick_for(50s);
  CHECK(load.longest_hold() == 0s);
  now += 300ms;
  tick_for(1min);
  CHECK(load.longest_hold() == 300ms);
  tick_for(1min);
  CHECK(load.longest_hold() == 0s);
}

TEST_CASE("An overload stretches the polls and rations the reads of the whole fleet until it is over") {
  SampledLoad load;
  load.run(20, 100ms, 100);
  CHECK(load.stretch() == Load::greatest_stretch);
  CHECK(load.admits("/prefix/api/all-instances", load.now));
  CHECK_FALSE(load.admits("/prefix/api/what-if", load.now + 999ms));
  CHECK(load.admits("/prefix/api/recover/:host/:port", load.now));
  CHECK(load.admits("/prefix/api/what-if", load.now + 1s));
  load.run(240, 1ms, 50);
  CHECK_FALSE(load.is_overloaded());
}

TEST_CASE("Probes that wait are an overload when the loop is busy, and not when servers hang") {
  SampledLoad load;
  load.run(20, 1ms, 10, 5000);
  CHECK_FALSE(load.is_overloaded());
  load.run(20, 1ms, 95, 5000);
  CHECK(load.is_overloaded());
}
