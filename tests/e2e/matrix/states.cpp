// The table of states that come from the history and the use of a server.
#include "matrix/states.hpp"

#include <algorithm>

#include "failover/recorded_recoveries.hpp"
#include "matrix/reading.hpp"

namespace e2e::matrix {
namespace {

using sandbox::Flavour;

const std::vector<Role> anywhere{master, candidate, sibling};
const std::vector<Role> replicas{candidate, sibling};
constexpr unsigned lagging = lead | serve | follow | keep_up;

Node& other_replica(Cell& cell, Node& replica) {
  return cell[&replica == &cell[sibling] ? candidate : sibling];
}

// For a replica that acknowledges nothing: under semi-sync the master then needs the other one.
void rely_on_other_replica(Cell& cell, Node& replica) {
  if (read(cell[master]).waits_for_replicas) cell.impaired[&other_replica(cell, replica)] |= leave;
}

void await_errant_row(Cell& cell, Node& node, const std::string& id) {
  auto holders = cell.below(node);
  holders.insert(&node);
  for (auto* holder : holders) {
    await("the planted row arrives", [&] { return holder->column("SELECT id FROM app.errant").contains(id); });
    cell.impaired[holder] |= lead | serve | follow;
  }
}

void write_errant_row(Cell& cell, Node& node, const std::string& session_settings) {
  const auto id = std::to_string(node.server_id());
  cell.hold(node, sandbox::root_account(),
            session_settings + "START TRANSACTION; INSERT INTO app.errant VALUES (" + id + "); COMMIT");
  await_errant_row(cell, node, id);
}

void add_channel(Cell& cell, Node& node) {
  auto& outside = cell.cluster[cell.nodes.size()];
  outside.erase();
  cell.orchestrator.configure({{"DiscoveryIgnoreMasterHostnameFilters", "[\"" + outside.endpoint() + "\"]"},
                               {"DiscoveryIgnoreHostnameFilters", "[\"" + outside.endpoint() + "\"]"}});
  if (!outside.is_mysql()) outside.run("SET gtid_domain_id = 5");
  node.replicate_from(outside, "outside");
  if (&node != &cell[master]) {
    outside.run_logged("INSERT INTO app.errant VALUES (100)");
    return await_errant_row(cell, node, "100");
  }
  outside.run_logged("INSERT INTO app.other VALUES (100)");
  cell.lifts.emplace_back([&outside] { outside.run_logged("INSERT INTO app.other VALUES (101)"); });
}

void create_event(Cell& cell, Node& /*node*/) {
  for (auto* node : cell.nodes)
    node->grant("EVENT, BINLOG ADMIN, SET USER, SUPER", "EVENT, SET_ANY_DEFINER, SYSTEM_USER");
  cell[master].run_logged(
      "SET NAMES latin1; CREATE EVENT IF NOT EXISTS app.tick ON SCHEDULE EVERY 1 SECOND DO "
      "INSERT IGNORE INTO app.other VALUES (200); SET NAMES utf8mb4; SET GLOBAL event_scheduler = ON");
  for (auto* node : cell.nodes) await("the event arrives", [&] { return !node->run("SHOW EVENTS IN app").empty(); });
}

// The orchestrator reads a master's events every two seconds, and does not show when it has.
void let_events_be_read(Cell& cell, Node& /*node*/) {
  const auto end = std::chrono::steady_clock::now() + 3s;
  while (std::chrono::steady_clock::now() < end) cell.await_writes();
}

void change_password(Cell& cell, Node& node, const sandbox::Account& account) {
  const auto identified = "ALTER USER " + account.name + " IDENTIFIED BY ";
  cell.change_until_lifted(node, identified + "'changed'", identified + "'" + account.password + "'");
}

void stop_thread(Cell& cell, Node& node, const std::string& thread) {
  node.run("STOP REPLICA " + thread);
  cell.lifts.emplace_back([=, &node] { node.run("START REPLICA " + thread); });
}

// What the replica has not applied is then only in its relay log.
void purge_elsewhere(Cell& cell, Node& replica) {
  cell.await_writes();
  cell.await_writes();
  for (const auto role : {master, candidate, sibling}) {
    if (&cell[role] != &replica) cell[role].purge_logs();
  }
}

// A site with the master and the candidate is lost, and returns after the failover.
void lose_site(Cell& cell, Node& node) {
  cell.has_lost_asynchronous_master = !read(node).waits_for_replicas;
  for (const auto role : {candidate, master}) {
    cell.await_writes();
    cell[role].is_reusable = false;
    cell[role].kill();
    cell.retired.insert(&cell[role]);
  }
  await("the sibling is promoted", [&] {
    const auto recoveries = recorded_recoveries(cell.orchestrator);
    return !recoveries.empty() && recoveries.back().successful && !recoveries.back().is_running;
  });
  for (const auto role : {master, candidate}) cell[role].start();
  cell[candidate].run("START REPLICA");
  for (auto* node : cell.nodes) cell.impaired[node] = everything;
}

void depose(Cell& cell, Node& node) {
  if (&node == &cell[master]) return lose_site(cell, node);
  cell.require("graceful-master-takeover-auto -i master -d " + node.name());
  cell.await_writes();
  cell.refresh();
  cell.require("force-master-takeover -i " + node.name() + " -d master");
  cell.retired.insert(&node);
  cell.barred.insert(&node);
  rely_on_other_replica(cell, node);
}

// Sessions of the node's first checks may still end, and free a connection each. Those are taken too.
void fill_connections(Cell& cell, Node& node) {
  node.run("SET GLOBAL max_connections = 20");
  cell.lifts.emplace_back([&node] { node.run("SET GLOBAL max_connections = 100"); });
  auto last_admitted = std::chrono::steady_clock::now();
  await("no connection becomes free", [&] {
    try {
      for (;;) {
        cell.hold(node, sandbox::application_account(), "");
        last_admitted = std::chrono::steady_clock::now();
      }
    } catch (const sandbox::SqlError&) {
      return std::chrono::steady_clock::now() > last_admitted + 1s;
    }
  });
}

void start_long_statement(Cell& cell, Node& node, const std::string& statement) {
  // It ends when it gets the named lock, or with its session.
  cell.hold(node, sandbox::application_account(), "DO GET_LOCK('report', 0)");
  const sandbox::SqlTarget target{
      .host = node.host(), .port = node.port(), .account = sandbox::application_account(), .timeout = 100s};
  std::thread([session = sandbox::SqlConnection(target), statement]() mutable {
    try {
      session.execute(statement);
    } catch (const sandbox::SqlError&) {
    }
  }).detach();
}

void prepare_xa(Cell& cell, Node& node) {
  for (auto* each : cell.nodes) each->grant("USAGE", "XA_RECOVER_ADMIN");
  cell.hold(node, sandbox::application_account(),
            "XA START 'planted'; INSERT INTO app.other VALUES (300); XA END 'planted'; XA PREPARE 'planted'");
  cell.sessions.pop_back();
  cell.lifts.emplace_back([&cell] {
    for (auto* each : cell.living()) {
      if (read(*each).is_writable) each->run_logged("XA COMMIT 'planted'");
    }
  });
}

// clang-format off
const std::vector<State> state_table{
    {.name = "tidy", .places = {master}},
    {.name = "errant", .places = replicas,
     .plant = [](Cell& cell, Node& node) { write_errant_row(cell, node, ""); }},
    {.name = "errant-domain", .places = replicas, .vendor = Flavour::mariadb,
     .plant = [](Cell& cell, Node& node) { write_errant_row(cell, node, "SET gtid_domain_id = 3;"); }},
    {.name = "filtered", .places = replicas, .impairs = lead | serve, .prepare = [](Cell& cell, Node& node) {
       node.run_while_stopped(node.pick("SET GLOBAL replicate_wild_ignore_table = 'side.%'",
                                         "CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('side.%')"));
       cell.filtered.merge(cell.below(node));
       for (auto* replica : cell.below(node)) cell.impaired[replica] |= follow;
       cell.filtered.insert(&node);
       cell.barred.insert(&node);
     }},
    {.name = "binlog-filter", .places = replicas, .impairs = lead | serve, .prepare = [](Cell& cell, Node& node) {
       node.restart_with("binlog-ignore-db=side");
       cell.filtered.merge(cell.below(node));
       for (auto* replica : cell.below(node)) cell.impaired[replica] |= follow;
     }},
    {.name = "locked", .places = replicas, .impairs = lagging,
     .plant = [](Cell& cell, Node& node) { cell.hold(node, sandbox::root_account(), "FLUSH TABLES WITH READ LOCK"); }},
    // MariaDB cannot end a delay and keep the relay log, so the delay is short enough to wait for.
    {.name = "delayed-and-purged", .places = replicas, .impairs = lagging,
     .prepare = [](Cell&, Node& node) { node.change_channel("DELAY = 6"); }, .plant = purge_elsewhere,
     .combines = false},
    {.name = "stopped-and-purged", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       stop_thread(cell, node, "SQL_THREAD");
       purge_elsewhere(cell, node);
     }, .combines = false},
    {.name = "cut-off", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       node.change_channel("PASSWORD = 'wrong'");
       rely_on_other_replica(cell, node);
       cell.lifts.emplace_back([&node] {
         if (read(node).source.empty()) return;
         node.change_channel("PASSWORD = '" + sandbox::replication_account().password + "'");
       });
     }, .excludes = {"receiver-stopped", "stopped"}},  // a semi-sync master could not commit
    {.name = "refuses-replicas", .places = replicas, .impairs = lead | serve,
     .plant = [](Cell& cell, Node& node) { change_password(cell, node, sandbox::replication_account()); }},
    {.name = "fenced", .places = anywhere, .impairs = everything, .plant = depose, .combines = false},
    // Like a fresh clone, it has all transactions and no old binary log.
    {.name = "cloned", .places = anywhere, .plant = [](Cell&, Node& node) { node.purge_logs(); }},
    {.name = "stale-domain", .places = {master}, .vendor = Flavour::mariadb, .plant = [](Cell&, Node& node) {
       node.run("SET GLOBAL gtid_slave_pos = CONCAT(@@gtid_current_pos, ',9-7-5000')");
     }},
    {.name = "second-channel", .places = anywhere, .impairs = lead | follow | step_down | obey, .prepare = add_channel},
    {.name = "events", .places = {master}, .prepare = create_event, .plant = let_events_be_read},
    {.name = "event-missing", .places = replicas, .impairs = lead, .prepare = [](Cell& cell, Node& node) {
       create_event(cell, node);
       node.run("DROP EVENT app.tick");
       cell.without_events.insert(&node);
     }, .plant = let_events_be_read},
    {.name = "maintenance", .places = anywhere, .impairs = everything & ~fail_over,
     .plant = [](Cell& cell, Node& node) {
       cell.require("begin-maintenance -r test -i " + node.name());
       if (&node == &cell[master]) cell.impaired[&node] = everything;
       cell.in_maintenance.insert(&node);
       cell.barred.insert(&node);
     }},
    {.name = "full", .places = anywhere, .impairs = lead | serve | step_down, .plant = fill_connections,
     .excludes = {"cut-off"}},
    {.name = "old-password", .places = anywhere, .impairs = everything,
     .plant = [](Cell& cell, Node& node) {
       if (&node != &cell[master]) rely_on_other_replica(cell, node);  // an unreadable replica may not acknowledge
       change_password(cell, node, sandbox::recovery_account());
       cell.refuses_orchestrator.insert(&node);
     }},
    {.name = "only-acknowledger", .places = replicas, .prepare = [](Cell& cell, Node& node) {
       rely_on_other_replica(cell, other_replica(cell, node));
       other_replica(cell, node).run_while_stopped("SET GLOBAL rpl_semi_sync_" + node.pick("slave", "replica") + "_enabled = 0");
     }, .combines = false},
    {.name = "galera", .places = {master}, .impairs = step_down | follow | fail_over, .vendor = Flavour::mariadb,
     .prepare = form_galera_cluster, .combines = false},
    {.name = "group", .places = {master}, .impairs = step_down | follow, .vendor = Flavour::mysql,
     .prepare = form_replication_group, .combines = false},

