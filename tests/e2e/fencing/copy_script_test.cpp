// Rebuilds by orchestrator-rebuild-mariadb, with data of a realistic shape.
#include <future>

#include "failover/watched_cluster.hpp"
#include "fencing/local_copy.hpp"
#include "skip.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

struct CopiedPair {
  explicit CopiedPair(std::vector<std::string> options = {}, e2e::Settings settings = {})
      : cluster({.servers = 2, .settings = std::move(options)}) {
    if (!std::filesystem::exists("/usr/bin/mariadb-backup")) support::skip_test("mariadb-backup is missing");
    const auto shell = cluster.directory.path() / "shell";
    e2e::write_local_shell(cluster.servers, shell);
    settings.emplace("RebuildCheckProcesses", e2e::one_command(e2e::local_copy_command(shell, "check")));
    settings.emplace("RebuildProcesses", e2e::one_command(e2e::local_copy_command(shell, "copy")));
    cluster.start(std::move(settings));
  }

  // "done", or all that the client has printed.
  std::string rebuild(const std::string& option = "--method=copy") {
    const std::vector<std::string> command{e2e::program("orchestrator-client"), "rebuild", server.endpoint(),
                                           master.endpoint(), option};
    auto client = std::async(std::launch::async, [&] {
      return e2e::run({.command = command, .environment = {{"ORCHESTRATOR_API", cluster.node.url()}}, .limit = 180s});
    });
    while (client.wait_for(20ms) != std::future_status::ready) e2e::start_unless_held(server);
    const auto run = client.get();
    return run.exit_status == 0 ? "done" : run.output + run.errors;
  }

  bool replicates() {
    const auto row = std::to_string(++rows);
    master.execute("INSERT INTO app.written VALUES (" + row + ")");
    return support::wait_until([&] { return server.query("SELECT COUNT(*) FROM app.written").scalar() == row; },
                               e2e::patience);
  }

  e2e::WatchedCluster cluster;
  sandbox::Server& master = cluster.servers[0];
  sandbox::Server& server = cluster.servers[1];
  int rows = 0;
};

const std::string without_log = "SET STATEMENT sql_log_bin = 0 FOR ";

TEST_CASE("a MariaDB copy is complete, is refused, or leaves the old data and channel") {
  const sandbox::TemporaryDirectory keys;
  std::ofstream(keys.path() / "keys") << "1;" << std::string(64, 'a') << "\n";
  CopiedPair pair({"event-scheduler=ON",
                   "plugin-dir=" + sandbox::found_or_skip(sandbox::find_mariadb_plugins()).string(),
                   "plugin-load-add=file_key_management",
                   "file-key-management-filename=" + (keys.path() / "keys").string(), "innodb-encrypt-log=ON"});
  auto& master = pair.master;
  auto& server = pair.server;
  master.execute("GRANT EVENT ON *.* TO recovery");
  master.execute("CREATE TABLE app.heap (n INT) ENGINE = MEMORY");
  CHECK_THAT(pair.rebuild("--dry-run"), Contains("done"));  // its restart empties that table in any case
  const auto elsewhere = "DATA DIRECTORY = '" + (master.directory() / "disk").string() + "'";
  master.execute(without_log + "CREATE TABLE app.far (n INT) " + elsewhere);
  CHECK_THAT(pair.rebuild("--dry-run"), Contains("app/far.isl on the donor leads out"));
  master.execute(without_log + "DROP TABLE app.far");
  server.execute(without_log + "CREATE TABLE app.own (n INT) DATA DIRECTORY = '" +
                 (server.directory() / "disk").string() + "'");
  CHECK_THAT(pair.rebuild("--dry-run"), Contains("leads out of the data directory"));
  server.execute(without_log + "CREATE OR REPLACE TABLE app.own SELECT 5 AS n");
  // As on a mount point.
  for (const auto* each : {&master, &server}) std::filesystem::create_directory(each->directory() / "data/lost+found");
  REQUIRE(pair.replicates());

  std::ofstream(server.directory() / "fails_once").close();
  REQUIRE_THAT(pair.rebuild(), Contains("has its old data and its source again"));
  CHECK(server.query("SELECT n FROM app.own").scalar() == "5");
  REQUIRE(pair.replicates());

  const std::vector<std::string> kinds{"ENGINE = MyISAM",
                                       "ENGINE = Aria",
                                       "ENGINE = CSV",
                                       "ENCRYPTED = YES",
                                       "ENGINE = MyISAM " + elsewhere,
                                       "PARTITION BY HASH (n) PARTITIONS 150",
                                       "ENGINE = MyISAM PARTITION BY HASH (n) PARTITIONS 1000"};
  for (std::size_t at = 0; at < kinds.size(); ++at) {
    master.execute(without_log + "CREATE TABLE app.t" + std::to_string(at) + " (n INT NOT NULL) " + kinds[at] +
                   " SELECT 7 AS n");
  }
  master.execute("CREATE TABLE app.ticks (id INT)");
  master.execute("CREATE EVENT app.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO app.ticks VALUES (@@server_id)");
  REQUIRE(pair.rebuild() == "done");
  for (std::size_t at = 0; at < kinds.size(); ++at) {
    CHECK(server.query("SELECT n FROM app.t" + std::to_string(at)).scalar() == "7");
  }
  CHECK(server.query("SHOW TABLES FROM app LIKE 'own'").empty());
  CHECK(server.query("SELECT STATUS FROM information_schema.EVENTS").scalar() == "SLAVESIDE_DISABLED");
  CHECK(pair.replicates());
}

