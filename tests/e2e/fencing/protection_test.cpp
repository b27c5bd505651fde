// What keeps a cluster safe between failures: restored settings, repaired drift, stuck masters, and what-if.
#include <sched.h>
#include <sys/mount.h>

#include <fstream>
#include <future>

#include "catch.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;
using e2e::SupervisedCluster;

bool has_value(sandbox::Server& server, const std::string& variable, const std::string& value) {
  return support::wait_until([&] { return server.query("SELECT @@GLOBAL." + variable).scalar() == value; }, 30s);
}

bool shows(const e2e::RunningServer& server, const std::string& path, const std::string& text) {
  return support::wait_until([&] { return e2e::contains(server.get(path).body, text); }, 30s);
}

bool logs(const e2e::RunningServer& server, const std::string& text) {
  return support::wait_until([&] { return e2e::contains(server.log(), text); }, 30s);
}

// A file system of 4 MB that only this thread and its child processes see.
class SmallDisk {
 public:
  SmallDisk() {
    if (unshare(CLONE_NEWNS) != 0 || mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
        mount("tmpfs", path().c_str(), "tmpfs", 0, "size=4m") != 0) {
      support::skip_test("A small file system cannot be mounted here");
    }
  }
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;
  ~SmallDisk() { umount2(path().c_str(), MNT_DETACH); }

  [[nodiscard]] const std::filesystem::path& path() const { return directory_.path(); }
  void fill() const { std::ofstream(path() / "filler") << std::string(std::size_t{8} << 20U, 'f'); }

 private:
  sandbox::TemporaryDirectory directory_;
};

TEST_CASE("semi-sync and scheduled events come back after a failover, also under another leader") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  const std::string source = is_mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
  SupervisedCluster shop({.flavour = flavour, .servers = 2, .semi_sync = sandbox::SemiSync::on},
                         {{"AutoRejoinDeposedMaster", "true"}});
  auto& server = shop.server();
  REQUIRE(server.stop() == 0);
  shop[0].execute(std::string("GRANT EVENT, ") + (is_mysql ? "SET_ANY_DEFINER, SYSTEM_USER" : "SUPER") +
                  " ON *.* TO recovery");
  shop[0].execute("CREATE EVENT app.`purge` ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO SELECT 1");
  shop[0].execute("CREATE EVENT app.retired ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1");
  shop[0].execute("SET GLOBAL event_scheduler = ON, GLOBAL " + source + "_timeout = 77000");
  server.start();
  REQUIRE(logs(server, "timeout 77000 ms, and 1 scheduled events"));

  shop[0].kill();
  REQUIRE(shop.publishes(1));
  const auto enabled = [&] {
    return shop[1]
        .query("SELECT COALESCE(GROUP_CONCAT(EVENT_NAME), '') FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'")
        .scalar();
  };
  CHECK(support::wait_until([&] { return enabled() == "purge"; }, 30s));
  CHECK(has_value(shop[1], "event_scheduler", "ON"));
  CHECK(shows(server, "replication-analysis", "SemiSyncLoweredStructureWarning"));
  CHECK(shows(server, "failover-readiness", "semi-sync is off (wait count was 1)"));

  server.kill();
  server.start();
  shop.cluster().start(0);
  const bool is_restored = has_value(shop[1], source + "_enabled", "1");
  INFO(server.log());
  REQUIRE(is_restored);
  CHECK(has_value(shop[1], source + "_timeout", "77000"));
  CHECK(shop.cluster().waits_for_replicas(1));
  CHECK(logs(server, "auditType:automatic-repair"));
  CHECK(support::wait_until([&] { return !e2e::contains(server.get("failover-readiness").body, "semi-sync-lowered"); },
                            30s));
}

TEST_CASE("a master that fails just after its semi-sync timeout has become endless is replaced") {
  SupervisedCluster shop({.servers = 3, .semi_sync = sandbox::SemiSync::on});
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_timeout = 3600000");
  REQUIRE_THAT(shop.order("refresh", {0}), StartsWith(R"({"Code":"OK")"));
  REQUIRE(support::wait_until([&] { return e2e::contains(shop.server().log(), "timeout 3600000 ms"); }, 30s, 1ms));
  shop[0].kill();
  const bool is_replaced = support::wait_until([&] { return shop.is_writable(1) || shop.is_writable(2); }, 30s);
  INFO(shop.server().log());
  CHECK(is_replaced);
}

