// Tests of moving from the Go program: its SQLite file, its MySQL schema, and its cron jobs while no server runs.
#include <cstdint>
// SQLiteCpp 3.2 needs that header, and does not include it.
#include <SQLiteCpp/Database.h>

#include <array>
#include <fstream>
#include <future>
#include <iterator>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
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
  table("database_instance_maintenance",
        "hostname, port, maintenance_active, begin_timestamp, end_timestamp, owner, reason",
        "(" + key(replica) + ", 1, datetime('now'), datetime('now', '+1 hour'), 'ann', 'upgrade')");
  table("hostname_unresolve", "hostname, unresolved_hostname, last_registered",
        "('" + replica.host() + "', 'localhost', datetime('now'))");
  table("node_health", "last_seen_active", "(datetime('now', '-1 minute'))");
}

void change_go_file(const std::filesystem::path& file, const std::string& statement) {
  constexpr int lock_wait_ms = 10'000;
  SQLite::Database(file.string(), SQLite::OPEN_READWRITE, lock_wait_ms).exec(statement);
}

// The columns that are imported, and two tables whose names the state uses too. Returns the names of all.
std::string write_go_schema(sandbox::Server& master, const sandbox::Server& replica) {
  const auto key = [](const sandbox::Server& server) {
    return "'" + server.host() + "', " + std::to_string(server.port());
  };
  const std::string cluster = "'" + master.endpoint() + "'";
  const std::string address = "hostname VARCHAR(128), port SMALLINT UNSIGNED, ";
  master.execute("CREATE USER keeper@'127.0.0.1' IDENTIFIED BY 'kept secret'");
  master.execute("GRANT ALL ON orchestrator.* TO keeper@'127.0.0.1'");
  master.execute("CREATE DATABASE orchestrator CHARACTER SET ascii");
  std::string names;
  const auto table = [&](const std::string& name, const std::string& columns, const std::string& rows) {
    master.execute("CREATE TABLE orchestrator." + name + " (" + columns + ")");
    master.execute("INSERT INTO orchestrator." + name + " VALUES " + rows);
    names += (names.empty() ? "orchestrator." : ", orchestrator.") + name;
  };
  table("orchestrator_db_deployments", "deployed_version VARCHAR(128)", "('3.2.6')");
  table("audit", "audit_id BIGINT", "(1)");
  table("access_token", "access_token_id BIGINT", "(1)");
  table("database_instance",
        address + "master_host VARCHAR(128), master_port SMALLINT UNSIGNED, cluster_name VARCHAR(128), " +
            "read_only TINYINT, last_seen TIMESTAMP NULL",
        "(" + key(master) + ", '', 0, " + cluster + ", 0, NOW()), (" + key(replica) + ", " + key(master) + ", " +
            cluster + ", 1, NULL)");
  table("cluster_alias_override", "cluster_name VARCHAR(128), alias VARCHAR(128)", "(" + cluster + ", 'shop')");
  table("database_instance_tags", address + "tag_name VARCHAR(128), tag_value VARCHAR(128)",
        "(" + key(replica) + ", 'note', 'it''s FROM `tag`')");
  table("database_instance_downtime",
        address + "downtime_active TINYINT, begin_timestamp TIMESTAMP NULL, end_timestamp TIMESTAMP NULL, " +
            "owner VARCHAR(128), reason TEXT",
        "(" + key(replica) + ", 1, NOW(), NOW() + INTERVAL 1 HOUR, 'ann', 'disk'), (" + key(master) +
            ", 1, NOW() - INTERVAL 1 HOUR, NOW() - INTERVAL 1 MINUTE, 'ann', 'over')");
  table("candidate_database_instance", address + "last_suggested TIMESTAMP NULL, promotion_rule VARCHAR(16)",
        "(" + key(replica) + ", NOW(), 'must_not')");
  table("global_recovery_disable", "disable_recovery TINYINT", "(1)");
  return names;
}

}  // namespace

