// A master and its replicas, each on a host of its own.
#include "failover/database_cluster.hpp"

#include <signal.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>
#include <thread>

#include "sandbox/accounts.hpp"
#include "sandbox/data_template.hpp"
#include "wait_until.hpp"

namespace e2e {

using namespace std::chrono_literals;

namespace {

// Of the variables that make a server wait for others.
std::string semi_sync_master(sandbox::Flavour flavour) {
  return flavour == sandbox::Flavour::mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
}

using Role = DatabaseCluster::Role;

// Lines for the configuration file.
std::vector<std::string> settings_of_role(const ClusterPlan& plan, Role role) {
  const std::string value = role == Role::master ? "ON" : "OFF";
  std::vector<std::string> settings{role == Role::replica ? "read-only=ON" : "read-only=OFF"};
  // A replica that waits for replicas of its own, which it has not, does not get on.
  if (plan.semi_sync == sandbox::SemiSync::on) settings.push_back(semi_sync_master(plan.flavour) + "_enabled=" + value);
  return settings;
}

std::vector<std::string> settings_of(const ClusterPlan& plan, bool is_master) {
  auto settings = plan.settings;
  if (plan.semi_sync == sandbox::SemiSync::on) {
    const bool is_mysql = plan.flavour == sandbox::Flavour::mysql;
    if (is_mysql) settings.emplace_back("plugin-load-add=semisync_source.so;semisync_replica.so");
    settings.emplace_back(is_mysql ? "rpl_semi_sync_replica_enabled=ON" : "rpl_semi_sync_slave_enabled=ON");
    settings.push_back(semi_sync_master(plan.flavour) + "_wait_point=AFTER_SYNC");
  }
  const auto role = settings_of_role(plan, is_master ? Role::master : Role::replica);
  settings.insert(settings.end(), role.begin(), role.end());
  return settings;
}

std::string in_quotes(const std::string& text) {
  return "'" + text + "'";
}

std::vector<std::string> replication_statements(const sandbox::Server& master,
                                                const sandbox::ReplicationTimers& timers) {
  const auto account = sandbox::replication_account();
  const bool is_mysql = master.flavour() == sandbox::Flavour::mysql;
  const std::string source = is_mysql ? "SOURCE" : "MASTER";
  std::string change = is_mysql ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ";
  const auto add = [&](const std::string& name, const std::string& value) {
    change += source + "_" + name + "=" + value + ", ";
  };
  add("HOST", in_quotes(master.host()));
  add("PORT", std::to_string(master.port()));
  add("USER", in_quotes(account.name));
  add("PASSWORD", in_quotes(account.password));
  add("CONNECT_RETRY", std::to_string(timers.connect_retry.count()));
  add("HEARTBEAT_PERIOD", std::to_string(std::chrono::ceil<std::chrono::seconds>(timers.heartbeat).count()));
  if (is_mysql) return {change + "SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1", "START REPLICA"};
  // Since 11.4 a replica insists on TLS unless it is told not to.
  return {change + "MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0, MASTER_USE_GTID=slave_pos", "START SLAVE"};
}

// Files come and go meanwhile.
std::uintmax_t relay_log_size(const sandbox::Server& server) {
  std::uintmax_t total = 0;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(server.directory() / "data", error)) {
    if (!file.path().filename().string().starts_with("relay.")) continue;
    const auto size = file.file_size(error);
    total += error ? 0 : size;
  }
  return total;
}

// Sixteen rows for each megabyte.
std::string large_insert(std::size_t megabytes) {
  std::string statement = "INSERT INTO app.large (filler) VALUES ";
  for (std::size_t row = 0; row < 16 * megabytes; ++row)
    statement += row == 0 ? "(REPEAT('x', 65535))" : ", (REPEAT('x', 65535))";
  return statement;
}

sandbox::DatabasePrograms programs_of(const ClusterPlan& plan) {
  auto found = plan.version.empty() ? sandbox::find_database(plan.flavour) : sandbox::find_mysql(plan.version);
  if (!found) throw std::runtime_error(found.reason);
  return *std::move(found.program);
}

// A MariaDB server that was killed may have left half an event at the end of a binary log. A replica that reads all
// logs stops there, and continues with the next file when it connects again.
void pass_torn_logs(sandbox::Server& replica, sandbox::Server& master) {
  const auto last_file = master.query("SHOW MASTER STATUS").text("File");
  const auto has_passed = [&] {
    const auto status = sandbox::replication_status(replica);
    if (status.text("Last_IO_Error").find("binlog truncated in the middle of event") != std::string::npos) {
      replica.execute("STOP SLAVE");
      replica.execute("START SLAVE");
    }
    return status.text("Master_Log_File") >= last_file;
  };
  // The checks that follow report a replica that does not get there.
  static_cast<void>(support::wait_until(has_passed, std::chrono::seconds(20), std::chrono::milliseconds(100)));
}

}  // namespace

DatabaseCluster::DatabaseCluster(const Network& network, const ClusterPlan& plan)
    : network_(network), plan_(plan), programs_(programs_of(plan)) {
  for (std::size_t number = 0; number < plan.servers; ++number) {
    sandbox::ServerOptions options;
    options.name = plan.alias + std::to_string(number + 1);
    options.address = network.address(host(number));
    options.settings = settings_of(plan, number == 0);
    servers_.emplace_back(programs_, directory_.path(), options);
  }
  for (std::size_t number = 0; number < size(); ++number) launch(number);
  for (std::size_t number = 0; number < size(); ++number) wait_until_ready(number);
  for (std::size_t number = 1; number < size(); ++number) replicate(number, 0);
  // As on any master that was once promoted, the server then no longer tells what its option file says.
  if (!plan.shows_option_file) servers_.front().execute("SET GLOBAL read_only = OFF");
  servers_.front().execute("CREATE DATABASE app");
  servers_.front().execute("CREATE TABLE app.written (number BIGINT PRIMARY KEY)");
  for (std::size_t number = 1; number < size(); ++number) {
    if (!support::wait_until([&] { return sandbox::caught_up(servers_[number], servers_.front()); }, 30s)) {
      throw std::runtime_error(servers_[number].name() + " does not replicate:\n" +
                               sandbox::last_lines(servers_[number].log_file(), 20));
    }
  }
}

