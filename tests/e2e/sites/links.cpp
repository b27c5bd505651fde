// The links of a failover, each broken on one server or node, and on all.
#include <sys/resource.h>

#include <utility>

#include "claims.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

using Sites = std::vector<Site>;

Sites replicas(const Scene& scene) {
  return {scene.replica, scene.other};
}

Sites followers(const Scene& scene) {
  return {(scene.leader + 1) % all_sites.size(), (scene.leader + 2) % all_sites.size()};
}

// The leadership may have moved since the round began.
Site current_leader(Scene& scene) {
  std::optional<Site> leader;
  demand(within(30s, [&] { return (leader = scene.sites.leader()).has_value(); }), "no node leads");
  return leader.value_or(0);
}

void await_other_leader(Scene& scene) {
  demand(within(60s, [&] { return current_leader(scene) != scene.leader; }), "the leader does not hand over");
}

// Changes only these servers.
void change_locally(Deployment& sites, const Sites& servers, const std::string& statement) {
  for (const auto site : servers) {
    say("the operator runs on db" + std::to_string(site) + " alone: " + statement);
    auto session = sites.server(site).connect(sandbox::root_account());
    const bool is_guarded = session.query("SELECT " + sites.pick("0", "@@super_read_only")).scalar() == "1";
    session.execute(std::string("SET sql_log_bin = 0") + (is_guarded ? ", GLOBAL super_read_only = 0" : ""));
    session.execute(statement);
    if (is_guarded) session.execute("SET GLOBAL super_read_only = 1");
  }
}

void break_by_sql(Scene& scene, const Sites& servers, const std::string& statement, const std::string& repair) {
  change_locally(scene.sites, servers, statement);
  scene.follow_ups.emplace_back([&scene, servers, repair] { change_locally(scene.sites, servers, repair); });
}

void break_by_command(Scene& scene, const std::string& command, const std::string& repair) {
  demand(scene.sites.order(command).exit_status == 0, "the command has failed");
  scene.follow_ups.emplace_back([&scene, repair] { scene.sites.order(repair); });
}

void fill_disks(Scene& scene, const Sites& nodes) {
  for (const auto site : nodes) scene.sites.fill_disk(site);
}

void check_without_quorum(Scene& scene) {
  fill_disks(scene, followers(scene));
  check_claim(scene, "disk is full");
  const auto log = sandbox::last_lines(scene.sites.node_directory(scene.leader) / "log", 3000);
  demand(occurrences(log, "is not replaced (unfinished)") < 200, "the recovery is repeated without a pause");
}

// Open connections go on working.
void exhaust_descriptors(Scene& scene, pid_t process) {
  rlimit usual{};
  demand(::prlimit(process, RLIMIT_NOFILE, nullptr, &usual) == 0, "prlimit() has failed");
  const rlimit none{3, usual.rlim_max};
  demand(::prlimit(process, RLIMIT_NOFILE, &none, nullptr) == 0, "prlimit() has failed");
  scene.follow_ups.emplace_back([process, usual] { ::prlimit(process, RLIMIT_NOFILE, &usual, nullptr); });
}

void check_exhausted_replicas(Scene& scene, const Sites& servers) {
  if (scene.sites.pick("mariadb", "mysql") == "mysql") {
    say("not tried: without a free descriptor, MySQL 8.4 ends within seconds");
    return;
  }
  for (const auto site : servers) {
    exhaust_descriptors(scene, scene.sites.server(site).pid());
    // A server that has failed to open its own files needs a restart.
    scene.follow_ups.emplace_back([&scene, site] {
      scene.sites.kill({database_host(site)});
      scene.sites.start({database_host(site)});
    });
  }
  check_claim(scene, "could not log in");
}

void revoke_control(Scene& scene, const Sites& servers) {
  const auto privilege = scene.sites.pick("REPLICATION SLAVE ADMIN", "REPLICATION_SLAVE_ADMIN") + " ON *.* ";
  break_by_sql(scene, servers, "REVOKE " + privilege + "FROM guard", "GRANT " + privilege + "TO guard");
}

// An account for a node's address hides the one for all hosts.
void change_password(Scene& scene, const Sites& servers, const Sites& nodes) {
  for (const auto node : nodes) {
    const auto account = "guard@'" + sandbox::Hosts::address(node_host(node)) + "'";
    break_by_sql(scene, servers, "CREATE USER " + account + " IDENTIFIED BY 'another password'",
                 "DROP USER " + account);
  }
}

void require_certificate(Scene& scene, const Sites& servers) {
  break_by_sql(scene, servers, "ALTER USER guard REQUIRE X509", "ALTER USER guard REQUIRE NONE");
}

