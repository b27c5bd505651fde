// Faults in which an operator replaces a lost master with single commands of the client, without a failover.
#include <algorithm>

#include "failover/cluster_state.hpp"
#include "faults.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

std::string command_for(Scene& scene, const std::string& command, Site site) {
  return command + " " + scene.sites.server(site).endpoint();
}

// The leader may need some seconds to see a restart.
void succeed(Scene& scene, const std::string& command) {
  if (!within(30s, [&] { return scene.sites.ask(command).exit_status == 0; }))
    demand(scene.sites.order(command).exit_status == 0, "a safe command is refused");
  say("$ " + command);
}

bool is_writable(Scene& scene, Site site) {
  return scene.sites.sql(site, "SELECT @@read_only + 0").scalar() == "0";
}

// Returns whether a server takes writes.
bool check_writers(Scene& scene) {
  std::vector<Acknowledgement> rows;
  for (const auto& client : scene.sites.clients()) std::ranges::move(client.acknowledged(), std::back_inserter(rows));
  int writers = 0;
  for (const auto site : all_sites) {
    if (!scene.sites.server(site).running() || !is_writable(scene, site)) continue;
    demand(++writers == 1, "there are two writers");
    const auto present = rows_of(scene.sites.server(site));
    demand(std::ranges::all_of(rows, [&](const auto& row) { return present.contains(row.number); }),
           "a writable server lacks acknowledged rows");
  }
  return writers > 0;
}

void try_something(Scene& scene) {
  constexpr std::array commands{"stop-replica",   "stop-replica-nice", "start-replica", "reset-replica",
                                "detach-replica", "relocate",          "relocate"};
  auto& sites = scene.sites;
  const auto site = scene.below(2) == 0 ? scene.replica : scene.other;
  const auto sibling = all_sites.size() - scene.master - site;
  const auto choice = scene.below(commands.size() + 5);
  if (choice < commands.size()) {
    const auto command = command_for(scene, commands.at(choice), site);
    sites.order(command.starts_with("relocate") ? command_for(scene, command, sibling) : command);
    return;
  }
  if (choice >= commands.size() + 3) {
    if (sites.sql(site, "SHOW REPLICA STATUS").empty()) return;
    by_hand(scene, site, "STOP REPLICA");
    by_hand(scene, site, scene.below(2) == 0 ? "RESET REPLICA" : "RESET REPLICA ALL");
    return;
  }
  const auto hosts = std::array{all_nodes, Hosts{database_host(site)}, Hosts{database_host(scene.master)}}.at(
      choice - commands.size());
  sites.kill(hosts);
  sites.start(hosts);
  succeed(scene, command_for(scene, "discover", site));
}

// Some of these commands are not needed, and fail.
void undo_experiments(Scene& scene) {
  auto& sites = scene.sites;
  for (int pass = 0; pass < 2; ++pass) {
    const auto master = sites.published().value();
    for (const auto site : {scene.replica, scene.other}) {
      if (site == master) continue;
      sites.order(command_for(scene, "reattach-replica", site));
      for (const auto* move : {"attach-replica", "relocate"})
        sites.order(command_for(scene, command_for(scene, move, site), master));
      sites.order(command_for(scene, "start-replica", site));
    }
    static_cast<void>(sites.takes_writes(10s));
  }
}

}  // namespace

void demand_loss_refused(Scene& scene, const std::string& command, Site site) {
  const auto answer = scene.sites.order(command_for(scene, command + " --force", site));
  demand(answer.exit_status != 0 && (answer.output + answer.errors).find("--accept-data-loss") != std::string::npos,
         "the loss is not refused");
  demand(!is_writable(scene, site), "a refused command has made the server writable");
}

void open_before_applying(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  for (const auto site : {scene.replica, scene.other}) by_hand(scene, site, "STOP REPLICA SQL_THREAD");
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  demand_loss_refused(scene, "set-writeable", scene.replica);
  for (const auto site : {scene.replica, scene.other}) by_hand(scene, site, "START REPLICA SQL_THREAD");
  resume_recoveries(scene);
}

void open_reset_replica(Scene& scene) {
  scene.sites.order("disable-global-recoveries");
  crash_with_one_copy(scene);
  await_relay_log(scene, scene.other);
  succeed(scene, command_for(scene, "reset-replica", scene.other));
  demand_loss_refused(scene, "set-writeable", scene.other);
  scene.follow_ups.emplace_back([&scene] {
    succeed(scene, command_for(scene, command_for(scene, "attach-replica", scene.other), scene.master));
    resume_recoveries(scene);
  });
}

void open_beside_returned_master(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  succeed(scene, command_for(scene, "stop-replica-nice", scene.other));
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  sites.start({database_host(scene.master)});
  succeed(scene, command_for(scene, "discover", scene.master));
  demand_loss_refused(scene, "set-writeable", scene.other);
  succeed(scene, command_for(scene, "start-replica", scene.other));
  resume_recoveries(scene);
}

