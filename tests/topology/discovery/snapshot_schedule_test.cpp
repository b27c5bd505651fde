// When probes get into the topology snapshot, in virtual time.
#include "discovery/snapshot_schedule.hpp"

#include <algorithm>

#include "catch.hpp"

namespace {

using namespace std::chrono_literals;
using topology::SnapshotSchedule;
using Probe = SnapshotSchedule::Probe;
using Time = SnapshotSchedule::Clock::time_point;

// A reader asks for the snapshot after each probe, and a probe ends every millisecond.
struct ProbedFleet {
  std::size_t instances;
  std::chrono::milliseconds build_time;
  std::chrono::seconds poll_interval{10};
  SnapshotSchedule schedule{};
  Time now = Time() + 1h;
  Time::duration longest_delay{};

  // Returns the number of snapshots.
  int probe(Probe result, int count) {
    int snapshots = 0;
    for (; count > 0; --count, now += 1ms) {
      schedule.probed(result);
      if (schedule.due() > now) {
        longest_delay = std::max(longest_delay, schedule.due() - now);
        continue;
      }
      schedule.built(schedule.scope_at(now), now, now + build_time, instances, poll_interval);
      now += build_time;
      ++snapshots;
    }
    return snapshots;
  }
};

}  // namespace

TEST_CASE("No snapshot is due without a probe") {
  ProbedFleet fleet{10'000, 50ms};
  CHECK(fleet.schedule.due() == Time::max());
  CHECK(fleet.probe(Probe::change, 1) == 1);
  CHECK(fleet.schedule.due() == Time::max());
}

TEST_CASE("A small fleet shows every probe at once, however slow the machine is") {
  ProbedFleet fleet{200, 900ms};
  CHECK(fleet.probe(Probe::routine, 100) == 100);
  CHECK(fleet.probe(Probe::change, 100) == 100);
}

TEST_CASE("Routine probes of a large fleet share a snapshot, and a change does not wait for it") {
  ProbedFleet fleet{10'000, 50ms};
  CHECK(fleet.probe(Probe::routine, 2'000) == 2);
  CHECK(fleet.probe(Probe::change, 1) == 1);
}

TEST_CASE("A snapshot of the changed clusters leaves the routine results due") {
  ProbedFleet fleet{10'000, 50ms};
  fleet.probe(Probe::routine, 2);
  const auto due = fleet.schedule.due();
  REQUIRE(due != Time::max());
  CHECK(fleet.probe(Probe::change, 1) == 1);
  CHECK(fleet.schedule.due() == due);
  CHECK(fleet.schedule.scope_at(due) == SnapshotSchedule::Scope::fleet);
}

TEST_CASE("The changes of one failover are not delayed") {
  ProbedFleet fleet{1'000, 5ms, 1s};
  CHECK(fleet.probe(Probe::change, 30) == 30);
}

TEST_CASE("A flood of changes leaves three quarters of the time to other work") {
  ProbedFleet fleet{10'000, 50ms};
  fleet.probe(Probe::change, 1'000);
  const auto began = fleet.now;
  const auto building = fleet.probe(Probe::change, 30'000) * fleet.build_time;
  CHECK(building * 100 / (fleet.now - began) >= 24);
  CHECK(building * 100 / (fleet.now - began) <= 25);
  CHECK(fleet.longest_delay <= 4 * fleet.build_time);
}

TEST_CASE("No result is delayed by more than half a poll interval") {
  ProbedFleet fleet{10'000, 300ms, 1s};
  fleet.probe(GENERATE(Probe::routine, Probe::change), 10'000);
  CHECK(fleet.longest_delay > 0ms);
  CHECK(fleet.longest_delay <= 500ms);
}
