// What keeps a cluster from failing over, and what weakens it, one case after the other.
#include "policy/readiness.hpp"

#include <functional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "fleet.hpp"
#include "policy/readiness_pending.hpp"
#include "settings/recovery_policies.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;
using topology_test::Fleet;
using topology_test::key;

constexpr auto masters_uuid = "00000000-0000-0000-0000-000000000001";

void use_gtid(Instance& instance) {
  instance.server_uuid = masters_uuid;
  instance.server_uuid.back() = instance.key.hostname.back();
  instance.gtid_mode = "ON";
  instance.replication_credentials_available = true;
  instance.executed_gtid_set = std::string(masters_uuid) + ":1-10";
  for (auto& channel : instance.channels) {
    channel.auto_position = true;
  }
}

// db1 with the replicas db2 and db3, and nothing to complain about.
struct World {
  World() {
    configuration.raft.enabled = true;  // a group of one
    fleet.add("db1", "", use_gtid).add("db2", "db1", use_gtid).add("db3", "db1", use_gtid);
    configuration.recovery.master_cluster_filters = {"*"};
    configuration.recovery.clusters = {{.match = "*", .durability = topology::Durability::lose}};
    for (const auto* name : {"db1", "db2", "db3"}) {
      topology::mysql::FailoverSettings good;
      good.may_promote = true;
      good.read_only_after_restart = true;
      good.relay_log_recovery = false;
      good.semi_sync_waits_without_replicas = true;
      settings.insert_or_assign(key(name), good);
    }
  }

  topology::mysql::FailoverSettings& said_by(const std::string& name) { return *settings.at(key(name)); }
  void lacks_privileges(const std::string& name) {
    said_by(name).may_promote = false;
    said_by(name).missing_grants = {"GRANT RELOAD", "GRANT SUPER"};
  }
  // The master waits for one of its replicas, both of which acknowledge.
  void use_semi_sync() {
    auto& master = fleet["db1"].semi_sync;
    master.master_enabled = true;
    master.master_plugin_new_words = true;
    master.master_timeout = 10s;
    master.master_wait_for_replica_count = 1;
    master.master_clients = 2;
    master.wait_point = "AFTER_SYNC";
    fleet["db2"].semi_sync.replica_enabled = fleet["db3"].semi_sync.replica_enabled = true;
  }
  void downtime(const std::string& name) {
    const auto end = std::chrono::time_point_cast<Time::duration>(topology_test::now + 1h);
    annotations.downtimes[key(name)] = {.key = key(name), .owner = "ann", .reason = "new disk", .ends_at = end};
  }

  ClusterReadiness readiness() {
    const FleetView view{std::make_shared<const topology::Topology>(fleet.build()),
                         std::make_shared<const Annotations>(annotations), topology_test::now};
    const auto policy = orchestrator::supervisor_policy(configuration);
    ReadinessFacts facts{view, policy, recoveries, recent_recoveries, settings, state_server, stores};
    facts.refused_logins = refused_logins;
    facts.program = program;
    return readiness_of(view.topology->cluster_of(topology_test::node(*view.topology, "db1")), facts);
  }

  Fleet fleet;
  Annotations annotations;
  orchestrator::Configuration configuration;
  GlobalRecoveries recoveries = GlobalRecoveries::enabled;
  std::vector<Recovery> recent_recoveries;
  SettingsByServer settings;
  std::optional<topology::ServerIdentity> state_server;
  std::vector<StoreHealth> stores;
  std::vector<RefusedLogin> refused_logins;
  ProgramReadiness program;
};

// "ready db2", then "; severity kind host" for each point.
std::string summary(const ClusterReadiness& readiness) {
  std::string text = readiness.is_ready() ? "ready" : "not ready";
  text += readiness.successor ? " " + readiness.successor->hostname : "";
  for (const auto& point : readiness.points) {
    text += "; " + std::string(to_string(point.severity)) + " " + std::string(to_string(point.kind));
    text += point.instance == topology::InstanceKey{} ? "" : " " + point.instance.hostname;
  }
  return text;
}

struct Case {
  const char* name;
  std::function<void(World&)> change;
  std::string expected;
};

void check(const std::vector<Case>& cases) {
  for (const auto& each : cases) {
    World world;
    each.change(world);
    INFO(each.name);
    CHECK(summary(world.readiness()) == each.expected);
  }
}

}  // namespace

