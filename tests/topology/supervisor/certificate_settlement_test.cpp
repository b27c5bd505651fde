// When an old master stopped acknowledging transactions.
#include "supervisor/fence/certificate_settlement.hpp"

#include "catch.hpp"
#include "fleet.hpp"

namespace topology::supervisor {

TEST_CASE("A restart is harmless only if the old master was seen down until it came back read-only") {
  using namespace std::chrono_literals;
  using topology::recovery::Restart;
  const auto now = topology_test::now;
  const auto last_ping = now - 60s;
  FencedMaster master;
  master.read_at = now;
  master.state.uptime = 1s;
  master.refusals = Refusals{now - 59s, now - 250ms};
  CHECK(end_of(master, last_ping).restart == Restart::read_only);
  CHECK(end_of(master, last_ping).at == now - 59s);

  auto expected = Restart::unobserved;
  SECTION("it came back writable") {
    master.was_writable = true;
  }
  SECTION("it was only unreachable") {
    master.refusals.reset();
  }
  SECTION("it was out of sight for a while") {
    master.refusals->last = now - 30s;
  }
  SECTION("its uptime is too coarse to rule a restart out") {
    master.refusals.reset();
    master.state.uptime = 60s;
  }
  SECTION("a firewall had refused the connections") {
    master.state.uptime = 1h;
    expected = Restart::none;
  }
  CHECK(end_of(master, last_ping).restart == expected);
  CHECK(end_of(master, last_ping).at == now);
}

TEST_CASE("An old master's process is recognized by its own start time") {
  using namespace std::chrono_literals;
  using topology::recovery::Restart;
  const auto now = topology_test::now;
  const auto started = std::chrono::floor<std::chrono::seconds>(now) - 60s;
  FencedMaster master{.read_at = now, .was_writable = true};
  master.state.uptime = 60s;
  master.state.started = started;

  SECTION("it was lost within a second of its start") {
    CHECK(end_of(master, now - 60s, started).restart == Restart::none);
    master.was_writable = false;
    CHECK(end_of(master, now - 60s, started).restart == Restart::unobserved);
  }
  SECTION("the clock of the node that pinged it was ahead") {
    CHECK(end_of(master, now + 2h, started - 1h).restart == Restart::unobserved);
  }
}

}  // namespace topology::supervisor
