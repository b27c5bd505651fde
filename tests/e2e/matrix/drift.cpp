// The table of states in which the settings of one server have come to differ from those of the others.
#include "matrix/reading.hpp"
#include "matrix/states.hpp"

namespace e2e::matrix {
namespace {

void revoke(Cell& cell, Node& node, const std::string& privileges, const std::string& user) {
  cell.change_until_lifted(node, "REVOKE " + privileges + " ON *.* FROM " + user,
                           "GRANT " + privileges + " ON *.* TO " + user);
}

}  // namespace

std::vector<State> drifted_states() {
  using sandbox::Flavour;
  // clang-format off
  return {
    {.name = "ignored-server-id", .places = {sibling}, .impairs = follow, .vendor = Flavour::mariadb,
     .prepare = [](Cell& cell, Node& node) {
       const auto id = std::to_string(cell[candidate].server_id());
       node.run_while_stopped("CHANGE MASTER TO IGNORE_SERVER_IDS = (" + id + ")");
       cell.impaired[&cell[candidate]] |= lead;
     }, .combines = false},
    {.name = "twin-server-id", .places = {leaf}, .impairs = lead | serve | follow, .prepare = [](Cell& cell, Node& node) {
       node.run_while_stopped("SET GLOBAL server_id = " + std::to_string(cell[candidate].server_id()));
       cell.impaired[&cell[candidate]] |= lead | serve | follow;
     }, .combines = false},
    {.name = "twin-uuid", .places = {leaf}, .impairs = lead | serve | follow, .vendor = Flavour::mysql,
     .prepare = [](Cell& cell, Node& node) {
       std::filesystem::copy_file(cell[candidate].directory() / "data/auto.cnf", node.directory() / "data/auto.cnf",
                                  std::filesystem::copy_options::overwrite_existing);
       node.restart_with("");
       cell.impaired[&cell[candidate]] |= lead | serve | follow;
     }, .combines = false},
    {.name = "read-only-transactions", .places = {candidate}, .impairs = lead | serve | follow,
     .plant = [](Cell&, Node& node) { node.run("SET GLOBAL TRANSACTION READ ONLY"); }, .combines = false},
    {.name = "requires-tls", .places = {candidate}, .impairs = lead | serve, .vendor = Flavour::mysql,
     .plant = [](Cell& cell, Node& node) { cell.change_until_lifted(node, "ALTER USER repl REQUIRE SSL", "ALTER USER repl REQUIRE NONE"); }},
    {.name = "permissive-gtids", .places = {candidate}, .impairs = lead | serve, .vendor = Flavour::mysql,
     .prepare = [](Cell&, Node& node) { node.run("SET GLOBAL gtid_mode = ON_PERMISSIVE"); }},
    {.name = "current-pos", .places = {candidate}, .vendor = Flavour::mariadb,
     .prepare = [](Cell&, Node& node) { node.change_channel("USE_GTID = current_pos"); }},
    {.name = "named-channel", .places = {candidate}, .prepare = [](Cell& cell, Node& node) {
       sandbox::reset_replication(node, "");
       node.replicate_from(cell[master], "main");
     }, .combines = false},
    {.name = "offline", .places = {candidate}, .impairs = lead | serve, .vendor = Flavour::mysql,
     .plant = [](Cell& cell, Node& node) {
       cell.change_until_lifted(node, "SET GLOBAL offline_mode = 1", "SET GLOBAL offline_mode = 0");
     }},
    {.name = "short-timeouts", .places = {master, candidate}, .prepare = [](Cell&, Node& node) {
       node.run("SET GLOBAL lock_wait_timeout = 1, GLOBAL innodb_lock_wait_timeout = 1, GLOBAL net_read_timeout = 1,"
                "GLOBAL completion_type = CHAIN, GLOBAL " +
                node.pick("idle_transaction_timeout = 1", "max_execution_time = 500"));
     }},
    {.name = "thread-pool", .places = {master, candidate}, .vendor = Flavour::mariadb,
     .prepare = [](Cell&, Node& node) { node.restart_with("thread-handling=pool-of-threads\nthread-pool-size=1"); }},
    {.name = "no-performance-schema", .places = {master, candidate}, .vendor = Flavour::mysql,
     .prepare = [](Cell&, Node& node) { node.restart_with("performance-schema=OFF"); }, .excludes = {"table-lock"}},

    // Accounts
    {.name = "unprivileged-replicas", .places = {candidate}, .impairs = lead | serve,
     .plant = [](Cell& cell, Node& node) { revoke(cell, node, "REPLICATION SLAVE", "repl"); }},
    {.name = "locked-account", .places = {candidate}, .impairs = lead | serve, .plant = [](Cell& cell, Node& node) {
       cell.change_until_lifted(node, "ALTER USER repl ACCOUNT LOCK", "ALTER USER repl ACCOUNT UNLOCK");
     }},
    {.name = "missing-grant", .places = {candidate, sibling}, .impairs = everything & ~fail_over,
     .plant = [](Cell& cell, Node& node) {
       revoke(cell, node, node.pick("REPLICATION SLAVE ADMIN", "REPLICATION_SLAVE_ADMIN"), "recovery");
       node.end_sessions("user = 'recovery'");
     }},
    // On the master it stands for all replicas.
    {.name = "writable", .places = {master, candidate, sibling, leaf}, .prepare = [](Cell& cell, Node& node) {
       for (auto* replica : &node == &cell[master] ? cell.below(node) : Nodes{&node}) {
         replica->is_unguarded = true;
         cell.impaired[replica] |= stand_by;
         replica->run("SET GLOBAL read_only = 0");
       }
     }},
    // It knows its source by another name than the orchestrator does.
    {.name = "other-name", .places = {candidate, sibling, leaf},
     .prepare = [](Cell&, Node& node) { node.change_channel("HOST = 'localhost'"); }, .excludes = {"file-position"}},
    {.name = "few-sessions", .places = {master, candidate}, .impairs = step_down, .plant = [](Cell& cell, Node& node) {
       const std::string limit = "ALTER USER recovery WITH MAX_USER_CONNECTIONS ";
       cell.change_until_lifted(node, limit + "4", limit + "0");
       node.end_sessions("user = 'recovery'");
       // The leader keeps three on a master. One that returned later would change the answer after the dry run.
       await("the sessions return", [&] {
         return &node != &cell[master] ||
                node.column("SELECT id FROM information_schema.processlist WHERE user = 'recovery'").size() >= 3;
       });
     }},
    // It can log in only to a server that has cached the password, which the candidate has not.
    {.name = "no-public-key", .places = {sibling}, .vendor = Flavour::mysql, .prepare = [](Cell& cell, Node& node) {
       node.run_while_stopped("CHANGE REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 0");
       cell[candidate].override_read_only("FLUSH LOCAL PRIVILEGES");
     }, .combines = false},

    // Options of a channel
    {.name = "gtid-only", .places = {sibling}, .impairs = keep_order, .vendor = Flavour::mysql,
     .prepare = [](Cell&, Node& node) {
       // The optional privilege of docs/how-to/prepare.md; without it the move is undone, not refused.
       node.override_read_only("GRANT SELECT ON performance_schema.replication_connection_configuration TO recovery");
       node.change_channel("AUTO_POSITION = 1, REQUIRE_ROW_FORMAT = 1, GTID_ONLY = 1");
     },
     .excludes = {"temporary-table", "memory-table", "mixed-format"}},
    {.name = "auto-failover", .places = {sibling}, .impairs = keep_order, .vendor = Flavour::mysql,
     .prepare = [](Cell&, Node& node) { node.change_channel("CONNECTION_AUTO_FAILOVER = 1"); }},
    {.name = "checked-applier", .places = {candidate}, .vendor = Flavour::mysql, .prepare = [](Cell&, Node& node) {
       node.is_reusable = false;
       node.run_while_stopped("CHANGE REPLICATION SOURCE TO PRIVILEGE_CHECKS_USER = root, REQUIRE_ROW_FORMAT = 1");
     }, .excludes = {"temporary-table", "memory-table"}},
    {.name = "no-heartbeat", .places = {candidate}, .prepare = [](Cell&, Node& node) {
       node.run("SET GLOBAL " + node.pick("slave", "replica") + "_net_timeout = 3600");
       node.change_channel("HEARTBEAT_PERIOD = 0");
     }},
    {.name = "only-domain", .places = {sibling}, .impairs = lead | serve | follow, .vendor = Flavour::mariadb,
     .prepare = [](Cell& cell, Node& node) {
       node.run_while_stopped("CHANGE MASTER TO DO_DOMAIN_IDS = (0)");
       cell[candidate].run("SET GLOBAL gtid_domain_id = 4");
       cell.impaired[&cell[candidate]] |= lead;
       cell.impaired[&cell[leaf]] |= follow;
     }, .combines = false},
    {.name = "skips-marked", .places = {candidate}, .impairs = lead | serve, .vendor = Flavour::mariadb,
     .prepare = [](Cell& cell, Node& node) {
       node.run_while_stopped("SET GLOBAL replicate_events_marked_for_skip = FILTER_ON_MASTER");
       cell[master].run_logged("SET skip_replication = 1; INSERT INTO app.spare VALUES (1); SET skip_replication = 0");
       cell.filtered.insert(&node);
       cell.barred.insert(&node);
     }},

    // The binary log
    {.name = "no-binary-log", .places = {candidate}, .impairs = lead | serve,
     .prepare = [](Cell&, Node& node) { node.restart_with("skip-log-bin"); }, .combines = false},
    {.name = "compressed-log", .places = {master, candidate}, .prepare = [](Cell&, Node& node) {
       node.run_while_stopped(node.pick("SET GLOBAL log_bin_compress = 1, GLOBAL log_bin_compress_min_len = 10",
                                        "SET GLOBAL binlog_transaction_compression = 1"));
     }},
    {.name = "other-log-details", .places = {candidate, sibling}, .prepare = [](Cell&, Node& node) {
       node.run_while_stopped("SET GLOBAL binlog_checksum = NONE, GLOBAL binlog_row_image = MINIMAL,"
                              "GLOBAL max_binlog_size = 4096, GLOBAL " +
                              node.pick("binlog_annotate_row_events = 0", "binlog_rows_query_log_events = 1"));
     }},
    {.name = "mixed-format", .places = {candidate}, .impairs = follow,
     .prepare = [](Cell&, Node& node) { node.run_while_stopped("SET GLOBAL binlog_format = MIXED"); }},

    // Semi-sync. With one option file for all servers, the replicas are sources too.
    {.name = "semi-sync-everywhere", .places = {master}, .prepare = [](Cell& cell, Node& node) {
       const auto prefix = "SET GLOBAL rpl_semi_sync_" + node.pick("master", "source");
       for (const auto role : {candidate, sibling, leaf}) {
         if (read(node).waits_for_replicas) cell[role].run(prefix + "_timeout = 1000;" + prefix + "_enabled = 1");
       }
     }},
    {.name = "after-commit", .places = {master}, .prepare = [](Cell&, Node& node) {
       node.run("SET GLOBAL rpl_semi_sync_" + node.pick("master", "source") + "_wait_point = AFTER_COMMIT");
     }},
    {.name = "two-acknowledgements", .places = {master}, .vendor = Flavour::mysql, .prepare = [](Cell& cell, Node& node) {
       node.run("SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 2");
       for (const auto role : {candidate, sibling}) {
         if (read(node).waits_for_replicas) cell.impaired[&cell[role]] |= leave;
       }
     }, .combines = false},
  };
  // clang-format on
}

}  // namespace e2e::matrix