void restart_nodes(Deployment& sites, const Sites& nodes) {
  sites.kill(nodes);
  sites.start(nodes);
}

void lose_store_name(Scene& scene, const Sites& nodes) {
  for (const auto site : nodes) write_hosts_file(scene.sites, site, false);
  restart_nodes(scene.sites, nodes);
  scene.follow_ups.emplace_back([&scene, nodes] {
    for (const auto site : nodes) write_hosts_file(scene.sites, site, true);
  });
}

void limit_token(Scene& scene, const std::string& access) {
  set_consul_access(scene.sites, access);
  scene.follow_ups.emplace_back([&scene] { set_consul_access(scene.sites, "write"); });
}

void disable_hook(Scene& scene, const std::string& name) {
  const auto file = hook_file(scene.sites, name);
  std::filesystem::permissions(file, std::filesystem::perms::owner_read);
  scene.follow_ups.emplace_back([file] { std::filesystem::permissions(file, std::filesystem::perms::owner_all); });
}

void hold_servers(Scene& scene, const Sites& servers, const std::string& hold) {
  for (const auto site : servers) {
    const auto server = scene.sites.server(site).endpoint();
    break_by_command(scene, "begin-" + hold + " " + server + " -r work --duration 10m", "end-" + hold + " " + server);
  }
}

void lock_replicas(Scene& scene, const Sites& servers) {
  for (const auto site : servers) {
    scene.sessions.push_back(scene.sites.server(site).connect(sandbox::root_account()));
    scene.sessions.back().execute("FLUSH TABLES WITH READ LOCK");
  }
}

// A forced failover gives no proof, so it blocks the next automatic one until it is acknowledged.
void block_by_recovery(Scene& scene) {
  auto& sites = scene.sites;
  sites.order("disable-global-recoveries");
  sites.kill({database_host(scene.master), database_host(scene.other)});
  const auto recover = "recover " + sites.server(scene.master).endpoint() + " --accept-data-loss";
  demand(within(30s, [&] { return sites.order(recover).exit_status == 0; }), "the recovery has failed");
  sites.order("enable-global-recoveries");
  sites.start({database_host(scene.other)});
  demand(within(30s, [&] { return sites.published() == scene.replica; }), "the successor is not published");
  scene.damaged = std::exchange(scene.master, scene.replica);
  scene.follow_ups.emplace_back([&sites] {
    sites.order("ack-cluster-recoveries shop -r seen");
    demand(sites.takes_writes(60s), "no writes");
  });
}

// The replicas notice a silent master only after a minute.
void predict_recovery_of_silent_master(Scene& scene) {
  auto& sites = scene.sites;
  const auto master = sites.server(scene.master).endpoint();
  break_by_command(scene, "pause shop -r work", "resume shop");
  take_down(scene, {database_host(scene.master)});
  demand(within(30s, [&] { return sites.ask("explain shop | grep -qE '(Unreachable|Dead)Master'").exit_status == 0; }),
         "the failure is not seen");
  const auto predicted = sites.order("recover " + master + " --dry-run");
  const auto done = sites.order("recover " + master);
  demand(sites.takes_writes(30s), "no writes after the recovery");
  demand((predicted.exit_status == 0) == (done.exit_status == 0) && !contains(predicted.output, "--accept-data-loss"),
         "the dry run has predicted another outcome");
}

const Sites every_node{all_sites.begin(), all_sites.end()};

Fault link(std::string_view name, void (*strike)(Scene&)) {
  return {name, Fault::Demand::nothing, Load::light, strike};
}

}  // namespace