TEST_CASE("A server that has not been probed is excused for a while only") {
  World world;
  world.fleet.check("db3") = {};
  PendingPoints pending;
  const auto is_excused_at = [&](std::chrono::seconds time) {
    auto cluster = world.readiness();
    pending.apply(cluster, PendingPoints::TimePoint(time));
    return std::ranges::any_of(cluster.points, &ReadinessPoint::is_pending);
  };
  CHECK(is_excused_at(100s));
  CHECK(is_excused_at(109s));
  CHECK_FALSE(is_excused_at(110s));
  CHECK_FALSE(is_excused_at(111s));
}

TEST_CASE("A server's certificate is named in its last 30 days, or the last quarter of a short life") {
  const auto summary_with = [](int age, int left) {
    World world;
    const auto today = std::chrono::floor<std::chrono::seconds>(topology_test::now);
    world.said_by("db3").expiries.certificate = {today - std::chrono::days(age), today + std::chrono::days(left)};
    return summary(world.readiness());
  };
  CHECK(summary_with(300, 31) == "ready db2");
  CHECK(summary_with(300, 29) == "ready db2; weakens certificate-expiry db3");
  CHECK(summary_with(4, 3) == "ready db2");
  CHECK(summary_with(6, 1) == "ready db2; weakens certificate-expiry db3");
}

TEST_CASE("A cluster without a durability is told the cost and the command") {
  World world;
  world.configuration.recovery.clusters.clear();
  world.configuration.file = "/etc/my site.json";
  const auto readiness = world.readiness();
  REQUIRE(summary(readiness) == "ready db2; weakens lost-host db1; weakens undeclared db1");
  CHECK(readiness.points[1].remedy == "orchestrator setup db1:3306 --config '/etc/my site.json' --apply");
  world.said_by("db1").read_only_after_restart.reset();
  CHECK(summary(world.readiness()) == summary(readiness) + "; unknown read-only db1");
}

TEST_CASE("What people have decided keeps a cluster from failing over") {
  check({
      {"nothing", [](World&) {}, "ready db2"},
      {"the global switch", [](World& world) { world.recoveries = GlobalRecoveries::disabled; },
       "not ready db2; prevents global-switch"},
      {"no filter names it", [](World& world) { world.configuration.recovery.master_cluster_filters.clear(); },
       "not ready db2; prevents filter"},
      {"the master's name is ignored",
       [](World& world) {
         world.configuration.recovery.ignore_hostname_filters = {*orchestrator::Pattern::compile("db1").pattern};
       },
       "not ready db2; prevents filter db1"},
      {"the master is downtimed", [](World& world) { world.downtime("db1"); }, "not ready db2; prevents downtime"},
      {"it was recovered a moment ago, and another one, too",
       [](World& world) {
         world.recent_recoveries.resize(2);
         world.recent_recoveries[0].cluster_id = "another one";
         world.recent_recoveries[1].cluster_id = "c1";
       },
       "not ready db2; prevents recent-recovery"},
      {"only another one was", [](World& world) { world.recent_recoveries.resize(1); }, "ready db2"},
  });
}

TEST_CASE("Somebody must be there who can take the master's place") {
  const auto rule_out = [](World& world, const std::string& name) {
    const auto later = std::chrono::time_point_cast<Time::duration>(topology_test::now + 1h);
    world.annotations.candidates[key(name)] = {key(name), topology::PromotionRule::must_not, {}, later};
  };
  check({
      {"no replica", [](World& world) { world.fleet.remove("db2").remove("db3"); },
       "not ready; prevents no-replica db1"},
      {"one writes no binary log", [](World& world) { world.fleet["db2"].log_bin = false; },
       "ready db3; weakens binary-log db2"},
      {"no replica writes what others need",
       [](World& world) {
         world.fleet["db2"].log_bin = false;
         world.fleet["db3"].log_replica_updates = false;
       },
       "ready db3; weakens binary-log db2; weakens binary-log db3"},
      {"one must not be promoted, and writes no binary log",
       [&](World& world) {
         rule_out(world, "db2");
         world.fleet["db2"].log_bin = false;
       },
       "ready db3"},
      {"a replica of a replica writes no binary log",
       [](World& world) {
         world.fleet.add("db4", "db3", use_gtid);
         world.fleet["db4"].log_bin = false;
       },
       "ready db2"},
      {"none may be promoted",
       [&](World& world) {
         rule_out(world, "db2");
         rule_out(world, "db3");
       },
       "not ready; prevents no-candidate db1; prevents excluded db2; prevents excluded db3"},
      {"one replica is away", [](World& world) { world.fleet.check("db2").last_check_valid = false; },
       "ready db3; unknown unreachable db2"},
      {"clients write while the servers are looked at, one after the other",
       [](World& world) { world.fleet["db1"].executed_gtid_set = std::string(masters_uuid) + ":1-100000"; },
       "ready db2"},
  });
}

