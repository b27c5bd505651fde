// What the driver relies on. Run it with ORCHESTRATOR_TEST_PROXYSQL too whenever it or the stand-in changes.
#include <future>

#include "failover/watched_cluster.hpp"
#include "routing/proxysql.hpp"

TEST_CASE("ProxySQL's admin interface behaves as the driver expects") {
  e2e::ProxySql proxy;
  const auto ports_in = [&](const std::string& table) {
    return proxy.admin("SELECT COALESCE(SUM(port), 0) FROM " + table).scalar();
  };
  const auto retries_in = [&](const std::string& table) {
    return proxy
        .admin("SELECT variable_value FROM " + table + " WHERE variable_name = 'mysql-query_retries_on_failure'")
        .scalar();
  };
  const auto error_of = [&](const std::string& statement) -> unsigned {
    try {
      proxy.admin(statement);
      return 0;
    } catch (const sandbox::SqlError& error) {
      return error.number();
    }
  };

  proxy.admin(
      "INSERT INTO mysql_servers (hostname, port, status) VALUES ('127.0.0.95', 1, 'ONLINE'), ('127.0.0.95', 2, "
      "'OFFLINE_HARD'); LOAD MYSQL SERVERS TO RUNTIME");
  CHECK(ports_in("runtime_mysql_servers") == "0");  // only the first statement has run
  proxy.run("SAVE MYSQL SERVERS TO DISK; LOAD MYSQL SERVERS TO RUNTIME; SAVE MYSQL SERVERS FROM RUNTIME;");
  CHECK(ports_in("mysql_servers") == "1");
  CHECK(error_of("SELECT * FROM missing") == 1045);

  proxy.admin("SET mysql-query_retries_on_failure = 0");
  CHECK(retries_in("global_variables") + retries_in("runtime_global_variables") == "01");
  proxy.run("LOAD MYSQL VARIABLES TO RUNTIME; SAVE MYSQL VARIABLES TO DISK; PROXYSQL READONLY;");
  CHECK(error_of("UPDATE mysql_servers SET port = port WHERE 0") == 1045);
  CHECK(ports_in("runtime_mysql_servers") == "1");

  proxy.kill();
  proxy.start();
  CHECK(ports_in("mysql_servers") == "3");
  CHECK(retries_in("runtime_global_variables") == "0");
}

TEST_CASE("ProxySQL holds statements back while its writer is paused, and counts those that run") {
  e2e::WatchedCluster cluster({.servers = 2});
  const e2e::ProxySql proxy;
  const auto& master = cluster.servers[0];
  const auto port = static_cast<std::uint16_t>(std::stoi(proxy.address().substr(proxy.address().find(':') + 1)));
  proxy.admin("INSERT INTO mysql_servers (hostgroup_id, hostname, port) VALUES (10, '" + master.host() + "', " +
              std::to_string(master.port()) + ")");
  const auto uses = [&](const std::string& count) {
    return support::wait_until(
        [&] { return proxy.admin("SELECT SUM(ConnUsed) FROM stats_mysql_connection_pool").scalar() == count; },
        e2e::patience);
  };
  int row = 0;
  for (const std::string pause : {"status = 'OFFLINE_SOFT'", "weight = 0"}) {
    proxy.run("UPDATE mysql_servers SET " + pause + "; LOAD MYSQL SERVERS TO RUNTIME;");
    auto insert = std::async(std::launch::async, [&] {
      sandbox::SqlConnection({"127.0.0.1", port, sandbox::application_account()})
          .execute("INSERT INTO app.written VALUES (" + std::to_string(++row) + ")");
    });
    CHECK(insert.wait_for(std::chrono::milliseconds(300)) == std::future_status::timeout);
    auto lock = master.connect(sandbox::root_account());
    lock.execute("LOCK TABLES app.written WRITE");
    proxy.run("UPDATE mysql_servers SET status = 'ONLINE', weight = 1; LOAD MYSQL SERVERS TO RUNTIME;");
    CHECK(uses("1"));
    lock.execute("UNLOCK TABLES");
    CHECK_NOTHROW(insert.get());
    CHECK(uses("0"));
  }
}
