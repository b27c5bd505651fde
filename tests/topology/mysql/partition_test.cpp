// A session whose packets are lost.
#include "catch.hpp"
#include "event_loop.hpp"
#include "sandbox/hosts.hpp"
#include "sandbox_server.hpp"
#include "topology/mysql/session.hpp"
#include "wait_until.hpp"

TEST_CASE("A statement that has timed out does not run when the partition ends") {
  using namespace std::chrono_literals;
  auto hosts = sandbox::hosts_or_skip(2);
  const sandbox::TemporaryDirectory directory;
  sandbox::Server server(sandbox::found_or_skip(sandbox::find_database(sandbox::Flavour::mariadb)), directory.path(),
                         {.name = "db", .address = sandbox::Hosts::address(0), .settings = {}});
  {
    const sandbox::Hosts::Visit there(hosts, 0);
    server.launch();
  }
  const sandbox::Hosts::Visit here(hosts, 1);
  REQUIRE(support::wait_until([&] { return server.ready(); }, 60s));
  auto observer = server.connect(sandbox::root_account());
  test::EventLoop loop;
  const auto session = loop.run(topology::mysql::Session::connect(
      loop.executor(), test::options_for(server, sandbox::root_account()), test::in(10s)));
  REQUIRE(session);

  hosts.cut({0}, {1});
  REQUIRE_FALSE(loop.run((*session)->query("CREATE DATABASE late", test::in(100ms))));
  hosts.heal();
  CHECK_FALSE(support::wait_until([&] { return !observer.query("SHOW DATABASES LIKE 'late'").empty(); }, 2s));
}
