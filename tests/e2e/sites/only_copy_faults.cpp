// Faults in which the only replica with the last rows is a poor candidate when its master crashes.
#include "faults.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

std::string replica_name(Scene& scene) {
  return scene.sites.server(scene.replica).endpoint();
}

void set_delay(Scene& scene, const std::string& seconds) {
  if (scene.sites.sql(scene.replica, "SHOW REPLICA STATUS").empty()) return;
  while_stopped(
      scene, scene.replica,
      scene.sites.pick("CHANGE MASTER TO MASTER", "CHANGE REPLICATION SOURCE TO SOURCE") + "_DELAY = " + seconds);
}

void ignore_table(Scene& scene, const std::string& table) {
  auto& sites = scene.sites;
  while_stopped(
      scene, scene.replica,
      sites.pick("SET GLOBAL replicate_ignore_table = '", "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (") +
          table + sites.pick("'", ")"));
}

// Without a downtime, the leader would disable the semi-sync role of a delayed or filtered replica.
void keep_role(Scene& scene) {
  const auto begun = scene.sites.order("begin-downtime " + replica_name(scene) + " -r settings");
  demand(begun.exit_status == 0, "the downtime is refused");
}

void release_role(Scene& scene) {
  scene.sites.order("end-downtime " + replica_name(scene));
}

void crash_both(Scene& scene) {
  auto& sites = scene.sites;
  sites.cut({database_host(scene.master)}, {database_host(scene.other)});
  sites.hold(3s);  // several polling intervals
  demand(sites.takes_writes(10s), "no writes");
  sites.kill({database_host(scene.replica), database_host(scene.master)});
}

}  // namespace

void delayed_only_copy(Scene& scene) {
  keep_role(scene);
  set_delay(scene, "8");
  scene.sites.hold(3s);  // MySQL counts the former connection for a second, and the leader until its next probe
  crash_with_one_copy(scene);
  release_role(scene);
  scene.follow_ups.emplace_back([&scene] { set_delay(scene, "0"); });
}

void stopped_only_copy(Scene& scene) {
  by_hand(scene, scene.replica, "STOP REPLICA SQL_THREAD");
  crash_with_one_copy(scene);
}

// It has acknowledged rows that it does not apply, so it can be neither the successor nor its source.
void filtered_only_copy(Scene& scene) {
  keep_role(scene);
  ignore_table(scene, "app.written");
  crash_with_one_copy(scene);
  release_role(scene);
  demand(!scene.sites.takes_writes(10s), "a server without the last rows was promoted");

  scene.follow_ups.emplace_back([&scene] {
    demand(scene.sites.takes_writes(60s), "the master does not come back");
    ignore_table(scene, "");
  });
  scene.damaged = scene.replica;
}

void excluded_only_copy(Scene& scene) {
  auto& sites = scene.sites;
  const auto rule = "register-candidate " + replica_name(scene) + " --promotion-rule ";
  demand(sites.order(rule + "must_not").exit_status == 0, "the rule is refused");
  crash_with_one_copy(scene);
  demand(sites.takes_writes(40s) && sites.published() == scene.other, "the other replica was not promoted");
  sites.order(rule + "neutral");
}

// A channel is left from a migration.
void two_channel_only_copy(Scene& scene) {
  auto& sites = scene.sites;
  by_hand(scene, scene.replica,
          sites.pick("CHANGE MASTER 'archive' TO MASTER_PORT = 1, MASTER_HOST = '",
                     "CHANGE REPLICATION SOURCE TO SOURCE_PORT = 1, SOURCE_HOST = '") +
              sandbox::Hosts::address(store_host) + sites.pick("'", "' FOR CHANNEL 'archive'"));
  scene.hold_up_to(3);
  crash_with_one_copy(scene);
  scene.follow_ups.emplace_back([&scene] {
    by_hand(scene, scene.replica,
            scene.sites.pick("RESET REPLICA 'archive' ALL", "RESET REPLICA ALL FOR CHANNEL 'archive'"));
  });
}

// Only --accept-data-loss may end the wait.
void forgotten_only_copy(Scene& scene) {
  auto& sites = scene.sites;
  crash_both(scene);
  demand_wait(scene);
  demand(sites.order("forget " + replica_name(scene)).exit_status == 0, "the replica is not forgotten");
  demand(sites.order("recover " + sites.server(scene.master).endpoint()).exit_status != 0, "forget ends the wait");
  scene.follow_ups.emplace_back([&scene] { scene.sites.order("discover " + replica_name(scene)); });
}

// It goes on acknowledging until its receiver restarts.
void disabled_only_copy(Scene& scene) {
  by_hand(scene, scene.replica, "SET GLOBAL rpl_semi_sync_" + scene.sites.pick("slave", "replica") + "_enabled = 0");
  crash_both(scene);
  demand_wait(scene);
  scene.follow_ups.emplace_back([&scene] {  // the leader does not undo an operator's choice
    const auto enable = [&] {
      return scene.sites.ask("enable-semi-sync-replica " + replica_name(scene)).exit_status == 0;
    };
    demand(within(60s, enable), "the role cannot be enabled again");
  });
}

}  // namespace e2e::sites