TEST_CASE("the Go program's MySQL schema is imported once, into tables beside its own", "[client]") {
  sandbox::Topology topology(master_and_replica());
  const std::string replica = topology.at("node2").endpoint();
  const auto go_tables = write_go_schema(topology.master(), topology.at("node2"));
  const auto checksums = [&] { return topology.master().query("CHECKSUM TABLE " + go_tables).rows; };
  const auto original = checksums();
  e2e::RunningServer server(e2e::backend_settings(topology.master()));
  CHECK(run_program(server, {"-c", "redeploy-internal-db"}).output == "Redeployed internal db\n");
  server.start();
  INFO(server.log());
  CHECK(server.answer({"-c", "clusters-alias"}) == topology.master().endpoint() + ",shop\n");
  CHECK(server.answer({"-c", "tags", "-i", replica}) == "note=it's FROM `tag`\n");
  CHECK(server.answer({"-c", "downtimed"}) == replica + "\n");
  CHECK(server.answer({"-c", "bulk-promotion-rules"}) == replica + " must_not\n");
  CHECK(server.answer({"-c", "check-global-recoveries"}) == "disabled\n");
  CHECK(server.client({"-c", "enable-global-recoveries"}).exit_status == 0);
  CHECK(contains(server.get("backend-query-metrics-raw/600").body, R"(,"ExecuteLatency":)"));
  CHECK(server.get("backend-query-metrics-aggregated/0").body.starts_with(R"({"Count":0,"MaxLatencySeconds":0,)"));
  CHECK(support::wait_until(
      [&] { return contains(server.get("write-buffer-metrics-raw/600").body, "EnqueuedInstances"); }, 20s));
  REQUIRE(server.stop() == 0);
  CHECK(checksums() == original);

  e2e::RunningServer other(e2e::backend_settings(topology.master()));
  other.start();
  CHECK(other.answer({"-c", "check-global-recoveries"}) == "enabled\n");
  server.start();
  CHECK(server.get("grab-election").status == 200);
  const auto has_taken_over = [&] {
    try {
      return server.get("leader-check").status == 200 && other.get("leader-check").status == 404;
    } catch (const std::exception&) {
      return false;  // both close their ports for a moment
    }
  };
  CHECK(support::wait_until(has_taken_over, 30s));
  REQUIRE(other.stop() == 0);
  REQUIRE(server.stop() == 0);
  topology.master().execute("DROP TABLE " + go_tables);
  other.start();
  CHECK(other.answer({"-c", "downtimed"}) == replica + "\n");
}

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
  CHECK(server.logs("imported 2 instances, 1 aliases, 1 alias overrides, 1 tags, 1 downtimes and 1 "));
  CHECK(server.logs("; state in " + server.state_file().string() + ".state"));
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

TEST_CASE("a master that the Go program has replaced is fenced when it returns", "[client]") {
  sandbox::Topology topology(master_and_replica());
  sandbox::Topology replaced(master_and_replica());
  auto& old_master = replaced.master();
  replaced.at("node2").kill();
  e2e::RunningServer server({{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                             {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)}});
  write_go_file(server.state_file(), topology.master(), topology.at("node2"));
  const auto key = [](const sandbox::Server& each) { return "'" + each.host() + "', " + std::to_string(each.port()); };
  for (const auto& statement :
       {"INSERT INTO database_instance VALUES (" + key(old_master) + ", '', 0, 'old', 0, datetime('now', '-2 hours'))",
        "INSERT INTO database_instance_downtime VALUES (" + key(old_master) +
            ", 1, datetime('now'), datetime('now', '+1 day'), 'orchestrator', 'lost-in-recovery')",
        "CREATE TABLE topology_recovery (hostname, port, successor_hostname, successor_port, is_successful, analysis, "
        "end_recovery); INSERT INTO topology_recovery VALUES (" +
            key(old_master) + ", " + key(topology.master()) + ", 1, 'DeadMaster', datetime('now', '-1 hour'))"}) {
    change_go_file(server.state_file(), statement);
  }
  const auto is_read_only = [](sandbox::Server& each) { return each.query("SELECT @@read_only").rows[0][0] == "1"; };
  REQUIRE(!is_read_only(old_master));
  server.start();
  CHECK(support::wait_until([&] { return is_read_only(old_master); }, 20s));
  INFO(server.log());
  CHECK(!is_read_only(topology.master()));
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
  CHECK(output({"-c", "internal-suggest-promoted-replacement", "-i", master, "-d", replica}) == replica + "\n");
  server.start();
  CHECK(output({"-c", "which-downtimed-instances"}) == replica + "\n");
}

TEST_CASE("orchestrator -c continuous opens no port, and takes commands and reloads", "[client]") {
  e2e::RunningServer server;
  sandbox::ProcessOptions options;
  options.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string(), "-c", "continuous"};
  options.log = server.directory() / "log";
  sandbox::Process process(options);
  REQUIRE(support::wait_until([&] { return contains(server.log(), " serves on "); }, 20s));
  CHECK(server.client({"-c", "clusters"}).exit_status == 1);
  CHECK(run_program(server, {"-c", "disable-global-recoveries"}).exit_status == 0);
  server.configure({{"InstancePollSeconds", "7"}});
  const auto reloaded = run_program(server, {"reload"});
  INFO(reloaded.errors);
  CHECK(reloaded.exit_status == 0);
  CHECK(server.logs("changed: InstancePollSeconds"));
  CHECK(process.stop(10s) == 0);
}

