// Hooks that call the client or fence the master. While a hook waits at a gate, the test acts in its place.
#include "catch.hpp"
#include "operations/hook_gate.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;
using e2e::HookGate;
using e2e::SupervisedCluster;

auto succeeds() {
  return StartsWith(R"({"Code":"OK")");
}

bool comes_to_log(e2e::RunningServer& server, const std::string& text) {
  return support::wait_until([&] { return e2e::contains(server.log(), text); }, 30s);
}

bool has_source(sandbox::Server& replica, const sandbox::Server& source) {
  const auto status = sandbox::replication_status(replica);
  return !status.empty() && status.text("Master_Port") == std::to_string(source.port());
}

TEST_CASE("hooks of a takeover may call the client and kill the master, but make no second writer", "[hooks]") {
  const HookGate first;
  const HookGate in_window;
  SupervisedCluster shop(
      {}, {{"PreGracefulTakeoverProcesses", first.hook()},
           {"OnFailureDetectionProcesses", R"(["echo told:{command}:{requestedCommand}:{failureDescription}:"])"},
           {"PreFailoverProcesses", in_window.hook()}});
  e2e::Client client(shop.consul, "shop");
  REQUIRE(client.makes_progress(10, 20s));
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(first.is_reached());
  CHECK_THAT(shop.order("flush-binary-logs", {0}), succeeds());
  CHECK_THAT(shop.order("graceful-master-takeover", {0, 2}), Contains("is not allowed while"));
  first.open();
  REQUIRE(in_window.is_reached());
  CHECK_FALSE(shop.is_writable(0));
  CHECK_THAT(shop.order("set-read-only", {0}), succeeds());
  CHECK_THAT(shop.order("flush-binary-logs", {0}), succeeds());
  for (const std::size_t number : {0U, 1U, 2U}) {
    CHECK_THAT(shop.order("set-writeable", {number}, "?force=true"), Contains("is not allowed while"));
  }
  CHECK_THAT(shop.order("force-master-failover", {0}), Contains("a takeover of cluster shop is under way"));
  CHECK_THROWS_WITH(shop[0].execute("CREATE DATABASE by_hook"), Contains("interrupted"));
  shop[0].kill();
  CHECK(comes_to_log(shop.server(), " is dead"));
  in_window.open();
  takeover.wait();

  REQUIRE(shop.publishes(1));
  REQUIRE(client.makes_progress(10, 20s));
  client.stop();
  CHECK(shop.has_rows_of(client, 2));
  CHECK(shop.server().logs("told:graceful-master-takeover:graceful-master-takeover-auto::"));
  CHECK_THAT(shop.server().log(), !Contains("begins: Dead"));
  CHECK_THAT(shop.server().answer({"-c", "audit-recovery"}), Contains(" (planned takeover)\n"));
}

TEST_CASE("a failover goes on with what its hooks have done through the client", "[hooks]") {
  const HookGate gate;
  SupervisedCluster shop({.servers = 4},
                         {{"OnFailureDetectionProcesses", R"(["echo told:{command}:{failureClusterDomain}"])"},
                          {"PreFailoverProcesses", gate.hook()}});
  shop[0].kill();
  REQUIRE(gate.is_reached());
  CHECK_THAT(shop.order("stop-replica", {1}), succeeds());
  CHECK_THAT(shop.order("relocate", {3, 2}), succeeds());
  CHECK_THAT(shop.order("set-writeable", {1}, "?force=true"), Contains("a recovery is running"));
  CHECK_THAT(shop.order("force-master-failover", {0}), Contains("is under way"));
  CHECK_THAT(shop.server().get("all-active-recoveries").body, Contains("DeadMaster"));
  gate.open();
  REQUIRE(comes_to_log(shop.server(), "has taken the place of"));
  CHECK(shop.server().logs("told::" + shop[0].endpoint()));
  CHECK_THAT(shop.server().log(), !Contains("is not replaced"));
  CHECK(shop.is_writable(2));
  CHECK(has_source(shop[3], shop[2]));
  CHECK(has_source(shop[1], shop[2]));
  CHECK(sandbox::replication_status(shop[1]).text("Slave_IO_Running") == "No");
  CHECK_THAT(shop.server().get("audit-failure-detection").body, Contains(R"("RelatedRecoveryId":1)"));
}

TEST_CASE("the fencing hook of a takeover does not outlive a crashed server", "[hooks]") {
  const HookGate gate;
  SupervisedCluster shop({.servers = 2}, {{"PreFailoverProcesses", gate.hook()}});
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  REQUIRE(gate.is_waiting());
  shop.server().kill();
  takeover.wait();
  CHECK(support::wait_until([&] { return !gate.is_waiting(); }, 10s));
  gate.open();
}