TEST_CASE("a new server is filled without an override only if it is provably empty") {
  CopiedPair pair;
  auto& server = pair.server;
  REQUIRE(pair.replicates());
  sandbox::reset_replication(server);
  REQUIRE(pair.cluster.node.client({"discover", server.endpoint()}).exit_status == 0);
  CHECK_THAT(pair.rebuild(), Contains("needs SHOW VIEW"));
  server.execute("GRANT SHOW VIEW ON *.* TO recovery");
  CHECK_THAT(pair.rebuild(), Contains("it has the schema app"));
  server.execute("DROP DATABASE app");
  CHECK_THAT(pair.rebuild(), Contains("it has transactions of other servers"));
  for (const auto* each :
       {"RESET MASTER", "SET GLOBAL gtid_slave_pos = ''", "CREATE USER admin", "SET GLOBAL read_only = OFF"}) {
    server.execute(each);
  }
  std::filesystem::create_directory(server.directory() / "data/lost+found");
  CHECK(pair.rebuild("--dry-run") == "done");
  REQUIRE(pair.rebuild() == "done");
  CHECK(pair.replicates());
  CHECK(server.query("SELECT @@read_only").scalar() == "1");
}

TEST_CASE("a MariaDB server whose settings do not fit the data is not copied to") {
  CopiedPair pair;
  std::ofstream(pair.server.directory() / "my.cnf", std::ios::app) << "lower-case-table-names=1\n";
  pair.server.restart();
  CHECK_THAT(pair.rebuild("--dry-run"), Contains("needs lower_case_table_names=0"));
}

TEST_CASE("a replication account that denies this node is trusted only in a declared cluster") {
  e2e::WatchedCluster cluster({.servers = 2});
  cluster.servers[0].execute("GRANT REPLICATION SLAVE ON *.* TO narrow@'192.0.2.%' IDENTIFIED BY 'secret'");
  cluster.start({{"ReplicationUser", R"("narrow")"},
                 {"ReplicationPassword", R"("secret")"},
                 {"RebuildProcesses", R"(["false"])"}});
  const std::vector<std::string> rebuild{"rebuild", cluster.servers[1].endpoint(), "--dry-run"};
  CHECK_THAT(cluster.node.client(rebuild).errors, Contains("--allow replication-account"));
  REQUIRE(cluster.node.client({"protect", "shop", "--durability", "lose"}).exit_status == 0);
  CHECK(cluster.shows({"rebuild", cluster.servers[1].endpoint(), "--dry-run", "--allow", "semi-sync"}, 0, ""));
}

}  // namespace
