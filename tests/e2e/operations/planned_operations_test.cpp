// Takeovers and moves through the server: hooks, history, the fence list, failovers beside them, and a dying leader.
#include <filesystem>
#include <fstream>
#include <future>

#include "catch.hpp"
#include "operations/hook_gate.hpp"
#include "operations/supervised_cluster.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;
using e2e::HookGate;
using e2e::SupervisedCluster;

const std::string answer_ok = R"({"Code":"OK")";

TEST_CASE("takeovers there and back lose no row, run their hooks in order, and do not block a failover") {
  const sandbox::TemporaryDirectory directory;
  const auto notes = directory.path() / "notes";
  e2e::Settings hooks;
  for (const std::string list : {"PreGracefulTakeover", "PreFailover", "PreTakeoverWindow", "PostTakeoverWindow",
                                 "PostMasterFailover", "PostFailover", "PostGracefulTakeover"}) {
    hooks[list + "Processes"] = "[" + e2e::quoted("echo " + list + " {successorPort} >> " + notes.string()) + "]";
  }
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  SupervisedCluster shop({.flavour = flavour, .semi_sync = sandbox::SemiSync::on}, hooks);
  e2e::Client client(shop.consul, "shop", {.pause_between_rows = 2ms});
  REQUIRE(client.makes_progress(20, 20s));

  CHECK_THAT(shop.order("graceful-master-takeover-auto", {0, 1}, "?dry-run=true"),
             StartsWith(answer_ok) && Contains("read_only") && Contains("would take the place of"));
  CHECK_FALSE(std::filesystem::exists(notes));
  REQUIRE_THAT(shop.order("graceful-master-takeover-auto", {0, 1}),
               StartsWith(answer_ok) && Contains(R"("IsSuccessful":true)") && Contains(R"("Acknowledged":true)"));
  const auto port = " " + std::to_string(shop[1].port()) + "\n";
  CHECK_THAT(sandbox::last_lines(notes, 20) + "\n",
             StartsWith("PreGracefulTakeover" + port + "PreTakeoverWindow" + port + "PreFailover" + port +
                        "PostTakeoverWindow" + port + "PostMasterFailover" + port + "PostFailover" + port +
                        "PostGracefulTakeover" + port));
  REQUIRE_THAT(shop.order("graceful-master-takeover-auto", {1, 0}), StartsWith(answer_ok));
  REQUIRE(shop.publishes(0));
  REQUIRE(client.makes_progress(200, 20s));
  CHECK(shop.is_writable(0));

  shop[0].kill();
  REQUIRE(support::wait_until([&] { return shop.is_writable(1) || shop.is_writable(2); }, 30s));
  REQUIRE(client.makes_progress(20, 30s));
  client.stop();
  INFO(shop.server().log());
  CHECK(shop.has_rows_of(client, 1));
  CHECK(shop.has_rows_of(client, 2));
  CHECK(shop.server().logs("auditType:graceful-master-takeover-auto", 2));
  CHECK(e2e::occurrences(shop.server().log(), "auditType:graceful-master-takeover-auto") == 2);
  CHECK(shop.server().logs("auditType:automatic-recovery"));
  CHECK(shop.server().logs("auditType:recover-dead-master"));
}

TEST_CASE("a takeover that fails after its first hooks runs those that undo them") {
  const sandbox::TemporaryDirectory directory;
  const auto notes = directory.path() / "notes";
  SupervisedCluster shop({}, {{"PreTakeoverWindowProcesses", "[" + e2e::quoted("test -e " + notes.string()) + "]"},
                              {"PostUnsuccessfulGracefulTakeoverProcesses",
                               "[" + e2e::quoted("echo {failedPort} >> " + notes.string()) + "]"}});
  CHECK_THAT(shop.order("graceful-master-takeover-auto", {0, 0}), !StartsWith(answer_ok));
  CHECK_FALSE(std::filesystem::exists(notes));
  CHECK_THAT(shop.order("graceful-master-takeover-auto", {0, 1}), !StartsWith(answer_ok));
  CHECK(shop.is_writable(0));
  CHECK(e2e::occurrences(sandbox::last_lines(notes, 5), std::to_string(shop[0].port())) == 1);
  CHECK_THAT(shop.order("graceful-master-takeover-auto", {0, 1}), StartsWith(answer_ok));
  CHECK(e2e::occurrences(sandbox::last_lines(notes, 5), std::to_string(shop[0].port())) == 1);
  CHECK_THAT(shop.server().get("audit-recovery").body, Contains(R"("IsSuccessful":true)"));
  CHECK_THAT(shop.server().get("audit-recovery?activeOnly=true").body, StartsWith("[]"));
}