// The master may still be running, and its replicas would acknowledge again after the partition.
void open_beside_silent_master(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  isolate(scene, {database_host(scene.master)});
  for (const auto site : {scene.replica, scene.other}) demand_loss_refused(scene, "set-writeable", site);
  resume_recoveries(scene);
}

// The server has all commits, and no source any more.
void open_complete_replica(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  crash_with_one_copy(scene);
  await_relay_log(scene, scene.replica);
  for (const auto site : {scene.replica, scene.other}) succeed(scene, command_for(scene, "stop-replica", site));
  succeed(scene, command_for(scene, "reset-replica", scene.replica));
  succeed(scene, command_for(scene, "set-writeable", scene.replica));
  sites.reconnect();
  succeed(scene, command_for(scene, command_for(scene, "relocate", scene.other), scene.replica));
  succeed(scene, command_for(scene, "start-replica", scene.other));
  resume_recoveries(scene);
  // The old master may have an unacknowledged row, and no failover has certified that.
  scene.follow_ups.emplace_back([&scene] {
    const auto rebuild = command_for(scene, "rebuild --accept-data-loss --allow not-a-replica", scene.master);
    demand(scene.sites.order_with_restarts(command_for(scene, rebuild, scene.replica)).exit_status == 0,
           "the rebuild has failed");
  });
}

// The operator's server remains the only writer, also if the old master returns for a while.
void master_returns_to_promotion(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  succeed(scene, command_for(scene, "stop-replica-nice", scene.other));
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  demand_loss_refused(scene, "set-writeable", scene.replica);
  await_relay_log(scene, scene.replica);
  by_hand(scene, scene.replica, "STOP REPLICA");
  by_hand(scene, scene.replica, "SET GLOBAL read_only = 0");
  sites.start({database_host(scene.master)});
  succeed(scene, command_for(scene, "start-replica", scene.other));
  resume_recoveries(scene);
  demand(!within(5s, [&] { return is_writable(scene, scene.master); }), "there are two writers");
  crash_master(scene);
  const auto is_replaced = [&] {
    static_cast<void>(sites.ask("ack-cluster-recoveries -alias shop -r seen"));
    return sites.published() != scene.master;
  };
  demand(within(40s, is_replaced) && sites.published() == scene.replica, "the operator's master was not adopted");
}

// The only acknowledging replica loses its relay log and its source. With its own replica it looks like a master.
void reset_intermediate_master(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  succeed(scene, command_for(scene, command_for(scene, "relocate", scene.other), scene.replica));
  by_hand(scene, scene.replica, "STOP REPLICA SQL_THREAD");
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  by_hand(scene, scene.replica, "STOP REPLICA");
  by_hand(scene, scene.replica, "RESET REPLICA ALL");
  succeed(scene, command_for(scene, "discover", scene.replica));
  resume_recoveries(scene);
  demand(!within(6s, [&] { return is_writable(scene, scene.replica); }), "a replica was taken for the master");
  demand(sites.order("status").output.find("orchestrator-client set-writeable") == std::string::npos,
         "status advises a command that is refused");
  for (const auto* command : {"set-writeable", "graceful-master-takeover-auto", "force-master-failover"})
    demand_loss_refused(scene, command, scene.replica);
  scene.follow_ups.emplace_back([&scene] {
    const auto attach = command_for(scene, command_for(scene, "attach-replica", scene.replica), scene.master);
    const auto is_advised = [&] { return scene.sites.ask("status").output.find(attach) != std::string::npos; };
    demand(within(30s, is_advised), "status does not name attach-replica");
    succeed(scene, attach);
    demand(scene.sites.takes_writes(30s), "the master has no semi-sync replica");
    succeed(scene, command_for(scene, command_for(scene, "relocate", scene.other), scene.master));
  });
}

// Whatever the operator has tried before, no command opens a server that lacks acknowledged rows.
void improvise_recovery(Scene& scene) {
  constexpr std::array openings{"set-writeable", "graceful-master-takeover-auto", "force-master-failover", "recover"};
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  if (scene.below(3) == 0) by_hand(scene, scene.replica, "STOP REPLICA SQL_THREAD");
  scene.below(3) == 0 ? crash_master(scene) : crash_with_one_copy(scene);
  for (auto steps = 1 + scene.below(4); steps > 0; --steps) try_something(scene);
  for (int attempt = 0; attempt < 6 && !check_writers(scene); ++attempt) {
    const Site site = scene.below(all_sites.size());
    sites.order(command_for(scene, openings.at(scene.below(2) == 0 ? 0 : scene.below(openings.size())), site));
  }
  check_writers(scene);
  resume_recoveries(scene);
  static_cast<void>(sites.takes_writes(5s));
  check_writers(scene);
  scene.follow_ups.emplace_back([&scene] { undo_experiments(scene); });
}

}  // namespace e2e::sites