TEST_CASE("drift is repaired, but not on a downtimed server nor against an operator") {
  SupervisedCluster shop(
      {.servers = 4, .semi_sync = sandbox::SemiSync::on},
      {{"RepairDriftClusterFilters", R"(["alias=shop"])"}, {"EnforceExactSemiSyncReplicas", "true"}});
  auto& server = shop.server();
  CHECK(support::wait_until(
      [&] { return shop[0].query("SHOW STATUS LIKE 'Rpl_semi_sync_master_clients'").text("Value") == "1"; }, 30s));
  CHECK(shop.cluster().waits_for_replicas(0));

  // In a server's first seconds, a lowered setting counts as lost in a restart.
  const auto uptime = [&] { return std::stoi(shop[0].query("SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")); };
  REQUIRE(support::wait_until([&] { return uptime() >= 4; }, 20s));
  REQUIRE_THAT(shop.order("begin-downtime", {2}, "/ann/tests/1h"), StartsWith(R"({"Code":"OK")"));
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_enabled = 0");
  shop[2].execute("SET GLOBAL read_only = 0");
  shop[3].execute("STOP SLAVE");
  shop[3].execute("SET GLOBAL read_only = 0");
  CHECK(shows(server, "failover-readiness", "set-read-only " + shop[3].endpoint()));
  shop[1].execute("SET GLOBAL read_only = 0");
  CHECK(shows(server, "failover-readiness", "repair " + shop[1].endpoint()));
  CHECK_THAT(shop.order("repair", {1}, "?dry-run=true"), Contains("SET GLOBAL read_only = 1"));
  CHECK(support::wait_until([&] { return !shop.is_writable(1); }, 30s));
  INFO(server.log());
  CHECK(shop.is_writable(2));
  CHECK(shop.is_writable(3));
  CHECK_FALSE(sandbox::replication_runs(shop[3]));
  CHECK_FALSE(shop.cluster().waits_for_replicas(0));
}

TEST_CASE("a master that waits for a semi-sync replica gets one, and its waiting commit ends") {
  SupervisedCluster shop({.servers = 2, .semi_sync = sandbox::SemiSync::on},
                         {{"RecoverLockedSemiSyncMaster", "true"}, {"ReasonableLockedSemiSyncMasterSeconds", "1"}});
  auto& server = shop.server();
  REQUIRE(server.stop() == 0);
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_timeout = 3600000");
  for (const auto* statement : {"STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE"}) {
    shop[1].execute(statement);
  }
  REQUIRE(support::wait_until([&] { return sandbox::replication_runs(shop[1]); }, 30s));
  auto commit = std::async(std::launch::async, [session = shop[0].connect(sandbox::root_account())]() mutable {
    session.execute("CREATE DATABASE waited");
  });
  CHECK(support::wait_until([&] { return !shop[1].query("SHOW DATABASES LIKE 'waited'").empty(); }, 30s));
  CHECK(commit.wait_for(0s) == std::future_status::timeout);
  server.start();
  const bool has_ended = commit.wait_for(30s) == std::future_status::ready;
  INFO(server.log());
  CHECK(has_ended);
  CHECK(shop.cluster().waits_for_replicas(0));
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_enabled = 0");
}

TEST_CASE("start-replica ends a commit that waits for that semi-sync replica") {
  SupervisedCluster shop({.servers = 2, .semi_sync = sandbox::SemiSync::on},
                         {{"DetectSemiSyncEnforcedQuery", R"("SELECT 1")"}});
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_timeout = 3600000");
  for (const auto* statement : {"STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE"}) {
    shop[1].execute(statement);
  }
  REQUIRE(support::wait_until([&] { return sandbox::replication_runs(shop[1]); }, 30s));
  auto commit = std::async(std::launch::async, [session = shop[0].connect(sandbox::root_account())]() mutable {
    session.execute("CREATE DATABASE waited");
  });
  CHECK(support::wait_until([&] { return !shop[1].query("SHOW DATABASES LIKE 'waited'").empty(); }, 30s));
  shop[1].execute("STOP SLAVE");
  CHECK(commit.wait_for(0s) == std::future_status::timeout);

  CHECK_THAT(shop.order("start-replica", {1}), StartsWith(R"({"Code":"OK")"));
  CHECK(commit.wait_for(30s) == std::future_status::ready);
  CHECK(shop.cluster().waits_for_replicas(0));
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_enabled = 0");
}

TEST_CASE("a receiver that gave up is started again, and timers that contradict each other are reported") {
  SupervisedCluster shop({.flavour = sandbox::Flavour::mysql, .servers = 2},
                         {{"RepairDriftClusterFilters", R"(["*"])"}});
  auto& server = shop.server();
  const auto account = sandbox::replication_account().name;
  REQUIRE(server.stop() == 0);
  shop[0].execute("ALTER USER " + account + " ACCOUNT LOCK");
  shop[1].execute("STOP REPLICA");
  shop[1].execute(
      "CHANGE REPLICATION SOURCE TO SOURCE_RETRY_COUNT = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_HEARTBEAT_PERIOD = 0");
  shop[1].execute("START REPLICA");
  REQUIRE(support::wait_until([&] { return sandbox::replication_status(shop[1]).text("Replica_IO_Running") == "No"; },
                              30s));
  server.start();
  CHECK(shows(server, "failover-readiness", "receiver-gave-up"));
  CHECK(shows(server, "failover-readiness", "it gets no heartbeat within replica_net_timeout"));

  // The failure detector restarts the receiver once when it starts, and must not be the one that succeeds.
  REQUIRE(logs(server, "the repair has failed and is retried"));

  shop[0].execute("ALTER USER " + account + " ACCOUNT UNLOCK");
  const bool is_repaired = support::wait_until([&] { return sandbox::replication_runs(shop[1]); }, 60s);
  const bool is_audited = logs(server, "auditType:automatic-repair") && logs(server, "; repaired: START");
  INFO(server.log());
  CHECK(is_repaired);
  CHECK(is_audited);
}

