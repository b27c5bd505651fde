// Asks the servers; an answer that the account may not see in full proves nothing.
#include "operations/rebuild/copy_checks.hpp"

#include <algorithm>
#include <optional>

#include "control/copy_questions.hpp"
#include "control/privileges.hpp"
#include "control/rewind_statements.hpp"
#include "core/pause.hpp"
#include "engine/server_queries.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {

namespace {

// The names of the semi-sync counters begin differently on each vendor.
std::uint64_t counter_of(const mysql::ResultSet& status, std::string_view suffix) {
  for (std::size_t at = 0; at < status.size(); ++at) {
    if (const auto row = status.row(at); row.text("Variable_name").ends_with(suffix)) {
      return row.number<std::uint64_t>("Value").value_or(0);
    }
  }
  return 0;
}

boost::asio::awaitable<Result<std::string>> grant_to_own_account(Server& server, std::string_view privilege) {
  const std::string question = "SELECT CURRENT_USER()";
  CO_TRY_ASSIGN(const auto account, co_await select_rows(server, question));
  co_return mysql::grant_text(privilege, account.row(0).text(std::size_t{0}));
}

// Adds what the server lacks for CLONE to `lacks`, and returns the account's grants.
boost::asio::awaitable<Result<mysql::ResultSet>> check_clone_plugin(Server& server, std::string_view privilege,
                                                                    std::vector<std::string>& lacks) {
  if (server.state.version.is_mariadb() || server.state.version.number < VersionNumber{8, 0, 17}) {
    co_return refusal(
        "{} has no CLONE statement; set RebuildProcesses to a command that restores a backup, such as "
        "orchestrator-rebuild-mariadb",
        server.key());
  }
  const auto plugin = co_await server.ask(&mysql::ServerControl::read_variable, "clone_max_concurrency");
  if (!plugin && !is_from_server(plugin.error())) {
    co_return plugin.error();
  }
  const auto question = mysql::grants_query();
  const auto grants = co_await select_rows(server, question);
  if (!grants) {
    co_return grants;
  }
  std::vector<std::string> missing;
  std::vector<std::string> statements;
  if (!plugin) {
    missing.emplace_back("the clone plugin is not loaded");
    statements.emplace_back("INSTALL PLUGIN clone SONAME 'mysql_clone.so'");
  }
  if (!grants->empty() && !mysql::has_privilege(*grants, privilege) &&
      !mysql::has_privilege(*grants, "ALL PRIVILEGES")) {
    CO_TRY_ASSIGN(const auto grant, co_await grant_to_own_account(server, privilege));
    missing.push_back(format("the topology account lacks {}", privilege));
    statements.push_back(grant);
  }
  if (!missing.empty()) {
    lacks.push_back(format("{} on {}; run \"{}\" there", join(missing, " and "), server.key(),
                           mysql::operators_statements(server.state, join(statements, "; "))));
  }
  co_return grants;
}

Done check_clone_settings(Server& server, Server& donor) {
  const auto question = mysql::clone_settings_query();
  const auto own = co_await select_rows(server, question);
  const auto other = co_await select_rows(donor, question);
  if (!own || !other) {
    co_return own ? other.error() : own.error();
  }
  const auto mismatch =
      own->empty() || other->empty() ? "" : mysql::describe_clone_mismatch(own->row(0), other->row(0));
  co_return mismatch.empty() ? Result<void>()
                             : refusal("{} cannot be copied to {}: {}", donor.key(), server.key(), mismatch);
}

Done check_table_list(Server& donor, const mysql::ResultSet& grants) {
  if (grants.empty() || mysql::sees_all_tables(grants)) {  // only a model has no rows
    co_return Result<void>();
  }
  CO_TRY_ASSIGN(const auto grant, co_await grant_to_own_account(donor, mysql::table_list_privilege));
  co_return refusal(
      "CLONE copies only InnoDB tables, and the topology account cannot list the tables of {}; run on the master: {}",
      donor.key(), grant);
}

Done check_undo_files(Server& donor) {
  const auto question = mysql::duplicate_undo_files_query();
  const auto names = co_await select_rows(donor, question);
  if (!names || names->empty()) {
    co_return names ? Result<void>() : names.error();
  }
  co_return refusal(
      "CLONE cannot copy {}, which has several undo files named {}; drop all but one of those tablespaces", donor.key(),
      names->row(0).text(std::size_t{0}));
}

// Preparing a new server logs transactions, such as CREATE USER.
bool has_foreign_gtids(const ServerState& server) {
  const auto is_foreign = [&](const MariadbGtid& gtid) { return gtid.server_id != server.server_id; };
  if (server.version.is_mariadb()) {
    return std::ranges::any_of(recovery::gtids_of(server.binlog_state), is_foreign) ||
           std::ranges::any_of(recovery::gtids_of(recovery::mariadb_position(server.executed)), is_foreign);
  }
  return std::ranges::any_of(recovery::mysql_set(server.executed).sources(),
                             [&](const auto& each) { return each.first.uuid != server.server_uuid; });
}

}  // namespace

