// A master that is killed under load, replaced, and comes back: nobody writes to it, and it becomes a replica.
#include <atomic>
#include <chrono>
#include <string>
#include <thread>
#include <utility>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using e2e::contains;

sandbox::Layout layout(sandbox::Flavour flavour) {
  static_cast<void>(sandbox::found_or_skip(sandbox::find_database(flavour)));
  auto layout = sandbox::star(3);
  layout.flavour = flavour;
  // A killed server has all that it committed only if it flushes each commit.
  layout.settings = {"innodb-flush-log-at-trx-commit=1"};
  return layout;
}

// What a server with a recovering orchestrator needs. The account of replication comes from a table, as people have it.
e2e::Settings settings(e2e::Settings more = {}) {
  const auto account = sandbox::recovery_account();
  const auto replication = sandbox::replication_account();
  more.merge(e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"},
                           {"MySQLTopologyUser", e2e::quoted(account.name)},
                           {"MySQLTopologyPassword", e2e::quoted(account.password)},
                           {"RecoverMasterClusterFilters", R"(["*"])"},
                           {"ReplicationCredentialsQuery",
                            e2e::quoted("SELECT '" + replication.name + "', '" + replication.password + "'")}});
  return more;
}

// "" while the session is being ended with all others.
std::string read_only(sandbox::Server& server) {
  try {
    return server.query("SELECT @@GLOBAL.read_only").scalar();
  } catch (const sandbox::SqlError&) {
    return "";
  }
}

bool write(const sandbox::Server& server) {
  try {
    server.connect(sandbox::application_account()).execute("INSERT INTO app.t VALUES ()");
    return true;
  } catch (const sandbox::SqlError&) {
    return false;
  }
}

// A master with two replicas, whose place one of them takes.
struct Cluster {
  explicit Cluster(sandbox::Flavour flavour) : servers(layout(flavour)) {
    old_master.execute("CREATE DATABASE app");
    old_master.execute("CREATE TABLE app.t (id BIGINT AUTO_INCREMENT PRIMARY KEY)");
    REQUIRE(write(old_master));
    REQUIRE(servers.wait_caught_up(old_master, 20s));
  }

  // Kills the master and waits for the successor.
  void lose_master() {
    old_master.kill();
    REQUIRE(support::wait_until([&] { return successor() != nullptr; }, 20s));
    new_master = successor();
    REQUIRE(write(*new_master));
  }

  // Starts the old master, to which clients try to write at once, and says how long it took their writes.
  std::chrono::milliseconds bring_back() {
    old_master.launch();
    REQUIRE(support::wait_until([&] { return old_master.ready(); }, sandbox::server_start_deadline, 5ms));
    const auto back = Clock::now();
    static_cast<void>(support::wait_until([&] { return read_only(old_master) == "1"; }, 10s, 5ms));
    const auto open = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - back);
    CHECK_FALSE(write(old_master));
    return open;
  }

  bool follows_new_master() {
    return support::wait_until(
        [&] { return sandbox::replication_runs(old_master) && sandbox::caught_up(old_master, *new_master); }, 20s);
  }

  sandbox::Topology servers;
  sandbox::Server& old_master = servers.master();
  sandbox::Server* new_master = nullptr;

 private:
  sandbox::Server* successor() {
    for (const std::size_t at : {1U, 2U}) {
      if (read_only(servers[at]) == "0") return &servers[at];
    }
    return nullptr;
  }
};

}  // namespace

TEST_CASE("an old master is read-only within a second of its return, and rejoins when it is told to") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  Cluster cluster(flavour);
  e2e::RunningServer server(settings());
  server.start();
  REQUIRE(server.discover(cluster.old_master, 3));
  cluster.lose_master();
  const auto open = cluster.bring_back();
  INFO(server.log());
  CHECK(open < 1s);

  const auto name = cluster.old_master.endpoint();
  const auto successor = cluster.new_master->endpoint() + "\n";
  CHECK(server.answer({"-c", "rejoin", "-i", name, "--dry-run"}) == successor);
  CHECK(sandbox::replication_status(cluster.old_master).empty());
  CHECK(server.answer({"-c", "rejoin", "-i", name}) == successor);
  REQUIRE(write(*cluster.new_master));
  CHECK(cluster.follows_new_master());
  CHECK(support::wait_until([&] { return contains(server.log(), name + " replicates from its cluster again"); }, 20s));

  // From now on it is a replica like any other, also after a restart of the program.
  CHECK(server.stop() == 0);
  const auto logged = server.log().size();
  server.start();
  cluster.old_master.execute("SET GLOBAL read_only = 0");
  CHECK(support::wait_until([&] { return read_only(cluster.old_master) == "1"; }, 20s));
  CHECK(server.logs("it is a replica and read_only is off"));
  CHECK_THAT(server.log().substr(logged), !Catch::Contains("old master " + name));
}

