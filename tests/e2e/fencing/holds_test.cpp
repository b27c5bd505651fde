// An operator's holds postpone automatic work on real servers, and cancel none.
#include "managed_cluster.hpp"

namespace fencing {

namespace {

using Catch::Matchers::Contains;

struct HeldShop : ManagedCluster {
  HeldShop()
      : ManagedCluster(e2e::mariadb_star(3),
                       {{"AutoRejoinDeposedMaster", "true"},
                        {"AuditToBackendDB", "true"},
                        {"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                        {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)}}) {}

  [[nodiscard]] bool prints(const std::vector<std::string>& arguments, const std::string& text) const {
    std::string output;
    const bool has_text =
        support::wait_until([&] { return e2e::contains(output = orchestrator.client(arguments).output, text); },
                            deadline, std::chrono::milliseconds(100));
    if (!has_text) UNSCOPED_INFO(output);
    return has_text;
  }
  static std::string count_stops(sandbox::Server& replica) {
    return replica
        .query("SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'COM_STOP_SLAVE'")
        .scalar();
  }
};

TEST_CASE_METHOD(HeldShop, "Downtimes outlast a failover and a restart, and their servers return when they end") {
  auto& replica = servers[2];
  const auto successor = servers[1].endpoint();
  for (auto* server : {&replica, &master}) {
    command({"begin-downtime", server->endpoint(), "-o", "dba", "-r", "new disks", "-u", "4h"});
    server->kill();
  }
  REQUIRE(logs("is dead"));
  command({"recover", master.endpoint()});
  REQUIRE(orchestrator.stop() == 0);
  master.start();
  replica.start();
  orchestrator.start();
  REQUIRE(becomes_read_only(master));

  for (const auto* server : {&master, &replica}) {
    const auto name = server->endpoint();
    CAPTURE(name, orchestrator.log());
    CHECK(prints({"status", "shop"}, "end-downtime " + name));
    CHECK(prints({"which-lost-in-recovery"}, name));
    CHECK_THAT(orchestrator.instance(*server), Contains("new disks"));
    CHECK_THAT(orchestrator.client({"which-master", name}).output, !Contains(successor));
    command({"end-downtime", name});
    CHECK(prints({"which-master", name}, successor));
  }
  CHECK(support::wait_until([&] { return e2e::occurrences(orchestrator.get("audit").body, "automatic-repair") == 2; },
                            deadline));
  CHECK(support::wait_until([&] { return orchestrator.client({"downtimed"}).output.empty(); }, deadline));
}

TEST_CASE_METHOD(HeldShop,
                 "No replica of a paused cluster is tested until the pause ends, or an operator recovers it") {
  command({"pause", "shop", "-r", "migration"});
  const auto stops = count_stops(servers[1]) + count_stops(servers[2]);
  master.freeze();
  REQUIRE(logs("is still connected to it"));
  command({"recover", master.endpoint(), "--dry-run"});
  CHECK(count_stops(servers[1]) + count_stops(servers[2]) == stops);
  SECTION("recover") {
    command({"recover", master.endpoint()});
  }
  SECTION("resume") {
    command({"resume", "shop"});
  }
  CHECK(logs("has taken the place of"));
}

TEST_CASE_METHOD(HeldShop, "A replica in maintenance does not keep a frozen master from being replaced") {
  command({"begin-maintenance", servers[1].endpoint(), "-o", "dba", "-r", "backup"});
  master.freeze();
  CHECK(becomes_writable(servers[2]));
}

}  // namespace

}  // namespace fencing
