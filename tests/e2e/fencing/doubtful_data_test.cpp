// A server whose rows may differ from the master's is not promoted, and harmless writes on a replica cause no outage.
#include "watched_pair.hpp"

namespace fencing {
namespace {

using Catch::Matchers::Contains;

TEST_CASE("a changed replica is promoted only with accepted loss, and the old master keeps its rows") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  shop[1].execute("DELETE FROM app.written WHERE number <= 40");
  shop[0].execute("INSERT INTO app.written VALUES (51), (52)");
  REQUIRE(shop.logs("have changed the table app.written"));
  CHECK(shop.shows("(1 transaction, GTIDs "));
  CHECK_THAT(shop.server().client({"status", "shop"}).output, !Contains("<= 40"));
  CHECK(shop.run({"failover-readiness"}) != 0);
  CHECK(shop.run({"switchover", "shop", shop[1].endpoint(), "--force"}) != 0);

  shop[0].kill();
  REQUIRE(shop.logs("is not replaced"));
  CHECK_FALSE(shop.is_writable(1));
  REQUIRE(shop.run({"recover", shop[0].endpoint(), "--accept-data-loss"}) == 0);
  CHECK(shop.records("UNKNOWN"));

  shop.cluster().start(0);
  REQUIRE(shop.logs("compare the data of both"));
  CHECK(shop.rows_on(0) == "52");
  CHECK(shop.shows("accept-data"));
}

TEST_CASE("FLUSH, ANALYZE, a new account and an accepted heartbeat on a replica prevent no failover") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  shop[0].execute("CREATE TABLE app.beat (id INT PRIMARY KEY, at INT)");
  shop[0].execute("INSERT INTO app.beat VALUES (1, 0)");
  REQUIRE(shop.catches_up(1, 0));
  shop[1].execute("FLUSH PRIVILEGES");
  shop[1].execute("CREATE USER IF NOT EXISTS exporter@localhost IDENTIFIED BY 'Exp-pass-1'");
  static_cast<void>(shop[1].query("ANALYZE TABLE app.written"));
  REQUIRE(shop.is_ready());

  REQUIRE(shop.run({"tag", shop[1].endpoint(), "local-tables=app.beat"}) == 0);
  shop[1].execute("UPDATE app.beat SET at = 1");
  auto session = shop[1].connect(sandbox::root_account());
  for (const auto* const statement : {"SET SESSION binlog_format = STATEMENT", "USE app", "UPDATE beat SET at = 2"}) {
    session.execute(statement);
  }
  shop[0].execute("INSERT INTO app.written VALUES (51)");
  REQUIRE(shop.is_ready());
  SECTION("the latest beat has not been examined") {
    shop[1].execute("UPDATE app.beat SET at = 3");
    shop[0].kill();
    CHECK(shop.publishes(1));
    CHECK_THAT(shop.server().log(), !Contains("in doubt"));
  }
  SECTION("another table is changed") {
    shop[1].execute("UPDATE app.beat SET at = 3");
    shop[1].execute("DELETE FROM app.written WHERE number = 1");
    CHECK(shop.logs("have changed the table app.written"));
    REQUIRE(shop.run({"ack-errant-transactions", shop[1].endpoint(), "-r", "compared"}) == 0);
    CHECK(shop.is_ready());
  }
}

TEST_CASE("a restart that empties a MEMORY table prevents no failover") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  shop[0].execute("CREATE TABLE app.cache (a INT) ENGINE = MEMORY");
  REQUIRE(shop.catches_up(1, 0));
  shop[1].stop();
  shop.cluster().start(1);
  static_cast<void>(shop[1].query("SELECT * FROM app.cache"));
  REQUIRE(shop.is_ready());
  shop[0].kill();
  CHECK(shop.publishes(1));
}

TEST_CASE("a replica that crashes without flushing is in doubt until it is accepted, and a shutdown is harmless") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  Pair shop(flavour);
  auto& replica = shop[1];
  if (flavour == Flavour::mariadb) {  // with GTIDs, it stores its position with its rows
    for (const auto* const each : {"STOP SLAVE", "CHANGE MASTER TO MASTER_USE_GTID = no", "START SLAVE"})
      replica.execute(each);
  }
  const auto relax = [&] {
    REQUIRE(shop.relaxes(1, "innodb_flush_log_at_trx_commit = 2"));
    replica.execute("FLUSH BINARY LOGS");
  };
  relax();
  replica.stop();
  shop.cluster().start(1);
  CHECK(shop.is_ready());

  relax();
  replica.kill();
  shop.cluster().start(1);
  REQUIRE(shop.shows("has crashed while"));
  shop.server().kill();
  shop.server().start();
  REQUIRE(shop.shows("has crashed while"));
  shop[0].kill();
  REQUIRE(shop.logs("is not replaced"));
  CHECK_FALSE(shop.is_writable(1));
  REQUIRE(shop.run({"ack-errant-transactions", replica.endpoint(), "-r", "compared"}) == 0);
  CHECK(shop.publishes(1));
}

