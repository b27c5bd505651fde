// A server whose rows may differ from the master's is not promoted, and harmless writes on a replica cause no outage.
#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using sandbox::Flavour;

// A pair with 50 rows.
class Pair : public e2e::SupervisedCluster {
 public:
  explicit Pair(Flavour flavour, e2e::Settings settings = {}, std::vector<std::string> options = {})
      : SupervisedCluster(
            {.flavour = flavour, .servers = 2, .semi_sync = sandbox::SemiSync::on, .settings = std::move(options)},
            with_rejoin(std::move(settings))) {
    for (int row = 1; row <= 50; ++row)
      (*this)[0].execute("INSERT INTO app.written VALUES (" + std::to_string(row) + ")");
    REQUIRE(catches_up(1, 0));
    cluster().set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  }

  [[nodiscard]] bool catches_up(std::size_t replica, std::size_t source) {
    return awaits([&] { return sandbox::caught_up((*this)[replica], (*this)[source]); });
  }
  // Until the node has noticed it. A process that has just started cannot be told from the next one.
  [[nodiscard]] bool relaxes(std::size_t number, const std::string& assignment) {
    const auto seen = server().log().size();
    (*this)[number].execute("SET GLOBAL " + assignment);
    return awaits([&] {
      return e2e::contains(server().log().substr(seen), "a crash of " + (*this)[number].endpoint()) &&
             std::stoi((*this)[number].query("SHOW STATUS LIKE 'Uptime'").text("Value")) > 2;
    });
  }
  [[nodiscard]] bool shows(const std::string& text) {
    return awaits([&] { return e2e::contains(server().client({"status", "shop"}).output, text); });
  }
  [[nodiscard]] bool logs(const std::string& text) {
    return awaits([&] { return e2e::contains(server().log(), text); });
  }
  // After a probe that shows the latest change.
  [[nodiscard]] bool is_ready() {
    order("refresh", {1});
    order("refresh", {0});
    return awaits([&] {
      return server().client({"failover-readiness"}).exit_status == 0 &&
             !e2e::contains(server().client({"status", "shop"}).output, "diverged");
    });
  }
  [[nodiscard]] bool records(const std::string& verdict) {
    return awaits([&] { return e2e::contains(server().client({"audit-recovery", "shop"}).output, verdict); });
  }
  [[nodiscard]] int run(const std::vector<std::string>& command) { return server().client(command).exit_status; }
  [[nodiscard]] std::string rows_on(std::size_t number) {
    return (*this)[number].query("SELECT COUNT(*) FROM app.written").scalar();
  }

 private:
  static e2e::Settings with_rejoin(e2e::Settings settings) {
    settings.emplace("AutoRejoinDeposedMaster", "true");
    return settings;
  }
  bool awaits(const std::function<bool()>& condition) {
    const bool holds = support::wait_until(condition, 30s, 100ms);
    if (!holds) UNSCOPED_INFO(server().client({"status", "shop"}).output << server().log());
    return holds;
  }
};

TEST_CASE("a changed replica is promoted only with accepted loss, and the old master keeps its rows") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  shop[1].execute("DELETE FROM app.written WHERE number <= 40");
  shop[0].execute("INSERT INTO app.written VALUES (51), (52)");
  REQUIRE(shop.logs("have changed the table app.written"));
  CHECK(shop.shows("diverged"));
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
  CHECK(shop.shows("ack-errant-transactions"));
}

TEST_CASE("FLUSH, ANALYZE and an accepted heartbeat on a replica prevent no failover") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  shop[0].execute("CREATE TABLE app.beat (id INT PRIMARY KEY, at INT)");
  shop[0].execute("INSERT INTO app.beat VALUES (1, 0)");
  REQUIRE(shop.catches_up(1, 0));
  shop[1].execute("FLUSH PRIVILEGES");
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

TEST_CASE("a replica that crashes without flushing is in doubt until it is accepted, and a shutdown is harmless") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  auto& replica = shop[1];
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
  shop[1].execute("SET GLOBAL sync_binlog = 0");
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

TEST_CASE("an account that the successor lacks is named") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql));
  shop[0].execute("GRANT SELECT ON mysql.user TO '" + sandbox::recovery_account().name + "'@'%'");
  REQUIRE(shop.catches_up(1, 0));
  const auto readiness = [&] { return shop.server().client({"failover-readiness"}).output; };
  CHECK_THAT(readiness(), !Contains("are missing there"));
  auto session = shop[0].connect(sandbox::root_account());
  session.execute("SET sql_log_bin = 0");
  session.execute("CREATE USER till IDENTIFIED BY 'Till-pass-1'");
  CHECK_THAT(readiness(), Contains("are missing there, or have another password: till@%"));
}

TEST_CASE("a hook that cannot veto delays a failover by seconds only") {
  Pair shop(Flavour::mariadb, {{"OnFailureDetectionProcesses", R"(["exec sleep 600"])"}});
  shop[0].kill();
  CHECK(shop.publishes(1));
  CHECK(shop.logs("is no longer awaited"));
}

}  // namespace