TEST_CASE("a demoted master stays stopped and fenced, also after restarts") {
  SupervisedCluster shop({}, {{"AutoRejoinDeposedMaster", "true"}});
  REQUIRE_THAT(shop.order("graceful-master-takeover", {0, 2}), StartsWith(answer_ok));
  CHECK_THAT(shop.order("set-writeable", {0}), Contains("is fenced because " + shop[2].endpoint()));
  CHECK_FALSE(shop.is_writable(0));
  REQUIRE(shop.server().stop() == 0);
  shop.server().start();
  REQUIRE(support::wait_until([&] { return e2e::contains(shop.server().log(), "answers and is read-only"); }, 20s));
  CHECK_THAT(shop.order("set-writeable", {0}), Contains("is fenced"));
  CHECK_FALSE(sandbox::replication_runs(shop[0]));
  CHECK_THAT(shop.order("start-replica", {0}), StartsWith(answer_ok) && Contains(R"("Slave_IO_Running":true)"));
  CHECK(shop.publishes(2));
}

TEST_CASE("set-writeable that has waited for a takeover does not make the old master writable") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"PreTakeoverWindowProcesses", gate.hook()}});
  auto takeover = std::async(std::launch::async, [&] { return shop.order("graceful-master-takeover", {0, 1}); });
  REQUIRE(gate.is_reached());
  auto waiting = std::async(std::launch::async, [&] { return shop.order("set-writeable", {0}); });
  CHECK(support::wait_until(
      [&] { return e2e::contains(shop.server().get("running-operations").body, "set-writeable"); }, 10s));
  gate.open();
  CHECK_THAT(takeover.get(), StartsWith(answer_ok));
  CHECK_THAT(waiting.get(), Contains("is the master after the takeover"));
  CHECK_FALSE(shop.is_writable(0));
}

TEST_CASE("moves are answered with the new state, wait for each other, and respect maintenance") {
  SupervisedCluster shop({.servers = 4});
  e2e::Client client(shop.consul, "shop");
  const auto path = [&](std::size_t replica, std::size_t source) {
    return "relocate/" + shop[replica].host() + "/" + std::to_string(shop[replica].port()) + "/" + shop[source].host() +
           "/" + std::to_string(shop[source].port());
  };
  auto& server = shop.server();
  auto other = std::async(std::launch::async, [&server, opposite = path(2, 1)] { return server.get(opposite).status; });
  const auto status = server.get(path(1, 2)).status;
  CHECK(status + other.get() == 200 + 500);  // both together would be a cycle

  CHECK_THAT(shop.order("relocate", {3, 1}),
             StartsWith(answer_ok) && Contains(R"("MasterKey":{"Hostname":")" + shop[1].host() + R"(","Port":)" +
                                               std::to_string(shop[1].port())));
  CHECK_THAT(shop.order("begin-maintenance", {3}, "/ann/backup"), StartsWith(answer_ok));
  CHECK_THAT(shop.order("relocate", {3, 0}), Contains("is in maintenance by ann"));
  CHECK_THAT(shop.order("relocate", {3, 0}, "?force=true"), StartsWith(answer_ok));
  CHECK_THAT(shop.order("stop-slave", {3}), Contains(R"("Slave_SQL_Running":false)"));
  CHECK_THAT(shop.order("start-slave", {3}), Contains(R"("Slave_SQL_Running":true)"));
  CHECK(e2e::occurrences(server.get("cluster-osc-replicas/shop").body, R"("ServerID")") == 3);
  REQUIRE(client.makes_progress(10, 20s));
  client.stop();
  for (const std::size_t number : {1U, 2U, 3U}) CHECK(shop.has_rows_of(client, number));
  CHECK_THAT(
      shop.order("make-co-master", {3}, "?force=true"),
      Contains(R"("Replicas":[{"Hostname":")" + shop[0].host() + R"(","Port":)" + std::to_string(shop[0].port())));
}

TEST_CASE("each command sees the result of the one before on any node, and a repeated takeover changes nothing") {
  SupervisedCluster shop({}, {{"InstancePollSeconds", "30"}}, SupervisedCluster::Nodes::three);
  std::size_t node = 0;
  const auto order = [&](const std::vector<std::string>& arguments) {
    return shop.group()[node++ % 3].client(arguments);
  };
  const auto move = [&](std::size_t replica, std::size_t source) {
    return order({"-c", "relocate", "-i", shop[replica].endpoint(), "-d", shop[source].endpoint()});
  };
  const auto replace = [&](std::size_t master) {
    return order(
        {"-c", "graceful-master-takeover-auto", "-alias", "shop", "--expected-master", shop[master].endpoint()});
  };
  REQUIRE(move(1, 2).exit_status == 0);
  REQUIRE(replace(0).output == shop[2].endpoint() + "\n");
  const auto repeated = replace(0);
  CHECK(repeated.exit_status == 1);
  CHECK_THAT(repeated.errors, Contains("the master is " + shop[2].endpoint()));
  REQUIRE(move(0, 1).exit_status == 0);
  REQUIRE(replace(2).output == shop[1].endpoint() + "\n");

  REQUIRE(order({"-c", "make-co-master", "-i", shop[2].endpoint()}).exit_status == 0);
  REQUIRE(replace(1).output == shop[2].endpoint() + "\n");
  CHECK(shop.publishes(2));
  REQUIRE(replace(2).output == shop[1].endpoint() + "\n");
  CHECK(shop.publishes(1));
  for (const std::size_t number : {0U, 1U, 2U}) {
    CHECK(shop.is_writable(number) == (number == 1));
    CHECK(support::wait_until([&] { return sandbox::replication_runs(shop[number]); }, 20s));
  }
}