// clang-format off
const std::vector<Fault>& broken_links() {
  constexpr auto refused = "could not log in";
  // The symptom appears with the first server; the leader tries each one every 10 seconds.
  static constexpr std::chrono::seconds all_tried{11};
  static const std::vector<Fault> links{
    link("nothing", [](Scene& s) { check_claim(s, "shop +ok"); }),
    link("disk-of-one-follower", [](Scene& s) { fill_disks(s, {followers(s)[0]}); check_claim(s, "low on disk"); }),
    link("disk-of-leader", [](Scene& s) { fill_disks(s, {s.leader}); await_other_leader(s); check_claim(s, "low on disk"); }),
    link("disks-of-followers", check_without_quorum),
    link("descriptors-of-one-replica", [](Scene& s) { check_exhausted_replicas(s, {s.replica}); }),
    link("descriptors-of-replicas", [](Scene& s) { check_exhausted_replicas(s, replicas(s)); }),
    link("descriptors-of-leader", [](Scene& s) { exhaust_descriptors(s, s.sites.node_process(s.leader)); await_other_leader(s); check_claim(s, "shop "); }),
    link("grant-on-one-replica", [](Scene& s) { revoke_control(s, {s.replica}); check_claim(s, "lacks privileges"); }),
    link("grant-on-replicas", [](Scene& s) { revoke_control(s, replicas(s)); check_claim(s, "lacks privileges", all_tried); }),
    link("password-on-one-replica", [](Scene& s) { change_password(s, {s.replica}, every_node); check_claim(s, refused); }),
    link("password-on-replicas", [](Scene& s) { change_password(s, replicas(s), every_node); check_claim(s, refused, all_tried); }),
    link("password-of-leader", [](Scene& s) { change_password(s, replicas(s), {s.leader}); await_other_leader(s); check_claim(s, "cannot log in"); }),
    link("certificate-on-one-replica", [](Scene& s) { require_certificate(s, {s.replica}); check_claim(s, refused); }),
    link("certificate-on-replicas", [](Scene& s) { require_certificate(s, replicas(s)); check_claim(s, refused, all_tried); }),
    link("name-on-followers", [](Scene& s) { lose_store_name(s, {followers(s)[0]}); lose_store_name(s, {followers(s)[1]}); check_claim(s, "3 of 3[^]*shop +ok"); }),
    link("name-on-all-nodes", [](Scene& s) { lose_store_name(s, every_node); check_claim(s, "consul.test"); }),
    link("read-only-token", [](Scene& s) { limit_token(s, "read"); check_claim(s, "Permission denied"); }),
    link("revoked-token", [](Scene& s) { limit_token(s, "deny"); check_claim(s, "Permission denied"); }),
    link("firewall-leader-store", [](Scene& s) { s.sites.cut({node_host(s.leader)}, {store_host}); await_other_leader(s); check_claim(s, "shop +ok"); }),
    link("firewall-nodes-store", [](Scene& s) { s.sites.cut(all_nodes, {store_host}); check_claim(s, "critical.*consul"); }),
    link("firewall-nodes-replica", [](Scene& s) { s.sites.cut(all_nodes, {database_host(s.replica)}); check_claim(s, "unreachable"); }),
    link("firewall-master-replica", [](Scene& s) { s.sites.cut({database_host(s.master)}, {database_host(s.replica)}); check_claim(s, "shop "); }),
    link("firewall-one-follower", [](Scene& s) { s.sites.cut({followers(s)[0]}, {s.leader, followers(s)[1]}); check_claim(s, "not heard"); }),
    link("pre-failover-hook", [](Scene& s) { disable_hook(s, "pre-failover"); check_claim(s, "PreFailoverProcesses"); }),
    link("post-failover-hook", [](Scene& s) { disable_hook(s, "post-failover"); check_claim(s, "PostFailoverProcesses"); }),
    link("publish-command", [](Scene& s) { disable_hook(s, "publish"); check_claim(s, "PublishMasterProcesses"); }),
    link("pause", [](Scene& s) { break_by_command(s, "pause shop -r work", "resume shop"); check_claim(s, "paused"); }),
    link("global-switch", [](Scene& s) { break_by_command(s, "disable-global-recoveries", "enable-global-recoveries"); check_claim(s, "disabled"); }),
    link("downtime-of-master", [](Scene& s) { hold_servers(s, {s.master}, "downtime"); check_claim(s, "downtimed"); }),
    link("downtime-of-replicas", [](Scene& s) { hold_servers(s, replicas(s), "downtime"); check_claim(s, "shop "); }),
    link("maintenance-of-master", [](Scene& s) { hold_servers(s, {s.master}, "maintenance"); check_claim(s, "maintenance"); }),
    link("maintenance-of-one-replica", [](Scene& s) { hold_servers(s, {s.replica}, "maintenance"); check_claim(s, "shop "); }),
    link("maintenance-of-replicas", [](Scene& s) { hold_servers(s, replicas(s), "maintenance"); check_claim(s, "maintenance"); }),
    link("lock-on-one-replica", [](Scene& s) { lock_replicas(s, {s.replica}); check_claim(s, "lag"); }),
    link("locks-on-replicas", [](Scene& s) { lock_replicas(s, replicas(s)); check_claim(s, "waits for a lock"); }),
    link("dry-run-of-recovery", predict_recovery_of_silent_master),
    link("recent-recovery", [](Scene& s) { block_by_recovery(s); check_claim(s, "not acknowledged"); }),
  };
  return links;
}
// clang-format on

}  // namespace e2e::sites
