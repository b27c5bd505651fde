// Rewinds by a node: on request, and automatically.
#include <deque>
#include <fstream>

#include "catch.hpp"
#include "fencing/unacknowledged_commit.hpp"
#include "topology/detail/recommendations.hpp"
#include "topology/rewind.hpp"

namespace {

using Catch::Matchers::Contains;

// A copy only leaves a file.
struct RewindableCluster {
  explicit RewindableCluster(const std::string& auto_rebuild,
                             const e2e::ClusterPlan& plan = e2e::durable_pair(sandbox::Flavour::mariadb))
      : shop(plan, settings(auto_rebuild)) {
    const auto version = topology::parse_server_version(shop[0].query("SELECT @@version").scalar(), "");
    for (const auto& each : topology::rewind_privileges(version))
      shop[0].execute("GRANT " + each + " ON *.* TO recovery");
  }

  [[nodiscard]] e2e::Settings settings(const std::string& auto_rebuild) const {
    auto all = e2e::rebuild_settings(auto_rebuild, directory.path() / "saved");
    all.emplace("RebuildProcesses", "[" + e2e::quoted("touch " + copied.string() + "; false") + "]");
    return all;
  }

  void check_rewound() {
    e2e::await("replication", [&] { return sandbox::replication_runs(shop[0]); });
    CHECK(shop[0].query("SELECT GROUP_CONCAT(number) FROM app.written").scalar() == "1");
    CHECK(std::distance(std::filesystem::directory_iterator(directory.path() / "saved"), {}) == 1);
    CHECK_FALSE(std::filesystem::exists(copied));
  }

  sandbox::TemporaryDirectory directory;
  std::filesystem::path copied = directory.path() / "copied";
  e2e::SupervisedCluster shop;
};

TEST_CASE("after a final LOSSLESS verdict, a rebuild needs no --accept-data-loss") {
  RewindableCluster cluster("false");
  auto& shop = cluster.shop;
  e2e::crash_during_commit(shop, "INSERT INTO app.written VALUES (2)");
  shop.cluster().start(0);
  const auto server = shop[0].endpoint();
  e2e::await_status(shop, "undo them, run: orchestrator-client rebuild " + server + "\n");
  const auto copy = shop.server().client({"rebuild", server, "--method", "copy", "--dry-run"});
  CHECK_THAT(copy.output + copy.errors, Contains("RebuildProcesses would copy"));
  CHECK(shop.server().client({"rebuild", server}).exit_status == 0);
  cluster.check_rewound();
}

TEST_CASE("the fence stops the events of a privileged definer") {
  RewindableCluster cluster("false");
  auto& shop = cluster.shop;
  const auto version = topology::parse_server_version(shop[0].query("SELECT @@version").scalar(), "");
  for (const auto& each : topology::supervisor::event_privileges(version))  // as setup does for a cluster with events
    shop[0].execute("GRANT " + each + " ON *.* TO recovery");
  shop[0].execute("CREATE EVENT app.beat ON SCHEDULE EVERY 1 DAY DO DELETE FROM app.written WHERE number = 9");
  e2e::crash_during_commit(shop, "INSERT INTO app.written VALUES (2)");
  std::ofstream(shop[0].directory() / "my.cnf", std::ios::app) << "event_scheduler=ON\n";
  shop.cluster().start(0);
  e2e::await("the end of the event",
             [&] { return shop[0].query("SELECT 1 FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'").empty(); });
  CHECK(sandbox::replication_status(shop[0]).empty());
}

TEST_CASE("a replica that returns with the GTIDs that a rewind has destroyed is not ok") {
  auto plan = e2e::durable_pair(GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql));
  plan.servers = 3;
  RewindableCluster cluster("false", plan);
  auto& shop = cluster.shop;
  const auto client = [&](const std::vector<std::string>& arguments) { return shop.server().client(arguments); };
  const auto has_extra_row = [&] { return !shop[2].query("SELECT 1 FROM app.written WHERE number = 2").empty(); };
  const auto grants = [&](std::size_t at) { return shop[at].query("SHOW GRANTS FOR recovery").rows; };
  e2e::await("the grants", [&] { return grants(2) == grants(0); });
  REQUIRE(client({"disable-semi-sync-replica", shop[2].endpoint()}).exit_status == 0);
  shop[2].kill();
  e2e::crash_during_commit(shop, "INSERT INTO app.written VALUES (2)");
  REQUIRE(client({"pause", "shop", "--reason", "test"}).exit_status == 0);
  shop.cluster().start(0);
  shop.cluster().start(2);
  e2e::await("the extra row", has_extra_row);
  shop[2].kill();
  e2e::await("the rewind", [&] { return client({"rebuild", shop[0].endpoint()}).exit_status == 0; });
  cluster.check_rewound();
  REQUIRE(client({"resume", "shop"}).exit_status == 0);
  const std::vector<std::string> back{"switchover", "shop", shop[0].endpoint(), "--force"};
  auto dry = back;
  dry.emplace_back("--dry-run");
  e2e::await("the warning", [&] { return e2e::contains(client(dry).errors, "reuses the GTIDs"); });
  e2e::await("the switchover", [&] { return client(back).exit_status == 0; });
  for (const auto* number : {"3", "4", "5"})
    shop[0].execute(std::string("INSERT INTO app.written VALUES (") + number + ")");
  shop.cluster().start(2);
  e2e::await_status(shop, "has GTIDs that the rebuild of " + shop[0].endpoint() + " has destroyed");
  CHECK(has_extra_row());
  CHECK(client({"switchover", "shop", shop[2].endpoint()}).exit_status != 0);
}

