// When an old master stopped acknowledging transactions.
#include "supervisor/certificate_settlement.hpp"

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

}  // namespace topology::supervisor
