// orchestrator keeps the hostgroups of several proxies right.
#include "routing/proxysql.hpp"

#include <array>

#include "failover/watched_cluster.hpp"
#include "routing/manual.hpp"

namespace {

using Catch::Matchers::Contains;
using e2e::patience;

void add_writer(const e2e::ProxySql& proxy, const sandbox::Server& server) {
  proxy.admin("INSERT INTO mysql_servers (hostgroup_id, hostname, port, max_connections, comment) VALUES (10, '" +
              server.host() + "', " + std::to_string(server.port()) + ", 77, 'it''s ours')");
  proxy.admin("LOAD MYSQL SERVERS TO RUNTIME");
  proxy.admin("SAVE MYSQL SERVERS TO DISK");
}

bool routes(const e2e::ProxySql& proxy, int hostgroup, const std::set<std::string>& wanted) {
  std::set<std::string> online;
  const auto is_so = [&] {
    online.clear();
    const auto rows = proxy.admin(
        "SELECT hostname || ':' || port FROM runtime_mysql_servers WHERE status IN ('ONLINE', "
        "'SHUNNED') AND weight > 0 AND hostgroup_id = " +
        std::to_string(hostgroup));
    for (const auto& row : rows.rows) online.insert(row.front().value_or(""));
    return online == wanted;
  };
  const bool does = support::wait_until(is_so, patience);
  if (!does) UNSCOPED_INFO("online: " << Catch::Detail::stringify(online));
  return does;
}

e2e::Settings proxy_settings(const std::string& addresses, e2e::Settings more) {
  more.merge(e2e::Settings{{"ProxySQLAdminAddress", e2e::quoted(addresses)},
                           {"ProxySQLAdminUser", e2e::quoted(e2e::ProxySql::admin_account().name)},
                           {"ProxySQLAdminPassword", e2e::quoted(e2e::ProxySql::admin_account().password)},
                           {"HealthyReplicaRemoveAfterSeconds", "0"},
                           {"HealthyReplicaAddAfterSeconds", "0"}});
  return more;
}

void check_two_proxies(sandbox::Flavour flavour) {
  e2e::WatchedCluster cluster({.flavour = flavour, .semi_sync = sandbox::SemiSync::on});
  const auto name = [&](std::size_t number) { return cluster.servers[number].endpoint(); };
  std::array<e2e::ProxySql, 2> proxies;
  auto& [first, second] = proxies;
  add_writer(first, cluster.servers[0]);
  first.admin("INSERT INTO mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup) VALUES (10, 20)");
  first.run(e2e::manual_block("route.md", "LOAD MYSQL VARIABLES") +
            e2e::manual_block("route.md", "LOAD MYSQL SERVERS"));
  const auto admin = e2e::ProxySql::admin_account();
  cluster.start(proxy_settings("", e2e::routing_settings("ProxySQLHostgroups", {{"proxy1:6032", first.admin_address()},
                                                                                {"proxy2:6032", second.admin_address()},
                                                                                {"orchestrator", admin.name},
                                                                                {"PROXY-PASSWORD", admin.password}})));
  for (const auto& proxy : proxies) {
    REQUIRE(routes(proxy, 10, {name(0)}));
    REQUIRE(routes(proxy, 20, {name(1), name(2)}));
  }
  CHECK_THAT(cluster.node.answer({"proxysql-test"}), Contains(second.admin_address() + ": OK"));
  CHECK_THAT(cluster.node.answer({"proxysql-servers"}), Contains("hostgroup 10: " + name(0) + ", ONLINE"));
  CHECK(cluster.shows({"failover-readiness"}, 0, "mysql-auto_increment_delay_multiplex"));
  CHECK(second.admin("SELECT variable_value FROM runtime_global_variables WHERE variable_name LIKE '%query_retries%'")
            .scalar() == "0");
  CHECK_FALSE(e2e::contains(cluster.node.answer({"failover-readiness"}), first.admin_address()));

  e2e::Client client([&proxies] { return proxies[0].address(); });
  for (const std::size_t successor : {1U, 2U, 0U, 1U}) {
    REQUIRE(client.makes_progress(5, patience));
    REQUIRE(cluster.node.client({"switchover", "shop", name(successor)}).exit_status == 0);
  }
  REQUIRE(client.makes_progress(5, patience));
  CHECK(client.read_only_errors() == 0);
  CHECK(routes(second, 10, {name(1)}));
  CHECK(routes(first, 20, {name(0), name(2)}));
  const auto writer = first.admin(
      "SELECT max_connections, comment FROM runtime_mysql_servers WHERE hostgroup_id = 10 "
      "AND status = 'ONLINE'");
  CHECK(writer.text("max_connections") == "77");
  CHECK_THAT(writer.text("comment"), Catch::StartsWith("it's ours [orchestrator epoch="));

  first.admin("UPDATE mysql_servers SET status = 'OFFLINE_SOFT' WHERE hostgroup_id = 10");
  first.admin("LOAD MYSQL SERVERS TO RUNTIME");
  REQUIRE(routes(first, 10, {name(1)}));

  second.kill();
  CHECK(cluster.shows({"proxysql-test"}, 1, first.admin_address() + ": OK"));
  cluster.servers[1].kill();
  const auto master = cluster.master();
  const auto promoted = std::chrono::steady_clock::now();
  REQUIRE(routes(first, 10, {name(master)}));
  WARN("the proxy followed after " << (std::chrono::steady_clock::now() - promoted) / std::chrono::milliseconds(1)
                                   << " ms");
  REQUIRE(client.makes_progress(5, patience));
  second.start();  // its saved writer is the dead master
  CHECK(routes(second, 10, {name(master)}));
  CHECK(routes(second, 20, {name(2 - master)}));
  client.stop();
  CHECK(cluster.has_rows_of(client, master));
  CHECK_FALSE(e2e::contains(cluster.node.log(), e2e::ProxySql::admin_account().password));
}

}  // namespace

