// What the tests of a cluster's boundary share.
#pragma once

#include <iterator>
#include <map>
#include <sstream>

#include "failover/watched_cluster.hpp"

namespace e2e::boundary {

using Command = std::vector<std::string>;

// The client's commands in one section of the guide, in order.
inline std::vector<Command> guide_commands(const std::string& heading) {
  const auto page = file_text(std::string(MANUAL) + "/sources.md");
  const auto start = page.find("\n## " + heading + "\n");
  REQUIRE(start != std::string::npos);
  std::istringstream lines(page.substr(start, page.find("\n## ", start + 1) - start));
  std::vector<Command> commands;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("orchestrator-client ")) {
      std::istringstream words(line.substr(line.find(' ')));
      commands.emplace_back(std::istream_iterator<std::string>(words), std::istream_iterator<std::string>());
    }
  }
  return commands;
}

inline Command with_names(Command command, const std::map<std::string, std::string>& names) {
  for (auto& word : command) word = names.contains(word) ? names.at(word) : word;
  return command;
}

inline bool is_mysql(const sandbox::Server& server) {
  return server.flavour() == sandbox::Flavour::mysql;
}

inline std::size_t count_channels(sandbox::Server& server) {
  return server.query(is_mysql(server) ? "SHOW REPLICA STATUS" : "SHOW ALL REPLICAS STATUS").rows.size();
}

inline std::string rows_of(sandbox::Server& server) {
  return server.query("SELECT CONCAT(COUNT(*), ' rows, sum ', IFNULL(SUM(number), 0)) FROM app.written").scalar();
}

inline bool is_read_only(sandbox::Server& server) {
  return server.query("SELECT @@read_only").scalar() == "1";
}

// Whether the server gets the rows that the source has now, and at least one more than it had.
inline bool follows(sandbox::Server& server, sandbox::Server& source) {
  const auto count = [](sandbox::Server& of) {
    return std::stoll(of.query("SELECT COUNT(*) FROM app.written").scalar());
  };
  const auto wanted = std::max(count(source), count(server) + 1);
  return support::wait_until([&] { return count(server) >= wanted; }, patience);
}

// Removes the GTIDs of a new cluster, as if its tables had come from a dump.
inline void forget_history(DatabaseCluster& servers) {
  const bool mysql = is_mysql(servers[0]);
  for (std::size_t number = servers.size(); number-- > 0;) {
    if (number > 0) servers[number].execute("STOP REPLICA");
    if (number > 0) servers[number].execute("RESET REPLICA");
    servers[number].execute(mysql ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER");
    if (!mysql) servers[number].execute("SET GLOBAL gtid_slave_pos = ''");
  }
  for (std::size_t number = 1; number < servers.size(); ++number) servers[number].execute("START REPLICA");
}

// Makes the servers look as if they were loaded from one backup, which has one GTID.
inline void begin_with_shared_history(DatabaseCluster& servers) {
  forget_history(servers);
  auto session = servers[0].connect(sandbox::root_account());
  session.execute(is_mysql(servers[0]) ? "SET gtid_next = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1'"
                                       : "SET server_id = 999, gtid_seq_no = 1");
  session.execute("CREATE DATABASE IF NOT EXISTS app");
  if (!is_mysql(servers[0])) session.execute("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos");
}

// A node's client, for servers of any number of clusters.
struct Operator {
  // Repeats the command until it has this exit status and prints this text, on either stream.
  [[nodiscard]] bool sees(const Command& command, int exit_status, const std::string& text) const {
    ProgramRun last;
    const auto matches = [&] {
      last = run(command);
      return last.exit_status == exit_status && contains(last.output + last.errors, text);
    };
    const bool has_matched = support::wait_until(matches, patience, std::chrono::milliseconds(200));
    if (!has_matched) UNSCOPED_INFO("status " << last.exit_status << "\n" << last.output << last.errors << log());
    return has_matched;
  }
  // The same for one attempt.
  [[nodiscard]] bool gets(const Command& command, int exit_status, const std::string& text) const {
    const auto ran = run(command);
    const bool has_matched = ran.exit_status == exit_status && contains(ran.output + ran.errors, text);
    if (!has_matched) UNSCOPED_INFO("status " << ran.exit_status << "\n" << ran.output << ran.errors << log());
    return has_matched;
  }

  std::function<ProgramRun(const Command&)> run;
  std::function<std::string()> log;
};

inline Operator operator_of(RunningServer& node) {
  return {[&node](const Command& command) { return node.client(command); }, [&node] { return node.log(); }};
}

}  // namespace e2e::boundary