TEST_CASE("automatic rewinds make no copy, and go on after a restart of the node") {
  RewindableCluster cluster("true");
  auto& shop = cluster.shop;
  REQUIRE(shop.server().client({"protect", "shop", "--rebuild", "rewind"}).exit_status == 0);
  e2e::crash_during_commit(shop, "INSERT INTO app.written VALUES (2)");
  REQUIRE(shop.server().client({"pause", "shop", "--reason", "test"}).exit_status == 0);
  shop.cluster().start(0);
  shop[0].execute("SET STATEMENT sql_log_bin = 0 FOR DELETE FROM app.written WHERE number = 2");
  REQUIRE(shop.server().client({"resume", "shop"}).exit_status == 0);
  e2e::await_status(shop, "is rolled back");
  REQUIRE(shop.server().stop() == 0);
  shop[0].execute("SET STATEMENT sql_log_bin = 0 FOR INSERT INTO app.written VALUES (2)");
  shop.server().start();
  cluster.check_rewound();
}

TEST_CASE("a lost replica that gets the unacknowledged commit of its old master is rewound too") {
  auto plan = e2e::durable_pair(GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql));
  plan.servers = 3;
  RewindableCluster cluster(R"("rewind")", plan);
  auto& shop = cluster.shop;
  const auto grants = [&](std::size_t at) { return shop[at].query("SHOW GRANTS FOR recovery").rows; };
  e2e::await("the grants", [&] { return grants(2) == grants(0); });
  REQUIRE(shop.server().client({"disable-semi-sync-replica", shop[2].endpoint()}).exit_status == 0);
  shop[2].kill();
  e2e::crash_during_commit(shop, "INSERT INTO app.written VALUES (2)");
  REQUIRE(shop.server().client({"pause", "shop", "--reason", "test"}).exit_status == 0);
  shop.cluster().start(0);
  shop.cluster().start(2);
  const auto rows = [&](std::size_t at) {
    return shop[at].query("SELECT IFNULL(GROUP_CONCAT(number ORDER BY number), '') FROM app.written").scalar();
  };
  e2e::await("the extra row", [&] { return rows(2) == "1,2"; });
  e2e::await_status(shop, "orchestrator-client rebuild " + shop[2].endpoint());  // a move would bring the row along
  REQUIRE(shop.server().client({"resume", "shop"}).exit_status == 0);
  shop[1].execute("INSERT INTO app.written VALUES (3)");
  const bool is_whole = support::wait_until([&] { return rows(0) == "1,3" && rows(2) == "1,3"; },
                                            std::chrono::seconds(90), std::chrono::milliseconds(200));
  INFO(shop.server().log());
  CHECK(is_whole);
  CHECK_FALSE(std::filesystem::exists(cluster.copied));
}

TEST_CASE("a master whose commits wait is not copied") {
  RewindableCluster cluster(R"("rewind")");
  auto& shop = cluster.shop;
  e2e::await_status(shop, "commits would wait if");
  sandbox::stop_replication(shop[1]);
  auto client = shop[0].connect(sandbox::application_account());
  [[maybe_unused]] const auto commit =
      std::async(std::launch::async, [&] { client.execute("INSERT INTO app.written VALUES (1)"); });
  e2e::await_waiting_commit(shop[0]);
  CHECK_THAT(shop.order("rebuild", {1}), Contains("cannot be copied while its commits wait"));
  CHECK_FALSE(sandbox::replication_status(shop[1]).empty());
  shop[0].kill();
}

TEST_CASE("a master whose commits wait for a replica that it still counts is not copied") {
  auto plan = e2e::durable_pair(sandbox::Flavour::mariadb);
  plan.servers = 3;
  RewindableCluster cluster("false", plan);
  auto& shop = cluster.shop;
  const auto has_clients = [&](const char* count) {
    return shop[0].query("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_clients'").text("Value") == count;
  };
  e2e::await("both semi-sync replicas", [&] { return has_clients("2"); });
  sandbox::stop_replication(shop[2]);
  shop[1].freeze();
  auto client = shop[0].connect(sandbox::application_account());
  [[maybe_unused]] const auto commit =
      std::async(std::launch::async, [&] { client.execute("INSERT INTO app.written VALUES (1)"); });
  e2e::await_waiting_commit(shop[0]);
  const auto copy = shop.server().client({"rebuild", shop[2].endpoint(), "--method", "copy", "--dry-run"});
  CHECK_THAT(copy.output + copy.errors, Contains("cannot be copied while its commits wait"));
  CHECK_FALSE(has_clients("0"));
  shop[0].kill();
}

TEST_CASE("the dry run of a copy accepts a busy master whose commits another replica acknowledges") {
  auto plan = e2e::durable_pair(sandbox::Flavour::mariadb);
  plan.servers = 3;
  RewindableCluster cluster("false", plan);
  auto& shop = cluster.shop;
  e2e::await("both semi-sync replicas", [&] {
    return shop[0].query("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_clients'").text("Value") == "2";
  });
  sandbox::stop_replication(shop[2]);
  std::deque<e2e::Client> writers;
  for (std::uint64_t number = 1; number <= 4; ++number) {
    writers.emplace_back(shop.consul, "shop",
                         e2e::ClientOptions{.lookup = e2e::ClientOptions::Lookup::after_errors,
                                            .first_row = number * 1'000'000,
                                            .pause_between_rows = std::chrono::milliseconds(0)});
    REQUIRE(writers.back().makes_progress(10, std::chrono::seconds(20)));
  }
  for (int attempt = 0; attempt < 10; ++attempt) {
    const auto copy = shop.server().client({"rebuild", shop[2].endpoint(), "--method", "copy", "--dry-run"});
    REQUIRE_THAT(copy.output + copy.errors, Contains("RebuildProcesses would copy"));
  }
}

}  // namespace