TEST_CASE("The account must have its privileges where they are needed") {
  check({
      {"on no server",
       [](World& world) {
         for (const auto* name : {"db1", "db2", "db3"}) world.lacks_privileges(name);
       },
       "not ready; prevents no-candidate db1; prevents missing-grants db2; prevents missing-grants db3; weakens "
       "missing-grants db1"},
      {"not on the one that would be promoted", [](World& world) { world.lacks_privileges("db2"); },
       "ready db3; weakens missing-grants db2"},
      {"only one that is of use",
       [](World& world) {
         world.said_by("db2").missing_grants = world.said_by("db3").missing_grants = {"GRANT CONNECTION ADMIN"};
       },
       "ready db2; weakens missing-grants db2; weakens missing-grants db3"},
      {"not known",
       [](World& world) {
         world.settings.insert_or_assign(key("db2"), topology::make_error(topology::Errc::timeout, "db2:3306"));
       },
       "ready db2; unknown unreachable db2"},
      {"not asked", [](World& world) { world.settings.clear(); }, "ready db2"},
  });
  World world;
  world.lacks_privileges("db2");
  CHECK(world.readiness().points.at(0).remedy == "GRANT RELOAD; GRANT SUPER");
}

TEST_CASE("Settings that spoil a failover are named") {
  check({
      {"a replica without GTIDs", [](World& world) { world.fleet["db3"].channels[0].auto_position = false; },
       "ready db2; weakens no-gtid db3"},
      {"an old master that would take writes",
       [](World& world) { world.said_by("db1").read_only_after_restart = false; }, "ready db2; weakens read-only db1"},
      {"read_only that was set by hand, and a master that was opened",
       [](World& world) {
         world.said_by("db1").read_only_after_restart = world.said_by("db2").read_only_after_restart = std::nullopt;
       },
       "ready db2; unknown read-only db2"},
      {"a downtimed replica is spared",
       [](World& world) {
         world.downtime("db3");
         world.fleet["db3"].log_bin = false;
         world.fleet.check("db3").last_check_valid = false;
       },
       "ready db2"},
  });
}

TEST_CASE("Semi-sync keeps what it promises") {
  check({
      {"as it should be", [](World& world) { world.use_semi_sync(); }, "ready db2"},
      {"not in use", [](World& world) { world.said_by("db2").relay_log_recovery = true; }, "ready db2"},
      {"an acker discards relay logs",
       [](World& world) {
         world.use_semi_sync();
         world.said_by("db2").relay_log_recovery = true;
       },
       "ready db2; weakens relay-log-recovery db2"},
      {"too few ackers",
       [](World& world) {
         world.use_semi_sync();
         world.fleet["db1"].semi_sync.master_wait_for_replica_count = 3;
       },
       "ready db2; weakens semi-sync-replicas db1"},
      {"it gives up too early",
       [](World& world) {
         world.use_semi_sync();
         world.fleet["db1"].semi_sync.master_timeout = 1s;
       },
       "ready db2; weakens semi-sync-timeout db1"},
      {"the cluster is given more time than that",
       [](World& world) {
         world.use_semi_sync();
         world.configuration.recovery.master_failover_patience = 20s;
       },
       "ready db2; weakens semi-sync-timeout db1"},
      {"it does not wait for replicas that are gone, and shows what none has",
       [](World& world) {
         world.use_semi_sync();
         world.said_by("db1").semi_sync_waits_without_replicas = false;
         world.fleet["db1"].semi_sync.wait_point = "AFTER_COMMIT";
       },
       "ready db2; weakens semi-sync-wait-no-replica db1; weakens semi-sync-wait-point db1"},
  });
}

TEST_CASE("A master that was replaced is nothing that should fail over") {
  World world;
  world.fleet.add("db8").add("db9");
  world.fleet.check("db8").last_check_valid = false;
  const auto is_left = [&](const std::string& name) {
    const FleetView view{std::make_shared<const topology::Topology>(world.fleet.build()),
                         std::make_shared<const Annotations>(world.annotations), topology_test::now};
    return is_left_behind(topology_test::cluster(*view.topology, name), view);
  };
  CHECK(is_left("db8"));
  CHECK_FALSE(is_left("db9"));
  CHECK_FALSE(is_left("db1"));
  world.downtime("db9");
  world.downtime("db1");
  CHECK(is_left("db9"));
  CHECK_FALSE(is_left("db1"));
}