bool is_standby_master(const Operation& operation, const Server& server) {
  return is_standby(operation, server) && is_writer(operation, server);
}

Done check_empty(Operation& operation, Server& server) {
  if (!server.state.channels.empty() || !operation.replicas_of(server.key()).empty()) {
    co_return refusal("it has {}", server.state.channels.empty() ? "replicas" : "a source");
  }
  co_return co_await check_has_no_data(server);
}

Done check_has_no_data(Server& server) {
  auto question = mysql::user_data_query();
  const auto data = co_await select_rows(server, question);
  question = mysql::grants_query();
  const auto grants = co_await select_rows(server, question);
  if (!data || !grants) {
    co_return data ? grants.error() : data.error();
  }
  if (data->empty() || !mysql::sees_all_tables(*grants)) {
    co_return refusal("the topology account needs {} ON *.* to see whether it is empty", mysql::table_list_privilege);
  }
  if (data->row(0).text("count") != "0") {
    co_return refusal("it has the schema {}", data->row(0).text("first_schema"));
  }
  co_return has_foreign_gtids(server.state) ? refusal("it has transactions of other servers") : Result<void>();
}

// A copy needs a moment in which no commit is under way. With a short timeout the commits end by themselves.
Done check_commits_complete(Server& donor) {
  const auto role = donor.state.semi_sync;
  if (!role.master_status || role.master_timeout < std::chrono::seconds(30)) {
    co_return Result<void>();
  }
  // The number of replicas proves nothing: a master counts a dead or frozen one until it cannot send any more.
  const auto deadline = Clock::now() + std::chrono::seconds(2);
  const auto question = mysql::waiting_commits_query();
  std::optional<std::uint64_t> acknowledged_before;
  for (int readings = 0; readings < 2 || Clock::now() < deadline; ++readings) {
    CO_TRY_ASSIGN(const auto status, co_await select_rows(donor, question));
    const auto acknowledged = counter_of(status, "_yes_tx");
    if (counter_of(status, "_wait_sessions") == 0 || acknowledged != acknowledged_before.value_or(acknowledged)) {
      co_return Result<void>();
    }
    acknowledged_before = acknowledged;
    co_await pause_for(std::chrono::milliseconds(50));
  }
  co_return refusal(
      "{} cannot be copied while its commits wait for a semi-sync replica; start another replica first, or let it "
      "commit alone with disable-semi-sync-master",
      donor.key());
}

Done check_storage_engines(Server& server) {
  const auto question = mysql::unclonable_tables_query();
  const auto tables = co_await select_rows(server, question);
  if (!tables || tables->empty()) {
    co_return tables ? Result<void>() : tables.error();
  }
  co_return refusal("{}: {}", server.key(), mysql::describe_unclonable(*tables));
}

Done check_clone(Server& server, Server& donor) {
  std::vector<std::string> lacks;
  auto grants = co_await check_clone_plugin(server, "CLONE_ADMIN", lacks);
  if (grants) {
    grants = co_await check_clone_plugin(donor, "BACKUP_ADMIN", lacks);
  }
  if (!grants) {
    co_return grants.error();
  }
  if (!lacks.empty()) {
    co_return refusal("{}; or set RebuildProcesses", join(lacks, "; "));
  }
  CO_TRY(co_await check_clone_settings(server, donor));
  CO_TRY(co_await check_table_list(donor, *grants));
  CO_TRY(co_await check_storage_engines(donor));
  co_return co_await check_undo_files(donor);
}

}  // namespace topology::operations