TEST_CASE("a later attempt promotes no replica beside one that a failed hook has made writable", "[hooks]") {
  const HookGate gate;
  auto fails_once = gate.hook();
  fails_once.insert(fails_once.size() - 2, " && ! mkdir failed");
  SupervisedCluster shop({}, {{"PreFailoverProcesses", fails_once}});
  REQUIRE_THAT(shop.order("register-candidate", {1}, "/prefer"), succeeds());
  shop[0].kill();
  REQUIRE(gate.is_reached());
  shop[2].execute("SET GLOBAL read_only = 0");
  gate.open();
  REQUIRE(comes_to_log(shop.server(), "is not replaced"));
  static_cast<void>(shop.order("recover", {0}));  // sooner than the automatic retry
  REQUIRE(comes_to_log(shop.server(), "has taken the place of"));
  CHECK_FALSE(shop.is_writable(1));
  CHECK(has_source(shop[1], shop[2]));
}

TEST_CASE("a replica that was made writable while the recovery was blocked is the only successor", "[hooks]") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"RecoverMasterClusterFilters", "[]"}, {"OnFailureDetectionProcesses", gate.hook()}});
  REQUIRE_THAT(shop.order("register-candidate", {1}, "/prefer"), succeeds());
  shop[0].kill();
  REQUIRE(gate.is_reached());
  REQUIRE_THAT(shop.order("discover", {2}), succeeds());
  shop[2].execute("SET GLOBAL read_only = 0");
  gate.open();
  REQUIRE_THAT(shop.order("discover", {2}), succeeds());
  REQUIRE(shop.server().stop() == 0);
  shop.server().start();

  const auto explains = [&] { return shop.server().client({"-c", "explain", "-alias", "shop"}).output; };
  CHECK(support::wait_until([&] { return e2e::contains(explains(), "has been made writable since"); }, 20s));
  CHECK_THAT(shop.order("recover", {0, 1}, "?allow=promotion-rule"), Contains("--allow second-writer"));
  CHECK_THAT(shop.order("recover", {0}), succeeds());
  CHECK_FALSE(shop.is_writable(1));
  CHECK(has_source(shop[1], shop[2]));
}

TEST_CASE("a replica that was writable before the failure keeps no other from being promoted", "[hooks]") {
  SupervisedCluster shop({});
  REQUIRE_THAT(shop.order("register-candidate", {2}, "/must_not"), succeeds());
  REQUIRE_THAT(shop.order("discover", {2}), succeeds());
  shop[2].execute("SET GLOBAL read_only = 0");
  REQUIRE_THAT(shop.order("discover", {0}), succeeds());
  shop[0].kill();
  CHECK(shop.publishes(1));
}

TEST_CASE("a request whose client has gone does not start later", "[hooks]") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"PreTakeoverWindowProcesses", gate.hook()}}, SupervisedCluster::Nodes::three);
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  auto& follower = shop.group()[shop.group().follower()];
  CHECK(follower.client({"-c", "flush-binary-logs", "-i", shop[0].endpoint()}).exit_status == 0);
  const auto gone =
      e2e::run({.command = {e2e::program("orchestrator-client"), "-c", "set-writeable", "-i", shop[2].endpoint()},
                .environment = {{"ORCHESTRATOR_API", follower.url()}},
                .limit = 1s});
  CHECK(gone.exit_status == -1);
  CHECK(comes_to_log(shop.server(), "its client has disconnected"));
  gate.open();
  takeover.wait();
  CHECK(shop.is_writable(1));
  CHECK_FALSE(shop.is_writable(2));
}

TEST_CASE("a failover promotes the replica that a hook has made writable, and leaves a detached one", "[.long-hooks]") {
  const HookGate gate;
  SupervisedCluster shop({.servers = 4}, {{"PreFailoverProcesses", gate.hook()}});
  REQUIRE_THAT(shop.order("register-candidate", {1}, "/prefer"), succeeds());
  shop[0].kill();
  REQUIRE(gate.is_reached());
  shop[2].execute("SET GLOBAL read_only = 0");
  CHECK_THAT(shop.order("detach-replica", {3}), succeeds());
  gate.open();
  REQUIRE(comes_to_log(shop.server(), "has taken the place of"));
  CHECK_FALSE(shop.is_writable(1));
  CHECK(has_source(shop[1], shop[2]));
  CHECK_THAT(sandbox::replication_status(shop[3]).text("Master_Host"), StartsWith("//"));
}

