// A function for each fault that takes more than a line, and the table of all.
#include "faults.hpp"

#include <algorithm>
#include <csignal>
#include <fstream>
#include <stdexcept>

#include "sandbox/accounts.hpp"
#include "sandbox/replication.hpp"
#include "wait_until.hpp"

namespace e2e::sites {
namespace {

using namespace std::chrono_literals;

void power_off(Scene& scene, const Hosts& hosts) {
  isolate(scene, hosts);
  scene.sites.kill(hosts);
}

// Takes the hosts down at one of the leader's first statements that change a server.
void interrupt(Scene& scene, std::size_t points, const std::function<void()>& begin, const Hosts& hosts) {
  const auto gate = scene.sites.node_directory(scene.leader) / "gate";
  const auto reached = gate.string() + ".reached";
  std::filesystem::remove(reached);
  std::ofstream(gate) << 1 + scene.below(points);
  begin();
  const bool is_held = support::wait_until([&] { return std::filesystem::exists(reached); }, 4s, 2ms);
  take_down(scene, hosts);
  say(is_held ? "that was " + sandbox::last_lines(reached, 1).substr(0, 60) : "the leader had no further statement");
  std::filesystem::remove(gate);
}

void interrupt_takeover(Scene& scene, const Hosts& hosts) {
  const auto command = "switchover shop " + scene.sites.server(scene.replica).endpoint();
  interrupt(scene, 14, [&] { in_background(scene, command); }, hosts);
}

void interrupt_drain(Scene& scene) {
  const auto master = scene.sites.server(scene.master).endpoint();
  interrupt(scene, 14, [&] { in_background(scene, "drain " + master); }, {node_host(scene.leader)});
  scene.follow_ups.emplace_back([&sites = scene.sites, master] {
    static_cast<void>(within(10s, [&] { return sites.ask("undrain " + master).exit_status == 0; }));
  });
}

void fail_over(Scene& scene) {
  crash_master(scene);
  demand(scene.sites.takes_writes(40s), "the master was not replaced");
}

void interrupt_rejoin(Scene& scene) {
  fail_over(scene);
  interrupt(scene, 3, [&] { scene.sites.start({database_host(scene.master)}); }, {node_host(scene.leader)});
}

void second_failure(Scene& scene) {
  fail_over(scene);
  scene.sites.start({database_host(scene.master)});
  scene.sites.order("ack-cluster-recoveries -alias shop -r seen");
  scene.hold_up_to(4);
  take_down(scene, hosts_of(scene.sites.published().value()));
}

void flap(Scene& scene) {
  for (int turn = 0; turn < 4; ++turn) {
    isolate(scene, hosts_of(scene.master));
    scene.hold_up_to(4);
    scene.sites.reconnect();
    scene.hold_up_to(2);
  }
}

void wandering_cut(Scene& scene) {
  for (const auto site : {scene.replica, scene.master, scene.other}) {
    isolate(scene, hosts_of(site));
    scene.hold_up_to(6);
    scene.sites.reconnect();
  }
}

void blackout(Scene& scene) {
  auto hosts = all_but({store_host});
  scene.sites.kill(hosts);
  std::ranges::shuffle(hosts, scene.random);
  for (const auto host : hosts) {
    scene.sites.start({host});
    scene.hold_up_to(3);
  }
}

// Afterwards the last acknowledged rows are only on the master and in the relay logs.
void hold_appliers(Scene& scene) {
  for (const auto site : {scene.replica, scene.other}) {
    scene.sessions.emplace_back(scene.sites.server(site).connect(sandbox::root_account()))
        .execute("LOCK TABLES app.written READ");
  }
  demand(scene.sites.takes_writes(10s), "no writes");
}

void master_starts_last(Scene& scene) {
  hold_appliers(scene);
  scene.sites.kill(all_but({store_host}));
  scene.sites.start(all_but({store_host, database_host(scene.master)}));
  demand_wait(scene);
  demand_loss_refused(scene, "set-writeable", scene.replica);
}

void crash_loop(Scene& scene) {
  for (int turn = 0; turn < 4; ++turn) {
    const Hosts master{database_host(scene.sites.published().value())};
    scene.sites.kill(master);
    scene.sites.start(master);
    scene.hold_up_to(2);
  }
}

// The leader reaches only the replica that lacks the last rows.
void hidden_acknowledger(Scene& scene) {
  scene.sites.make_leader(scene.replica);
  scene.sites.cut(hosts_of(scene.replica), hosts_of(scene.other));
  scene.sites.cut({database_host(scene.master)}, {database_host(scene.replica)});
  demand(scene.sites.takes_writes(10s), "no writes");
  crash_master(scene);
}

// The preferred replica is behind, and cannot reach the one that it would catch up from.
void failed_catch_up(Scene& scene) {
  auto& sites = scene.sites;
  const auto rule = "register-candidate " + sites.server(scene.other).endpoint() + " --promotion-rule ";
  demand(sites.order(rule + "prefer").exit_status == 0, "the rule is refused");
  const auto ahead = sites.server(scene.replica).endpoint();
  demand(sites.order("begin-downtime " + ahead + " -r backup").exit_status == 0, "the downtime is refused");
  sites.cut({database_host(scene.other)}, {database_host(scene.master), database_host(scene.replica)});
  demand(sites.takes_writes(10s), "no writes");
  crash_master(scene);
  if (scene.below(2) == 0) {  // the next leader must know who has moved it
    demand(within(20s, [&] { return has_source(scene, scene.other, scene.replica); }), "no catch-up begins");
    sites.kill(all_nodes);
    sites.start(all_nodes);
  }
  demand(sites.takes_writes(40s), "the failover waits for a replica that cannot catch up");
  sites.order("end-downtime " + ahead);
  scene.follow_ups.emplace_back([&sites, rule] { sites.order(rule + "neutral"); });
}

// One replica does not learn that its connection has ended, and has nothing to send on it.
void unnoticed_restart(Scene& scene) {
  auto& sites = scene.sites;
  sites.kill(all_nodes);
  sites.cut({database_host(scene.master)}, {database_host(scene.other)});
  crash_master(scene);
  sites.start({database_host(scene.master)});
  sites.start(all_nodes);
  sites.hold(15s);  // after that, the old socket retransmits only rarely
}

void long_dead_replica(Scene& scene) {
  lose_replica_for_long(scene);
  crash_master(scene);
}

// The replica returns below the old master, and gets its unacknowledged commit. On MySQL it still shows that commit as
// retrieved after its move, which a dry run must not take for a transaction of the successor.
void move_diverged_replica(Scene& scene) {
  auto& sites = scene.sites;
  if (sites.server(0).flavour() != sandbox::Flavour::mysql) return long_dead_replica(scene);
  lose_replica_for_long(scene);
  sites.cut({database_host(scene.master)}, {database_host(scene.other)});
  sites.hold(1s);  // a commit begins to wait
  fail_over(scene);
  sites.order("disable-global-recoveries");
  sites.heal();
  const auto executed = [&](Site site) { return sites.sql(site, "SELECT @@gtid_executed").scalar(); };
  demand(within(30s, [&] { return executed(scene.replica) == executed(scene.master); }),
         "the replica does not catch up");
  const auto move = "relocate " + sites.server(scene.replica).endpoint() + " " + sites.server(scene.other).endpoint();
  demand(within(30s, [&] { return sites.order(move).exit_status == 0; }), "the replica is not moved");
  resume_recoveries(scene);
  const auto rebuild = "rebuild " + sites.server(scene.master).endpoint();
  const auto is_advised = [&] {
    return sites.ask("status shop").output.find(rebuild + " --accept-data-loss") != std::string::npos;
  };
  demand(sites.takes_writes(10s) && within(20s, is_advised), "status omits what the rebuild would destroy");
  demand(sites.order_with_restarts(rebuild + " --accept-data-loss").exit_status == 0, "the rebuild has failed");
  const auto predict = "rebuild --accept-data-loss --dry-run " + sites.server(scene.replica).endpoint();
  demand(within(30s, [&] { return sites.ask(predict).exit_status == 0; }), "the replica cannot be rebuilt");
  scene.damaged = scene.replica;
}

// The master's last probe is stored with a time that the next leader has not reached.
void crash_after_fast_clock(Scene& scene) {
  auto& sites = scene.sites;
  sites.shift_clock(scene.leader, 7200s);
  sites.hold(3s);  // several polling intervals
  sites.kill(all_nodes);
  sites.shift_clock(scene.leader, 0s);
  crash_master(scene);
  sites.start(all_nodes);
}

// The replicas get a commit, and restart before their acknowledgements arrive.
void lost_acknowledgement(Scene& scene) {
  const Hosts replicas{database_host(scene.replica), database_host(scene.other)};
  scene.sites.lose(replicas, {database_host(scene.master)});
  scene.sites.hold(1s);
  scene.sites.kill(replicas);
  scene.sites.reconnect();
  scene.sites.start(replicas);
}

// Meanwhile the clients of a busy cluster use up the master's connections.
void replicas_away(Scene& scene) {
  const Hosts replicas{database_host(scene.replica), database_host(scene.other)};
  scene.sites.kill(replicas);
  scene.sites.hold(12s);
  scene.sites.start(replicas);
}

// A long statement may rightly make one attempt fail.
void switchovers(Scene& scene) {
  for (int turn = 0; turn < 4; ++turn) {
    demand(within(20s, [&] { return scene.sites.order("switchover shop").exit_status == 0; }),
           "no switchover succeeds");
    scene.hold_up_to(5);
  }
}

void reloads(Scene& scene) {
  scene.below(2) == 0 ? in_background(scene, "switchover shop") : crash_master(scene);
  for (std::size_t turn = 0; turn < 30; ++turn) {
    scene.sites.signal_node(turn % all_sites.size(), SIGHUP);
    scene.sites.hold(60ms);
  }
}

}  // namespace

void isolate(Scene& scene, const Hosts& hosts) {
  scene.sites.cut(hosts, all_but(hosts));
}

void take_down(Scene& scene, const Hosts& hosts) {
  switch (scene.below(4)) {
    case 0:
      return scene.sites.kill(hosts);
    case 1:
      return scene.sites.freeze(hosts);
    case 2:
      return isolate(scene, hosts);
    default:
      return power_off(scene, hosts);
  }
}

void lose_replica_for_long(Scene& scene) {
  power_off(scene, {database_host(scene.replica)});
  const auto is_excused = [&] {
    return scene.sites.ask("failover-readiness shop | grep -q 'commits would wait if'").exit_status == 0;
  };
  demand(within(40s, is_excused), "a failover still needs the dead replica");
}

void crash_master(Scene& scene) {
  scene.sites.kill({database_host(scene.master)});
}

// Only Scene::replica receives the last rows. The link stays cut, or the master's host would still deliver them.
void crash_with_one_copy(Scene& scene) {
  scene.sites.cut({database_host(scene.master)}, {database_host(scene.other)});
  demand(scene.sites.takes_writes(10s), "no writes");
  crash_master(scene);
}

void while_stopped(Scene& scene, Site replica, const std::string& statement) {
  by_hand(scene, replica, "STOP REPLICA");
  by_hand(scene, replica, statement);
  by_hand(scene, replica, "START REPLICA");
}

void in_background(Scene& scene, const std::string& command) {
  scene.commands.push_back(std::async(std::launch::async, [&sites = scene.sites, command] { sites.order(command); }));
}

void by_hand(Scene& scene, Site site, const std::string& statement) {
  say("the operator runs on db" + std::to_string(site) + ": " + statement);
  scene.sites.sql(site, statement);
}

bool is_failover_waiting(Scene& scene) {
  return scene.sites.ask("audit-recovery | head -n 4 | grep -q 'the failover waits'").exit_status == 0;
}

void demand_wait(Scene& scene) {
  const auto waits = [&] { return is_failover_waiting(scene); };
  demand(!scene.sites.takes_writes(3s) && within(30s, waits), "the failover does not wait for proof");
}

void resume_recoveries(Scene& scene) {
  auto& sites = scene.sites;
  sites.start(all_nodes);
  demand(within(30s, [&] { return sites.ask("enable-global-recoveries").exit_status == 0; }), "no node leads");
}

void await_relay_log(Scene& scene, Site site) {
  auto& sites = scene.sites;
  const auto has_applied = [&] {
    const auto status = sites.sql(site, "SHOW REPLICA STATUS");
    return status.text(sites.pick("Exec_Master_Log_Pos", "Exec_Source_Log_Pos")) ==
           status.text(sites.pick("Read_Master_Log_Pos", "Read_Source_Log_Pos"));
  };
  demand(within(20s, has_applied), "the relay log is not applied");
}

bool has_source(Scene& scene, Site replica, Site source) {
  auto& sites = scene.sites;
  return sites.sql(replica, "SHOW REPLICA STATUS").text(sites.pick("Master_Host", "Source_Host")) ==
         sites.server(source).host();
}

void demand(bool holds, const char* violation) {
  if (!holds) throw std::runtime_error(violation);
}

const std::vector<Fault>& faults() {
  using enum Fault::Demand;
  using enum Load;
  // clang-format off
  static const std::vector<Fault> table{
      {"replica-site", same_master, busy, [](Scene& s) { take_down(s, hosts_of(s.other)); }},
      {"one-link", same_master, busy, [](Scene& s) { s.sites.cut(hosts_of(s.master), hosts_of(s.other)); }},
      {"replica-link", same_master, busy, [](Scene& s) { s.sites.cut(hosts_of(s.replica), hosts_of(s.other)); }},
      {"stop-leader", same_master, busy, [](Scene& s) { s.sites.stop_node(s.leader); }},
      {"stop-thread", same_master, busy, stop_thread},
      {"full-disk", same_master, busy, [](Scene& s) { s.sites.fill_disk(s.leader); }},
      {"lost-store", same_master, busy, [](Scene& s) { s.sites.cut({node_host(s.leader)}, {store_host}); }},
      {"clock", same_master, busy, [](Scene& s) {
         s.sites.shift_clock(s.leader, std::array{-30s, -5s, 30s, 7200s}.at(s.below(4)));
       }},

      {"crash", writes, busy, crash_master},
      {"site-power", writes, busy, [](Scene& s) { power_off(s, hosts_of(s.master)); }},
      {"site-kill", writes, busy, [](Scene& s) { s.sites.kill(hosts_of(s.master)); }},
      {"site-freeze", writes, busy, [](Scene& s) { s.sites.freeze(hosts_of(s.master)); }},
      {"site-cut", writes, busy, [](Scene& s) { isolate(s, hosts_of(s.master)); }},
      {"one-way", writes, busy, [](Scene& s) {
         const auto site = hosts_of(s.master);
         s.below(2) == 0 ? s.sites.lose(site, all_but(site)) : s.sites.lose(all_but(site), site);
       }},
      {"only-own-site", writes, busy, [](Scene& s) {
         s.sites.cut({database_host(s.master)}, all_but(hosts_of(s.master)));
       }},
      {"in-takeover", writes, busy, [](Scene& s) { interrupt_takeover(s, {node_host(s.leader)}); }},
      {"site-in-takeover", writes, busy, [](Scene& s) { interrupt_takeover(s, hosts_of(s.leader)); }},
      {"in-failover", writes, busy, [](Scene& s) { interrupt(s, 8, [&] { crash_master(s); }, {node_host(s.leader)}); }},
      {"reloads", writes, busy, reloads},
      {"successor-dies", nothing, busy, [](Scene& s) {
         interrupt(s, 8, [&] { crash_master(s); }, {database_host(std::min(s.replica, s.other))});
       }},
      {"all-apart", nothing, busy, [](Scene& s) {
         isolate(s, hosts_of(s.master));
         isolate(s, hosts_of(s.replica));
       }},
      {"flap", nothing, busy, flap},
      {"wandering-cut", nothing, busy, wandering_cut},
      {"crash-loop", writes, busy, crash_loop},

      {"blackout", writes, busy, blackout},
      {"master-starts-last", nothing, light, master_starts_last},
      {"cut-after-reopening", writes, light, cut_after_reopening},
      {"cut-before-reconnecting", writes, light, cut_before_reconnecting},
      {"nodes-lost-after-reopening", writes, light, nodes_lost_after_reopening},
      {"cut-after-set-writeable", writes, light, cut_after_set_writeable},
      {"switchover-after-restart", writes, light, switchover_after_restart},
      {"cut-after-switchover", writes, light, cut_after_switchover},
      {"cut-after-forced-failover", writes, light, cut_after_forced_failover},
      {"successor-lost-in-switchover", writes, light, successor_lost_in_switchover},
      {"successor-keeps-source", writes, light, successor_keeps_source},
      {"successor-returns-as-replica", writes, light, successor_returns_as_replica},
      {"sole-successor-returns-as-replica", writes, light, sole_successor_returns_as_replica},
      {"open-old-master", writes, light, open_old_master},
      {"hidden-acknowledger", writes, light, hidden_acknowledger},
      {"failed-catch-up", writes, light, failed_catch_up},
      {"unnoticed-restart", writes, light, unnoticed_restart},
      {"long-dead-replica", writes, busy, long_dead_replica},
      {"replica-returns-first", writes, light, replica_returns_first},
      {"old-master-returns-to-stall", writes, light, old_master_returns_to_stall},
      {"replica-crashes-twice", same_master, light, replica_crashes_twice},
      {"replica-cut-for-long", same_master, light, replica_cut_for_long},
      {"come-and-go", nothing, busy, come_and_go},
      {"cuts-come-and-go", nothing, busy, cuts_come_and_go},
      {"move-diverged-replica", writes, light, move_diverged_replica},
      {"lost-acknowledgement", writes, busy, lost_acknowledgement},
      {"replicas-away", same_master, busy, replicas_away},
      {"switchovers", writes, busy, switchovers},
      {"holds-across-elections", writes, light, holds_across_elections},
      {"in-drain", writes, busy, interrupt_drain},
      {"in-rejoin", writes, busy, interrupt_rejoin},
      {"second-failure", nothing, busy, second_failure},
      {"there-and-back", writes, light, there_and_back},
      {"lagging-survivor", nothing, light, lagging_survivor},
      {"crash-with-full-disk", writes, light, [](Scene& s) {
         s.sites.fill_disk(s.leader);
         crash_master(s);
       }},
      {"crash-with-lost-store", writes, light, [](Scene& s) {
         s.sites.cut({node_host(s.leader)}, {store_host});
         crash_master(s);
       }},
      {"crash-with-fast-clock", writes, light, [](Scene& s) {
         s.sites.shift_clock(s.leader, 7200s);
         crash_master(s);
       }},
      {"crash-after-fast-clock", writes, light, crash_after_fast_clock},
      {"semi-sync-off", same_master, light, switch_semi_sync_off},
      {"forgotten-read-lock", same_master, light, forget_read_lock},
      {"revoke-and-freeze", nothing, light, revoke_and_freeze},
      {"delete-relay-logs", nothing, light, [](Scene& s) {
         delete_relay_logs(s, s.sites.pick("DO 0", "CHANGE REPLICATION SOURCE TO SOURCE_CONNECT_RETRY = 5"));
       }},
      {"reset-replicas", nothing, light, [](Scene& s) { delete_relay_logs(s, "RESET REPLICA"); }},
      {"lock-out-leader", writes, light, lock_out_leader},
      {"move-acknowledger", nothing, light, move_acknowledger},
      {"unseen-move", nothing, light, unseen_move},
      {"unseen-move-and-return", nothing, light, unseen_move_and_return},
      {"operation-after-reset", nothing, light, operation_after_reset},
      {"crash-while-refetching", nothing, light, crash_while_refetching},
      {"reset-applied-replicas", writes, light, reset_applied_replicas},
      {"crash-after-relocate", writes, light, crash_after_relocate},
      {"crash-after-move", writes, light, crash_after_move},
      {"crash-after-toggle", nothing, light, [](Scene& s) { crash_after_bypass(s, Bypass::toggle); }},
      {"crash-after-kill-query", nothing, light, [](Scene& s) { crash_after_bypass(s, Bypass::kill_query); }},
      {"toggle-on-old-master", writes, light, [](Scene& s) { bypass_on_old_master(s, Bypass::toggle); }},
      {"kill-query-on-old-master", writes, light, [](Scene& s) { bypass_on_old_master(s, Bypass::kill_query); }},
      {"bypass-in-own-site", nothing, light, bypass_in_own_site},
      {"harmless-toggle", writes, light, crash_after_harmless_bypass},
      {"shutdown", writes, light, shut_down_master},
      {"shutdown-while-waiting", nothing, light, shut_down_waiting_master},
      {"shutdown-after-cut", nothing, light, shut_down_cut_off_master},
      {"delayed-only-copy", writes, light, delayed_only_copy},
      {"stopped-only-copy", writes, light, stopped_only_copy},
      {"filtered-only-copy", nothing, light, filtered_only_copy},
      {"excluded-only-copy", writes, light, excluded_only_copy},
      {"two-channel-only-copy", writes, light, two_channel_only_copy},
      {"forgotten-only-copy", nothing, light, forgotten_only_copy},
      {"disabled-only-copy", nothing, light, disabled_only_copy},
      {"promote-by-hand", writes, light, promote_by_hand},
      {"open-before-applying", writes, light, open_before_applying},
      {"open-reset-replica", nothing, light, open_reset_replica},
      {"open-beside-returned-master", writes, light, open_beside_returned_master},
      {"open-beside-silent-master", writes, light, open_beside_silent_master},
      {"open-complete-replica", writes, light, open_complete_replica},
      {"master-returns-to-promotion", writes, light, master_returns_to_promotion},
      {"reset-intermediate-master", nothing, light, reset_intermediate_master},
      {"improvised-recovery", nothing, light, improvise_recovery},
      {"unsaved-transactions", writes, light, block_saving},
      {"donor-dies", nothing, light, kill_donor},
      {"leader-dies-in-copy", writes, light, kill_copying_leader},
      {"master-dies-in-copy", writes, light, kill_master_in_copy},
  };
  // clang-format on
  return table;
}

}  // namespace e2e::sites
