// The problems of a cluster, with their actions and holds, through Control.
#include <future>

#include "failover/watched_cluster.hpp"
#include "orchestrator/client.hpp"

namespace health_problems {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using orchestrator::blocking;
using orchestrator::ClusterHealth;
using Problem = ClusterHealth::Problem;
using State = topology::supervisor::MemberStatus::State;

struct Shop : e2e::WatchedCluster {
  explicit Shop(const e2e::ClusterPlan& plan) : WatchedCluster(plan) {
    start();
    control = orchestrator::Client::create({.urls = node.url()}).value();
    await_ok();
  }

  // A cluster without a durability always has that notice.
  void await_ok() { REQUIRE(shows({"failover-readiness", "shop"}, 0, "health: notice")); }

  // The cause whose sentence or remedy has the text.
  Problem await(const std::string& text) {
    std::vector<Problem> problems;
    const auto matches = [&](const Problem& each) {
      return !each.cause && e2e::contains(each.problem + each.remedy, text);
    };
    const auto is_reported = [&] {
      problems = blocking(control->health("shop")).value().at(0).problems;
      return std::ranges::any_of(problems, matches);
    };
    if (!support::wait_until(is_reported, e2e::patience, 200ms))
      FAIL(text << " is not in:\n" << node.client({"status", "shop"}).output);
    return *std::ranges::find_if(problems, matches);
  }

  void try_and_run(const topology::Action& action) const {
    INFO(client_command(action));
    REQUIRE(blocking(control->dry_run(action)));
    REQUIRE_THAT(blocking(control->run(conditional(action))).error().message, Contains("is_conditional"));
    REQUIRE(blocking(control->run(action)));
  }

  sandbox::SqlConnection session(const sandbox::Account& account = sandbox::root_account()) {
    return sandbox::SqlConnection({servers[0].host(), servers[0].port(), account, 90s});
  }

  std::unique_ptr<orchestrator::Client> control;
};

// A session that holds a lock, and a writer that waits for it. The holder ends first.
struct BlockedWriter {
  BlockedWriter(Shop& shop, const std::string& lock) : holder(shop.session()) {
    holder.execute("BEGIN");
    holder.execute(lock);
    name = "session " + holder.query("SELECT CONNECTION_ID()").scalar() + " of root@";
    writer = std::async(std::launch::async, [&shop] { shop.session().execute("REPLACE INTO app.written VALUES (1)"); });
  }

  std::future<void> writer;
  sandbox::SqlConnection holder;
  std::string name;
};

void check_blocked_clients(sandbox::Flavour flavour) {
  Shop shop({.flavour = flavour, .servers = 2});
  for (const std::string lock : {"INSERT INTO app.written VALUES (1)", "LOCK TABLES app.written READ"}) {
    shop.await_ok();
    const BlockedWriter blocked(shop, lock);
    const auto problem = shop.await(blocked.name);
    CHECK(std::tuple(problem.code, problem.level) == std::tuple("locked", ClusterHealth::Level::critical));
    if (flavour == sandbox::Flavour::mysql) {
      shop.servers[0].execute("SET sql_log_bin = 0");
      shop.servers[0].execute("GRANT SELECT ON performance_schema.threads TO recovery");
      shop.servers[0].execute(std::string("GRANT SELECT ON performance_schema.") +
                              (lock.starts_with("LOCK") ? "metadata_locks" : "data_lock_waits") + " TO recovery");
      shop.await("is held by " + blocked.name);
    }
  }
  std::vector<sandbox::SqlConnection> idle;
  while (idle.size() < 10) idle.push_back(shop.session());
  shop.servers[0].execute("SET GLOBAL max_connections = 10");
  CHECK(shop.await("its master has too many connections").code == "connections-refused");
  shop.servers[0].execute("SET GLOBAL max_connections = 100");
  if (flavour == sandbox::Flavour::mysql) {
    shop.servers[0].execute("SET GLOBAL offline_mode = ON");
    shop.await("offline mode");
    shop.servers[0].execute("SET GLOBAL offline_mode = OFF");
    shop.servers[1].execute("STOP REPLICA");  // it was refused too, and would wait a minute
    shop.servers[1].execute("START REPLICA");
  }
  shop.await_ok();
}

void check_expiring_password(sandbox::Flavour flavour) {
  Shop shop({.flavour = flavour, .servers = 2});
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  shop.servers[0].execute("SET GLOBAL default_password_lifetime = 90");
  REQUIRE(blocking(shop.control->check_readiness("shop")));
  CHECK(shop.await("expires 90 days after").level == ClusterHealth::Level::notice);
  shop.servers[0].execute(is_mysql ? "GRANT SELECT (User, Host, password_last_changed) ON mysql.user TO recovery"
                                   : "GRANT SELECT ON mysql.global_priv TO recovery");
  REQUIRE(blocking(shop.control->check_readiness("shop")));
  shop.await_ok();
  shop.servers[0].execute("SET sql_log_bin = 0");
  shop.servers[0].execute(is_mysql ? "UPDATE mysql.user SET password_last_changed = NOW() - INTERVAL 80 DAY"
                                   : "UPDATE mysql.global_priv SET Priv = JSON_SET(Priv, '$.password_last_changed', "
                                     "UNIX_TIMESTAMP() - 80 * 86400)");
  REQUIRE(blocking(shop.control->check_readiness("shop")));
  CHECK(shop.await("MySQLTopologyUser expires at").level == ClusterHealth::Level::warning);
}

}  // namespace

