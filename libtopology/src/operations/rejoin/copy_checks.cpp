// Asks the servers; an answer that the account may not see in full proves nothing.
#include "operations/rejoin/copy_checks.hpp"

#include "control/copy_questions.hpp"
#include "control/privileges.hpp"

namespace topology::operations {

namespace {

boost::asio::awaitable<Result<mysql::ResultSet>> select_rows(Server& server, const std::string& query) {
  return server.ask(&mysql::ServerControl::select, query, std::string());
}

Done check_clone_plugin(Server& server, std::string_view privilege) {
  if (server.state.version.is_mariadb() || server.state.version.number < VersionNumber{8, 0, 17}) {
    co_return refusal(
        "{} has no CLONE statement; set RebuildProcesses to a command that restores a backup, such as "
        "orchestrator-rebuild-mariadb",
        server.key());
  }
  const auto plugin = co_await server.ask(&mysql::ServerControl::read_variable, "clone_max_concurrency");
  if (!plugin && is_from_server(plugin.error())) {
    co_return refusal(
        "the clone plugin is not loaded on {}; run INSTALL PLUGIN clone SONAME 'mysql_clone.so' there, or set "
        "RebuildProcesses",
        server.key());
  }
  const std::string question = "SHOW GRANTS";
  const auto grants = co_await select_rows(server, question);
  if (!plugin || !grants) {
    co_return plugin ? grants.error() : plugin.error();
  }
  co_return grants->empty() || mysql::has_privilege(*grants, privilege) ||
          mysql::has_privilege(*grants, "ALL PRIVILEGES")
      ? Result<void>()
      : refusal("the topology account lacks {} on {}", privilege, server.key());
}

Done check_table_list(Server& donor) {
  std::string question = "SHOW GRANTS";
  const auto grants = co_await select_rows(donor, question);
  if (!grants || grants->empty() || mysql::sees_all_tables(*grants)) {  // only a model has no rows
    co_return grants ? Result<void>() : grants.error();
  }
  question = "SELECT CURRENT_USER()";
  const auto account = co_await select_rows(donor, question);
  if (!account) {
    co_return account.error();
  }
  co_return refusal(
      "CLONE copies only InnoDB tables, and the topology account cannot list the tables of {}; run on the master: {}",
      donor.key(), mysql::grant_text(mysql::table_list_privilege, account->row(0).text(std::size_t{0})));
}

}  // namespace

Done check_storage_engines(Server& server) {
  const auto question = mysql::unclonable_tables_query();
  const auto tables = co_await select_rows(server, question);
  if (!tables || tables->empty()) {
    co_return tables ? Result<void>() : tables.error();
  }
  co_return refusal("{}: {}", server.key(), mysql::describe_unclonable(*tables));
}

Done check_clone(Server& server, Server& donor) {
  auto done = co_await check_clone_plugin(server, "CLONE_ADMIN");
  if (done) {
    done = co_await check_clone_plugin(donor, "BACKUP_ADMIN");
  }
  if (done) {
    done = co_await check_table_list(donor);
  }
  if (done) {
    done = co_await check_storage_engines(donor);
  }
  co_return done;
}

Done check_stated_position(Server& server, Server& source, recovery::SlavePositions positions) {
  const auto says = [](const mysql::ResultSet& rows, std::string_view column) {
    return !rows.empty() && rows.row(0).flag(column);
  };
  const auto question = mysql::copy_evidence_query();
  const auto own = co_await select_rows(server, question);
  if (!own || says(*own, "is_set")) {
    co_return own ? Result<void>() : own.error();
  }
  if (positions.server.empty() && !says(*own, "has_tables")) {
    const auto other = co_await select_rows(source, question);
    if (!other || says(*other, "has_tables")) {  // so it is no copy of the source
      co_return other ? Result<void>() : other.error();
    }
  }
  co_return refusal(
      "the position of {} is not known: a restored copy has the gtid_slave_pos of its donor (here '{}'), and could "
      "apply "
      "transactions twice. Run SET GLOBAL gtid_slave_pos = 'POSITION' on it, with the position of its data, and try "
      "again; mariadb-backup writes that to xtrabackup_binlog_info or mariadb_backup_binlog_info",
      server.key(), positions.server);
}

}  // namespace topology::operations
