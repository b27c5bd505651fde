// These checks precede any change. The leader repeats those of a copy or an attachment when it makes one.
#include "setup/new_server.hpp"

#include "net/try.hpp"
#include "topology/transaction_set.hpp"

namespace orchestrator::setup {
namespace {

Result<void> check_is_unused(const topology::Instance& server, const std::vector<topology::Instance>& members) {
  const auto name = server.key.to_string();
  if (server.version.is_mariadb() != members.front().version.is_mariadb()) {
    return failure("{} and {} are of different vendors", name, members.front().key.to_string());
  }
  if (!server.replicas.empty() || server.is_galera_node || !server.group.name.empty()) {
    return failure("{} has replicas or belongs to a group, so it is in use", name);
  }
  if (!server.channels.empty()) {
    return failure(
        "{} has the source {}. If that channel came with a backup, remove it with STOP REPLICA; RESET REPLICA ALL",
        name, server.channels.front().source.to_string());
  }
  for (const auto& member : members) {
    if (member.server_id == server.server_id) {
      return failure("{} has the server_id of {}; give it its own, and restart it", name, member.key.to_string());
    }
    if (!server.version.is_mariadb() && member.server_uuid == server.server_uuid) {
      return failure("{} has the server_uuid of {}; delete auto.cnf in its data directory, and restart it", name,
                     member.key.to_string());
    }
  }
  return {};
}

// A MariaDB copy has its donor's gtid_slave_pos. Before 8.0.17, MySQL stored GTIDs with the data only when the binary
// log was rotated (MySQL Reference Manual, "mysql.gtid_executed Table").
bool knows_position(const topology::Instance& server) {
  return !server.version.is_mariadb() && server.version.number >= topology::VersionNumber{8, 0, 17} &&
         !server.executed_gtid_set.empty();
}

bool has_logged_own_transactions(const topology::Instance& server, const topology::Instance& master) {
  const auto known = topology::MariadbGtidPosition::parse(master.gtid_binlog_state);
  const auto both = topology::MariadbGtidPosition::parse(master.gtid_binlog_state + "," + server.gtid_binlog_state);
  return !server.gtid_binlog_state.empty() && known && both && *both != *known;
}

Result<Filling> choose_position(const NewServer& server, const topology::Instance& master) {
  const auto& instance = server.instance;
  const auto name = instance.key.to_string();
  if (server.position.empty() && !knows_position(instance)) {
    return failure(
        "{} has data (the schema {}), which is never overwritten. If it is a restored backup, add --position with the "
        "backup's GTIDs: the third column of its *_binlog_info file, or the top of a dump",
        name, server.schema);
  }
  const auto parse = [&](const std::string& text) {
    return topology::TransactionSet::parse(master.version.flavour, text);
  };
  const auto own = parse(instance.executed_gtid_set);
  const auto position = server.position.empty() ? own : parse(server.position);
  const auto history = parse(master.executed_gtid_set);
  if (!position || position->empty()) {
    return failure("--position takes GTIDs such as the master's {}, not '{}'", master.executed_gtid_set,
                   server.position);
  }
  if (!history || !history->contains(*position)) {
    return failure(
        "{} is not a backup of this cluster, or has been written to: its position {} has transactions that {} lacks",
        name, position->to_string(), master.key.to_string());
  }
  if (instance.version.is_mariadb() && has_logged_own_transactions(instance, master)) {
    return failure(
        "{} has logged transactions that {} lacks ({}), as when a dump is loaded. If they are only those of the "
        "restore, run RESET MASTER there first",
        name, master.key.to_string(), instance.gtid_binlog_state);
  }
  if (instance.version.is_mariadb() || instance.executed_gtid_set.empty()) {
    return Filling::stated_position;
  }
  if (own && *own == *position) {
    return Filling::own_position;
  }
  return failure(
      "the gtid_executed of {} is {}, which contradicts --position. If --position is right, run {} there first", name,
      instance.executed_gtid_set,
      instance.version.has_binary_log_status() ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER");
}

}  // namespace

Result<Filling> choose_filling(const NewServer& server, const std::vector<topology::Instance>& members) {
  const auto name = server.instance.key.to_string();
  TRY(check_is_unused(server.instance, members));
  if (server.schema.empty()) {
    return server.position.empty() ? Result<Filling>(Filling::copy)
                                   : failure("{} is empty; restore the backup first, or leave out --position", name);
  }
  if (!server.instance.read_only) {
    return failure(
        "{} has data (the schema {}) and is writable, so it may be in use. If it is a restored backup, start it with "
        "read_only",
        name, server.schema);
  }
  return choose_position(server, members.front());
}

}  // namespace orchestrator::setup
