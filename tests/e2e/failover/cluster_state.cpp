// Whether a cluster is whole, as its own servers say.
#include "failover/cluster_state.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>

#include "sandbox/accounts.hpp"

namespace e2e {
namespace {

constexpr std::chrono::seconds answer_limit{2};

// On a new connection: held ones end when a server is fenced.
sandbox::SqlConnection connect_to(const sandbox::Server& server) {
  return sandbox::SqlConnection(
      {.host = server.host(), .port = server.port(), .account = sandbox::root_account(), .timeout = answer_limit});
}

std::string position_of(sandbox::SqlConnection& connection, sandbox::Flavour flavour) {
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  return connection.query(is_mysql ? "SELECT @@global.gtid_executed" : "SELECT @@gtid_binlog_pos").scalar();
}

// Waits for it for a second, because clients may be writing.
bool has_position(sandbox::SqlConnection& connection, sandbox::Flavour flavour, const std::string& position) {
  const std::string function = flavour == sandbox::Flavour::mysql ? "WAIT_FOR_EXECUTED_GTID_SET" : "MASTER_GTID_WAIT";
  return connection.query("SELECT " + function + "('" + position + "', 1)").scalar() == "0";
}

// Why a server does not replicate from that master; empty when it does.
std::string replication_defect(sandbox::SqlConnection& connection, const sandbox::Server& master) {
  const bool is_mysql = master.flavour() == sandbox::Flavour::mysql;
  const std::string source = is_mysql ? "Source" : "Master";
  const std::string replica = is_mysql ? "Replica" : "Slave";
  const auto status = connection.query(is_mysql ? "SHOW REPLICA STATUS" : "SHOW ALL SLAVES STATUS");
  if (status.empty()) return "replicates from nobody";
  const auto from = status.text(source + "_Host") + ":" + status.text(source + "_Port");
  if (from != master.endpoint()) return "replicates from " + from;
  for (const std::string thread : {"IO", "SQL"}) {
    const auto runs = status.text(replica + "_" + thread + "_Running");
    if (runs != "Yes") {
      return "its " + thread + " thread: " + runs + " " + status.text("Last_" + thread + "_Error");
    }
  }
  return {};
}

bool is_read_only(sandbox::SqlConnection& connection) {
  return connection.query("SELECT @@global.read_only").scalar() != "0";
}

// MariaDB: the last sequence number of each domain and server id.
std::map<std::string, std::uint64_t> binlog_state_of(const sandbox::Server& server) {
  std::map<std::string, std::uint64_t> state;
  std::istringstream text(connect_to(server).query("SELECT @@gtid_binlog_state").scalar());
  for (std::string gtid; std::getline(text, gtid, ',');) {
    const auto dash = gtid.rfind('-');
    state[gtid.substr(0, dash)] = std::stoull(gtid.substr(dash + 1));
  }
  return state;
}

bool has_diverged(const sandbox::Server& server, const sandbox::Server& master) {
  if (server.flavour() == sandbox::Flavour::mysql) {
    auto connection = connect_to(server);
    const auto own = position_of(connection, server.flavour());
    return connect_to(master).query("SELECT GTID_SUBSET('" + own + "', @@global.gtid_executed)").scalar() == "0";
  }
  const auto own = binlog_state_of(server);
  auto masters = binlog_state_of(master);
  return std::any_of(own.begin(), own.end(), [&](const auto& last) { return last.second > masters[last.first]; });
}

std::string defect_of_master(const sandbox::Server& server, MasterSource source, std::string& position) {
  auto connection = connect_to(server);
  if (is_read_only(connection)) return "is published and read-only";
  const bool is_mysql = server.flavour() == sandbox::Flavour::mysql;
  if (source == MasterSource::none &&
      !connection.query(is_mysql ? "SHOW REPLICA STATUS" : "SHOW ALL SLAVES STATUS").empty()) {
    return "is published and replicates from another server";
  }
  position = position_of(connection, server.flavour());
  return {};
}

std::string defect_of_other(const sandbox::Server& server, const sandbox::Server& master, const std::string& position,
                            bool is_lost) {
  auto connection = connect_to(server);
  if (!is_read_only(connection)) return "is writable beside the master";
  if (is_lost) return {};
  auto defect = replication_defect(connection, master);
  if (!defect.empty()) return defect;
  return has_position(connection, server.flavour(), position) ? "" : "has not all that the master has";
}

}  // namespace

ClusterState look_at(DatabaseCluster& cluster, const std::string& published, const std::vector<LostServer>& lost,
                     const std::set<std::string>& excused, MasterSource source) {
  ClusterState state;
  const auto master = cluster.find(published);
  if (!master) {
    state.defects.push_back(cluster.alias() + ": Consul names '" + published + "', which is none of its servers");
    return state;
  }
  state.master = *master;
  std::string position;
  const auto judge = [&](std::size_t number) {
    const auto& server = cluster[number];
    if (number == *master) return defect_of_master(server, source, position);
    const bool is_lost = std::any_of(lost.begin(), lost.end(),
                                     [&](const LostServer& each) { return each.endpoint == server.endpoint(); });
    if (is_lost) state.lost.push_back(number);
    if (is_lost && has_diverged(server, cluster[*master])) state.diverged.push_back(number);
    return defect_of_other(server, cluster[*master], position, is_lost);
  };
  std::vector<std::size_t> order{*master};
  for (std::size_t number = 0; number < cluster.size(); ++number) {
    if (number != *master && !excused.contains(cluster[number].endpoint())) order.push_back(number);
  }
  for (const auto number : order) {
    if (!cluster[number].running()) continue;
    std::string defect;
    try {
      defect = judge(number);
    } catch (const sandbox::SqlError& error) {
      defect = std::string("does not answer: ") + error.what();
    }
    if (defect.empty()) continue;
    state.defects.push_back(cluster.alias() + ": " + cluster[number].endpoint() + " " + defect);
    state.wrong.push_back(number);
  }
  return state;
}

std::set<std::uint64_t> rows_of(const sandbox::Server& server) {
  auto connection = server.connect(sandbox::root_account());
  std::set<std::uint64_t> rows;
  for (const auto& row : connection.query("SELECT number FROM app.written").rows) {
    rows.insert(std::stoull(row.at(0).value_or("0")));
  }
  return rows;
}

std::string joined(const std::vector<std::string>& sentences) {
  std::string text;
  for (const auto& sentence : sentences) text += (text.empty() ? "" : "\n") + sentence;
  return text;
}

}  // namespace e2e
