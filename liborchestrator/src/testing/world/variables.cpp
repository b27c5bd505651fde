// The system and status variables of the simulated servers.
#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <variant>

#include "world/statements.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {
namespace {

using Computed = std::string (*)(const Call&);
using Value = std::variant<const char*, std::int64_t Settings::*, Computed>;

// A name is "" if that vendor lacks it, and "=" if it is the same as MySQL's.
struct Variable {
  std::string_view mysql;
  std::string_view mariadb;
  Value value;
};

class Variables {
 public:
  Variables(std::initializer_list<Variable> all) {
    for (const auto& each : all) {
      mysql_.emplace(each.mysql, each.value);
      mariadb_.emplace(each.mariadb == "=" ? each.mysql : each.mariadb, each.value);
    }
  }

  [[nodiscard]] const Value* find(const Call& call, std::string_view name) const {
    const auto& known = call.world.is_mariadb() ? mariadb_ : mysql_;
    const auto found = known.find(name);
    return found == known.end() || name.empty() ? nullptr : &found->second;
  }

  [[nodiscard]] std::optional<std::string> text(const Call& call, std::string_view name) const {
    const auto* const value = find(call, name);
    if (value == nullptr) return std::nullopt;
    if (const auto* constant = std::get_if<const char*>(value)) return *constant;
    if (const auto* compute = std::get_if<Computed>(value)) return (*compute)(call);
    return std::to_string(call.process.settings.*std::get<std::int64_t Settings::*>(*value));
  }

