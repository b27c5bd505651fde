// The deadlines of a session whose packets are delayed.
#include <optional>

#include "catch.hpp"
#include "event_loop.hpp"
#include "sandbox/packet_delay.hpp"
#include "sandbox_server.hpp"
#include "skip.hpp"
#include "topology/mysql/session.hpp"

using namespace std::chrono_literals;

TEST_CASE("round trips do not count against a deadline, and silence does") {
  constexpr auto round_trip = 300ms;
  std::optional<sandbox::PacketDelay> delay;
  try {
    delay.emplace(round_trip);
  } catch (const std::runtime_error& error) {
    support::skip_test(std::string("A private network cannot be made here: ") + error.what());
  }
  auto layout = test::of_flavour(sandbox::star(1));
  layout.nodes.front().address = "127.0.0.2";
  sandbox::Topology topology(layout);
  test::EventLoop loop;
  const auto options = test::options_for(topology.master(), sandbox::root_account());

  // The login takes four round trips.
  const auto session = loop.run(topology::mysql::Session::connect(loop.executor(), options, test::in(3 * round_trip)));
  REQUIRE(session);
  CHECK((*session)->round_trip() >= round_trip);
  CHECK(loop.run((*session)->execute("SELECT 1", test::in(round_trip / 2))));

  topology.master().freeze();
  const auto answer = loop.run((*session)->execute("SELECT 1", test::in(round_trip)));
  topology.master().thaw();
  REQUIRE_FALSE(answer);
  CHECK(answer.error().code == topology::Errc::timeout);

  // The refusal arrives after the call that connects has returned.
  topology.master().kill();
  const auto refused = loop.run(topology::mysql::Session::connect(loop.executor(), options, test::in(3 * round_trip)));
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == topology::Errc::connection_failed);
  CHECK(refused.error().is_port_closed);
}