DatabaseCluster::~DatabaseCluster() {
  // All are told first: waiting for one while the others still run would take them in turn.
  for (auto& server : servers_) {
    if (server.pid() > 0) ::kill(server.pid(), SIGKILL);
  }
}

std::optional<std::size_t> DatabaseCluster::find(const std::string& endpoint) const {
  const auto found =
      std::find_if(servers_.begin(), servers_.end(), [&](const auto& each) { return each.endpoint() == endpoint; });
  if (found == servers_.end()) return std::nullopt;
  return static_cast<std::size_t>(found - servers_.begin());
}

std::string DatabaseCluster::name_pattern() const {
  std::string endpoints;
  for (const auto& server : servers_) endpoints += (endpoints.empty() ? "" : "|") + server.endpoint();
  return "^(" + endpoints + ")$";
}

void DatabaseCluster::launch(std::size_t number) {
  std::optional<sandbox::Hosts::Visit> visit;
  if (network_.can_cut()) visit.emplace(*network_.hosts(), host(number));
  servers_.at(number).launch();
}

void DatabaseCluster::wait_until_ready(std::size_t number) {
  auto& server = servers_.at(number);
  if (!support::wait_until([&] { return server.ready(); }, sandbox::server_start_deadline)) {
    throw std::runtime_error(server.name() + " did not start in time:\n" + sandbox::last_lines(server.log_file(), 20));
  }
}

void DatabaseCluster::start(std::size_t number) {
  launch(number);
  wait_until_ready(number);
}

// On new connections: a fenced server has ended those that were held.
void DatabaseCluster::replicate(std::size_t number, std::size_t master) {
  const auto& source = servers_.at(master);
  auto replica = servers_.at(number).connect(sandbox::root_account());
  for (const auto& statement : replication_statements(source, plan_.timers)) replica.execute(statement);
}

// Of two lines for the same thing the last one counts.
void DatabaseCluster::set_role_at_start(std::size_t number, Role role) const {
  std::ofstream file(servers_.at(number).directory() / "my.cnf", std::ios::app);
  for (const auto& setting : settings_of_role(plan_, role)) file << setting << "\n";
  if (!file.flush()) throw std::runtime_error("cannot write the settings of " + servers_.at(number).name());
}

void DatabaseCluster::keep_roles(std::size_t master) {
  for (std::size_t number = 0; number < size(); ++number) {
    set_role_at_start(number, number == master ? Role::master : Role::replica);
    if (plan_.semi_sync == sandbox::SemiSync::off) continue;
    auto server = servers_.at(number).connect(sandbox::root_account());
    server.execute("SET GLOBAL " + semi_sync_master(plan_.flavour) + "_enabled = " + (number == master ? "1" : "0"));
  }
}

bool DatabaseCluster::waits_for_replicas(std::size_t number) const {
  auto server = servers_.at(number).connect(sandbox::root_account());
  const auto status = server.query("SHOW GLOBAL STATUS LIKE '" + semi_sync_master(plan_.flavour) + "_status'");
  return !status.empty() && status.text("Value") == "ON";
}

void DatabaseCluster::enable_semi_sync(std::size_t master) const {
  servers_.at(master)
      .connect(sandbox::root_account())
      .execute("SET GLOBAL " + semi_sync_master(plan_.flavour) + "_enabled = 1");
}

std::chrono::steady_clock::time_point DatabaseCluster::kill_while_sending(std::size_t master, std::size_t megabytes) {
  auto client = servers_.at(master).connect(sandbox::application_account());
  client.execute("CREATE TABLE IF NOT EXISTS app.large (id INT AUTO_INCREMENT PRIMARY KEY, filler BLOB)");
  const auto received = [this] {
    std::vector<std::uintmax_t> sizes;
    for (const auto& server : servers_) sizes.push_back(relay_log_size(server));
    return sizes;
  };
  const auto before = received();
  const std::jthread writer([&] {
    try {
      client.execute(large_insert(megabytes));
    } catch (const sandbox::SqlError&) {
      return;  // its server is killed
    }
  });
  const auto is_short_of_quarter = [&](auto now, auto earlier) { return now < earlier + megabytes * 1024 * 1024 / 4; };
  static_cast<void>(
      support::wait_until([&] { return !std::ranges::equal(received(), before, is_short_of_quarter); }, 20s, 1ms));
  const auto moment = std::chrono::steady_clock::now();
  servers_.at(master).kill();
  return moment;
}

void DatabaseCluster::rebuild(std::size_t number, std::size_t master) {
  auto& server = servers_.at(number);
  server.kill();
  const auto data = server.directory() / "data";
  std::filesystem::remove_all(data);
  sandbox::copy_directory(sandbox::data_template(programs_), data);
  set_role_at_start(number, Role::replica);
  // With its old number it would take its own transactions for known and leave them out.
  std::ofstream(server.directory() / "my.cnf", std::ios::app) << "server-id=" << next_server_id_++ << "\n";
  start(number);
  replicate(number, master);
  if (programs_.flavour == sandbox::Flavour::mariadb) pass_torn_logs(server, servers_.at(master));
}

}  // namespace e2e
