// A replica that has the GTID of a transaction without its rows is not promoted. A replica with a gap in its binary log
// does not become the source of a replica that needs the missing transactions.
#include <filesystem>

#include "watched_pair.hpp"

namespace fencing {
namespace {

// The replica fails on the first of three rows.
void stop_applier(Pair& shop) {
  auto session = shop[1].connect(sandbox::root_account());
  session.execute("SET sql_log_bin = 0");
  session.execute("INSERT INTO app.written VALUES (51)");
  shop[0].execute("INSERT INTO app.written VALUES (51), (52), (53)");
  REQUIRE(shop.logs("has stopped with error 1062"));
}

TEST_CASE("a replica that has skipped a transaction is in doubt, and one whose error was corrected is not") {
  const auto flavour = GENERATE(Flavour::mariadb, Flavour::mysql);
  Pair shop(flavour);
  stop_applier(shop);
  auto session = shop[1].connect(sandbox::root_account());
  session.execute("SET sql_log_bin = 0");
  SECTION("skip-query") {
    if (flavour == Flavour::mariadb)
      session.execute("GRANT SUPER ON *.* TO '" + sandbox::recovery_account().name + "'@'%'");
    REQUIRE(shop.run({"skip-query", shop[1].endpoint()}) == 0);
    shop[0].kill();
    REQUIRE(shop.logs("is not replaced"));
    CHECK_FALSE(shop.is_writable(1));
    REQUIRE(shop.run({"accept-data", shop[1].endpoint(), "-r", "compared"}) == 0);
    CHECK(shop.publishes(1));
  }
  SECTION("SQL") {
    if (flavour == Flavour::mariadb) {
      session.execute("SET GLOBAL sql_slave_skip_counter = 1");
    } else {
      const auto waiting =
          "SELECT GTID_SUBTRACT(RECEIVED_TRANSACTION_SET, @@gtid_executed) FROM "
          "performance_schema.replication_connection_status";
      auto injection = shop[1].connect(sandbox::root_account());
      injection.execute("SET gtid_next = '" + session.query(waiting).scalar() + "'");
      injection.execute("COMMIT");
    }
    session.execute("START REPLICA");
    CHECK(shop.shows("has skipped a transaction"));
  }
  SECTION("the duplicate is deleted") {
    session.execute("DELETE FROM app.written WHERE number = 51");
    session.execute("START REPLICA");
    REQUIRE(shop.catches_up(1, 0));
    CHECK(shop.is_ready());
  }
}

TEST_CASE("a replica stays in doubt after its filter is removed") {
  Pair shop(Flavour::mariadb);
  const auto filter = [&](const std::string& table) {
    shop[1].execute("STOP SLAVE SQL_THREAD");
    shop[1].execute("SET GLOBAL replicate_ignore_table = '" + table + "'");
    shop[1].execute("START SLAVE SQL_THREAD");
  };
  filter("app.written");
  REQUIRE(shop.logs("has the replication filters"));
  shop[0].execute("INSERT INTO app.written VALUES (51)");
  filter("");
  CHECK(shop.shows("has replicated through filters"));
  CHECK(shop.run({"failover-readiness"}) != 0);
}

TEST_CASE("a replica that skips errors is in doubt until that setting is accepted") {
  Pair shop(GENERATE(Flavour::mariadb, Flavour::mysql), {}, {"slave-skip-errors=1062"});
  REQUIRE(shop.shows("_skip_errors = 1062"));
  REQUIRE(shop.run({"accept-data", shop[1].endpoint(), "-r", "intended"}) == 0);
  CHECK(shop.is_ready());
}

TEST_CASE("a replica is in doubt when its master reuses GTIDs, or has some that it cannot send") {
  Pair shop(Flavour::mysql);
  REQUIRE(shop.is_ready());
  SECTION("a reset of the binary logs") {
    shop[0].execute("RESET BINARY LOGS AND GTIDS");
    CHECK(shop.shows("would skip new ones with the same GTIDs"));
  }
  SECTION("a dump") {
    shop[0].execute("SET GLOBAL gtid_purged = '+11111111-2222-3333-4444-555555555555:1-27'");
    CHECK(shop.shows("has in gtid_purged and cannot send"));
  }
  CHECK(shop.run({"failover-readiness"}) != 0);
  CHECK(shop.run({"switchover", "shop", shop[1].endpoint(), "--dry-run"}) != 0);
}

TEST_CASE("a replica with a truncated binary log can be promoted, but no replica that is behind is moved below it") {
  Pair shop(Flavour::mariadb, {}, {}, 3);
  REQUIRE(shop.catches_up(2, 0));
  shop[2].execute("STOP SLAVE");
  REQUIRE(shop.relaxes(1, "sync_binlog = 0"));
  const auto status = shop[1].query("SHOW MASTER STATUS");
  const auto log =
      std::filesystem::path(shop[1].query("SELECT @@log_bin_basename").scalar()).replace_filename(status.text("File"));
  shop[0].execute("INSERT INTO app.written VALUES (51)");
  REQUIRE(shop.catches_up(1, 0));
  shop[1].execute("FLUSH LOCAL ENGINE LOGS");
  shop[1].kill();
  const bool is_cut = GENERATE(true, false);
  if (is_cut) std::filesystem::resize_file(log, std::stoull(status.text("Position")));
  shop.cluster().start(1);
  shop[0].execute("INSERT INTO app.written VALUES (52)");
  REQUIRE(shop.catches_up(1, 0));
  REQUIRE(shop.is_ready());
  const auto moved = shop.server().client({"relocate", shop[2].endpoint(), shop[1].endpoint()});
  CHECK(e2e::contains(moved.errors, "its binary log is complete only after") == is_cut);
  CHECK((moved.exit_status == 0) == !is_cut);
  shop[0].kill();
  CHECK(shop.publishes(1));
}

}  // namespace
}  // namespace fencing
