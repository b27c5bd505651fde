// Sources: MySQL Reference Manual, "mysqlbinlog"; MariaDB Knowledge Base, "mariadb-binlog Options". The latter takes
// GTIDs as --start-position since 10.8.
#include "operations/rejoin/export_command.hpp"

#include "recovery/transactions.hpp"
#include "topology/detail/shell_command.hpp"

namespace topology::operations {
TransactionSet shared_transactions(const ServerState& server, const ServerState& master) {
  if (!server.version.is_mariadb()) {
    return server.executed.subtracted(server.executed.subtracted(master.executed));
  }
  std::map<std::uint32_t, MariadbGtid> last;
  for (const auto& gtid : gtids_of(server.binlog_state.united({}))) {
    last[gtid.domain] = gtid;
  }
  for (const auto& range : recovery::find_extra_transactions(server, master).ranges) {
    const auto first = MariadbGtidPosition::parse(range.substr(0, range.find(' ')));
    for (auto gtid : gtids_of(first ? *first : MariadbGtidPosition())) {
      --gtid.sequence;
      last[gtid.domain] = gtid.sequence < last[gtid.domain].sequence ? gtid : last[gtid.domain];
    }
  }
  MariadbGtidPosition shared;
  for (const auto& [domain, gtid] : last) {
    shared.add(gtid);
  }
  return TransactionSet(std::move(shared));
}

boost::asio::awaitable<FirstLog> find_first_log(Server& server, TransactionSet shared) {
  constexpr std::size_t most_files = 20;  // beyond these, it goes to the oldest one
  const auto files = co_await server.ask(&mysql::ServerControl::read_binary_logs);
  FirstLog first;
  for (std::size_t back = 1; files && !first.is_complete && back <= std::min(files->size(), most_files); ++back) {
    first.file = back == most_files ? files->front() : (*files)[files->size() - back];
    const auto before = co_await server.ask(&mysql::ServerControl::read_logged_before, first.file);
    first.is_complete = before && shared.contains(*before);
  }
  co_return first;
}

boost::asio::awaitable<std::string> export_advice(Server& server, const Server& master) {
  const auto shared = shared_transactions(server.state, master.state);
  const auto first = co_await find_first_log(server, shared);
  if (first.file.empty()) {
    co_return std::string();
  }
  const bool is_mariadb = server.state.version.is_mariadb();
  auto command = shell_command("{} -R -h {} -P {} -u USER -p", is_mariadb ? "mariadb-binlog" : "mysqlbinlog",
                               server.key().hostname, std::to_string(server.key().port));
  if (!shared.empty()) {
    command += is_mariadb ? shell_command(" --start-position={}", shared.to_string())
                          : shell_command(" --exclude-gtids={}", shared.to_string());
  }
  command += shell_command(" -vv --base64-output=DECODE-ROWS --to-last-log {}", first.file);
  co_return ". To export them, run: " + command;
}

}  // namespace topology::operations