TEST_CASE("a failover goes on when a hook moves the only replica that has confirmed the death", "[.long-hooks]") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"PreFailoverProcesses", gate.hook()}});
  shop[1].execute("STOP SLAVE IO_THREAD");
  shop[0].kill();
  REQUIRE(gate.is_reached());
  REQUIRE_THAT(shop.order("relocate", {2, 1}, "?force=true"), succeeds());
  REQUIRE(support::wait_until(
      [&] { return e2e::contains(shop.server().get("replication-analysis").body, R"("CountReplicas":1)"); }, 30s));
  gate.open();
  CHECK(comes_to_log(shop.server(), "has taken the place of"));
  CHECK_THAT(shop.server().log(), !Contains("is not replaced"));
}

TEST_CASE("a takeover moves the replica that its first hook has put below the master", "[.long-hooks]") {
  const HookGate gate;
  SupervisedCluster shop({.servers = 4}, {{"PreGracefulTakeoverProcesses", gate.hook()}});
  REQUIRE_THAT(shop.order("relocate", {3, 2}), succeeds());
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  CHECK_THAT(shop.order("relocate", {3, 0}), succeeds());
  gate.open();
  takeover.wait();
  CHECK(has_source(shop[3], shop[1]));
  CHECK(e2e::occurrences(shop.server().log(), "PreGracefulTakeoverProcesses 1 of 1: running") == 1);
}

TEST_CASE("hooks of take-master and of an intermediate master's recovery may call the client", "[.long-hooks]") {
  const HookGate taken;
  const HookGate gate;
  SupervisedCluster shop({.servers = 4}, {{"RecoverIntermediateMasterClusterFilters", R"(["*"])"},
                                          {"PostTakeMasterProcesses", taken.hook()},
                                          {"PreFailoverProcesses", gate.hook()},
                                          {"PostFailoverProcesses", R"(["test -n {successorBinlogCoordinates}"])"}});
  REQUIRE_THAT(shop.order("relocate", {1, 2}), succeeds());
  auto taking = std::async(std::launch::async, [&] { return shop.order("take-master", {1}); });
  REQUIRE(taken.is_reached());
  CHECK_THAT(shop.order("relocate", {3, 1}), succeeds());
  taken.open();
  REQUIRE_THAT(taking.get(), succeeds());
  shop[1].kill();
  REQUIRE(gate.is_reached());
  CHECK_THAT(shop.order("relocate", {3, 2}), succeeds());
  gate.open();
  CHECK(comes_to_log(shop.server(), "PostFailoverProcesses 1 of 1: exit status 0"));
  CHECK_THAT(shop.server().log(), !Contains("is not replaced"));
  CHECK(has_source(shop[2], shop[0]));
  CHECK(has_source(shop[3], shop[2]));
}

TEST_CASE("a leader that dies during a takeover's failover hooks leaves one writer with all rows", "[.long-hooks]") {
  const bool is_fenced = GENERATE(false, true);
  const HookGate gate;
  SupervisedCluster shop({}, {{"PreFailoverProcesses", gate.hook()}}, SupervisedCluster::Nodes::three);
  e2e::Client client(shop.consul, "shop");
  REQUIRE(client.makes_progress(10, 20s));
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  if (is_fenced) {
    shop[0].kill();
  }
  shop.server().kill();
  takeover.wait();
  if (is_fenced) {  // the interrupted takeover must not hold up the hooks of the failover
    REQUIRE(comes_to_log(shop.server(), "PreFailoverProcesses 1 of 1: running"));
    CHECK_THAT(shop.order("flush-binary-logs", {2}), succeeds());
  }
  gate.open();
  REQUIRE(client.makes_progress(10, 30s));
  client.stop();
  CHECK(shop.has_rows_of(client, 1));
  CHECK(shop.has_rows_of(client, 2));
  CHECK(shop.is_writable(1) == is_fenced);
  CHECK_FALSE(shop.is_writable(2));
}

TEST_CASE("semi-sync returns when the master that a hook has killed rejoins", "[.long-hooks]") {
  const HookGate gate;
  SupervisedCluster shop({.servers = 2, .semi_sync = sandbox::SemiSync::on}, {{"PreFailoverProcesses", gate.hook()}});
  REQUIRE(comes_to_log(shop.server(), "a successor of"));
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  shop[0].kill();
  gate.open();
  takeover.wait();
  REQUIRE(shop.is_writable(1));
  shop.cluster().start(0);
  REQUIRE(comes_to_log(shop.server(), "read-only"));
  CHECK_THAT(shop.order("rejoin", {0}), succeeds());
  CHECK_FALSE(shop.is_writable(0));
  CHECK(support::wait_until([&] { return shop.cluster().waits_for_replicas(1); }, 30s));
}

}  // namespace
