// Faults that strike a master just after it was made writable.
#include <fstream>

#include "faults.hpp"
#include "sandbox/accounts.hpp"
#include "wait_until.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

void restart_all(Scene& scene) {
  scene.sites.kill(all_but({store_host}));
  scene.sites.start({database_host(0), database_host(1), database_host(2)});
  scene.sites.start(all_nodes);
}

// Returns before a probe is likely to have seen the change.
void await_opening(Scene& scene, Site site) {
  auto server = scene.sites.server(site).connect(sandbox::root_account());
  const auto question =
      "SELECT CONCAT(@@read_only + 0, @@rpl_semi_sync_" + scene.sites.pick("master", "source") + "_enabled + 0)";
  std::string flags;
  demand(support::wait_until([&] { return (flags = server.query(question).scalar()).starts_with('0'); }, 40s, 2ms),
         "the master stays read-only");
  demand(flags == "01", "the master takes writes without semi-sync");
}

// The next leader has no ping of the lost master, only what was stored.
void cut_and_restart_nodes(Scene& scene, Site site) {
  scene.sites.kill(all_nodes);
  isolate(scene, hosts_of(site));
  scene.sites.start(all_nodes);
}

// The leader is lost with the new master, so the next one has never seen that server take writes.
void cut_after(Scene& scene, const std::string& command) {
  auto& sites = scene.sites;
  sites.make_leader(scene.replica);
  // As if it had just rejoined.
  sites.order("begin-downtime " + sites.server(scene.replica).endpoint() + " -r lost-in-recovery");
  demand(sites.order(command + sites.server(scene.replica).endpoint()).exit_status == 0, "the master was not replaced");
  isolate(scene, hosts_of(scene.replica));
  const auto is_replaced = [&] {
    static_cast<void>(sites.ask("ack-cluster-recoveries -alias shop -r seen"));
    return within(1s, [&] { return sites.published() != scene.replica; });
  };
  demand(within(60s, is_replaced), "the new master was not replaced");
}

}  // namespace

void cut_after_reopening(Scene& scene) {
  restart_all(scene);
  await_opening(scene, scene.master);
  scene.sites.hold(scene.below(4) * 100ms);
  isolate(scene, hosts_of(scene.master));
}

// One replica has restarted, and has not reached the master since.
void cut_before_reconnecting(Scene& scene) {
  scene.sites.kill(all_but({store_host}));
  scene.sites.cut({database_host(scene.master)}, {database_host(scene.other)});
  nodes_lost_after_reopening(scene);
}

void nodes_lost_after_reopening(Scene& scene) {
  restart_all(scene);
  await_opening(scene, scene.master);
  cut_and_restart_nodes(scene, scene.master);
}

void cut_after_set_writeable(Scene& scene) {
  auto& sites = scene.sites;
  const auto succeeds = [&](const std::string& command) {
    return within(30s, [&] { return sites.ask(command).exit_status == 0; });
  };
  sites.order("disable-global-recoveries");
  restart_all(scene);
  demand(succeeds("set-writeable " + sites.server(scene.master).endpoint()), "set-writeable fails");
  cut_and_restart_nodes(scene, scene.master);
  demand(succeeds("enable-global-recoveries"), "recoveries stay disabled");
}

// The restart has turned semi-sync off on the master, whose role the candidate gets.
void switchover_after_restart(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  restart_all(scene);
  const auto command = "switchover shop " + sites.server(scene.replica).endpoint();
  demand(within(30s, [&] { return sites.ask(command + " --dry-run").exit_status == 0; }), "the switchover is refused");
  in_background(scene, command);
  await_opening(scene, scene.replica);
  resume_recoveries(scene);
}

void cut_after_switchover(Scene& scene) {
  cut_after(scene, "switchover shop ");
  await_opening(scene, scene.sites.published().value());
}

void cut_after_forced_failover(Scene& scene) {
  cut_after(scene, "force-master-takeover shop ");
}

// The second master crashes before the last server has received what the first one acknowledged.
void lagging_survivor(Scene& scene) {
  auto& sites = scene.sites;
  sites.cut({database_host(scene.other)}, {database_host(scene.master), database_host(scene.replica)});
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  await_opening(scene, scene.replica);
  demand(within(20s, [&] { return has_source(scene, scene.other, scene.replica); }), "the last server was not moved");
  sites.kill({database_host(scene.replica)});
  sites.reconnect();
  const auto is_decided = [&] {
    static_cast<void>(sites.ask("ack-cluster-recoveries -alias shop -r seen"));
    return sites.takes_writes(1s) || is_failover_waiting(scene);
  };
  demand(within(40s, is_decided), "the second master has no recovery");
}

// The role returns to a former master, which then fails while its predecessor is still down.
void there_and_back(Scene& scene) {
  auto& sites = scene.sites;
  const auto rule = "register-candidate " + sites.server(scene.master).endpoint() + " --promotion-rule ";
  const auto is_ready = [&] {
    return sites.ask("ack-cluster-recoveries -alias shop -r seen").exit_status == 0 &&
           sites.ask("failover-readiness shop").exit_status == 0 && sites.takes_writes(1s);
  };
  sites.order(rule + "prefer");
  scene.follow_ups.emplace_back([&sites, rule] { sites.order(rule + "neutral"); });
  crash_master(scene);
  demand(sites.takes_writes(40s), "the master was not replaced");
  sites.start({database_host(scene.master)});
  const auto is_whole = [&] {
    sites.restart_rebuilt();
    sites.acknowledge_blocking();
    return sites.takes_writes(1s) && sites.ask("failover-readiness shop").exit_status == 0 &&
           sites.ask("status").exit_status == 0 && sites.ask("downtimed").output.empty();
  };
  demand(within(60s, is_whole), "the old master does not rejoin");
  sites.kill({database_host(sites.published().value())});
  demand(within(40s, is_ready), "the cluster is not ready for another failover");
  demand(sites.published() == scene.master, "the preferred server was not promoted");
  sites.kill({database_host(sites.published().value())});
}

