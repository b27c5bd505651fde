// Tests of the engine's session with one server.
#include "engine/server.hpp"

#include "catch.hpp"
#include "event_loop.hpp"
#include "silent_server.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;
using topology::operations::Urgency;

TEST_CASE("Steps of a planned operation share one login to a silent server, and those of a recovery do not") {
  const auto [urgency, logins] = GENERATE(table<Urgency, std::size_t>({{Urgency::planned, 1}, {Urgency::recovery, 2}}));
  const test::SilentServer silent;
  test::EventLoop loop;
  topology::operations::Options options;
  options.connect_timeout = 500ms;
  topology::mysql::ConnectOptions connect;
  connect.server = silent.key();
  topology::operations::Server server(loop.executor(), connect, options, urgency);
  const auto times_out = [&] { return loop.run(server.read()).error().code == topology::Errc::timeout; };
  CHECK(times_out());
  CHECK(times_out());
  CHECK(silent.connections() == logins);
  CHECK(support::wait_until([&, before = logins] { return times_out() && silent.connections() > before; }, 20s));
}
