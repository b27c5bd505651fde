// Asks the server for the evidence that recovery::judge_position() lacks.
#include "operations/rejoin/position_checks.hpp"

#include <algorithm>

#include "control/control_statements.hpp"
#include "control/copy_questions.hpp"
#include "control/rewind_statements.hpp"
#include "engine/restart_checks.hpp"
#include "engine/server_queries.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

constexpr std::string_view position_remedy =
    "Run SET GLOBAL gtid_slave_pos = 'POSITION' on it, with the position of its data, and try again; mariadb-backup "
    "writes that to xtrabackup_binlog_info or mariadb_backup_binlog_info";

// A master that has written nothing returns with the position of its promotion. A copy of its successor would name the
// old master itself there, as otherwise happens only if its predecessor wrote nothing either.
boost::asio::awaitable<bool> is_idle_master(const Operation& operation, Server& server, MariadbGtidPosition position) {
  const bool names_itself = std::ranges::count(gtids_of(position), server.state.server_id, &MariadbGtid::server_id) > 0;
  const auto& promoted_at = operation.options.promoted_at;
  if (!names_itself || !promoted_at) {
    co_return !names_itself ||
        recovery::mariadb_position(operation.options.promoted_with).contains(server.state.binlog_state);
  }
  const auto question =
      format("SELECT BINLOG_GTID_POS({}, {})", mysql::quoted(promoted_at->file), promoted_at->position);
  const auto rows = co_await select_rows(server, question);
  const auto then = MariadbGtidPosition::parse(rows && !rows->empty() ? rows->row(0).text(std::size_t{0}) : "");
  co_return then.has_value() && then->contains(server.state.binlog_state);
}

// An operator has set the position, or the server is empty.
Done check_stated_position(Server& server, MariadbGtidPosition position) {
  auto question = mysql::copy_evidence_query();
  const auto evidence = co_await select_rows(server, question);
  if (!evidence || (!evidence->empty() && evidence->row(0).flag("is_set"))) {
    co_return evidence ? Result<void>() : evidence.error();
  }
  const bool may_be_empty = position.empty() && !evidence->empty() && !evidence->row(0).flag("has_tables");
  if (may_be_empty) {
    question = mysql::grants_query();
    const auto grants = co_await select_rows(server, question);
    if (!grants || mysql::sees_all_tables(*grants)) {
      co_return grants ? Result<void>() : grants.error();
    }
  }
  co_return refusal(
      "the position of {} is not known: a restored copy has the gtid_slave_pos of its donor (here '{}'), and could "
      "apply transactions twice. {}{}",
      server.key(), position, position_remedy, may_be_empty ? ". The position of an empty server is ''" : "");
}

}  // namespace

Done check_position(const Operation& operation, Server& server, const Server& source,
                    recovery::SlavePositions positions) {
  using enum recovery::CopyPosition;
  const auto judged = recovery::judge_position(server.state, source.state, positions);
  if (judged == behind_log) {
    co_return refusal(
        "the position of {} is not known: its binary log ends at '{}', but gtid_slave_pos is '{}'. If it is a restored "
        "copy, first remove the logs of its old data with RESET MASTER. {}",
        server.key(), server.state.binlog_state.united({}), positions.server, position_remedy);
  }
  const bool is_old_master = operation.row->kind == Kind::rejoin && operation.row->variant == Variant::plain;
  // A cluster may have failed over before its first transaction; find_obstacle() checks that.
  bool is_known = judged == proved || (judged == at_promotion && has_run_since_it_was_master(operation, server)) ||
                  (is_old_master && positions.server.empty());
  if (!is_known && is_old_master && judged == at_promotion) {
    is_known = co_await is_idle_master(operation, server, positions.server);
    // A snapshot of a master in between could have the same file times.
    if (!is_known && recovery::is_only_later_writer(source.state, server.state)) {
      is_known = co_await has_own_files(operation, server, source);
    }
  }
  auto done = Result<void>();
  if (!is_known) {
    done = co_await check_stated_position(server, positions.server);
  }
  co_return done;
}

}  // namespace topology::operations
