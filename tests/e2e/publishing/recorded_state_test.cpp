// What the server has recorded of masters and replicas holds after it is killed.
#include <string>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;

e2e::Settings recovering_with(e2e::Settings settings) {
  settings.insert({{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                   {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                   {"RecoverMasterClusterFilters", R"(["*"])"}});
  return settings;
}

bool instance_shows(const e2e::RunningServer& server, const sandbox::Server& of, const std::string& text) {
  return support::wait_until([&] { return e2e::contains(server.instance(of), text); }, 20s);
}

bool becomes_writable(sandbox::Server& server) {
  return support::wait_until([&] { return server.query("SELECT @@global.read_only + 0").scalar() == "0"; }, 20s);
}

// How far the server has applied its log: it grows with each write to the state.
std::string applied_index(const e2e::RunningServer& server) {
  const auto metrics = sandbox::http_request({.port = server.port(), .target = "/metrics"}).body;
  const auto line = metrics.find("\norchestrator_raft_applied_index");
  REQUIRE(line != std::string::npos);
  return metrics.substr(line, metrics.find('\n', line + 1) - line);
}

// Until nothing has been written for longer than a probe and a round of positions take.
bool comes_to_rest(const e2e::RunningServer& server) {
  const auto is_quiet = [&] {
    const auto before = applied_index(server);
    return !support::wait_until([&] { return applied_index(server) != before; }, 4s, 100ms);
  };
  return support::wait_until(is_quiet, 30s);
}

}  // namespace

TEST_CASE("bytes that are not UTF-8 in an alias and in a replica's error hold up neither recording nor a failover") {
  sandbox::Topology topology(e2e::mariadb_star(3));
  topology[0].execute("CREATE DATABASE bytes");
  topology[0].execute("CREATE TABLE bytes.t (k VARBINARY(16) PRIMARY KEY)");
  REQUIRE(topology.wait_caught_up(topology[0], 20s));
  topology[2].execute("SET STATEMENT sql_log_bin = 0 FOR INSERT bytes.t VALUES (x'e9fe')");
  topology[0].execute("SET SESSION binlog_format = STATEMENT");
  topology[0].execute("INSERT bytes.t VALUES (_binary'\xe9\xfe')");
  e2e::RunningServer server(recovering_with({{"DetectClusterAliasQuery", R"("SELECT x'636166e90000'")"}}));
  server.start();
  REQUIRE(server.discover(topology[0], 3));
  REQUIRE(instance_shows(server, topology[2], "Duplicate entry"));
  CHECK(server.client({"-c", "discover", "-i", topology[2].endpoint()}).exit_status == 0);
  CHECK(server.answer({"-c", "which-cluster-alias", "-i", topology[0].endpoint()}) == "caf\\xE9\n");
  CHECK_FALSE(e2e::contains(server.log(), "UTF-8"));
  topology[0].kill();
  CHECK(becomes_writable(topology[1]));
}

TEST_CASE("a master's recent position survives a power cut, so a replica that lacks too much is not promoted") {
  sandbox::Topology topology(e2e::mariadb_star(2));
  e2e::RunningServer server(recovering_with({{"MaxLostTransactions", "5"}}));
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  topology[1].kill();
  REQUIRE(instance_shows(server, topology[1], R"("IsLastCheckValid":false)"));
  // The master notices at its next write, and is recorded because it has lost a replica.
  topology[0].execute("CREATE DATABASE noticed");
  REQUIRE(comes_to_rest(server));
  for (int number = 0; number < 20; ++number) topology[0].execute("CREATE DATABASE d" + std::to_string(number));
  const auto position = topology[0].query("SELECT @@gtid_current_pos").scalar();
  REQUIRE(instance_shows(server, topology[0], position));
  CHECK(comes_to_rest(server));

  server.kill();
  topology[0].kill();
  topology[1].start();
  server.start();
  CHECK(e2e::contains(server.instance(topology[0]), position));
  CHECK(support::wait_until([&] { return e2e::contains(server.log(), "is not replaced"); }, 20s));
  CHECK(topology[1].query("SELECT @@global.read_only + 0").scalar() == "1");
}

TEST_CASE("after a power cut a replica is promoted only if it was receiving before") {
  sandbox::Topology topology(e2e::mariadb_star(2));
  e2e::RunningServer server(recovering_with({}));
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(server.client({"-c", "discover", "-i", topology[1].endpoint()}).exit_status == 0);  // returns when recorded
  const bool was_receiving = GENERATE(true, false);
  CAPTURE(was_receiving);
  if (!was_receiving) {
    topology[1].execute("STOP SLAVE IO_THREAD");
    REQUIRE(instance_shows(server, topology[1], R"("ReplicationIOThreadState":0)"));
    REQUIRE(comes_to_rest(server));
  }
  server.kill();
  topology[0].kill();
  topology[1].restart();
  server.start();
  if (was_receiving) {
    const bool is_promoted = becomes_writable(topology[1]);
    INFO(server.log());
    CHECK(is_promoted);
  } else {
    CHECK(support::wait_until([&] { return e2e::contains(server.log(), "not receiving before the failure"); }, 20s));
    CHECK(topology[1].query("SELECT @@global.read_only + 0").scalar() == "1");
  }
}

TEST_CASE("a successor keeps the alias that was made of its predecessor's name, also after a restart") {
  sandbox::Topology topology(e2e::mariadb_star(2));
  e2e::RunningServer server(
      recovering_with({{"DetectClusterAliasQuery", R"json("SELECT CONCAT('node', @@port)")json"}}));
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  const auto alias = "node" + std::to_string(topology[0].port());
  const auto names_successor = [&] {
    return server.client({"-c", "which-cluster-master", "-alias", alias}).output == topology[1].endpoint() + "\n";
  };
  topology[0].kill();
  REQUIRE(becomes_writable(topology[1]));
  CHECK(support::wait_until(names_successor, 10s));
  CHECK(server.stop() == 0);
  server.start();
  REQUIRE(instance_shows(server, topology[1], R"("IsLastCheckValid":true)"));
  CHECK(names_successor());
}
