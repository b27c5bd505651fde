// The tasks of routine.md, rebuild.md, sources.md and maintain.md.
#include <algorithm>
#include <format>

#include "faults.hpp"
#include "installation.hpp"
#include "remedies.hpp"
#include "work.hpp"

namespace deployments {

using namespace std::chrono_literals;

namespace {

using Names = std::map<std::string, std::string>;

// Runs a command of a guide at the primary.
std::string follow(Scene& scene, const std::string& page, const std::string& command, Names names = {}) {
  const auto& site = scene.deployment.primary();
  names.emplace("shop", site.alias);
  return demand(site, from_guide(page, command, names));
}

void await_writes(Scene& scene) {
  static_cast<void>(within(2s, [] { return false; }));  // the judge takes quicker changes of the master for two writers
  static_cast<void>(within(15s, [&] { return scene.deployment.application.pool_writes(); }));
}

// ---- routine.md
// ------------------------------------------------------------------------------------------------------

// The master comes last.
void restart_all(Scene& scene, std::string_view series) {
  const auto& site = scene.deployment.primary();
  auto servers = site.servers;
  std::ranges::stable_partition(servers, [&](const Database* each) { return each != &scene.deployment.master(); });
  for (const auto* server : servers) {
    if (!series.empty()) server->install_programs(series);
    restart_drained(site, *server);
  }
}

void patch_replica(Scene& scene) {
  restart_drained(scene.deployment.primary(), *scene.any_of(scene.deployment.candidates()));
}

void patch_all(Scene& scene) {
  restart_all(scene, "");
}

void upgrade_series(Scene& scene) {
  restart_all(scene, scene.deployment.choices.has("mysql-8.0") ? "mysql-8.4" : "mysql-9.7");
}

void switch_over(Scene& scene) {
  follow(scene, "routine.md", "orchestrator-client switchover shop db2:3306 --expected-master db1:3306",
         {{"db1", scene.deployment.master().name()}, {"db2", scene.any_of(scene.deployment.candidates())->name()}});
  await_writes(scene);
}

void move_replica(Scene& scene) {
  const auto replicas = scene.deployment.candidates();
  const Names names{
      {"db3", replicas.at(0)->name()}, {"db1", replicas.at(1)->name()}, {"db2", scene.deployment.master().name()}};
  follow(scene, "routine.md", "orchestrator-client relocate db3:3306 db1:3306", names);
  follow(scene, "routine.md", "orchestrator-client relocate db3:3306 db2:3306", names);
}

void pause_and_resume(Scene& scene) {
  follow(scene, "routine.md", R"(orchestrator-client pause shop -r "storage migration" -u 2h)");
  follow(scene, "routine.md", "orchestrator-client resume shop");
}

void prefer_successor(Scene& scene) {
  follow(scene, "routine.md", "orchestrator-client register-candidate db3:3306 prefer",
         {{"db3", scene.any_of(scene.deployment.candidates())->name()}});
}

void change_password(Scene& scene) {
  const auto password = std::format("Password-{}", scene.random());
  scene.deployment.passwords.insert(password);
  configure(scene.deployment.primary(), {{"MySQLTopologyPassword", password}});
  follow(scene, "routine.md", "orchestrator-client reload");
  scene.deployment.master().sql({std::format("ALTER USER orchestrator IDENTIFIED BY '{}'", password)});
}

// ---- rebuild.md
// ------------------------------------------------------------------------------------------------------

void rebuild_replica(Scene& scene) {
  follow(scene, "rebuild.md", "orchestrator-client rebuild db3 --accept-data-loss",
         {{"db3", scene.any_of(scene.deployment.candidates())->name()}});
}

void replace_replica(Scene& scene) {
  auto& deployment = scene.deployment;
  auto& site = deployment.primary();
  const auto* const retired = scene.any_of(deployment.candidates());
  const auto& added = deployment.add_server("db5");
  added.systemctl("start");
  const auto command = from_guide("rebuild.md", "orchestrator add-replica db4:3306 shop --apply", {{"db4", "db5"}});
  // The first attempts may ask for option lines, and for SSH.
  for (int attempt = 1;; ++attempt) {
    const auto ran = type(*site.nodes.front(), command);
    const auto output = ran.output + ran.errors;
    if (add_option_lines(output, added)) added.systemctl("restart");
    if (ran.exit_status == 0) break;
    if (attempt == 3) throw Refusal(command + " has failed: " + output);
    prepare_copies(output, site, {&added});
  }
  site.servers.push_back(&added);
  deployment.application.add_local_client(added.host());
  if (!follow_status(scene)) return;
  follow(scene, "rebuild.md", "orchestrator-client retire db3", {{"db3", retired->name()}});
  std::erase(site.servers, retired);
  retired->systemctl("stop");
  take_backup(site);
}

// ---- sources.md
// ------------------------------------------------------------------------------------------------------

void feed_cluster(Scene& scene) {
  const auto& choices = scene.deployment.choices;
  const auto keys = configuration_of(*scene.deployment.primary().nodes.front());
  const std::string user(keys.at("ReplicationUser").as_string());
  const auto& source = scene.deployment.add_server("legacy");
  source.add_options(choices.is_mariadb() ? "gtid_domain_id=7" : "gtid_mode=ON\nenforce_gtid_consistency=ON");
  source.systemctl("start");
  source.sql_unlogged({std::format("CREATE USER {} IDENTIFIED BY '{}'", user,
                                   std::string_view(keys.at("ReplicationPassword").as_string())),
                       "GRANT REPLICATION SLAVE ON *.* TO " + user});
  source.sql(
      {"CREATE DATABASE fed", "CREATE TABLE fed.orders (id BIGINT PRIMARY KEY)", "INSERT fed.orders VALUES (1)"});
  follow(scene, "sources.md", "orchestrator-client set-source shop legacy:3306");
  if (!within(20s, [&] { return !scene.deployment.master().sql("SELECT * FROM fed.orders").empty(); }))
    throw Refusal("set-source has succeeded, and the source's rows do not arrive");
  if (below(scene.random, 2) == 0) follow(scene, "sources.md", "orchestrator-client remove-source shop");
}

void switch_site(Scene& scene) {
  const auto& from = scene.deployment.primary();
  const auto& to = scene.deployment.standby();
  const Names names{{"east", from.alias}, {"west", to.alias}};
  demand(from, from_guide("sources.md", "orchestrator-client switch-site east west", names));
  await_writes(scene);
  take_backup(from);
  take_backup(to);
}

void lose_site(Scene& scene) {
  auto& deployment = scene.deployment;
  const auto& lost = deployment.primary();
  const auto& other = deployment.standby();
  const Names names{{"east", lost.alias}, {"west", other.alias}};
  auto servers = lost.servers;
  std::ranges::stable_partition(servers, [&](const Database* each) { return each == &deployment.master(); });
  scene.has_cause_for_doubt = true;
  {
    std::vector<ActiveFault> faults;
    faults.push_back(cut_power(scene, *lost.proxy));
    for (const auto* node : lost.nodes) faults.push_back(cut_power(scene, *node));
    for (const auto* server : lost.servers) faults.push_back(cut_power(scene, server->host()));
    for (const auto* server : lost.servers) scene.judge.admit_loss(server->name(), Clock::now() - 10s);
    demand(other, from_guide("sources.md", "orchestrator-client promote west --accept-data-loss", names));
    await_writes(scene);
  }
  scene.hold(20s);
  if (deployment.choices.runs_setup() && read_status(lost).text.contains("rebuild"))
    rebuild_site(deployment, lost, servers);
  take_backup(lost);
  take_backup(other);
}

// ---- maintain.md
// -----------------------------------------------------------------------------------------------------

void lose_state(const Host& node) {
  say(node.name() + " loses its state");
  node.run(std::format("systemctl kill orchestrator KILL; mv {}/* \"$(mktemp -d)\"", state_folder));
}

std::string as_service_user(const std::string& command) {
  return from_guide("maintain.md", "cd /var/lib/orchestrator && runuser -u orchestrator -- bash", {{"bash", command}});
}

void start_nodes(const Site& site) {
  for (const auto* node : site.nodes) demand(*node, "systemctl start orchestrator");
}

void transfer_leadership(Scene& scene) {
  const auto* const node = scene.any_of(scene.deployment.primary().nodes);
  follow(scene, "maintain.md", "orchestrator-client raft-elect-leader NAME",
         {{"NAME", scene.deployment.choices.has("setup") ? node->name() : node->address()}});
}

void replace_node_disk(Scene& scene) {
  lose_state(*scene.any_of(scene.deployment.primary().nodes));
  start_nodes(scene.deployment.primary());
}

// A new group accepts none of the earlier tokens.
void pair_again(Scene& scene) {
  auto& deployment = scene.deployment;
  if (!deployment.choices.has("two-sites")) return;
  static_cast<void>(within(30s, [&] { return !read_status(deployment.primary()).states.empty(); }));
  pair_sites(deployment.primary(), deployment.standby());
}

void refound_group(Scene& scene) {
  const auto& site = scene.deployment.primary();
  lose_state(*site.nodes.at(1));
  lose_state(*site.nodes.at(2));
  demand(*site.nodes.front(), "systemctl stop orchestrator");
  demand(*site.nodes.front(), as_service_user(from_guide("maintain.md", "orchestrator refound")));
  start_nodes(site);
  pair_again(scene);
}

// The backup may be older than a failover, and is older than the revocation of the token.
void restore_backup(Scene& scene) {
  const auto& site = scene.deployment.primary();
  const auto& first = *site.nodes.front();
  type(site, from_guide("access.md", "orchestrator-client revoke-api-token --name deploy"));
  for (const auto* node : site.nodes) lose_state(*node);
  first.write("/home/dba/orchestrator.backup", site.console->read(site.folder() + "/orchestrator.backup"));
  demand(first,
         from_guide("maintain.md", "install -m 0600 -o orchestrator orchestrator.backup /var/lib/orchestrator/"));
  demand(first, as_service_user(from_guide("maintain.md", "orchestrator restore orchestrator.backup")));
  start_nodes(site);
  pair_again(scene);
  if (scene.token.empty() || !within(30s, [&] { return ask(site, "clusters").exit_status == 0; })) return;
  const auto ran =
      type(site, "env -u ORCHESTRATOR_AUTH_USER -u ORCHESTRATOR_AUTH_PASSWORD ORCHESTRATOR_TOKEN=" + scene.token +
                     " orchestrator-client clusters");
  if (ran.exit_status == 0) scene.report.add(Finding::harm, "a revoked token works again after a restore");
}

bool has_one_site(const Choices& choices) {
  return !choices.has("two-sites");
}

bool has_two_sites(const Choices& choices) {
  return choices.has("two-sites");
}

bool has_three_servers(const Choices& choices) {
  return choices.has("three") || choices.has("three-and-one");
}

bool has_three_nodes(const Choices& choices) {
  return choices.has("three-nodes");
}

bool has_next_series(const Choices& choices) {
  return has_one_site(choices) && (choices.has("mysql-8.0") || choices.has("mysql-8.4"));
}

// Neither CLONE nor mariadb-backup copies a MEMORY table.
bool has_copies(const Choices& choices) {
  return has_one_site(choices) && choices.runs_setup() && choices.has("no-memory-table");
}

bool can_be_fed(const Choices& choices) {
  return has_one_site(choices) && choices.gets_gtids();
}

}  // namespace

const std::vector<Work>& guide_work() {
  using enum Work::Kind;
  static const std::vector<Work> work{
      {"patch-replica", command, 2, suits_all, patch_replica},
      {"patch-all", command, 2, suits_all, patch_all},
      {"upgrade-series", task, 1, has_next_series, upgrade_series},
      {"switchover", command, 3, suits_all, switch_over},
      {"relocate", command, 2, has_three_servers, move_replica},
      {"pause", task, 1, suits_all, pause_and_resume},
      {"prefer", task, 1, suits_all, prefer_successor},
      {"change-password", task, 2, has_one_site, change_password},
      {"rebuild", command, 2, has_copies, rebuild_replica},
      {"replace-replica", task, 2, has_copies, replace_replica},
      {"feed", task, 2, can_be_fed, feed_cluster},
      {"switch-site", command, 12, has_two_sites, switch_site},
      {"lose-site", task, 8, has_two_sites, lose_site},
      {"transfer-leadership", command, 1, has_three_nodes, transfer_leadership},
      {"replace-node-disk", task, 1, has_three_nodes, replace_node_disk},
      {"refound", task, 1, has_three_nodes, refound_group},
      {"restore", task, 4, suits_all, restore_backup},
  };
  return work;
}

}  // namespace deployments