    // The quoted titles are sections of "Replication Features and Issues" in the MySQL manual.
    // "Replica Errors During Replication"
    {.name = "applier-error", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       node.run("INSERT INTO app.other VALUES (400)");
       cell[master].run_logged("INSERT INTO app.other VALUES (400)");
       await("the applier fails", [&] { return !read(node).is_started; });
       cell.lifts.emplace_back([&node] {
         if (!read(node).is_started) node.override_read_only("DELETE FROM app.other WHERE id = 400");
         node.run("START REPLICA SQL_THREAD");
       });
     }},
    // "Replication and Source or Replica Shutdowns"
    {.name = "down", .places = replicas, .impairs = everything & ~fail_over, .plant = [](Cell& cell, Node& node) {
       cell.require("begin-downtime -r test -i " + node.name());
       cell.retired.merge(cell.below(node));
       node.is_reusable = false;
       node.stop();
       rely_on_other_replica(cell, node);
     }, .combines = false},
    // "Replication and Server SQL Mode"
    {.name = "sql-mode", .places = anywhere, .prepare = [](Cell&, Node& node) {
       node.run("SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES,ANSI" + node.pick(",ORACLE,EMPTY_STRING_IS_NULL'", "'"));
     }},
    // "Replication and Variables", "Replication and Time Zones"
    {.name = "session-defaults", .places = anywhere, .prepare = [](Cell&, Node& node) {
       node.run("SET GLOBAL autocommit = 0, GLOBAL time_zone = '+13:00', GLOBAL sql_select_limit = 1");
     }},
    // "Replication and Temporary Tables"
    {.name = "temporary-table", .places = {master}, .prepare = [](Cell& cell, Node& node) {
       cell.hold(node, sandbox::root_account(),
                 "SET binlog_format = STATEMENT; CREATE TEMPORARY TABLE app.scratch (id INT)");
     }},
    // "Replication and MEMORY Tables": after a restart the first read logs a statement that empties the table.
    {.name = "memory-table", .places = replicas, .impairs = lead | serve | follow,
     .prepare = [](Cell& cell, Node& node) {
       cell[master].run_logged("CREATE TABLE app.cache (id INT) ENGINE = MEMORY");
       await("the table arrives", [&] { return node.run("SELECT * FROM app.cache").empty(); });
       node.restart_with("");
       node.run_logged("SELECT * FROM app.cache");
     }},
    // "Replication and FLUSH": a logged FLUSH is an errant transaction that changes no row.
    {.name = "flushed", .places = replicas, .impairs = lead | serve | follow,
     .plant = [](Cell&, Node& node) { node.run_logged("FLUSH PRIVILEGES"); }},
    // "Replication Retries and Timeouts": the applier waits for a row lock.
    {.name = "row-lock", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       cell.hold(node, sandbox::root_account(), "START TRANSACTION; SELECT * FROM app.accounts WHERE id = 0 LOCK IN SHARE MODE");
     }},
    // "Replication and Transaction Inconsistencies"
    {.name = "parallel-applier", .places = replicas, .prepare = [](Cell& cell, Node& node) {
       if (node.is_mysql()) cell.impaired[&node] |= keep_order;
       node.run_while_stopped(node.pick("SET GLOBAL slave_parallel_threads = 4",
                 "SET GLOBAL replica_preserve_commit_order = 0"));
     }},
    // MariaDB MDEV-30978
    {.name = "prepared-xa", .places = {master}, .impairs = step_down, .plant = prepare_xa},
    // signal18/replication-manager#1814
    {.name = "long-read", .places = anywhere, .impairs = step_down, .plant = [](Cell& cell, Node& node) {
       start_long_statement(cell, node, "SELECT GET_LOCK('report', 100 + id) FROM app.accounts");
     }},
    // signal18/replication-manager#1815
    {.name = "open-transaction", .places = {master}, .plant = [](Cell& cell, Node& node) {
       cell.hold(node, sandbox::application_account(), "START TRANSACTION; INSERT INTO app.errant VALUES (500)");
     }},
    // signal18/replication-manager#266
    {.name = "own-domain", .places = {candidate}, .vendor = Flavour::mariadb,
     .prepare = [](Cell&, Node& node) { node.run("SET GLOBAL gtid_domain_id = 4"); }},
    // openark/orchestrator#1146
    {.name = "strict-gtids", .places = {master}, .vendor = Flavour::mariadb, .prepare = [](Cell& cell, Node&) {
       for (auto* node : cell.nodes) node->run("SET GLOBAL gtid_strict_mode = 1");
     }, .excludes = {"errant", "flushed", "memory-table"}},
    // openark/orchestrator#508
    {.name = "file-position", .places = replicas, .impairs = follow,
     .prepare = [](Cell&, Node& node) { node.change_channel(node.pick("USE_GTID = no", "AUTO_POSITION = 0")); }},
    // openark/orchestrator#514
    {.name = "receiver-stopped", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       stop_thread(cell, node, "IO_THREAD");
       rely_on_other_replica(cell, node);
     }},
    // openark/orchestrator#866, mariadb-operator#1852
    {.name = "no-replica-updates", .places = {candidate}, .impairs = lead | serve,
     .prepare = [](Cell&, Node& node) { node.restart_with("log-slave-updates=OFF"); }},
    // Left by a switchover by hand. With the candidate below another replica, starting it would close a ring.
    {.name = "old-channel", .places = {master}, .prepare = [](Cell& cell, Node& node) {
       node.replicate_from(cell[candidate]);
       node.run("STOP REPLICA");
       cell.impaired[&cell[candidate]] |= leave;
     }},
    // As a physical backup holds it.
    {.name = "backup-lock", .places = {sibling}, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       cell.hold(node, sandbox::root_account(),
                 node.pick("BACKUP STAGE START; BACKUP STAGE BLOCK_DDL", "LOCK INSTANCE FOR BACKUP"));
     }},
    // The lock shows only with one of these optional grants.
    {.name = "table-lock", .places = {master}, .impairs = step_down, .plant = [](Cell& cell, Node& node) {
       const auto grant = "SELECT ON " + node.pick("app.spare", "performance_schema.metadata_locks");
       cell.change_until_lifted(node, "GRANT " + grant + " TO recovery", "REVOKE " + grant + " FROM recovery");
       cell.hold(node, sandbox::application_account(), "LOCK TABLES app.spare WRITE");
     }},
    // As after a restart with skip_replica_start.
    {.name = "stopped", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       stop_thread(cell, node, "");
       rely_on_other_replica(cell, node);
     }, .excludes = {"receiver-stopped"}},
    {.name = "errant-and-purged", .places = replicas, .plant = [](Cell& cell, Node& node) {
       write_errant_row(cell, node, "");
       node.purge_logs();
     }, .excludes = {"strict-gtids"}},
    // Restored from a dump whose gtid_purged names a master of long ago, which the others have forgotten.
    {.name = "forgotten-history", .places = replicas, .vendor = Flavour::mysql, .prepare = [](Cell& cell, Node& node) {
       auto holders = cell.below(node);
       holders.insert(&node);
       for (auto* holder : holders) {
         holder->run("SET GLOBAL gtid_purged = '+00000000-0000-0000-0000-000000000099:1-50:60-70'");
         cell.impaired[holder] |= lead | serve | follow;
       }
     }},
    {.name = "tagged-gtids", .places = {master}, .vendor = Flavour::mysql, .plant = [](Cell& cell, Node& node) {
       cell.hold(node, sandbox::root_account(), "SET gtid_next = 'AUTOMATIC:batch'; INSERT INTO app.other VALUES (600)");
     }},
    // A second domain in which nothing is written any more, and whose binary logs are gone.
    {.name = "idle-domain", .places = {master}, .vendor = Flavour::mariadb, .plant = [](Cell& cell, Node& node) {
       cell.hold(node, sandbox::root_account(), "SET gtid_domain_id = 7; INSERT INTO app.other VALUES (700)");
       for (auto* each : cell.nodes) {
         await("the row arrives", [&] { return each->column("SELECT id FROM app.other").contains("700"); });
       }
       for (auto* each : cell.nodes) each->purge_logs();
     }, .combines = false},
    {.name = "reset-logs", .places = {candidate}, .vendor = Flavour::mariadb,
     .plant = [](Cell&, Node& node) { node.run_while_stopped("RESET MASTER"); }},
    {.name = "long-write", .places = {master}, .impairs = step_down, .plant = [](Cell& cell, Node& node) {
       start_long_statement(cell, node, "INSERT INTO app.spare SELECT GET_LOCK('report', 100)");
       await("it has run for a second", [&] {
         return !node.run("SELECT id FROM information_schema.processlist WHERE state = 'User lock' AND time >= 1").empty();
       });
     }, .excludes = {"long-read"}},
    {.name = "must-not", .places = {candidate}, .impairs = lead, .plant = [](Cell& cell, Node& node) {
       cell.require("register-candidate --promotion-rule must_not -i " + node.name());
       cell.barred.insert(&node);
     }},
    {.name = "preferred", .places = {sibling, leaf}, .plant = [](Cell& cell, Node& node) {
       cell.require("register-candidate --promotion-rule prefer -i " + node.name());
     }},
    {.name = "downtimed", .places = {candidate}, .plant = [](Cell& cell, Node& node) {
       cell.require("begin-downtime -r test -i " + node.name());
     }},
    {.name = "detached", .places = {candidate}, .impairs = everything & ~fail_over, .plant = [](Cell& cell, Node& node) {
       cell.require("detach-replica-master-host -i " + node.name());
       cell.retired.insert(&node);
       rely_on_other_replica(cell, node);
     }, .combines = false},
    {.name = "crashed", .places = {candidate}, .plant = [](Cell& cell, Node& node) {
       node.restart_with("", Node::End::crash);
       await("replication runs", [&] { return sandbox::replication_runs(node); });
       cell.await_writes();
     }},
    {.name = "new-leader", .places = {master}, .plant = [](Cell& cell, Node&) {
       static_cast<void>(cell.orchestrator.stop());
       cell.orchestrator.start();
     }},
    {.name = "until", .places = replicas, .impairs = lagging, .plant = [](Cell& cell, Node& node) {
       stop_thread(cell, node, "SQL_THREAD");
       node.run(node.pick("START REPLICA SQL_THREAD UNTIL MASTER_LOG_FILE = 'binlog.000999', MASTER_LOG_POS = 4",
                          "START REPLICA SQL_THREAD UNTIL SQL_AFTER_GTIDS = '00000000-0000-0000-0000-000000000099:1'"));
     }},
    {.name = "hung", .places = {candidate, leaf}, .impairs = everything & ~fail_over, .plant = [](Cell& cell, Node& node) {
       if (&node == &cell[candidate]) rely_on_other_replica(cell, node);
       node.is_frozen = true;
       node.freeze();
       cell.await_writes();
     }, .combines = false},
    // The replicas stay connected, although the password that they have stored is no longer valid.
    {.name = "rotated-password", .places = {master}, .prepare = [](Cell& cell, Node&) {
       cell.orchestrator.configure({{"ReplicationCredentialsQuery", R"("SELECT 'repl', 'rotated'")"}});
     }, .plant = [](Cell& cell, Node&) {
       for (auto* each : cell.nodes) {
         each->is_reusable = false;
         each->override_read_only("ALTER USER repl IDENTIFIED BY 'rotated'");
       }
     }, .combines = false},
};
// clang-format on

}  // namespace

const std::vector<State>& states() {
  static const auto all = [] {
    auto joined = state_table;
    std::ranges::copy(drifted_states(), std::back_inserter(joined));
    return joined;
  }();
  return all;
}

}  // namespace e2e::matrix
