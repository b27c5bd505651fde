// Lost servers return one at a time, and the cluster must use each without waiting for the others.
#include <algorithm>
#include <set>

#include "faults.hpp"

namespace e2e::sites {
namespace {

using namespace std::chrono_literals;

void acknowledge(Scene& scene) {
  static_cast<void>(scene.sites.ask("ack-cluster-recoveries -alias shop -r seen"));
}

void demand_protection(Scene& scene) {
  auto& sites = scene.sites;
  const auto question = "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_" + sites.pick("master", "source") + "_status'";
  const auto is_protected = [&] {
    sites.restart_rebuilt();
    acknowledge(scene);
    return sites.takes_writes(1s) && sites.sql(sites.published().value(), question).text("Value") == "ON";
  };
  demand(within(90s, is_protected), "the master and another server run, but there are no semi-synchronous commits");
}

}  // namespace

void replica_returns_first(Scene& scene) {
  auto& sites = scene.sites;
  lose_replica_for_long(scene);
  crash_master(scene);
  demand(sites.takes_writes(40s), "the master was not replaced");
  sites.reconnect();
  sites.start({database_host(scene.replica)});
  demand_protection(scene);
}

// The successor has lost its only replica, so its commits wait for the old master.
void old_master_returns_to_stall(Scene& scene) {
  auto& sites = scene.sites;
  crash_master(scene);
  demand_protection(scene);
  sites.kill({database_host(all_sites.size() - sites.published().value() - scene.master)});
  sites.hold(20s);  // clients pile up
  sites.start({database_host(scene.master)});
  demand_protection(scene);
}

// MariaDB then remembers a relay log that it has deleted.
void replica_crashes_twice(Scene& scene) {
  auto& sites = scene.sites;
  const Hosts replica{database_host(scene.replica)};
  by_hand(scene, scene.master, "FLUSH BINARY LOGS");
  demand(sites.takes_writes(10s), "no writes");
  const auto applies_new_log = [&] {
    const auto logs = sites.sql(scene.master, sites.pick("SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"));
    return sites.sql(scene.replica, "SHOW REPLICA STATUS")
               .text(sites.pick("Relay_Master_Log_File", "Relay_Source_Log_File")) == logs.scalar();
  };
  demand(within(20s, applies_new_log), "the replica does not reach the new binary log");
  sites.cut(replica, {database_host(scene.master)});
  for (int turn = 0; turn < 2; ++turn) {
    sites.kill(replica);
    sites.start(replica);
  }
}

// The leader ends its session on the master, and the replica does not learn of that.
void replica_cut_for_long(Scene& scene) {
  isolate(scene, {database_host(scene.replica)});
  scene.sites.hold(30s);  // after that, the old socket retransmits only rarely
}

void come_and_go(Scene& scene) {
  auto& sites = scene.sites;
  const auto runs = [&](Site site) { return sites.server(site).running(); };
  for (int turn = 0; turn < 8; ++turn) {
    const Site site = scene.below(all_sites.size());
    runs(site) ? sites.kill(scene.below(2) == 0 ? hosts_of(site) : Hosts{database_host(site)})
               : sites.start({database_host(site)});
    scene.hold_up_to(5);
    sites.start(all_nodes);
    acknowledge(scene);
    if (runs(sites.published().value()) && std::ranges::count_if(all_sites, runs) > 1) demand_protection(scene);
  }
}

// A server that is cut off goes on running, and the client of its site goes on writing to it.
void cuts_come_and_go(Scene& scene) {
  auto& sites = scene.sites;
  std::set<Site> cut_off;
  // An old master that returns has diverged. It cannot acknowledge, nor be copied from a master whose commits wait.
  const auto writes_or_says_why = [&] {
    sites.restart_rebuilt();
    acknowledge(scene);
    return sites.takes_writes(1s) ||
           (!cut_off.empty() && sites.ask("status | grep -q '^critical: .* takes no writes'").exit_status == 0);
  };
  for (int turn = 0; turn < 6; ++turn) {
    if (const Site site = scene.below(all_sites.size()); cut_off.erase(site) == 0) cut_off.insert(site);
    sites.reconnect();
    for (const auto site : cut_off) isolate(scene, {database_host(site)});
    scene.hold_up_to(8);
    demand(within(60s, writes_or_says_why), "there are no writes, and status does not say so");
    if (scene.below(3) == 0) sites.order("switchover shop");
  }
}

}  // namespace e2e::sites