TEST_CASE("A tool can try and run the action of each problem") {
  Shop shop({});
  shop.servers[2].execute("STOP REPLICA");
  auto problem = shop.await("client start-replica");
  CHECK(problem.member_state == State::stopped);
  CHECK_THAT(blocking(shop.control->dry_run(problem.actions.at(0))).value().statements.at(0).text, Contains("START"));
  CHECK(shop.servers[2].query("SHOW STATUS WHERE Variable_name = 'Slave_running' AND Value = 'OFF'").scalar() ==
        "Slave_running");
  shop.try_and_run(problem.actions.at(0));
  shop.servers[2].execute("SET GLOBAL read_only = OFF");
  problem = shop.await("client set-read-only");
  CHECK(std::tuple(problem.code, problem.member_state) == std::tuple("instance", State::writable));
  shop.try_and_run(problem.actions.at(0));

  REQUIRE(blocking(shop.control->begin_downtime({shop.servers[0].host(), shop.servers[0].port()}, "ann", "disk", 1h)));
  problem = shop.await("downtimed by ann");
  CHECK(problem.hold.value().kind == "downtime");
  shop.try_and_run(problem.actions.at(0));
  shop.await_ok();

  REQUIRE(blocking(shop.control->pause("shop", "network work", 1h)));
  problem = shop.await("network work");
  CHECK(std::tuple(problem.code, problem.hold.value().kind) == std::tuple("downtime", "pause"));
  REQUIRE(blocking(shop.control->dry_run(problem.actions.at(0))));
  shop.servers[0].kill();
  problem = shop.await("its master is down");
  CHECK(problem.work.value().stage == "held");
  CHECK(problem.hold.value().release == topology::Action{.operation = "resume", .cluster = "shop"});
  REQUIRE(shop.shows({"replication-analysis"}, 0, "DeadMaster"));
  shop.try_and_run(problem.actions.at(0));
  CHECK(shop.master() != 0);
}

TEST_CASE("A master that blocks or refuses its clients is not ok") {
  check_blocked_clients(sandbox::Flavour::mariadb);
}

TEST_CASE("A password is named before it expires") {
  check_expiring_password(sandbox::Flavour::mariadb);
}

TEST_CASE("A trial login finds an expired password, although MariaDB admits the account") {
  Shop shop({.servers = 2});
  shop.servers[0].execute("ALTER USER recovery PASSWORD EXPIRE");
  CHECK(shop.shows({"status", "shop"}, 2, "a recovery could not log in"));
}

TEST_CASE("Blocked clients and expiring passwords are found on MySQL", "[.][mysql-problems]") {
  check_blocked_clients(sandbox::Flavour::mysql);
  check_expiring_password(sandbox::Flavour::mysql);
}

}  // namespace health_problems
