// Faults in which a master acknowledges commits without a replica, although its semi-sync status stays ON.
#include "failover/cluster_state.hpp"
#include "faults.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

bool is_mysql(Scene& scene) {
  return scene.sites.server(0).flavour() == sandbox::Flavour::mysql;
}

void toggle_semi_sync(Scene& scene) {
  const auto variable = "GLOBAL rpl_semi_sync_" + scene.sites.pick("master", "source") + "_enabled";
  by_hand(scene, scene.master, "SET " + variable + " = 0, " + variable + " = 1");
}

std::string await_waiting_session(Scene& scene) {
  sandbox::ResultSet sessions;
  const auto waits = [&] {
    sessions = scene.sites.sql(
        scene.master, "SELECT ID FROM information_schema.processlist WHERE STATE LIKE 'Waiting for semi-sync ACK%'");
    return !sessions.empty();
  };
  demand(within(10s, waits), "no commit waits");
  return sessions.text("ID");
}

// Returns when the client of the master's site has got an OK. KILL QUERY does not end the wait on MySQL.
void release_commits(Scene& scene, Bypass bypass) {
  const bool kills = bypass == Bypass::kill_query && !is_mysql(scene);
  const auto& client = scene.sites.clients().at(1 + scene.master);
  await_waiting_session(scene);
  const auto before = client.acknowledged().size();
  const auto is_released = [&] {
    if (client.acknowledged().size() > before) return true;
    kills ? by_hand(scene, scene.master, "KILL QUERY " + await_waiting_session(scene)) : toggle_semi_sync(scene);
    return false;
  };
  demand(within(20s, is_released), "no commit is released");
}

void cut_off_replicas(Scene& scene) {
  scene.sites.order("disable-global-recoveries");
  scene.sites.cut({database_host(scene.master)}, {database_host(scene.replica), database_host(scene.other)});
}

}  // namespace

void crash_after_bypass(Scene& scene, Bypass bypass) {
  auto& sites = scene.sites;
  cut_off_replicas(scene);
  release_commits(scene, bypass);
  sites.hold(3s);  // several polling intervals
  if (scene.below(2) == 0) sites.kill(all_nodes);
  crash_master(scene);
  resume_recoveries(scene);
  demand_wait(scene);
}

// Only a follower sees the bypass. It must not tell the leader that the master cannot commit.
void bypass_in_own_site(Scene& scene) {
  auto& sites = scene.sites;
  sites.make_leader(scene.replica);
  sites.order("disable-global-recoveries");
  sites.cut({database_host(scene.master)}, all_but(hosts_of(scene.master)));
  sites.hold(scene.below(2) == 0 ? 1s : 8s);  // before or after the verdict
  release_commits(scene, Bypass::kill_query);
  sites.hold(2s);  // several pings
  resume_recoveries(scene);
  demand(!within(15s, [&] { return sites.published() != scene.master; }), "the master was replaced");
  demand(within(10s, [&] { return sites.ask("status").exit_status == 2; }), "status is not critical");
}

// No node can prevent this loss. It must be reported, and the rows must stay for the operator.
void bypass_on_old_master(Scene& scene, Bypass bypass) {
  auto& sites = scene.sites;
  isolate(scene, {database_host(scene.master)});
  demand(within(40s, [&] { return sites.published() != scene.master; }) && sites.takes_writes(20s),
         "the master was not replaced");
  release_commits(scene, bypass);
  sites.reconnect();
  const auto is_reported = [&] {
    return sites.ask("status shop | grep -q 'no final LOSSLESS'").exit_status == 0 &&
           sites.ask("-c api -path audit-recovery | grep -Eo 'LOSSLESS|BOUNDED' | head -n 1").output == "BOUNDED\n";
  };
  demand(within(40s, is_reported), "the lost rows are not reported");
  const auto successor = sites.published().value();
  const auto present = rows_of(sites.server(successor));
  for (const auto row : rows_of(sites.server(scene.master))) {
    if (!present.contains(row))
      by_hand(scene, successor, "INSERT INTO app.written VALUES (" + std::to_string(row) + ")");
  }
  scene.damaged = scene.master;
}

// The replicas receive what has bypassed semi-sync, so the failover has nothing to wait for.
void crash_after_harmless_bypass(Scene& scene) {
  toggle_semi_sync(scene);
  scene.sites.hold(3s);  // several polling intervals
  demand(scene.sites.takes_writes(30s), "no writes");
  take_down(scene, {database_host(scene.master)});
}

// MySQL acknowledges the waiting commits, so its failover must wait. MariaDB ends their connections.
void shut_down_waiting_master(Scene& scene) {
  auto& sites = scene.sites;
  cut_off_replicas(scene);
  await_waiting_session(scene);
  sites.hold(2s);  // several pings
  shut_down_master(scene);
  if (scene.below(2) == 0) sites.kill(all_nodes);
  resume_recoveries(scene);
  if (is_mysql(scene)) demand_wait(scene);
}

// No ping has shown yet that commits wait.
void shut_down_cut_off_master(Scene& scene) {
  cut_off_replicas(scene);
  await_waiting_session(scene);
  shut_down_master(scene);
  resume_recoveries(scene);
  if (is_mysql(scene)) demand_wait(scene);
}

// The service manager kills a server that takes too long.
void shut_down_master(Scene& scene) {
  by_hand(scene, scene.master, "SHUTDOWN");
  static_cast<void>(within(20s, [&] { return !scene.sites.server(scene.master).running(); }));
  crash_master(scene);
}

}  // namespace e2e::sites
