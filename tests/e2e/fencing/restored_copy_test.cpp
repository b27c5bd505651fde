// A MariaDB copy that starts beside the binary logs of the data that it has replaced.
#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace restored_copy {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::StartsWith;

struct Shop : e2e::SupervisedCluster {
  Shop()
      : SupervisedCluster({.settings = {"binlog-format=MIXED"}},
                          {{"AutoRejoinDeposedMaster", "true"}, {"RecoveryPeriodBlockSeconds", "0"}}) {
    (*this)[0].execute("CREATE TABLE app.balance SELECT 0 AS amount");
    for (const std::size_t each : {1U, 2U}) REQUIRE(catches_up(each, 0));
    order("register-candidate", {2}, "/must_not");
  }

  bool catches_up(std::size_t replica, std::size_t master) {
    const bool has_all =
        support::wait_until([&] { return sandbox::caught_up((*this)[replica], (*this)[master]); }, 30s);
    UNSCOPED_INFO(server().log());
    return has_all;
  }

  // Of servers 0 and 1, the other one takes over and writes.
  void crash(std::size_t master) {
    (*this)[master].kill();
    cluster().set_role_at_start(master, e2e::DatabaseCluster::Role::replica);
    REQUIRE(publishes(1 - master));
    (*this)[1 - master].execute("UPDATE app.balance SET amount = amount + 100");
    REQUIRE(catches_up(2, 1 - master));
  }

  // Returns the output of a script that gets the directories of both servers.
  std::string run_script(const char* script, std::size_t donor, std::size_t number) {
    const auto ran = e2e::run({{"/bin/sh", "-c", script, (*this)[donor].directory(), (*this)[number].directory()},
                               {{"MYSQL_PWD", sandbox::root_account().password}},
                               60s});
    INFO(ran.errors);
    REQUIRE(ran.exit_status == 0);
    return ran.output;
  }

  // For a later restore() of server `number`. Returns the position of the backup.
  std::string back_up(std::size_t donor, std::size_t number) {
    return run_script(
        "mariadb-backup --defaults-file=$0/my.cnf --socket=$0/mysqld.sock --user=root --backup --target-dir=$1/new && "
        "mariadb-backup --no-defaults --prepare --target-dir=$1/new && printf %s $(cut -f3 $1/new/*_binlog_info)",
        donor, number);
  }

  // Until the leader has read the master's data mark, and has gone on to its next question.
  void await_inspection(std::size_t master) {
    auto& server = (*this)[master];
    server.execute("SET GLOBAL log_output = 'TABLE', general_log = 1");
    const auto is_inspected = [&] {
      return server
                 .query(
                     "SELECT COUNT(*) FROM mysql.general_log mark JOIN mysql.general_log later USING (thread_id) WHERE "
                     "mark.argument LIKE 'SHOW%lsn_flushed%' AND later.event_time > mark.event_time + INTERVAL 2 "
                     "SECOND")
                 .scalar() != "0";
    };
    REQUIRE(support::wait_until(is_inspected, 30s, 200ms));
  }

  // Waits for the leader's decision on an old master that has started.
  bool is_refused(std::size_t number) {
    const auto is_attached = [&] { return !sandbox::replication_status((*this)[number]).empty(); };
    const bool is_decided = support::wait_until(
        [&] { return e2e::contains(server().log(), "seems to be restored") || is_attached(); }, 30s);
    INFO(server().log());
    REQUIRE(is_decided);
    return !is_attached();
  }

  void restore(std::size_t number) {
    run_script("cd $1 && mv data old && mv new data && mv old/binlog.* data", number, number);
    cluster().start(number);
  }
};

TEST_CASE("a copy beside old binary logs is attached only when its position has been set") {
  const std::size_t host = GENERATE(0U, 2U);  // of the old master, or of a replica
  CAPTURE(host);
  Shop shop;
  shop.crash(0);
  if (host == 2) shop[host].stop();
  shop[1].execute("UPDATE app.balance SET amount = amount + 10");
  const auto position = shop.back_up(1, host);
  shop.restore(host);
  shop[1].execute("UPDATE app.balance SET amount = amount + 1");
  const auto is_attached = [&] { return !sandbox::replication_status(shop[host]).empty(); };
  const auto attach = [&] { return shop.order("attach-replica", {host, 1}); };
  REQUIRE(support::wait_until(
      [&] { return e2e::contains(host == 0 ? shop.server().log() : attach(), "is not known: ") || is_attached(); },
      30s));
  CHECK_FALSE(is_attached());
  if (!is_attached()) {
    shop[host].execute("RESET MASTER");
    shop[host].execute("SET GLOBAL gtid_slave_pos = '" + position + "'");
    if (host == 2) REQUIRE_THAT(attach(), StartsWith(R"({"Code":"OK")"));
  }
  REQUIRE(shop.catches_up(host, 1));
  CHECK(shop[host].query("SELECT amount FROM app.balance").scalar() == "111");
}

