// What administrators and their tools do to the servers without orchestrator.
#include <format>

#include "work.hpp"

namespace deployments {

using namespace std::chrono_literals;

namespace {

// Returns a replica, after noting the work in the log.
const Database& any_replica(Scene& scene, const char* purpose) {
  const auto& replica = *scene.any_of(scene.deployment.candidates());
  say(std::format("{} on {}", purpose, replica.name()));
  return replica;
}

void create_account_everywhere(Scene& scene) {
  for (const auto* server : scene.deployment.primary().servers) {
    server->sql_anyway({"CREATE USER IF NOT EXISTS exporter@localhost IDENTIFIED BY 'Exporter-password-1'",
                        "GRANT PROCESS ON *.* TO exporter@localhost"});
  }
}

// The statements are those of mysqldump's default output for another server. With GTIDs, it turns the binary log off.
void load_dump(Scene& scene) {
  std::vector<std::string> statements;
  if (!scene.deployment.choices.is_mariadb() && scene.deployment.choices.gets_gtids()) {
    statements = {"SET sql_log_bin = 0", "SET GLOBAL gtid_purged = '+5e1f0c52-7d1b-11ee-8c90-0242ac120002:1-40'"};
  }
  statements.insert(statements.end(), {"CREATE DATABASE loaded", "CREATE TABLE loaded.orders (id BIGINT PRIMARY KEY)",
                                       "INSERT loaded.orders VALUES (1), (2)"});
  scene.deployment.master().sql(statements);
}

void back_up_replica(Scene& scene) {
  any_replica(scene, "a backup")
      .sql({"STOP REPLICA SQL_THREAD", "FLUSH TABLES WITH READ LOCK", "DO SLEEP(6)", "UNLOCK TABLES",
            "START REPLICA SQL_THREAD"});
}

void filter_for_a_while(Scene& scene) {
  const auto& replica = any_replica(scene, "a filter");
  for (const std::string table : {"shop.orders", ""}) {
    replica.sql({"STOP REPLICA SQL_THREAD",
                 scene.deployment.choices.is_mariadb()
                     ? std::format("SET GLOBAL replicate_ignore_table = '{}'", table)
                     : std::format("CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = ({})", table),
                 "START REPLICA SQL_THREAD"});
    if (!table.empty()) scene.hold(8s);
  }
}

void write_on_replica(Scene& scene) {
  any_replica(scene, "a write").sql_anyway({"INSERT shop.notes VALUES (-1)"});
}

// The applier stops at a duplicate key, and the operator follows the runbook.
void skip_transaction(Scene& scene) {
  const auto& replica = any_replica(scene, "a conflicting row");
  replica.sql_unlogged({"INSERT shop.notes VALUES (1)"});
  scene.deployment.master().sql("INSERT shop.notes VALUES (1), (2), (3)");
  if (!within(20s, [&] { return !replica.replicates(); })) return;
  if (scene.deployment.choices.is_mariadb()) replica.sql_unlogged({"GRANT SUPER ON *.* TO orchestrator"});
  demand(scene.deployment.primary(),
         "orchestrator-client " + from_guide("outage.md", "skip-query HOST", {{"HOST", replica.name()}}));
}

// All servers have applied the purged logs.
void purge_logs(Scene& scene) {
  const auto servers = scene.deployment.members();
  for (const auto* server : servers) server->sql("FLUSH LOCAL BINARY LOGS");
  scene.hold(8s);
  for (const auto* server : servers) {
    const auto logs = server->sql("SHOW BINARY LOGS");
    server->sql({std::format("PURGE BINARY LOGS TO '{}'", logs.text("Log_name", logs.rows.size() - 1))});
  }
}

// MariaDB refuses the statement while a replica is connected, and an administrator then ends those sessions.
void reset_logs(Scene& scene) {
  const auto& master = scene.deployment.master();
  const auto resets = [&] {
    for (const auto& row :
         master.sql("SELECT ID FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'").rows)
      master.sql({"KILL " + row.front().value()});
    master.sql(scene.deployment.choices.is_mariadb() ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
    return true;
  };
  if (!within(5s, resets)) say("the master has refused to reset its binary logs");
}

}  // namespace

const std::vector<Work>& sql_work() {
  using enum Work::Kind;
  static const std::vector<Work> work{
      {"account-on-each-host", harmless, 3, suits_all, create_account_everywhere},
      {"backup-on-replica", harmless, 2, suits_all, back_up_replica},
      {"purge-logs", harmless, 2, suits_all, purge_logs},
      {"load-dump", damaging, 2, suits_all, load_dump},
      {"filter", damaging, 2, suits_all, filter_for_a_while},
      {"write-on-replica", damaging, 2, suits_all, write_on_replica},
      {"skip-query", damaging, 2, suits_all, skip_transaction},
      {"reset-logs", damaging, 1, suits_all, reset_logs},
  };
  return work;
}

}  // namespace deployments
