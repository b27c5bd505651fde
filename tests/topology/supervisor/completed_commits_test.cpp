// Binary logs that cannot be read to their end, or from their start.
#include "supervisor/completed_commits.hpp"

#include <fstream>

#include "control_fixture.hpp"

namespace test {

TEST_CASE("commit groups are counted up to an incomplete event, and not in purged logs") {
  sandbox::Topology servers(sandbox::star(1));
  auto& server = servers[0];
  prepare_for_load(server);
  std::vector<topology::TransactionSet> before;
  for (int row = 0; row < 3; ++row) {
    before.push_back(Controlled(server).state().executed);
    server.execute("INSERT INTO app.t () VALUES ()");
  }
  const auto newest_log = [&] { return server.query("SHOW MASTER STATUS").text("File"); };
  const auto file = server.directory() / "data" / newest_log();
  server.kill();
  std::ofstream(file, std::ios::app) << "half";
  server.start();
  const auto beyond = [&](const topology::TransactionSet& shared) {
    return EventLoop().run(topology::supervisor::has_completed_commits(
        control_options(server, sandbox::recovery_account()), shared, [] { return true; }));
  };
  CHECK(beyond(before[0]).value());
  CHECK_FALSE(beyond(before[1]).value());
  server.execute("PURGE BINARY LOGS TO '" + newest_log() + "'");
  CHECK(beyond(before[1]).error().code == topology::Errc::unsupported);
}

}  // namespace test
