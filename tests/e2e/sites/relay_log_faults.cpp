// Faults in which an operator moves or resets a semi-sync replica at about the time of its master's crash.
#include "faults.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

void move_replica_below(Scene& scene, Site site) {
  auto& sites = scene.sites;
  const auto& source = sites.server(site);
  while_stopped(scene, scene.replica,
                sites.pick("CHANGE MASTER TO MASTER", "CHANGE REPLICATION SOURCE TO SOURCE") + "_HOST = '" +
                    source.host() + "', " + sites.pick("MASTER", "SOURCE") +
                    "_PORT = " + std::to_string(source.port()));
}

void operate_on_replica(Scene& scene, const std::string& command) {
  demand(scene.sites.order(command + " -i " + scene.sites.server(scene.replica).endpoint()).exit_status == 0,
         "the operation fails");
}

// No node sees the relay log with the last rows before the move deletes it.
void delete_only_copy(Scene& scene) {
  scene.sites.kill(all_nodes);
  by_hand(scene, scene.replica, "STOP REPLICA SQL_THREAD");
  demand(scene.sites.takes_writes(10s), "no writes");
  crash_with_one_copy(scene);
  move_replica_below(scene, scene.other);
}

}  // namespace

// The only replica with the last rows has applied them, and is moved below the other one.
void move_acknowledger(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  crash_with_one_copy(scene);
  await_relay_log(scene, scene.replica);
  operate_on_replica(scene, "stop-replica");
  sites.kill(all_nodes);
  move_replica_below(scene, scene.other);
  resume_recoveries(scene);
  demand_wait(scene);
  move_replica_below(scene, scene.master);
  demand(sites.takes_writes(60s), "the failover does not continue");
}

void unseen_move(Scene& scene) {
  delete_only_copy(scene);
  scene.sites.start(all_nodes);
  demand_wait(scene);
  move_replica_below(scene, scene.master);
}

void unseen_move_and_return(Scene& scene) {
  auto& sites = scene.sites;
  delete_only_copy(scene);
  const auto has_connected = [&] {
    return !sites.sql(scene.replica, "SHOW REPLICA STATUS").text(sites.pick("Master", "Source") + "_Log_File").empty();
  };
  demand(within(10s, has_connected), "the replica does not connect to its sibling");
  move_replica_below(scene, scene.master);
  sites.start(all_nodes);
  demand_wait(scene);
}

// A new leader stops a replica that has lost the last rows. That operation must not excuse the loss.
void operation_after_reset(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  sites.kill(all_nodes);
  by_hand(scene, scene.replica, "STOP REPLICA SQL_THREAD");
  crash_with_one_copy(scene);
  while_stopped(scene, scene.replica, "RESET REPLICA");
  sites.start(all_nodes);
  const auto stop = "stop-replica " + sites.server(scene.replica).endpoint();
  demand(within(30s, [&] { return sites.ask(stop).exit_status == 0; }), "stop-replica fails");
  by_hand(scene, scene.replica, "START REPLICA");
  sites.order("enable-global-recoveries");
  demand_wait(scene);
}

// The master is dead, and the replicas lose what they have acknowledged without being restarted.
void delete_relay_logs(Scene& scene, const std::string& statement) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  for (const auto site : {scene.replica, scene.other}) by_hand(scene, site, "STOP REPLICA SQL_THREAD");
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  for (const auto site : {scene.replica, scene.other}) while_stopped(scene, site, statement);
  sites.order("enable-global-recoveries");
  demand_wait(scene);
}

// Both relay logs are deleted beside a running master, which crashes before they are fetched again. A statement above
// the replicas' packet limit stands in for a long transfer.
void crash_while_refetching(Scene& scene) {
  auto& sites = scene.sites;
  const auto on_replicas = [&](const std::string& statement) {
    for (const auto site : {scene.replica, scene.other}) by_hand(scene, site, statement);
  };
  const auto limit = "SET GLOBAL " + sites.pick("slave", "replica") + "_max_allowed_packet = ";
  on_replicas("STOP REPLICA SQL_THREAD");
  demand(sites.takes_writes(10s), "no writes");
  sites.sql(scene.master, "CREATE OR REPLACE VIEW app.padding AS SELECT '" + std::string(100'000, 'x') + "' AS text");
  sites.hold(3s);  // several polling intervals
  on_replicas(limit + "16384");
  on_replicas("STOP REPLICA");
  on_replicas("RESET REPLICA");
  on_replicas("START REPLICA" + sites.pick("", " IO_THREAD"));  // MySQL's applier would keep the limit
  sites.hold(12s);                                              // the leader forgets the pings that showed the commits
  crash_master(scene);
  on_replicas(limit + "DEFAULT");
  on_replicas("START REPLICA");
  demand_wait(scene);
}

// The leader has seen both relay logs, and nothing is lost with them.
void reset_applied_replicas(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  crash_master(scene);
  sites.hold(5s);  // several polling intervals
  for (const auto site : {scene.replica, scene.other}) {
    await_relay_log(scene, site);
    while_stopped(scene, site, "RESET REPLICA");
  }
  sites.order("enable-global-recoveries");
}

void crash_after_relocate(Scene& scene) {
  operate_on_replica(scene, "relocate -d " + scene.sites.server(scene.other).endpoint());
  scene.sites.kill(all_nodes);
  demand(scene.sites.takes_writes(10s), "no writes");
  crash_master(scene);
  scene.sites.start(all_nodes);
}

// The master does not learn that the replica has left, and still counts its connection.
void crash_after_move(Scene& scene) {
  auto& sites = scene.sites;
  sites.cut({database_host(scene.master)}, {database_host(scene.replica)});
  demand(sites.takes_writes(10s), "no writes");
  move_replica_below(scene, scene.other);
  operate_on_replica(scene, "discover");
  const auto is_excused = [&] {
    return sites.ask("failover-readiness shop | grep -q 'commits would wait if'").exit_status == 0;
  };
  demand(within(10s, is_excused), "a failover still needs the moved replica");
  crash_master(scene);
}

}  // namespace e2e::sites