TEST_CASE("orchestrator -c needs no credentials on the server's own machine", "[client]") {
  e2e::RunningServer server(e2e::Settings{{"AuthenticationMethod", R"("proxy")"}, {"PowerAuthUsers", R"(["ann"])"}});
  server.start();
  CHECK(server.client({"-c", "disable-global-recoveries"}).exit_status == 1);
  CHECK(run_program(server, {"-c", "disable-global-recoveries"}).exit_status == 0);
  CHECK(server.answer({"-c", "check-global-recoveries"}) == "disabled\n");
  // Only the token of this very command exists.
  CHECK(e2e::occurrences(run_program(server, {"-c", "api-tokens"}).output, "command-") == 1);
}

TEST_CASE("a Raft group of the Go program migrates with its configuration and directories", "[client]") {
  sandbox::Topology topology(master_and_replica());
  const std::string replica = topology.at("node2").endpoint();
  e2e::GroupOfServers group(3);
  const std::array<sandbox::PortLease, 3> lost;
  std::vector<std::string> originals;
  for (std::size_t number = 0; number < group.size(); ++number) {
    const auto file = group[number].state_file();
    write_go_file(file, topology.master(), topology.at("node2"));
    // Each node has led one recovery, whose downtime only it knows.
    for (const auto& each : lost) {
      const auto port = std::to_string(each.port());
      change_go_file(file, "INSERT INTO database_instance VALUES ('127.0.0.1', " + port +
                               ", '', 0, '127.0.0.1:" + port + "', 0, NULL)");
    }
    change_go_file(file, "INSERT INTO database_instance_downtime VALUES ('127.0.0.1', " +
                             std::to_string(lost.at(number).port()) +
                             ", 1, datetime('now'), datetime('now', '+1 hour'), 'orchestrator', 'lost-in-recovery')");
    std::filesystem::create_directories(group.raft_directory(number) / "snapshots/2-8-1700000000000.tmp");
    originals.push_back(bytes_of(file));
    REQUIRE(group.command(number, {"check-config"}).exit_status == 0);
  }
  group.start();
  CHECK(contains(group.client({"-c", "clusters-alias"}).output, topology.master().endpoint() + ",shop\n"));
  CHECK(group.client({"-c", "tags", "-i", replica}).output == "role=backup\n");
  CHECK(e2e::occurrences(group.client({"-c", "which-lost-in-recovery"}).output, "\n") == 3);
  CHECK(group.client({"-c", "check-global-recoveries"}).output == "disabled\n");
  CHECK(contains(group[0].get("maintenance").body, "upgrade"));
  CHECK(contains(group.client({"-c", "show-unresolve-hosts"}).output, " localhost\n"));
  REQUIRE(group.client({"-c", "enable-global-recoveries"}).exit_status == 0);
  group[group.leader()].kill();
  CHECK(group[group.leader()].answer({"-c", "check-global-recoveries"}) == "enabled\n");
  for (std::size_t number = 0; number < group.size(); ++number) {
    CHECK(bytes_of(group[number].state_file()) == originals[number]);
    CHECK_FALSE(contains(group[number].log(), "newer than"));
  }

  // "Importing again" in migrate.md.
  group.kill_all();
  for (std::size_t number = 0; number < group.size(); ++number) {
    auto& node = group[number];
    for (const char* suffix : {".state", ".state-wal", ".state-shm"})
      std::filesystem::remove(node.state_file().string() + suffix);
    node.configure({{"RaftDataDir", e2e::quoted((node.directory() / "second").string())}});
  }
  group.start();
  CHECK(group.client({"-c", "check-global-recoveries"}).output == "disabled\n");

  write_go_schema(topology.master(), topology.at("node2"));
  e2e::GroupOfServers on_mysql(1, e2e::backend_settings(topology.master()));
  on_mysql.start();
  CHECK(on_mysql.client({"-c", "downtimed"}).output == replica + "\n");
}

TEST_CASE("the server does not start beside the Go program, and warns if that has run since the import", "[client]") {
  sandbox::Topology topology(master_and_replica());
  e2e::RunningServer server;
  write_go_file(server.state_file(), topology.master(), topology.at("node2"));
  server.start();
  REQUIRE(server.stop() == 0);
  const auto heartbeat = [&] {
    change_go_file(server.state_file(), "UPDATE node_health SET last_seen_active = datetime('now')");
  };
  heartbeat();
  auto started = std::async(std::launch::async, [&] { return run_program(server, {"http"}); });
  while (started.wait_for(100ms) != std::future_status::ready) heartbeat();
  REQUIRE(contains(started.get().errors, "the Go program is still running"));
  server.start();
  CHECK(support::wait_until([&] { return contains(server.log(), "newer than what was imported"); }, 20s));
}