TEST_CASE("an old master with transactions of its own stays read-only, and they are listed") {
  Cluster cluster(sandbox::Flavour::mariadb);
  e2e::RunningServer server(settings({{"AutoRejoinDeposedMaster", "true"}}));
  server.start();
  REQUIRE(server.discover(cluster.old_master, 3));
  cluster.lose_master();
  // While no node runs, it comes back and takes a write.
  REQUIRE(support::wait_until([&] { return contains(server.log(), "has taken the place of"); }, 20s));
  REQUIRE(server.stop() == 0);
  cluster.old_master.start();
  REQUIRE(write(cluster.old_master));
  const auto extra = cluster.old_master.query("SELECT @@GLOBAL.gtid_binlog_pos").scalar();
  server.start();
  INFO(server.log());
  CHECK(support::wait_until([&] { return read_only(cluster.old_master) == "1"; }, 20s));

  const auto refused = server.client({"-c", "rejoin", "-i", cluster.old_master.endpoint()});
  CHECK(refused.exit_status == 1);
  CHECK(refused.output == "[\"" + extra + "\"]\n");
  CHECK(contains(refused.errors, "has 1 transaction that " + cluster.new_master->endpoint() + " lacks: " + extra));
  CHECK(support::wait_until([&] { return contains(server.log(), "an old master cannot rejoin its cluster"); }, 20s));
  CHECK(sandbox::replication_status(cluster.old_master).empty());
}

TEST_CASE("a master that was killed under load rejoins, or names what only it has") {
  Cluster cluster(sandbox::Flavour::mariadb);
  e2e::RunningServer server(settings());
  server.start();
  REQUIRE(server.discover(cluster.old_master, 3));
  std::atomic<int> written = 0;
  std::jthread client([&] {
    while (write(cluster.old_master)) ++written;
  });
  REQUIRE(support::wait_until([&] { return written > 100; }, 20s));
  cluster.lose_master();
  client.join();
  CHECK(cluster.bring_back() < 1s);
  const auto rejoined = server.client({"-c", "rejoin", "-i", cluster.old_master.endpoint()});
  INFO(rejoined.output << rejoined.errors << server.log());
  if (rejoined.exit_status == 0) {
    CHECK(cluster.follows_new_master());
  } else {
    CHECK(rejoined.output.starts_with("[\"0-"));
    CHECK(sandbox::replication_status(cluster.old_master).empty());
  }
}

TEST_CASE("a person may open an old master again, and it is left alone then") {
  Cluster cluster(sandbox::Flavour::mariadb);
  e2e::RunningServer server(settings());
  server.start();
  REQUIRE(server.discover(cluster.old_master, 3));
  cluster.lose_master();
  static_cast<void>(cluster.bring_back());
  REQUIRE(support::wait_until([&] { return contains(server.log(), "answers and is read-only now"); }, 20s));
  cluster.old_master.execute("SET GLOBAL read_only = 0");
  CHECK(support::wait_until([&] { return contains(server.log(), "was made writable by somebody"); }, 20s));
  CHECK(read_only(cluster.old_master) == "0");
  CHECK(server.stop() == 0);
  server.start();
  REQUIRE(server.discover(cluster.old_master, 3));
  CHECK_FALSE(support::wait_until([&] { return read_only(cluster.old_master) == "1"; }, 2s));
}

TEST_CASE("the next leader of a group closes an old master as well, and lets it rejoin by itself") {
  Cluster cluster(sandbox::Flavour::mariadb);
  e2e::GroupOfServers group(3, settings({{"AutoRejoinDeposedMaster", "true"}}));
  group.start();
  const auto first = group.leader();
  REQUIRE(group[first].discover(cluster.old_master, 3));
  cluster.lose_master();
  REQUIRE(support::wait_until([&] { return contains(group[first].log(), "has taken the place of"); }, 20s));
  const auto second = (first + 1) % group.size();
  REQUIRE(group.let_lead(second));
  const auto open = cluster.bring_back();
  INFO(group[second].log());
  CHECK(open < 1s);
  CHECK(cluster.follows_new_master());
  CHECK(read_only(cluster.old_master) == "1");
}
