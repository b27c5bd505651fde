// Turns the Go program's rows into commands.
#include "server/go_tables.hpp"

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>
#include <fmt/format.h>

#include <filesystem>
#include <functional>
#include <utility>

#include "leader/stored_observation.hpp"
#include "state/layout.hpp"
#include "state/proposal.hpp"

namespace orchestrator {
namespace {

using GoRow = SQLite::Statement;

SQLite::Database open_go_file(const std::string& file) {
  constexpr int lock_wait_ms = 1000;
  return {std::filesystem::canonical(file).string(), SQLite::OPEN_READONLY, lock_wait_ms};
}

std::string text_at(GoRow& row, int column) {
  return row.getColumn(column).getString();
}

// A host name and the port in the next column.
topology::InstanceKey key_at(GoRow& row, int column) {
  return {text_at(row, column), static_cast<std::uint16_t>(row.getColumn(column + 1).getInt())};
}

state::Time time_at(GoRow& row, int column) {
  return state::Time(std::chrono::seconds(row.getColumn(column).getInt64()));
}

std::string id_of_go_cluster(const std::string& name) {
  return fmt::format("{:016x}", std::hash<std::string>{}(name));
}

// Only the place in the tree is taken over; the first probe measures the rest. A master that has replicas counts as
// never measured, so that a failover cannot take defaults for its last known position and settings.
state::Command instance_of_go_row(GoRow& row) {
  topology::Instance instance;
  instance.key = key_at(row, 0);
  instance.read_only = row.getColumn(5).getInt() != 0;
  if (auto source = key_at(row, 2); source.is_valid()) instance.channels.emplace_back().source = std::move(source);
  state::InstanceRecord record{.key = instance.key,
                               .cluster_id = id_of_go_cluster(text_at(row, 4)),
                               .master_key = instance.master_key(),
                               .last_seen = time_at(row, 6)};
  topology::Observation observation;
  if (instance.is_replica() || row.getColumn(7).getInt() == 0) {
    observation.instance = std::make_shared<const topology::Instance>(std::move(instance));
  }
  record.record = to_stored(observation);
  return state::RecordInstance{.instance = std::move(record)};
}

class GoReader {
 public:
  explicit GoReader(const std::string& file) : database_(open_go_file(file)) { database_.exec("BEGIN"); }

  // Returns how many commands were added.
  std::size_t add(const char* table, const char* columns, const char* rest,
                  const std::function<state::Command(GoRow&)>& command_of) {
    if (!database_.tableExists(table)) return 0;
    const std::size_t before = commands.size();
    for (GoRow row(database_, fmt::format("SELECT {} FROM {} t {}", columns, table, rest)); row.executeStep();) {
      auto command = command_of(row);
      const auto bytes = state::encode_commands({&command, 1}, state::state_version);
      if (bytes && state::decode_commands(*bytes)) {
        commands.push_back(std::move(command));
      } else {
        ++invalid;
      }
    }
    return commands.size() - before;
  }

  std::vector<state::Command> commands;
  std::size_t invalid = 0;

 private:
  SQLite::Database database_;
};

}  // namespace

bool is_go_database(const std::string& file) try {
  const auto database = open_go_file(file);
  return database.tableExists("database_instance") && database.tableExists("orchestrator_db_deployments");
} catch (const std::exception&) {
  return false;
}

state::Result<GoTables> read_go_tables(const std::string& file, std::chrono::minutes rule_lifetime) try {
  GoReader reader(file);
  const auto disabled = reader.add("global_recovery_disable", "1", "WHERE disable_recovery = 1",
                                   [](GoRow&) { return state::SwitchRecoveries{true}; });
  const auto instances = reader.add(
      "database_instance",
      "hostname, port, master_host, master_port, cluster_name, read_only, strftime('%s', coalesce(last_seen, 'now')), "
      "(hostname, port) IN (SELECT master_host, master_port FROM database_instance)",
      "", instance_of_go_row);
  const char* const has_instances =
      "WHERE alias != '' AND cluster_name IN (SELECT cluster_name FROM database_instance)";
  const auto cluster_of = [](GoRow& row) {
    return state::RecordCluster{
        {.id = id_of_go_cluster(text_at(row, 0)), .name = text_at(row, 0), .alias = text_at(row, 1)}};
  };
  reader.add("database_instance", "DISTINCT cluster_name, ''", "", cluster_of);
  const auto aliases =
      reader.add("cluster_alias", "cluster_name, nullif(alias, cluster_name)", has_instances, cluster_of);
  const auto overrides = reader.add("cluster_alias_override", "cluster_name, alias", has_instances, [](GoRow& row) {
    return state::SetClusterAlias{{id_of_go_cluster(text_at(row, 0)), text_at(row, 1)}};
  });
  const auto tags = reader.add("database_instance_tags", "hostname, port, tag_name, tag_value", "", [](GoRow& row) {
    return state::PutTag{{key_at(row, 0), text_at(row, 2), text_at(row, 3)}};
  });
  const auto downtimes =
      reader.add("database_instance_downtime",
                 "hostname, port, owner, reason, strftime('%s', begin_timestamp), strftime('%s', end_timestamp)",
                 "WHERE downtime_active = 1 AND datetime(end_timestamp) > datetime('now')", [](GoRow& row) {
                   return state::BeginDowntime{
                       {key_at(row, 0), text_at(row, 2), text_at(row, 3), time_at(row, 4), time_at(row, 5)}};
                 });
  const auto is_current =
      fmt::format("WHERE datetime(last_suggested) > datetime('now', '-{} minutes')", rule_lifetime.count());
  const auto rules = reader.add(
      "candidate_database_instance", "hostname, port, promotion_rule, strftime('%s', last_suggested)",
      is_current.c_str(), [rule_lifetime](GoRow& row) {
        const auto rule = topology::parse_promotion_rule(text_at(row, 2)).value_or(topology::PromotionRule::neutral);
        return state::RegisterCandidate{{key_at(row, 0), rule, time_at(row, 3), time_at(row, 3) + rule_lifetime}};
      });
  return GoTables{
      std::move(reader.commands),
      fmt::format("{} instances, {} aliases, {} alias overrides, {} tags, {} downtimes and {} promotion rules "
                  "(recoveries are {}; {} invalid rows skipped)",
                  instances, aliases, overrides, tags, downtimes, rules, disabled != 0 ? "disabled" : "enabled",
                  reader.invalid)};
} catch (const std::exception& error) {
  return state::make_error(state::Errc::io_error, fmt::format("{}: {}", file, error.what()));
}

}  // namespace orchestrator