TEST_CASE("Only servers that answer are asked, and none that is alone") {
  World world;
  world.fleet.check("db3").last_check_valid = false;
  world.fleet.add("db9");
  const auto topology = world.fleet.build();
  CHECK(servers_to_ask(topology, topology_test::cluster(topology, "db1")) == std::vector{key("db1"), key("db2")});
  CHECK(servers_to_ask(topology, topology_test::cluster(topology, "db9")).empty());
}

TEST_CASE("What a failover depends on or leaves behind is named") {
  check({
      {"no replica could follow the successor",
       [](World& world) {
         for (const auto* name : {"db2", "db3"}) world.fleet[name].channels[0].auto_position = false;
       },
       "ready db2; weakens no-gtid db2; weakens no-gtid db3"},
      {"without GTIDs, but with markers",
       [](World& world) {
         for (const auto* name : {"db1", "db2", "db3"}) world.fleet[name].gtid_mode = "OFF";
         world.configuration.pseudo_gtid.automatic = true;
       },
       "ready db2"},
      {"a replica that cannot pass anything on was probed later than its sibling",
       [](World& world) {
         world.fleet["db3"].log_bin = false;
         world.fleet["db3"].channels[0].retrieved_gtid_set = std::string(masters_uuid) + ":1-20";
       },
       "ready db2; weakens binary-log db3"},
      {"the state is on the master", [](World& world) { world.state_server = identity_of(world.fleet["db1"]); },
       "not ready db2; prevents state-on-master db1"},
      {"the state is on a replica", [](World& world) { world.state_server = identity_of(world.fleet["db3"]); },
       "ready db2"},
      {"a store is down", [](World& world) { world.stores = {{.store = "consul", .is_reachable = false}}; },
       "not ready db2; prevents store"},
      {"a store of other clusters is down",
       [](World& world) {
         world.stores = {{.store = "proxysql", .is_reachable = false, .publishes = [](const auto&) { return false; }}};
       },
       "ready db2"},
      {"a command fails for this cluster",
       [](World& world) { world.stores = {{.store = "commands", .routing_errors = {{"db1:3306", "exit status 1"}}}}; },
       "not ready db2; prevents store"},
      {"the group cannot write",
       [](World& world) {
         world.program.points = {{ReadinessPoint::Severity::prevents, ReadinessPoint::Kind::quorum}};
       },
       "not ready db2; prevents quorum"},
      {"a store is being repaired", [](World& world) { world.stores = {{.store = "consul", .is_in_sync = false}}; },
       "ready db2"},
      {"the binary log is not synced", [](World& world) { world.said_by("db1").sync_binlog = 0; },
       "ready db2; weakens sync-binlog db1"},
      {"the binary logs are large", [](World& world) { world.said_by("db2").max_binlog_size = 1U << 30U; },
       "ready db2; note binary-log-size db2"},
      {"a privilege would help", [](World& world) { world.said_by("db2").optional_grants = {{"GRANT X", "speed"}}; },
       "ready db2; note optional-grants db2"},
      {"MySQL 5.7 cannot tell where read_only came from",
       [](World& world) {
         for (const auto* name : {"db1", "db2", "db3"}) {
           world.fleet[name].version.number = {5, 7, 20};
           world.said_by(name).read_only_after_restart = std::nullopt;
         }
       },
       "ready db2"},
  });
}

TEST_CASE("A persisted read_only is named, since the option file cannot override it") {
  World world;
  world.said_by("db1").read_only_after_restart = false;
  world.said_by("db1").is_read_only_persisted = true;
  CHECK(world.readiness().points.at(0).remedy == "SET PERSIST_ONLY read_only = ON");
}

TEST_CASE("Errant transactions are named for each replica that has some") {
  World world;
  world.fleet["db2"].executed_gtid_set += ",eeeeeeee-0000-0000-0000-000000000002:1";
  CHECK(summary(world.readiness()) == "ready db3; weakens only-copy db2; weakens errant db2");
  world.fleet["db3"].executed_gtid_set += ",eeeeeeee-0000-0000-0000-000000000003:1";
  CHECK(summary(world.readiness()) ==
        "not ready; prevents no-candidate db1; prevents excluded db2; prevents excluded db3; weakens errant db2; "
        "weakens errant db3");
}

