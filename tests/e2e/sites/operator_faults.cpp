// Faults that an operator's own SQL causes.
#include <algorithm>

#include "faults.hpp"
#include "sandbox/accounts.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

void stop_thread(Scene& scene) {
  const std::string thread = scene.below(2) == 0 ? "IO_THREAD" : "SQL_THREAD";
  by_hand(scene, scene.other, "STOP REPLICA " + thread);
  scene.follow_ups.emplace_back([&scene, thread] {
    if (!scene.sites.sql(scene.other, "SHOW REPLICA STATUS").empty())
      by_hand(scene, scene.other, "START REPLICA " + thread);
  });
}

void switch_semi_sync_off(Scene& scene) {
  const auto variable = "rpl_semi_sync_" + scene.sites.pick("master", "source") + "_enabled";
  const auto has_settled = [&] {
    return std::stoi(scene.sites.sql(scene.master, "SHOW GLOBAL STATUS LIKE 'Uptime'").text("Value")) > 5;
  };
  demand(within(10s, has_settled), "the master does not run");
  by_hand(scene, scene.master, "SET GLOBAL " + variable + " = 0");
  demand(within(15s,
                [&] { return scene.sites.ask("status").output.find("enable-semi-sync-master") != std::string::npos; }),
         "status does not say that semi-sync is off");
  demand(!within(3s, [&] { return scene.sites.sql(scene.master, "SELECT @@" + variable).scalar() == "1"; }),
         "the operator's choice was undone");
  by_hand(scene, scene.master, "SET GLOBAL " + variable + " = 1");
}

void forget_read_lock(Scene& scene) {
  auto backup = scene.sites.server(scene.master).connect(sandbox::root_account());
  backup.execute("FLUSH TABLES WITH READ LOCK");
  const auto is_reported = [&] {
    const auto status = scene.sites.ask("status");
    return status.exit_status == 2 && status.output.find("a global read lock") != std::string::npos;
  };
  demand(within(40s, is_reported), "status does not report the lock");
}

// One replica would acknowledge for the master when that wakes up.
void revoke_and_freeze(Scene& scene) {
  const auto change = [&scene](const std::string& verb, const std::string& direction) {
    auto& sites = scene.sites;
    auto session = sites.server(scene.other).connect(sandbox::root_account());
    session.execute("SET sql_log_bin = 0" + sites.pick("", ", GLOBAL super_read_only = 0"));
    session.execute(verb + sites.pick(" REPLICATION SLAVE ADMIN", " REPLICATION_SLAVE_ADMIN") + " ON *.* " + direction +
                    " guard");
    session.execute(sites.pick("KILL USER guard", "SET GLOBAL super_read_only = 1"));
  };
  change("REVOKE", "FROM");
  scene.sites.freeze({database_host(scene.master)});
  // Otherwise it would vouch for the master for a minute.
  auto session = scene.sites.server(scene.other).connect(sandbox::root_account());
  session.execute("STOP REPLICA IO_THREAD");
  session.execute("START REPLICA IO_THREAD");
  demand_wait(scene);
  scene.follow_ups.emplace_back([change] { change("GRANT", "TO"); });
}

// An account for the leader's address hides the one for all hosts. Its open connections survive that.
void lock_out_leader(Scene& scene) {
  auto& sites = scene.sites;
  const auto account = "guard@'" + sandbox::Hosts::address(node_host(scene.leader)) + "'";
  by_hand(scene, scene.master, "CREATE USER " + account + " IDENTIFIED BY 'another password'");
  const auto has_it = [&](Site site) { return !sites.sql(site, "SHOW CREATE USER " + account).empty(); };
  demand(within(10s, [&] { return std::ranges::all_of(all_sites, has_it); }), "the account is not replicated");
  crash_master(scene);
  scene.follow_ups.emplace_back(
      [&scene, account] { by_hand(scene, scene.sites.published().value(), "DROP USER " + account); });
}

void promote_by_hand(Scene& scene) {
  auto& sites = scene.sites;
  // The operator's server is then the only one that has acknowledged the last rows.
  sites.kill(all_nodes);
  sites.cut({database_host(scene.master)}, {database_host(scene.other)});
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  sites.reconnect();
  await_relay_log(scene, scene.replica);
  by_hand(scene, scene.replica, "STOP REPLICA");
  by_hand(scene, scene.replica, "SET GLOBAL read_only = 0");
  sites.start(all_nodes);
  demand(sites.takes_writes(40s) && sites.published() == scene.replica, "the operator's master was not adopted");
}

}  // namespace e2e::sites
