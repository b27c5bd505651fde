// Turns the Go program's rows into commands.
#include "node/go_tables.hpp"

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <functional>
#include <map>
#include <thread>
#include <utility>

#include "recovery/replicated_store.hpp"
#include "state/layout.hpp"
#include "state/mysql/mysql_connection.hpp"
#include "state/mysql/mysql_schema.hpp"
#include "state/mysql/mysql_settings.hpp"
#include "state/proposal.hpp"
#include "topology/detail/imported_cluster.hpp"
#include "topology/stored_observation.hpp"

namespace orchestrator {
namespace {

using GoRow = const std::vector<std::string>;  // NULL is ""

struct GoDatabase {
  std::function<bool(const std::string& table)> has_table;
  std::function<void(const std::string& query, const std::function<void(GoRow&)>& visit)> select;
  std::string_view unix_time;  // of the timestamp {}
};

SQLite::Database open_go_file(const std::string& file) {
  constexpr int lock_wait_ms = 1000;
  return {std::filesystem::canonical(file).string(), SQLite::OPEN_READONLY, lock_wait_ms};
}

std::int64_t number_at(GoRow& row, std::size_t column) {
  const auto& text = row.at(column);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// A host name and the port in the next column.
topology::InstanceKey key_at(GoRow& row, std::size_t column) {
  return {row.at(column), static_cast<std::uint16_t>(number_at(row, column + 1))};
}

state::Time time_at(GoRow& row, std::size_t column) {
  return state::Time(std::chrono::seconds(number_at(row, column)));
}

std::string id_of_go_cluster(const std::string& name) {
  return fmt::format("{:016x}", std::hash<std::string>{}(name));
}

// Only the place in the tree is taken over; the first probe measures the rest. A master that has replicas counts as
// never measured, so that a failover cannot take defaults for its last known position and settings.
state::Command instance_of_go_row(GoRow& row) {
  topology::Instance instance;
  instance.key = key_at(row, 0);
  instance.read_only = number_at(row, 5) != 0;
  if (auto source = key_at(row, 2); source.is_valid()) instance.channels.emplace_back().source = std::move(source);
  state::InstanceRecord record{.key = instance.key,
                               .cluster_id = id_of_go_cluster(row.at(4)),
                               .master_key = instance.master_key(),
                               .last_seen = time_at(row, 6)};
  topology::Observation observation;
  if (instance.is_replica() || number_at(row, 7) == 0) {
    observation.instance = std::make_shared<const topology::Instance>(std::move(instance));
  }
  record.record = topology::to_stored(observation);
  return state::RecordInstance{.instance = std::move(record)};
}

class GoReader {
 public:
  explicit GoReader(const GoDatabase& database) : database_(database) {}

  // Returns how many commands were added.
  std::size_t add(const std::string& table, const std::string& columns, const std::string& rest,
                  const std::function<state::Command(GoRow&)>& command_of) {
    if (!database_.has_table(table)) return 0;
    const std::size_t before = commands.size();
    database_.select(fmt::format("SELECT {} FROM {} t {}", columns, table, rest), [&](GoRow& row) {
      auto command = command_of(row);
      const auto bytes = state::encode_commands({&command, 1}, state::state_version);
      if (bytes && state::decode_commands(*bytes)) {
        commands.push_back(std::move(command));
      } else {
        ++invalid;
      }
    });
    return commands.size() - before;
  }

  std::vector<state::Command> commands;
  std::size_t invalid = 0;

 private:
  const GoDatabase& database_;
};

// A node of a Raft group writes only node_health.
void add_times(const GoDatabase& database, GoTables& tables) {
  const auto select = [&](std::string_view time) {
    return "SELECT " + fmt::format(fmt::runtime(database.unix_time), time);
  };
  database.select(select("CURRENT_TIMESTAMP"), [&](GoRow& row) { tables.read_at = number_at(row, 0); });
  for (const std::string table : {"active_node", "node_health"}) {
    if (!database.has_table(table)) continue;
    database.select(select("max(last_seen_active)") + " FROM " + table,
                    [&](GoRow& row) { tables.active_at = std::max(tables.active_at, number_at(row, 0)); });
  }
  tables.commands.emplace_back(state::PutKeyValue{{go_import_heartbeat_key, std::to_string(tables.active_at)}});
  tables.commands.emplace_back(state::PutKeyValue{{go_import_time_key, std::to_string(tables.read_at)}});
}

// The masters that a failover has replaced, that are still lost, and that have not been seen writable since. The Go
// program does not fence, so a server that it has seen writable may be in use again.
void add_old_masters(const GoDatabase& database, std::vector<state::Command>& commands) {
  if (!database.has_table("topology_recovery") || !database.has_table("database_instance_downtime")) return;
  std::map<std::pair<std::string, topology::InstanceKey>, std::vector<topology::InstanceKey>> by_master;
  database.select(
      "SELECT DISTINCT s.cluster_name, m.hostname, m.port, r.hostname, r.port FROM topology_recovery r "
      "JOIN database_instance_downtime d ON d.hostname = r.hostname AND d.port = r.port "
      "JOIN database_instance o ON o.hostname = r.hostname AND o.port = r.port "
      "JOIN database_instance s ON s.hostname = r.successor_hostname AND s.port = r.successor_port "
      "JOIN database_instance m ON m.cluster_name = s.cluster_name AND m.master_host IN ('', '_') AND m.read_only = 0 "
      "WHERE r.is_successful = 1 AND r.analysis LIKE 'DeadMaster%' AND d.downtime_active = 1 "
      "AND d.reason = 'lost-in-recovery' AND o.cluster_name != s.cluster_name "
      "AND (o.read_only = 1 OR o.last_seen <= r.end_recovery)",
      [&](GoRow& row) { by_master[{row.at(0), key_at(row, 1)}].push_back(key_at(row, 3)); });
  for (const auto& [master, old_masters] : by_master) {
    commands.push_back(state_command(
        topology::supervisor::imported_cluster(id_of_go_cluster(master.first), master.second, old_masters)));
  }
}

// Names of tables and columns: go/db/generate_base.go and generate_patches.go of the Go program.
GoTables read_go_database(const GoDatabase& database, std::chrono::minutes rule_lifetime) {
  GoReader reader(database);
  const auto time = [&](std::string_view column) { return fmt::format(fmt::runtime(database.unix_time), column); };
  const auto now = time("CURRENT_TIMESTAMP");
  const auto disabled = reader.add("global_recovery_disable", "1", "WHERE disable_recovery = 1",
                                   [](GoRow&) { return state::SwitchRecoveries{true}; });
  const auto instances =
      reader.add("database_instance",
                 "hostname, port, master_host, master_port, cluster_name, read_only, " +
                     time("coalesce(last_seen, CURRENT_TIMESTAMP)") +
                     ", (hostname, port) IN (SELECT master_host, master_port FROM database_instance)",
                 "", instance_of_go_row);
  const char* const has_instances =
      "WHERE alias != '' AND cluster_name IN (SELECT cluster_name FROM database_instance)";
  const auto cluster_of = [](GoRow& row) {
    return state::RecordCluster{{.id = id_of_go_cluster(row.at(0)), .name = row.at(0), .alias = row.at(1)}};
  };
  reader.add("database_instance", "DISTINCT cluster_name, ''", "", cluster_of);
  const auto aliases =
      reader.add("cluster_alias", "cluster_name, nullif(alias, cluster_name)", has_instances, cluster_of);
  const auto overrides = reader.add("cluster_alias_override", "cluster_name, alias", has_instances, [](GoRow& row) {
    return state::SetClusterAlias{{id_of_go_cluster(row.at(0)), row.at(1)}};
  });
  const auto tags = reader.add("database_instance_tags", "hostname, port, tag_name, tag_value", "",
                               [](GoRow& row) { return state::PutTag{{key_at(row, 0), row.at(2), row.at(3)}}; });
  const auto downtimes = reader.add(
      "database_instance_downtime",
      "hostname, port, owner, reason, " + time("begin_timestamp") + ", " + time("end_timestamp"),
      "WHERE downtime_active = 1 AND " + time("end_timestamp") + " > " + now, [](GoRow& row) {
        return state::BeginDowntime{{key_at(row, 0), row.at(2), row.at(3), time_at(row, 4), time_at(row, 5)}};
      });
  const auto is_current = fmt::format("WHERE {} > {} - 60 * {}", time("last_suggested"), now, rule_lifetime.count());
  const auto rules = reader.add(
      "candidate_database_instance", "hostname, port, promotion_rule, " + time("last_suggested"), is_current,
      [rule_lifetime](GoRow& row) {
        const auto rule = topology::parse_promotion_rule(row.at(2)).value_or(topology::PromotionRule::neutral);
        return state::RegisterCandidate{{key_at(row, 0), rule, time_at(row, 3), time_at(row, 3) + rule_lifetime}};
      });
  reader.add(
      "database_instance_maintenance",
      "hostname, port, owner, reason, " + time("begin_timestamp") + ", " + time("end_timestamp"),
      "WHERE maintenance_active = 1 AND " + time("end_timestamp") + " > " + now, [](GoRow& row) {
        return state::BeginMaintenance{{0, key_at(row, 0), row.at(2), row.at(3), time_at(row, 4), time_at(row, 5)}};
      });
  reader.add("hostname_unresolve", "hostname, unresolved_hostname, " + time("last_registered"), "",
             [](GoRow& row) { return state::RegisterHostnameUnresolve{{row.at(0), row.at(1), time_at(row, 2)}}; });
  add_old_masters(database, reader.commands);
  GoTables tables{
      std::move(reader.commands),
      fmt::format("{} instances, {} aliases, {} alias overrides, {} tags, {} downtimes and {} promotion rules "
                  "(recoveries are {}; {} invalid rows skipped)",
                  instances, aliases, overrides, tags, downtimes, rules, disabled != 0 ? "disabled" : "enabled",
                  reader.invalid)};
  add_times(database, tables);
  return tables;
}

state::Result<std::optional<GoTables>> read_go_file(const std::string& file, std::chrono::minutes rule_lifetime) try {
  if (!is_go_database(file)) return std::optional<GoTables>();
  auto sqlite = open_go_file(file);
  sqlite.exec("BEGIN");
  const auto select = [&sqlite](const std::string& query, const std::function<void(GoRow&)>& visit) {
    for (SQLite::Statement rows(sqlite, query); rows.executeStep();) {
      std::vector<std::string> row;
      for (int column = 0; column < rows.getColumnCount(); ++column) row.push_back(rows.getColumn(column).getString());
      visit(row);
    }
  };
  const auto has_table = [&sqlite](const std::string& table) { return sqlite.tableExists(table); };
  return read_go_database({has_table, select, "CAST(strftime('%s', {}) AS INTEGER)"}, rule_lifetime);
} catch (const std::exception& error) {
  return state::make_error(state::Errc::io_error, fmt::format("{}: {}", file, error.what()));
}

state::Result<std::optional<GoTables>> read_go_schema(const state::MysqlOptions& options,
                                                      std::chrono::minutes rule_lifetime) try {
  state::MysqlConnection connection(options);
  state::use_mysql_database(connection, options.database);
  if (connection.table_prefix().empty()) return std::optional<GoTables>();
  connection.set_table_prefix("");
  // In UTC no hour is ambiguous.
  connection.execute("SET time_zone = '+00:00'; START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
  const auto select = [&connection](const std::string& query, const std::function<void(GoRow&)>& visit) {
    const auto rows = connection.execute(query);
    for (std::size_t at = 0; at < rows.size(); ++at) {
      std::vector<std::string> row;
      for (std::size_t column = 0; column < rows.column_count(); ++column) row.emplace_back(rows.row(at).text(column));
      visit(row);
    }
  };
  const auto has_table = [&connection](const std::string& table) {
    return connection.number(
               "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = " +
               state::mysql_literal(table)) > 0;
  };
  if (!has_table("database_instance")) return std::optional<GoTables>();
  return read_go_database({has_table, select, "UNIX_TIMESTAMP({})"}, rule_lifetime);
} catch (const state::DatabaseFailure& failure) {
  return failure.error;
}

}  // namespace

bool is_go_database(const std::string& file) try {
  const auto database = open_go_file(file);
  return database.tableExists("database_instance") && database.tableExists("orchestrator_db_deployments");
} catch (const std::exception&) {
  return false;
}

// The Go program writes a heartbeat every second.
state::Result<std::optional<GoTables>> read_go_backend(const Configuration& configuration) {
  constexpr std::int64_t silent_seconds = 3;
  const auto read = [&backend = configuration.backend, lifetime = configuration.maintenance.candidate_instance_expiry] {
    return backend.kind == BackendKind::sqlite ? read_go_file(backend.sqlite_file, lifetime)
                                               : read_go_schema(state::mysql_options(backend), lifetime);
  };
  auto tables = read();
  for (int waited = 0; waited < silent_seconds && tables && *tables; ++waited) {
    const auto heartbeat = (*tables)->active_at;
    if ((*tables)->read_at - heartbeat >= silent_seconds) break;
    std::this_thread::sleep_until(std::chrono::steady_clock::now() + std::chrono::seconds(1));
    tables = read();
    if (tables && *tables && (*tables)->active_at > heartbeat) {
      return state::make_error(state::Errc::invalid_argument,
                               "the Go program is still running on this backend, and both would recover the same "
                               "servers; stop it, or give this server a backend of its own");
    }
  }
  return tables;
}

}  // namespace orchestrator