TEST_CASE("RecoverNonWriteableMaster leaves the master of a takeover read-only") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"InstancePollSeconds", "1"}, {"PreTakeoverWindowProcesses", gate.hook()}});
  auto takeover = std::async(std::launch::async, [&] { return shop.order("graceful-master-takeover", {0, 1}); });
  REQUIRE(gate.is_reached());
  auto lock = shop[1].connect(sandbox::root_account());
  lock.execute("LOCK TABLES app.written READ");
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  gate.open();
  CHECK(support::wait_until([&] { return e2e::contains(shop.server().instance(shop[0]), R"("ReadOnly":true)"); }, 20s));
  CHECK_THAT(takeover.get(), Contains("has not applied") && Contains("all changes were undone"));
  CHECK(shop.is_writable(0));
  CHECK_THAT(shop.server().get("audit-recovery").body, !Contains("NonWriteableMasterRecovery"));
}

TEST_CASE("a master that an operator has made read-only can be replaced by force") {
  SupervisedCluster shop({}, {{"RecoverNonWriteableMaster", "false"}});
  REQUIRE_THAT(shop.order("set-read-only", {0}), StartsWith(answer_ok));
  CHECK_THAT(shop.order("force-master-takeover", {0, 1}), StartsWith(answer_ok));
  CHECK(shop.is_writable(1));
  CHECK_FALSE(shop.is_writable(0));
}

TEST_CASE("a master that dies during a takeover is replaced by a failover") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"PreTakeoverWindowProcesses", gate.hook()}});
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  CHECK_THAT(shop.server().get("running-operations").body, Contains("graceful-master-takeover-auto"));
  shop[0].kill();
  REQUIRE(support::wait_until([&] { return shop.is_writable(1) || shop.is_writable(2); }, 30s));
  gate.open();
  takeover.wait();
  INFO(shop.server().log());
  const std::size_t master = shop.is_writable(1) ? 1 : 2;
  CHECK(shop.publishes(master));
  CHECK(support::wait_until([&] { return sandbox::replication_runs(shop[3 - master]); }, 20s));
  CHECK(shop.is_writable(master));
  CHECK_FALSE(shop.is_writable(3 - master));
}

TEST_CASE("an old master that dies with a replica still below it is not replaced a second time") {
  const HookGate gate;
  SupervisedCluster shop({}, {{"PreTakeoverWindowProcesses", gate.hook()}});
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  auto lock = shop[2].connect(sandbox::root_account());  // delays its move
  lock.execute("LOCK TABLES app.written READ");
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  gate.open();
  REQUIRE(support::wait_until([&] { return sandbox::replication_status(shop[1]).empty(); }, 20s));
  for (const std::size_t number : {0U, 1U}) {  // they are two clusters now
    REQUIRE_THAT(shop.order("refresh", {number}), StartsWith(answer_ok));
  }
  shop[0].kill();
  const auto logs = [&](const std::string& text) { return e2e::contains(shop.server().log(), text); };
  CHECK(support::wait_until([&] { return logs(" is dead") || logs("auditType:graceful-master-takeover"); }, 20s));
  lock.execute("UNLOCK TABLES");
  takeover.wait();
  INFO(shop.server().log());
  CHECK_FALSE(logs("begins: DeadMaster"));
  CHECK(shop.is_writable(1));
  CHECK_FALSE(shop.is_writable(2));
}

TEST_CASE("the next leader finishes a takeover whose candidate takes writes, and undoes an earlier one") {
  const bool is_committed = GENERATE(true, false);
  const HookGate gate;
  SupervisedCluster shop({.semi_sync = sandbox::SemiSync::on},
                         {{is_committed ? "PostTakeoverWindowProcesses" : "PreTakeoverWindowProcesses", gate.hook()}},
                         SupervisedCluster::Nodes::three);
  e2e::Client client(shop.consul, "shop");
  REQUIRE(client.makes_progress(10, 20s));
  auto& first = shop.server();
  auto takeover = take_over_in_background(shop, 1);
  REQUIRE(gate.is_reached());
  first.kill();
  gate.open();
  takeover.wait();

  const std::size_t master = is_committed ? 1 : 0;
  auto& next = shop.server();
  CHECK(support::wait_until([&] { return e2e::contains(next.log(), "resumed graceful-master-takeover-auto"); }, 30s));
  INFO(next.log());
  REQUIRE(shop.publishes(master));
  REQUIRE(client.makes_progress(10, 30s));
  client.stop();
  for (const std::size_t number : {0U, 1U, 2U}) {
    CAPTURE(number);
    CHECK(shop.is_writable(number) == (number == master));
    CHECK(shop.has_rows_of(client, number));
    if (number != master)
      CHECK(sandbox::replication_status(shop[number]).text("Master_Port") == std::to_string(shop[master].port()));
  }
  CHECK(e2e::occurrences(next.get("audit-recovery").body, R"("IsSuccessful":true)") == (is_committed ? 1 : 0));
}

}  // namespace