TEST_CASE("an old master that is restored from an earlier backup beside its own logs does not rejoin") {
  const std::size_t donor = GENERATE(0U, 2U);
  CAPTURE(donor);
  Shop shop;
  const auto position = shop.back_up(donor, 0);
  shop[0].execute("UPDATE app.balance SET amount = amount + 10");
  shop[0].execute("CREATE TABLE app.filler SELECT seq FROM app.seq_1_to_5000");
  shop[0].execute("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
  shop.await_inspection(0);
  for (const std::size_t each : {1U, 2U}) REQUIRE(shop.catches_up(each, 0));
  shop.crash(0);
  shop.restore(0);
  const auto is_attached = [&] { return !sandbox::replication_status(shop[0]).empty(); };
  REQUIRE(shop.is_refused(0));
  CHECK(e2e::contains(shop.order("attach-replica", {0, 1}), "seems to be restored"));
  shop[0].execute("RESET MASTER");
  shop[0].execute("SET GLOBAL gtid_slave_pos = '" + position + "'");
  CHECK(e2e::contains(shop.order("attach-replica", {0, 1}), "they have its own server_id"));
  REQUIRE_FALSE(is_attached());
  shop[0].execute("SET GLOBAL server_id = 4711");
  CHECK(support::wait_until([&] { return shop.order("attach-replica", {0, 1}).starts_with(R"({"Code":"OK")"); }, 30s));
  REQUIRE(shop.catches_up(0, 1));
  CHECK(shop[0].query("SELECT amount FROM app.balance").scalar() == "110");
}

TEST_CASE("file times tell a backup of the master's last moments from a crash") {
  const bool is_restored = GENERATE(true, false);
  const bool is_co_master = GENERATE(false, true);
  CAPTURE(is_restored, is_co_master);
  Shop shop;
  if (is_co_master) REQUIRE_THAT(shop.order("make-co-master", {1}), StartsWith(R"({"Code":"OK")"));
  shop[0].execute("GRANT SHOW VIEW ON mysql.help_category TO recovery");
  shop.await_inspection(0);
  shop.back_up(0, 0);
  shop[0].execute("UPDATE app.balance SET amount = amount + 10");
  for (const std::size_t each : {1U, 2U}) REQUIRE(shop.catches_up(each, 0));
  shop.crash(0);
  if (is_restored) {
    shop.restore(0);
  } else {
    shop.run_script("chmod -R g+r $0/data", 0, 0);  // as a container's start may do
    shop.cluster().start(0);
  }
  CHECK(shop.is_refused(0) == is_restored);
}

TEST_CASE("a restored old master that SQL has attached beside its old logs is in doubt") {
  Shop shop;
  shop[0].execute("GRANT SHOW VIEW ON mysql.help_category TO recovery");
  shop.await_inspection(0);
  shop.back_up(0, 0);
  shop[0].execute("UPDATE app.balance SET amount = amount + 10");
  for (const std::size_t each : {1U, 2U}) REQUIRE(shop.catches_up(each, 0));
  shop.crash(0);
  shop.server().kill();
  shop.restore(0);
  const auto account = sandbox::replication_account();
  shop[0].execute("CHANGE MASTER TO MASTER_HOST = '" + shop[1].host() +
                  "', MASTER_PORT = " + std::to_string(shop[1].port()) + ", MASTER_USER = '" + account.name +
                  "', MASTER_PASSWORD = '" + account.password + "', MASTER_USE_GTID = current_pos");
  shop[0].execute("START SLAVE");
  shop.server().start();
  CHECK(support::wait_until(
      [&] { return e2e::contains(shop.server().client({"status"}).output, "seems to be restored"); }, 30s, 100ms));
}

TEST_CASE("a restored master is recognized although the leader has failed with it") {
  Shop shop;
  shop[0].execute("GRANT SHOW VIEW ON mysql.help_category TO recovery");
  shop.await_inspection(0);
  shop.back_up(0, 0);
  shop[0].execute("UPDATE app.balance SET amount = amount + 10");
  for (const std::size_t each : {1U, 2U}) REQUIRE(shop.catches_up(each, 0));
  shop.server().kill();
  shop[0].kill();
  shop.cluster().set_role_at_start(0, e2e::DatabaseCluster::Role::replica);
  shop.server().start();
  REQUIRE(shop.publishes(1));
  shop.restore(0);
  CHECK(shop.is_refused(0));
}

TEST_CASE("a crashed master that has written nothing since its promotion rejoins") {
  const std::size_t switchovers = GENERATE(1U, 2U);
  CAPTURE(switchovers);
  Shop shop;
  std::size_t master = 0;
  for (std::size_t turn = 0; turn < switchovers; ++turn, master = 1 - master) {
    REQUIRE_THAT(shop.order("graceful-master-takeover-auto", {master, 1 - master}), StartsWith(R"({"Code":"OK")"));
    REQUIRE(shop.publishes(1 - master));
  }
  shop.crash(master);
  shop.cluster().start(master);
  REQUIRE(shop.catches_up(master, 1 - master));
  CHECK(shop[master].query("SELECT amount FROM app.balance").scalar() == "100");
}

}  // namespace
}  // namespace restored_copy
