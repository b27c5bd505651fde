// Tests of moving from the Go program: its SQLite file, and its cron jobs while no server runs.
#include <SQLiteCpp/Database.h>

#include <fstream>
#include <iterator>

#include "catch.hpp"
#include "running_server.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;

sandbox::Layout master_and_replica() {
  static_cast<void>(sandbox::found_or_skip(sandbox::find_mariadb()));
  auto layout = sandbox::star(2);
  layout.flavour = sandbox::Flavour::mariadb;
  return layout;
}

e2e::ProgramRun run_program(const e2e::RunningServer& server, const std::vector<std::string>& arguments) {
  e2e::ProgramCall call;
  call.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string()};
  call.command.insert(call.command.end(), arguments.begin(), arguments.end());
  return e2e::run(call);
}

std::string bytes_of(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

// The columns that are imported.
void write_go_file(const std::filesystem::path& file, const sandbox::Server& master, const sandbox::Server& replica) {
  const auto key = [](const sandbox::Server& server) {
    return "'" + server.host() + "', " + std::to_string(server.port());
  };
  const std::string cluster = "'" + master.endpoint() + "'";
  SQLite::Database database(file.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
  const auto table = [&](const std::string& name, const std::string& columns, const std::string& rows) {
    database.exec("CREATE TABLE " + name + " (" + columns + "); INSERT INTO " + name + " VALUES " + rows);
  };
  table("orchestrator_db_deployments", "deployed_version", "('3.2.6')");
  table("database_instance", "hostname, port, master_host, master_port, cluster_name, read_only, last_seen",
        "(" + key(master) + ", '', 0, " + cluster + ", 0, datetime('now')), (" + key(replica) + ", " + key(master) +
            ", " + cluster + ", 1, NULL)");
  table("cluster_alias", "cluster_name, alias", "(" + cluster + ", 'detected'), ('gone:3306', 'gone')");
  table("cluster_alias_override", "cluster_name, alias", "(" + cluster + ", 'shop')");
  table("database_instance_tags", "hostname, port, tag_name, tag_value",
        "(" + key(replica) + ", 'role', 'backup'), ('', 0, '', '')");
  table("database_instance_downtime", "hostname, port, downtime_active, begin_timestamp, end_timestamp, owner, reason",
        "(" + key(replica) + ", 1, datetime('now'), datetime('now', '+1 hour'), 'ann', 'disk'), (" + key(master) +
            ", 1, '2020-01-01 00:00:00', '2020-01-02 00:00:00', 'ann', 'over')");
  table("candidate_database_instance", "hostname, port, last_suggested, promotion_rule",
        "(" + key(replica) + ", datetime('now'), 'must_not')");
  table("global_recovery_disable", "disable_recovery", "(1)");
}

}  // namespace

TEST_CASE("the Go program's SQLite file is imported once, and is not changed", "[client]") {
  sandbox::Topology topology(master_and_replica());
  const std::string master = topology.master().endpoint();
  const std::string replica = topology.at("node2").endpoint();
  e2e::RunningServer server;
  write_go_file(server.state_file(), topology.master(), topology.at("node2"));
  const std::string original = bytes_of(server.state_file());
  CHECK(run_program(server, {"check-config"}).exit_status == 0);
  CHECK(run_program(server, {"check-start"}).exit_status == 0);
  server.start();
  INFO(server.log());
  CHECK(contains(server.log(), "imported 2 instances, 1 aliases, 1 alias overrides, 1 tags, 1 downtimes and 1 "));
  REQUIRE(support::wait_until(
      [&] { return e2e::occurrences(server.answer({"-c", "topology", "-i", master}), ",ok,") == 2; }, 20s));
  CHECK(server.answer({"-c", "clusters-alias"}) == master + ",shop\n");
  CHECK(server.answer({"-c", "tags", "-i", replica}) == "role=backup\n");
  CHECK(server.answer({"-c", "downtimed"}) == replica + "\n");
  CHECK(server.answer({"-c", "bulk-promotion-rules"}) == replica + " must_not\n");
  CHECK(server.answer({"-c", "check-global-recoveries"}) == "disabled\n");
  CHECK(run_program(server, {"-c", "enable-global-recoveries"}).exit_status == 0);
  REQUIRE(server.stop() == 0);

  server.start();
  CHECK(server.answer({"-c", "check-global-recoveries"}) == "enabled\n");
  REQUIRE(server.stop() == 0);
  CHECK(bytes_of(server.state_file()) == original);
  std::filesystem::remove(server.state_file());
  server.start();
  CHECK(server.answer({"-c", "clusters-alias"}) == master + ",shop\n");
}

TEST_CASE("orchestrator -c works on the state while no server runs", "[client]") {
  sandbox::Topology topology(master_and_replica());
  const std::string master = topology.master().endpoint();
  const std::string replica = topology.at("node2").endpoint();
  e2e::RunningServer server;
  const auto output = [&](const std::vector<std::string>& arguments) {
    const auto result = run_program(server, arguments);
    CHECK(result.errors.empty());
    return result.output;
  };
  CHECK(output({"-c", "discover", "-i", master + "," + replica}) == master + "\n" + replica + "\n");
  CHECK(output({"-c", "begin-downtime", "-i", replica, "-reason", "disk", "-duration", "1h"}) == replica + "\n");
  CHECK(output({"-c", "which-cluster-master", "-i", replica}) == master + "\n");
  CHECK(output({"-c", "instance-status", "-i", replica}).starts_with("[0s,ok,"));
  server.start();
  CHECK(output({"-c", "which-downtimed-instances"}) == replica + "\n");
}