TEST_CASE("a master with a full disk is fenced and replaced, and one under a backup lock is not") {
  const SmallDisk disk;
  SupervisedCluster shop({}, {{"RecoverStuckMasterClusterFilters", R"(["*"])"}, {"RecoverStuckMasterSeconds", "3"}});
  auto& server = shop.server();
  REQUIRE(server.stop() == 0);
  shop[0].stop();
  std::ofstream(shop[0].directory() / "my.cnf", std::ios::app) << "log-bin=" << (disk.path() / "log").string() << "\n";
  for (const auto& file : std::filesystem::directory_iterator(shop[0].directory() / "data")) {
    if (file.path().extension() == ".state") std::filesystem::copy(file, disk.path() / "log.state");
  }
  shop.cluster().start(0);
  for (const std::size_t replica : {1U, 2U}) {
    shop[replica].execute("STOP SLAVE");
    shop[replica].execute("START SLAVE");
  }
  server.start();
  e2e::Client client(shop.consul, "shop", {.lookup = e2e::ClientOptions::Lookup::after_errors});
  REQUIRE(client.makes_progress(20, 30s));

  auto backup = shop[0].connect(sandbox::root_account());
  backup.execute("FLUSH TABLES WITH READ LOCK");
  CHECK_FALSE(
      support::wait_until([&] { return e2e::contains(server.get("replication-analysis").body, "CannotCommit"); }, 6s));
  backup.execute("UNLOCK TABLES");
  REQUIRE(client.makes_progress(20, 30s));
  REQUIRE(shop.is_writable(0));

  disk.fill();
  const bool is_replaced = support::wait_until([&] { return shop.is_writable(1) || shop.is_writable(2); }, 60s);
  INFO(server.log());
  REQUIRE(is_replaced);
  CHECK_FALSE(shop.is_writable(0));
  CHECK(client.makes_progress(20, 30s));
  client.stop();
  CHECK(shop.has_rows_of(client, 1));
  CHECK(shop.has_rows_of(client, 2));
  CHECK(shows(server, "audit-recovery", "MasterCannotCommit"));
}

TEST_CASE("what-if predicts what the death of the same servers then does") {
  SupervisedCluster shop({.servers = 5, .semi_sync = sandbox::SemiSync::on});
  auto& server = shop.server();
  REQUIRE_THAT(shop.order("relocate", {4, 3}), StartsWith(R"({"Code":"OK")"));
  REQUIRE_THAT(shop.order("register-candidate", {2}, "/prefer"), StartsWith(R"({"Code":"OK")"));
  const auto what_if = [&](const std::vector<std::size_t>& dead) {
    std::string names;
    for (const auto number : dead) names += (names.empty() ? "" : ",") + shop[number].endpoint();
    return server.get("what-if?kill=" + names).body;
  };
  const auto key = [&](std::size_t number) {
    return R"({"Hostname":")" + shop[number].host() + R"(","Port":)" + std::to_string(shop[number].port()) + "}";
  };
  CHECK_THAT(server.get("what-if?kill=nowhere").body, Contains("no known instance is named 'nowhere'"));
  CHECK_THAT(server.get("what-if?kill-dc=nowhere").body, Contains("no known instance is in data center"));
  CHECK_THAT(what_if({1}), Contains(R"("Survives":true)") && Contains(R"("SuccessorKey":null)"));
  CHECK_THAT(what_if({3}), Contains(R"("Survives":true)") && Contains(R"("LostReplicas":[)" + key(4) + "]"));
  CHECK_THAT(what_if({0, 1, 2, 3}), Contains(R"("Survives":false)"));
  CHECK(support::wait_until([&] { return e2e::contains(what_if({0}), R"("Verdict":"LOSSLESS")"); }, 20s));
  const auto predicted = what_if({0, 3});
  CHECK_THAT(predicted, Contains(R"("SuccessorKey":)" + key(2)) && Contains(R"("LostReplicas":[])"));
  REQUIRE(shop.is_writable(0));

  shop[3].kill();
  REQUIRE(shows(server, "instance/" + shop[3].host() + "/" + std::to_string(shop[3].port()),
                R"("IsLastCheckValid":false)"));
  shop[0].kill();
  CHECK(shop.publishes(2));
  for (const std::size_t replica : {1U, 4U}) {
    CHECK(support::wait_until(
        [&] {
          return sandbox::replication_status(shop[replica]).text("Master_Port") == std::to_string(shop[2].port());
        },
        30s));
  }
  const auto verdict = predicted.substr(predicted.find(R"("Verdict":)"), 16);
  CHECK(shows(server, "audit-recovery", verdict));
}

}  // namespace