// The candidate of a switchover crashes when it takes writes and has not forgotten its source yet.
void successor_keeps_source(Scene& scene) {
  auto& sites = scene.sites;
  const auto gate = sites.node_directory(scene.leader) / "gate";
  const auto reached = gate.string() + ".reached";
  std::filesystem::remove(reached);
  std::ofstream(gate) << "1 RESET";
  in_background(scene, "switchover shop " + sites.server(scene.replica).endpoint());
  demand(support::wait_until([&] { return std::filesystem::exists(reached); }, 40s, 2ms), "no switchover happens");
  if (scene.below(2) == 0) {  // it gets a commit that no replica receives
    sites.cut({database_host(scene.replica)}, {database_host(scene.master), database_host(scene.other)});
    sites.hold(700ms);
  }
  sites.kill({database_host(scene.replica)});
  std::filesystem::remove(gate);
  // It looks like any other replica from its start until the leader has compared it.
  scene.follow_ups.emplace_back([&scene] {
    const auto is_compared = [&] {
      return scene.sites.published() == scene.replica || !has_source(scene, scene.replica, scene.master) ||
             scene.sites.ask("downtimed").output.empty();
    };
    demand(within(30s, is_compared), "the lost master is neither admitted nor detached");
  });
}

void successor_lost_in_switchover(Scene& scene) {
  in_background(scene, "switchover shop " + scene.sites.server(scene.replica).endpoint());
  await_opening(scene, scene.replica);
  scene.below(2) == 0 ? take_down(scene, hosts_of(scene.replica)) : cut_and_restart_nodes(scene, scene.replica);
}

// It crashes before its channel is removed, and the last server is too far behind to replace it.
void successor_returns_as_replica(Scene& scene) {
  auto& sites = scene.sites;
  const auto gate = sites.node_directory(scene.leader) / "gate";
  const auto reached = gate.string() + ".reached";
  sites.cut({database_host(scene.other)}, {database_host(scene.master), database_host(scene.replica)});
  demand(sites.takes_writes(10s), "no writes");
  std::filesystem::remove(reached);
  std::ofstream(gate) << "1 RESET";
  crash_master(scene);
  demand(support::wait_until([&] { return std::filesystem::exists(reached); }, 60s, 2ms), "no failover happens");
  sites.kill({database_host(scene.replica)});
  std::filesystem::remove(gate);
  demand(within(20s, [&] { return has_source(scene, scene.other, scene.replica); }), "the last server was not moved");
  sites.reconnect();
  sites.hold(5s);  // the recovery ends
  if (scene.below(2) == 0) sites.start({database_host(scene.master)});
  sites.start({database_host(scene.replica)});
}

// The same for a sole survivor, which takes writes without semi-sync. Both other servers stay on the old master's side.
void sole_successor_returns_as_replica(Scene& scene) {
  auto& sites = scene.sites;
  const auto gate = sites.node_directory(scene.leader) / "gate";
  const auto reached = gate.string() + ".reached";
  lose_replica_for_long(scene);
  std::filesystem::remove(reached);
  std::ofstream(gate) << "1 RESET";
  crash_master(scene);
  demand(support::wait_until([&] { return std::filesystem::exists(reached); }, 60s, 2ms), "no failover happens");
  sites.hold(500ms);  // the client of its site writes
  sites.kill({database_host(scene.other)});
  std::filesystem::remove(gate);
  sites.hold(5s);  // the recovery ends
  sites.reconnect();
  sites.start({database_host(scene.replica)});
  if (scene.below(2) == 0) {
    sites.start({database_host(scene.master)});
    const auto is_advised = [&] {
      return sites.ask("status | grep -q 'its successor .* is unreachable'").exit_status == 0;
    };
    demand(within(20s, is_advised), "status does not name the lost successor");
    demand(sites.order("set-writeable --force " + sites.server(scene.master).endpoint()).exit_status != 0,
           "the loss is not refused");
  }
  if (scene.below(2) == 0) sites.kill({node_host(scene.leader)});
  sites.start({database_host(scene.other)});
}

// Both masters are read-only after a restart, and the operator picks the one that lacks the last rows.
void open_old_master(Scene& scene) {
  auto& sites = scene.sites;
  crash_master(scene);
  demand(sites.takes_writes(40s), "the master was not replaced");
  sites.order("disable-global-recoveries");
  sites.hold(3s);  // the recovery ends
  const auto successor = sites.published().value();
  sites.kill({database_host(successor)});
  sites.start({database_host(successor), database_host(scene.master)});
  for (const auto site : {successor, scene.master}) sites.order("discover " + sites.server(site).endpoint());
  const auto opened = sites.order("set-writeable " + sites.server(scene.master).endpoint());
  demand(opened.exit_status != 0 && opened.errors.find("--accept-data-loss") != std::string::npos,
         "the loss is not refused");
  const auto& last = sites.server(all_sites.size() - successor - scene.master);
  const auto copied = sites.order("rebuild --accept-data-loss --dry-run " + last.endpoint() + " " +
                                  sites.server(scene.master).endpoint());
  demand((copied.output + copied.errors).find("has been replaced") != std::string::npos,
         "the old master would be copied");
  resume_recoveries(scene);
}

}  // namespace e2e::sites