TEST_CASE("A cluster stays ready while only the master has been probed after its first transaction") {
  World world;
  world.fleet["db2"].executed_gtid_set = world.fleet["db3"].executed_gtid_set = "";
  CHECK(summary(world.readiness()) == "ready db2");
}

TEST_CASE("A stopped applier weakens a failover only if its server would be promoted") {
  World world;
  const auto stop_applier = [&](const std::string& name) {
    world.fleet[name].channels.front().sql_thread = topology::ThreadState::stopped;
  };
  stop_applier("db3");
  CHECK_THAT(summary(world.readiness()), !Catch::Contains("stopped-applier"));
  stop_applier("db2");
  CHECK_THAT(summary(world.readiness()), Catch::Contains("weakens stopped-applier db2"));
}

TEST_CASE("A cluster is not ready when no replica could confirm the death of its master") {
  World world;
  world.fleet["db2"].channels.front().io_thread = topology::ThreadState::stopped;
  CHECK(summary(world.readiness()) == "ready db2; weakens not-receiving db2");
  world.fleet["db3"].channels.front().io_thread = topology::ThreadState::stopped;
  CHECK_THAT(summary(world.readiness()), Catch::StartsWith("not ready db2; prevents not-receiving db1"));
}

TEST_CASE("Filters that the master is not known to have are doubted, even if all replicas share them") {
  World world;
  for (const auto* name : {"db2", "db3"}) {
    auto& channel = world.fleet[name].channels.front();
    channel.has_filters = true;
    channel.filters = "replicate_ignore_db=side";
  }
  CHECK_THAT(summary(world.readiness()), Catch::Contains("unknown unknown-input db2"));
  world.fleet["db3"].channels.front().source = key("db2");
  CHECK_THAT(summary(world.readiness()), Catch::Contains("unknown unknown-input db2"));
}

TEST_CASE("A replica whose writes another server would skip is promoted last") {
  World world;
  world.fleet.add("db4", "db3", use_gtid);
  for (const std::uint32_t id : {1U, 2U, 3U, 4U}) {
    world.fleet["db" + std::to_string(id)].server_id = id;
  }
  REQUIRE(world.readiness().successor == key("db2"));
  auto& channel = world.fleet["db4"].channels.front();
  world.fleet["db2"].gtid_domain_id = 4;
  SECTION("the same server_id") {
    world.fleet["db4"].server_id = 2;
  }
  SECTION("IGNORE_SERVER_IDS") {
    channel.ignored_server_ids = {2};
  }
  SECTION("DO_DOMAIN_IDS") {
    channel.do_domain_ids = {1};  // which skips the master's domain too
    REQUIRE(world.readiness().successor == key("db2"));
    world.fleet["db4"].channels.front().do_domain_ids = {0};
  }
  SECTION("IGNORE_DOMAIN_IDS") {
    channel.ignored_domain_ids = {4};
  }
  CHECK(world.readiness().successor == key("db3"));
  world.fleet["db3"].channels.front().source = key("db2");
  CHECK_THAT(summary(world.readiness()), Catch::Contains("weakens cannot-follow db2"));
}

TEST_CASE("Readiness passes over a replica in offline_mode, as a failover does") {
  World world;
  world.fleet["db2"].offline_mode = true;
  CHECK(summary(world.readiness()) == "ready db3");
  world.fleet["db3"].offline_mode = true;
  CHECK_THAT(summary(world.readiness()), Catch::Contains("weakens locked db2"));
}

TEST_CASE("A locked applier prevents a failover only while no other replica can be promoted") {
  World world;
  for (const auto* name : {"db2", "db3"}) {
    world.fleet[name].channels.front().exec_coordinates = {"bin.000001", 100};
  }
  world.said_by("db2").locked_at = {{"bin.000001", 100}};
  CHECK(summary(world.readiness()) == "ready db3");
  world.said_by("db3").locked_at = world.said_by("db2").locked_at;
  CHECK(summary(world.readiness()) == "not ready db2; prevents locked db2");
  world.fleet["db2"].channels.front().exec_coordinates.position = 200;
  CHECK(summary(world.readiness()) == "ready db2");
}

TEST_CASE("A delayed or filtered replica that acknowledges is reported") {
  World world;
  world.use_semi_sync();
  auto& channel = world.fleet["db3"].channels.front();
  if (GENERATE(false, true)) {
    channel.sql_delay = 1h;
  } else {
    channel.has_filters = true;
    channel.filters = "replicate_do_db=app";
  }
  world.fleet["db3"].semi_sync.replica_status = true;
  CHECK(summary(world.readiness()) == "ready db2; weakens semi-sync-replicas db3");
}