 private:
  std::unordered_map<std::string_view, Value> mysql_;
  std::unordered_map<std::string_view, Value> mariadb_;
};

std::string owned_gtids(const Call& call) {
  std::string text;
  for (const auto& each : call.process.waiting) {
    text += fmt::format("{}:{}#{}", text.empty() ? uuid_of(each.transaction.origin) : "", each.transaction.sequence,
                        each.session);
  }
  return text;
}

Transaction last_logged(const Server& server) {
  return server.log.empty() ? server.last_purged() : server.log.back();
}

std::string current_position(const Call& call) {
  const auto logged = last_logged(call.server);
  const auto& applied = call.server.slave_position;
  return mariadb_gtid(logged.origin == call.host && logged.sequence > applied.sequence ? logged : applied);
}

std::string on_or_off(bool is_on) {
  return is_on ? "ON" : "OFF";
}

std::string own_name(const Call& call) {
  return name_of(call.host);
}

std::string uptime(const Call& call) {
  using std::chrono::floor, std::chrono::seconds;
  return std::to_string((floor<seconds>(call.world.now) - floor<seconds>(call.process.started)).count());
}

std::string replica_status(const Call& call) {
  const auto& channel = call.server.channel;
  return on_or_off(channel && channel->receiver && channel->receiver->is_semi_sync);
}

std::string semi_sync_timeout(const Call& call) {
  return call.world.options.has_timeout ? std::to_string(World::semi_sync_timeout.count()) : "4294967295";
}

const Variables system_variables{
    {"version", "", "8.4.2"},
    {"", "version", "10.11.19-MariaDB-log"},
    {"version_comment", "=", "simulated"},
    {"hostname", "=", own_name},
    {"report_host", "=", own_name},
    {"port", "=", "3306"},
    {"report_port", "=", "3306"},
    {"datadir", "=", "/var/lib/mysql/"},
    {"server_id", "=", [](const Call& call) { return std::to_string(call.host + 1); }},
    {"server_uuid", "", [](const Call& call) { return uuid_of(call.host); }},
    {"read_only", "=", &Settings::read_only},
    {"super_read_only", "", &Settings::super_read_only},
    {"log_bin", "=", "1"},
    {"log_replica_updates", "log_slave_updates", "1"},
    {"binlog_format", "=", "ROW"},
    {"binlog_row_image", "=", "FULL"},
    {"max_binlog_size", "=", "104857600"},
    {"sync_binlog", "=", &Settings::sync_binlog},
    {"sql_replica_skip_counter", "sql_slave_skip_counter", &Settings::skip_counter},
    {"innodb_flush_log_at_trx_commit", "=", &Settings::flush_log_at_commit},
    {"relay_log_recovery", "=", "1"},
    {"replica_net_timeout", "slave_net_timeout", &Settings::net_timeout},
    {"event_scheduler", "=", "OFF"},
    {"performance_schema", "", "ON"},
    {"gtid_mode", "", "ON"},
    {"gtid_purged", "", [](const Call& call) { return mysql_gtids(call.server.purged); }},
    {"gtid_executed", "", [](const Call& call) { return mysql_gtids(call.process.executed); }},
    {"gtid_owned", "", owned_gtids},
    {"", "gtid_domain_id", "0"},
    {"", "gtid_binlog_state", [](const Call& call) { return mariadb_gtids(call.server.logged); }},
    {"", "gtid_binlog_pos", [](const Call& call) { return mariadb_gtid(last_logged(call.server)); }},
    {"", "gtid_slave_pos", [](const Call& call) { return mariadb_gtid(call.server.slave_position); }},
    {"", "gtid_current_pos", current_position},
    {"rpl_semi_sync_source_enabled", "rpl_semi_sync_master_enabled", &Settings::semi_sync_source},
    {"rpl_semi_sync_source_timeout", "rpl_semi_sync_master_timeout", semi_sync_timeout},
    {"rpl_semi_sync_source_wait_point", "rpl_semi_sync_master_wait_point", "AFTER_SYNC"},
    {"rpl_semi_sync_source_wait_no_replica", "rpl_semi_sync_master_wait_no_slave", "1"},
    {"rpl_semi_sync_source_wait_for_replica_count", "", &Settings::wait_count},
    {"rpl_semi_sync_replica_enabled", "rpl_semi_sync_slave_enabled", &Settings::semi_sync_replica},
    {"", "rpl_semi_sync_slave_kill_conn_timeout", &Settings::kill_conn_timeout}};

const Variables status_variables{
    {"Uptime", "=", uptime},
    {"", "Innodb_lsn_flushed",
     [](const Call& call) { return std::to_string((call.server.reset_entries + call.server.flushed) * 1000); }},
    {"Rpl_semi_sync_source_status", "Rpl_semi_sync_master_status",
     [](const Call& call) { return on_or_off(call.process.waits_for_replicas()); }},
    {"Rpl_semi_sync_source_clients", "Rpl_semi_sync_master_clients",
     [](const Call& call) { return std::to_string(std::ranges::count_if(call.process.dumps, &Dump::is_semi_sync)); }},
    {"Rpl_semi_sync_source_no_tx", "Rpl_semi_sync_master_no_tx",
     [](const Call& call) { return std::to_string(call.process.bypassed_commits); }},
    {"Rpl_semi_sync_source_no_times", "Rpl_semi_sync_master_no_times",
     [](const Call& call) { return std::to_string(call.process.times_switched_off); }},
    {"Rpl_semi_sync_source_yes_tx", "Rpl_semi_sync_master_yes_tx",
     [](const Call& call) { return std::to_string(call.process.acknowledged_commits); }},
    {"", "Rpl_semi_sync_master_get_ack",
     [](const Call& call) { return std::to_string(call.process.acknowledged_commits); }},
    {"Rpl_semi_sync_source_wait_sessions", "Rpl_semi_sync_master_wait_sessions",
     [](const Call& call) { return std::string(call.process.waiting.empty() ? "0" : "1"); }},
    {"Rpl_semi_sync_replica_status", "Rpl_semi_sync_slave_status", replica_status}};

}  // namespace

std::optional<std::string> variable(const Call& call, std::string_view name) {
  return system_variables.text(call, name);
}

std::optional<std::string> status_variable(const Call& call, std::string_view name) {
  return status_variables.text(call, name);
}

std::int64_t* setting(const Call& call, std::string_view name) {
  const auto* const member = std::get_if<std::int64_t Settings::*>(system_variables.find(call, name));
  return member == nullptr ? nullptr : &(call.process.settings.**member);
}

}  // namespace orchestrator::simulation
