// Binary logs that cannot be read to their end, or from their start.
#include <fstream>

#include "control_fixture.hpp"
#include "supervisor/fence/evidence.hpp"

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

TEST_CASE("a crash is told from a shutdown and a rotation, wherever the last commit begins") {
  auto layout = sandbox::star(1);
  layout.flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  static_cast<void>(sandbox::found_or_skip(sandbox::find_database(layout.flavour)));
  layout.settings = {"binlog-checksum=NONE", "loose-binlog-transaction-compression=ON",
                     "innodb-flush-log-at-trx-commit=1"};
  sandbox::Topology servers(layout);
  auto& server = servers[0];
  prepare_for_load(server);
  const auto seems_crashed_after = [&](const std::function<void()>& end) {
    server.execute("INSERT INTO app.t () VALUES ()");
    end();
    if (!server.running()) server.start();
    Controlled control(server);
    const auto state = control.state();
    return control
        .run(topology::supervisor::find_crashed_log(*control, state, control_options(server), Controlled::soon()))
        .has_value();
  };
  if (layout.flavour == sandbox::Flavour::mysql) {  // as after a rebuild
    server.execute("SET GLOBAL gtid_purged = '+00000000-0000-0000-0000-000000000009:1-5'");
  }
  CHECK(seems_crashed_after([&] { server.kill(); }));
  CHECK_FALSE(seems_crashed_after([&] { server.stop(); }));
  CHECK_FALSE(seems_crashed_after([&] { server.execute("FLUSH BINARY LOGS"); }));
}

}  // namespace test
