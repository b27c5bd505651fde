// Returns the servers of the matrix to their first state.
#include "matrix/cluster.hpp"

#include <fstream>
#include <sstream>

#include "matrix/conflicting_clients.hpp"
#include "sandbox/data_template.hpp"
#include "topology/detail/recommendations.hpp"
#include "wait_until.hpp"

namespace e2e::matrix {

std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, separator);) parts.push_back(part);
  return parts;
}

bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds limit) {
  const auto holds = [&] {
    try {
      return condition();
    } catch (const sandbox::SqlError&) {
      return false;
    }
  };
  // Most conditions come true at once; the others must not keep a processor busy.
  return support::wait_until(holds, 200ms, 15ms) || support::wait_until(holds, limit - 200ms, 100ms);
}

void await(const std::string& what, const std::function<bool()>& condition, std::chrono::milliseconds limit) {
  if (!eventually(condition, limit) && !condition()) throw std::runtime_error("timeout while waiting until " + what);
}

sandbox::ResultSet Node::run(const std::string& statements) {
  auto result =
      query("SET autocommit = 1, sql_log_bin = 0, sql_mode = 'STRICT_ALL_TABLES', sql_select_limit = 1000000000, " +
            pick("tx", "transaction") + "_read_only = 0");
  for (const auto& statement : split(statements, ';')) result = query(statement);
  return result;
}

void Node::override_read_only(const std::string& statements) {
  const bool is_protected = is_mysql() && run("SELECT @@super_read_only").scalar() == "1";
  run(is_protected ? "SET GLOBAL super_read_only = 0;" + statements + ";SET GLOBAL super_read_only = 1" : statements);
}

void Node::run_while_stopped(const std::string& statements) {
  run(sandbox::replication_status(*this).empty() ? statements : "STOP REPLICA;" + statements + ";START REPLICA");
}

std::set<std::string> Node::column(const std::string& question) {
  std::set<std::string> values;
  await(
      name() + " answers",
      [&] {  // a fence may end the session
        for (const auto& row : run(question).rows) values.insert(row.front().value_or(""));
        return true;
      },
      5s);
  return values;
}

void Node::end_sessions(const std::string& condition) {
  for (const auto& id :
       column("SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND " + condition)) {
    try {
      execute("KILL " + id);
    } catch (const sandbox::SqlError&) {  // it has ended by itself
    }
  }
}

void Node::replicate_from(Node& source, const std::string& channel) {
  sandbox::start_replication(*this, source, {.channel = channel, .timers = {.heartbeat = 500ms}});
}

void Node::change_channel(const std::string& option) {
  run("STOP REPLICA;" +
      pick("CHANGE MASTER TO MASTER_" + option, "CHANGE REPLICATION SOURCE TO SOURCE_" + option + " FOR CHANNEL ''") +
      ";START REPLICA");
}

void Node::purge_logs() {
  const auto latest = run("FLUSH LOCAL BINARY LOGS; SHOW BINARY LOGS").rows.back().front().value();
  await("the binary logs are purged",
        [&] { return run("PURGE BINARY LOGS TO '" + latest + "'; SHOW BINARY LOGS").scalar() == latest; });
}

void Node::add_options(const std::string& lines) {
  is_reusable = false;
  std::ofstream(directory() / "my.cnf", std::ios::app) << lines << '\n';
}

void Node::restart_with(const std::string& option_lines, End end) {
  const auto settings = run("SHOW GLOBAL VARIABLES WHERE Variable_name RLIKE '^(read_only|rpl_semi_sync.*enabled)$'");
  add_options(option_lines);
  end == End::crash ? kill() : stop();
  start();
  for (const auto& row : settings.rows) run("SET GLOBAL " + *row[0] + " = " + *row[1]);
  if (!sandbox::replication_status(*this).empty()) run("START REPLICA");
}

void Node::restore_from(Node& donor) {
  const auto data = directory() / "data";
  is_reusable = false;
  kill();
  std::filesystem::remove_all(data);
  donor.freeze();
  sandbox::copy_directory(donor.directory() / "data", data);
  donor.thaw();
  for (const auto* file : {"auto.cnf", "mysqld-auto.cnf", "gvwstate.dat"}) std::filesystem::remove(data / file);
}

void Node::detach() {
  end_sessions("user IN ('root', 'app', 'recovery')");
  const auto channels = sandbox::replication_status(*this);
  // An applier that waits for an acknowledgement cannot be stopped.
  if (!channels.empty()) run("SET GLOBAL rpl_semi_sync_" + pick("master", "source") + "_enabled = 0");
  for (std::size_t row = 0; row < channels.rows.size(); ++row) {
    const auto channel = channels.text(pick("Connection_name", "Channel_Name"), row);
    if (!is_mysql() || row == 0) sandbox::reset_replication(*this, is_mysql() ? "" : channel);
  }
}