TEST_CASE("A cluster is not called ready where its recovery would not run or be refused") {
  World world;
  SECTION("no replica receives, and too much would be lost") {
    world.fleet["db1"].executed_gtid_set = std::string(masters_uuid) + ":1-5000";
    world.fleet["db2"].channels.front().io_thread = topology::ThreadState::stopped;
    CHECK(world.readiness().is_ready());
    world.fleet["db3"].channels.front().io_thread = topology::ThreadState::stopped;
    CHECK(summary(world.readiness()) ==
          "not ready; prevents no-candidate db1; prevents not-receiving db2; prevents not-receiving db3");
  }
  SECTION("a replica refuses new logins") {
    world.refused_logins = {{key("db3"), "access denied"}};
    CHECK(summary(world.readiness()) == "not ready db2; prevents login-refused db3");
  }
  SECTION("the master is a Galera node") {
    world.fleet["db1"].is_galera_node = true;
    CHECK(summary(world.readiness()) == "not ready; prevents galera db1");
  }
}

TEST_CASE("A replica that accepts no new login is not the successor, and is read through the held connection") {
  World world;
  world.refused_logins = {{.server = key("db2"), .error = "timed out", .is_silent = true, .has_held_session = true}};
  CHECK(summary(world.readiness()) == "ready db3; weakens login-refused db2");
  world.refused_logins.push_back({.server = key("db3"), .error = "access denied", .has_held_session = true});
  CHECK(summary(world.readiness()) ==
        "not ready; prevents no-candidate db1; prevents login-refused db2; prevents login-refused db3");
}

TEST_CASE("Under wait, a semi-sync replica that a recovery could not use prevents a failover") {
  World world;
  world.configuration.recovery.clusters = {{.match = "*", .durability = topology::Durability::wait}};
  world.use_semi_sync();
  const bool acknowledges = GENERATE(false, true);
  world.fleet["db2"].semi_sync.replica_status = acknowledges;
  const std::string severity = acknowledges ? "prevents " : "weakens ";
  SECTION("for lack of privileges") {
    world.lacks_privileges("db2");
    CHECK_THAT(summary(world.readiness()), Catch::Contains(severity + "missing-grants db2"));
  }
  SECTION("for lack of a new connection, if the successor does not acknowledge") {
    world.refused_logins = {{.server = key("db2"), .error = "timed out", .is_silent = true, .has_held_session = true}};
    world.fleet["db3"].semi_sync.replica_status = false;
    CHECK_THAT(summary(world.readiness()), Catch::Contains(severity + "login-refused db2"));
  }
}

TEST_CASE("A safety setting without its input is reported") {
  const auto place = [](World& world) {
    world.configuration.recovery.prevent_cross_data_center = true;
    for (const auto* name : {"db1", "db2", "db3"}) world.fleet[name].attributes.data_center = "east";
  };
  check({
      {"all data centers are known", place, "ready db2"},
      {"the master's is not",
       [&](World& world) {
         place(world);
         world.fleet["db1"].attributes.data_center.clear();
       },
       "ready db2; weakens unknown-input db1"},
      {"no region is known", [](World& world) { world.configuration.recovery.prevent_cross_region = true; },
       "ready db2; weakens unknown-input db1; weakens unknown-input db2; weakens unknown-input db3"},
      {"a lag is not",
       [](World& world) {
         world.configuration.recovery.fail_promotion_on_lag = 1min;
         world.fleet["db3"].lag.reset();
       },
       "ready db2; weakens unknown-input db3"},
      {"a filter names the master",
       [](World& world) { world.configuration.recovery.master_cluster_filters = {"alias=db1:3306"}; },
       "ready db2; weakens unstable-filter"},
      {"a filter misses one candidate",
       [](World& world) { world.configuration.recovery.prefer_consistency_cluster_filters = {"db[12]"}; },
       "ready db2; weakens lost-host db1; weakens unstable-filter"},
      {"a filter names all", [](World& world) { world.configuration.recovery.master_cluster_filters = {"^db"}; },
       "ready db2"},
  });
}

TEST_CASE("A master that could not follow its successor is named") {
  World world;
  world.fleet["db2"].replication_credentials_available = false;
  CHECK(summary(world.readiness()) == "ready db2; weakens replication-account db1");
  world.fleet["db1"].has_replication_credentials = true;
  CHECK(summary(world.readiness()) == "ready db2");
}

}  // namespace topology::supervisor