TEST_CASE("with MariaDB's default sync_binlog, a crash puts a master in doubt, but no replica") {
  Pair shop(Flavour::mariadb);
  REQUIRE(shop.relaxes(1, "sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 2"));
  REQUIRE(shop.relaxes(0, "sync_binlog = 0"));
  REQUIRE(shop.is_ready());
  shop[1].kill();
  shop.cluster().start(1);
  REQUIRE(shop.is_ready());

  shop[0].kill();
  REQUIRE(shop.publishes(1));
  shop.cluster().start(0);
  REQUIRE(shop.shows("has crashed while"));
  CHECK(shop.run({"rejoin", shop[0].endpoint()}) != 0);
  REQUIRE(shop.run({"rejoin", shop[0].endpoint(), "--force"}) == 0);
  REQUIRE(shop.catches_up(0, 1));
  CHECK(shop.shows("diverged"));
}

TEST_CASE("without log_slave_updates, only what an old master writes as a replica is errant") {
  Pair shop(Flavour::mariadb, {}, {"log-slave-updates=OFF"});
  REQUIRE(shop.run({"switchover", "shop", shop[1].endpoint()}) == 0);
  shop[1].execute("INSERT INTO app.written VALUES (51), (52)");
  REQUIRE(shop.catches_up(0, 1));
  shop[0].execute("FLUSH PRIVILEGES");
  REQUIRE(shop.is_ready());
  shop[0].execute("DELETE FROM app.written WHERE number = 1");
  shop[1].execute("INSERT INTO app.written VALUES (53)");
  CHECK(shop.logs("have changed the table app.written"));
}

TEST_CASE("a successor that would refuse the master's clients prevents a failover") {
  Pair shop(Flavour::mariadb);
  REQUIRE(shop.is_ready());
  shop[1].execute("SET GLOBAL max_connections = 10");
  std::vector<sandbox::SqlConnection> readers;
  CHECK_THROWS_AS(([&] {
                    for (;;) readers.push_back(shop[1].connect(sandbox::application_account()));
                  }()),
                  sandbox::SqlError);
  CHECK(shop.shows("no free connection"));
  readers.clear();
  CHECK(shop.is_ready());
}

TEST_CASE("an account that the successor lacks is named, and prevents a change of master once it is in use") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  Pair shop(flavour);
  shop[0].execute(std::string("GRANT SELECT (User, Host, plugin, ssl_type") +
                  (flavour == Flavour::mysql ? ", account_locked" : "") + ") ON mysql.user TO '" +
                  sandbox::recovery_account().name + "'@'%'");
  REQUIRE(shop.catches_up(1, 0));
  const auto readiness = [&] { return shop.server().client({"failover-readiness"}); };
  CHECK_THAT(readiness().output, !Contains("could not log in"));
  const auto application = shop[0].connect(sandbox::application_account());
  auto session = shop[0].connect(sandbox::root_account());
  session.execute("SET sql_log_bin = 0");
  session.execute("CREATE USER till IDENTIFIED BY 'Till-pass-1'");
  CHECK_THAT(readiness().output, Contains("some users could not log in there: the account till@% is missing"));
  CHECK(readiness().exit_status == 0);

  const auto client = shop[0].connect({"till", "Till-pass-1"});
  CHECK(readiness().exit_status != 0);
  CHECK_THAT(shop.server().client({"switchover", "shop", shop[1].endpoint()}).errors, Contains("--allow admission"));
  CHECK(shop.run({"switchover", "shop", shop[1].endpoint(), "--allow", "admission"}) == 0);
}

TEST_CASE("a hook that cannot veto delays a failover by seconds only") {
  Pair shop(Flavour::mariadb, {{"OnFailureDetectionProcesses", R"(["exec sleep 600"])"}});
  shop[0].kill();
  CHECK(shop.publishes(1));
  CHECK(shop.logs("is no longer awaited"));
}

}  // namespace
}  // namespace fencing