void Node::erase() {
  is_unguarded = false;
  end_sessions("user = 'repl'");
  // Whatever a state or the orchestrator has set.
  for (const auto& row : run("SHOW GLOBAL VARIABLES WHERE Variable_name NOT RLIKE "
                             "'^gtid_(.*_pos|binlog_state|executed|purged|owned)$|^(super_)?read_only'")
                             .rows) {
    const auto& [name, first] = *first_variables_.emplace(*row[0], row[1].value_or("")).first;
    if (first == row[1].value_or("")) continue;
    const bool is_number = !first.empty() && first.find_first_not_of("0123456789.") == std::string::npos;
    run("SET GLOBAL " + name + " = " + (is_number ? first : "'" + first + "'"));
  }
  run("SET GLOBAL read_only = 0");
  if (!run("XA RECOVER").empty()) run("XA ROLLBACK 'planted'");
  run("DROP DATABASE IF EXISTS app; DROP DATABASE IF EXISTS side; CREATE DATABASE app; CREATE DATABASE side;"
      "CREATE TABLE app.errant (id BIGINT PRIMARY KEY); CREATE TABLE app.other (id BIGINT PRIMARY KEY);"
      "CREATE TABLE app.spare (id BIGINT PRIMARY KEY)");
  for (const auto& statement : ConflictingClients::schema()) execute(statement);
  run("REVOKE ALL PRIVILEGES, GRANT OPTION FROM recovery");
  const auto version = topology::parse_server_version(run("SELECT @@version").scalar(), "");
  for (const auto& privilege : topology::supervisor::least_privileges(version))
    run("GRANT " + privilege + " ON *.* TO recovery");
  await("the binary logs are reset", [&] {
    return run(pick("RESET MASTER; SET GLOBAL gtid_slave_pos = ''",
                    "RESET BINARY LOGS AND GTIDS; RESET PERSIST; CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE "
                    "= ()"))
        .empty();
  });
}

void Cluster::launch(std::size_t number) {
  sandbox::ServerOptions options{
      .name = number < role_names.size() ? role_names[number] : "extra" + std::to_string(number),
      .server_id = static_cast<unsigned>(number + 1),
      .settings = {"read-only=ON", "skip-slave-start", "slave-net-timeout=3", "event-scheduler=OFF", "sync-binlog=1",
                   "innodb-flush-log-at-trx-commit=1"}};
  options.settings.emplace_back(
      programs_.flavour == sandbox::Flavour::mysql
          ? "plugin-load-add=semisync_source.so;semisync_replica.so\nrpl-semi-sync-source-timeout=600000\n"
            "innodb-log-writer-threads=OFF"
          : "rpl-semi-sync-master-wait-point=AFTER_SYNC\nrpl-semi-sync-master-timeout=600000");
  std::filesystem::remove_all(directory_.path() / options.name);
  nodes_.try_emplace(number, programs_, directory_.path(), options).first->second.launch();
}

Node& Cluster::operator[](std::size_t number) {
  if (!nodes_.contains(number)) {
    launch(number);
    await("a server starts", [&] { return nodes_.at(number).ready(); }, sandbox::server_start_deadline);
  }
  return nodes_.at(number);
}

void Cluster::reset(sandbox::SemiSync semi_sync) {
  std::erase_if(nodes_, [](const auto& entry) { return !entry.second.is_reusable; });
  for (const auto role : {master, candidate, sibling, leaf}) {
    if (!nodes_.contains(role)) launch(role);
  }
  for (auto& entry : nodes_) {
    await("a server starts", [&] { return entry.second.ready(); }, sandbox::server_start_deadline);
    entry.second.detach();
  }
  for (const auto role : {master, candidate, sibling, leaf}) {
    auto& node = nodes_.at(role);
    node.erase();
    if (semi_sync == sandbox::SemiSync::on) {
      node.run("SET GLOBAL rpl_semi_sync_" + node.pick("slave", "replica") + "_enabled = 1");
      if (role == master) node.run("SET GLOBAL rpl_semi_sync_" + node.pick("master", "source") + "_enabled = 1");
    }
    if (role == master) continue;
    node.run("SET GLOBAL read_only = 1");
    node.replicate_from(nodes_.at(role == leaf ? sibling : master));
  }
  for (const auto role : {candidate, sibling, leaf}) {
    await("replication runs", [&] { return sandbox::replication_runs(nodes_.at(role)); });
  }
}

}  // namespace e2e::matrix