TEST_CASE("Two proxies follow takeovers and a failover, and are repaired") {
  check_two_proxies(sandbox::Flavour::mariadb);
}

TEST_CASE("Two proxies follow a MySQL cluster", "[.][mysql]") {
  check_two_proxies(sandbox::Flavour::mysql);
}

TEST_CASE("A single pair of hostgroups belongs to the cluster that is in it, whose master reads when no replica can") {
  e2e::WatchedCluster cluster({.servers = 2});
  e2e::ProxySql proxy;
  cluster.start(proxy_settings(proxy.admin_address(), {{"ProxySQLWriterHostgroup", "10"},
                                                       {"ProxySQLReaderHostgroup", "20"},
                                                       {"ProxySQLPreFailoverAction", e2e::quoted("weight_zero")}}));
  CHECK(cluster.shows({"kv-status"}, 1, "no known server is in hostgroup 10"));
  CHECK(routes(proxy, 10, {}));
  add_writer(proxy, cluster.servers[0]);
  REQUIRE(routes(proxy, 20, {cluster.servers[1].endpoint()}));
  REQUIRE(cluster.node.client({"switchover", "shop"}).exit_status == 0);
  CHECK(routes(proxy, 10, {cluster.servers[1].endpoint()}));
  for (const auto& [command, reader] : {std::pair("tag", 1U), std::pair("untag", 0U)}) {
    REQUIRE(cluster.node.client({command, cluster.servers[0].endpoint(), "-t", "no-reads"}).exit_status == 0);
    CHECK(routes(proxy, 20, {cluster.servers[reader].endpoint()}));
  }
  cluster.servers[0].execute("STOP SLAVE");
  CHECK(routes(proxy, 20, {cluster.servers[1].endpoint()}));
  proxy.admin("PROXYSQL READONLY");
  CHECK(cluster.shows({"status"}, 2, "PROXYSQL READWRITE"));
}

TEST_CASE("A proxy keeps the operator's rows, and always has a reader with a weight") {
  e2e::WatchedCluster cluster({.servers = 2});
  const auto& replica = cluster.servers[1];
  const e2e::ProxySql proxy;
  proxy.admin("INSERT INTO mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup) VALUES (30, 40)");
  proxy.admin(
      "INSERT INTO mysql_servers (hostgroup_id, hostname, port, status, weight) VALUES "
      "(40, '127.0.0.95', 1, 'OFFLINE_HARD', 70), (20, '" +
      replica.host() + "', " + std::to_string(replica.port()) + ", 'ONLINE', 0)");
  add_writer(proxy, cluster.servers[0]);
  proxy.admin("UPDATE mysql_servers SET max_replication_lag = 5");
  proxy.admin("LOAD MYSQL SERVERS TO RUNTIME");
  proxy.admin(
      "UPDATE global_variables SET variable_value = '0' WHERE variable_name = 'mysql-auto_increment_delay_multiplex'");
  cluster.start(
      proxy_settings(proxy.admin_address(), {{"ProxySQLHostgroups", R"({"shop": {"Writer": 10, "Reader": 20}})"}}));

  CHECK(routes(proxy, 20, {cluster.servers[0].endpoint()}));
  CHECK(cluster.shows({"failover-readiness"}, 0, "mysql-auto_increment_delay_multiplex"));  // it was not loaded
  const auto saves = [&](const std::string& row) {
    return support::wait_until([&] { return !proxy.admin("SELECT 1 FROM disk.mysql_servers WHERE " + row).empty(); },
                               patience);
  };
  CHECK(saves("hostgroup_id = 10 AND max_replication_lag = 0"));
  CHECK(saves("hostgroup_id = 40 AND weight = 70 AND status = 'OFFLINE_HARD'"));

  cluster.node.configure({{"ProxySQLHostgroups", R"({"shop": {"Writer": 11}})"}});
  REQUIRE(cluster.node.client({"reload"}).exit_status == 0);
  CHECK(routes(proxy, 11, {cluster.servers[0].endpoint()}));
}
