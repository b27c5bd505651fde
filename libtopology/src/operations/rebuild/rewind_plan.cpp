// Accepts a rewind only if the binary logs describe all that the server has beyond its master.
#include "operations/rebuild/rewind_plan.hpp"

#include "control/rewind_statements.hpp"
#include "engine/guards.hpp"
#include "engine/restart_checks.hpp"
#include "engine/server_queries.hpp"
#include "engine/write_terms.hpp"
#include "mysql/log_reader.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/rebuild/copy_checks.hpp"
#include "operations/rebuild/rewind_tables.hpp"
#include "operations/rejoin/comparison.hpp"
#include "operations/rejoin/export_command.hpp"
#include "operations/rejoin/skipped_transactions.hpp"
#include "recovery/destroyed.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

struct RewindSettings {
  bool is_durable = false;
  std::size_t max_packet = 0;
  MariadbGtidPosition slave_position{};
  std::string missing_grant{};
};

Result<void> check_divergence(Operation& operation, const Server& server, const Server& master) {
  for (const auto& each : described(operation, server).may_hold) {
    if (recovery::find_destroyed(server.state, {&each, 1}) != nullptr && recovery::has_any_of(master.state, each)) {
      return refusal("it {}, and {} has the same GTIDs", recovery::describe(each), master.key());
    }
  }
  // A rewind undoes only the transactions that the binary log still shows as extra.
  if (const auto doubt = operation.terms().data_doubt(server.key());
      doubt && (doubt->cause != recovery::DataDoubt::Cause::errant_transactions || doubt->transactions.empty() ||
                !recovery::has_each(logged_gtids(server.state), doubt->transactions) ||
                recovery::has_each(logged_gtids(master.state), doubt->transactions))) {
    return refusal("it {}", doubt->reason);
  }
  if (!overtaken_errant(operation, server, master).empty()) {
    return refusal("a shared transaction follows an extra one");
  }
  if (recovery::find_extra_transactions(server.state, master.state).empty()) {
    return refusal("it has no extra transactions");
  }
  if (!server.state.log_bin || !server.state.log_replica_updates) {
    return refusal("log_bin or log_replica_updates is off");
  }
  if (master.state.read_only && !master.state.channels.empty() && channel_from(operation, server, master) == nullptr) {
    return refusal("{} is a replica, and may yet receive these transactions", master.key());
  }
  return {};
}

boost::asio::awaitable<Result<RewindSettings>> check_rewind_settings(Server& server) {
  const auto version = server.state.version;
  if (rewind_privileges(version).empty()) {
    co_return refusal("that needs MySQL 8.0 or MariaDB 10.5");
  }
  auto question = mysql::rewind_settings_query(version);
  const auto settings = co_await select_rows(server, question);
  if (!settings || settings->empty()) {
    co_return settings ? refusal("its settings are not known") : settings.error();
  }
  question = mysql::grants_query();
  const auto grants = co_await select_rows(server, question);
  const auto row = settings->row(0);
  const auto position = MariadbGtidPosition::parse(row.text("slave_position"));
  if (!grants || !position) {
    co_return grants ? position.error() : grants.error();
  }
  if (!row.flag("has_full_images")) {
    co_return refusal("binlog_row_image is not FULL");
  }
  RewindSettings found{row.flag("is_durable"), row.number<std::size_t>("max_packet").value_or(0), *position};
  if (const auto missing = mysql::missing_rewind_privileges(*grants, server.state); !missing.empty()) {
    found.missing_grant = mysql::grant_text(join(missing, ", "), row.text("account"));
    co_return found;
  }
  question = mysql::prepared_transactions_query();
  const auto prepared = co_await select_rows(server, question);
  if (!prepared || !prepared->empty()) {
    co_return prepared ? refusal("it has a prepared XA transaction") : prepared.error();
  }
  co_return found;
}

boost::asio::awaitable<Result<std::string>> read_data_id(const Operation& operation, Server& server) {
  if (!server.state.version.is_mariadb()) {
    co_return server.state.server_uuid;
  }
  const auto turn = co_await server.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  const auto deadline = Clock::now() + operation.options.statement_timeout;
  const auto mark = co_await read_data_mark(**turn, deadline);
  co_return mark ? Result<std::string>(format("{}-{}", mark->table_created, mark->file_written)) : mark.error();
}

// The file in which the tail begins. Where a crash would matter, an earlier one that has a shared transaction.
boost::asio::awaitable<Result<std::string>> find_tail_log(Server& server, const TransactionSet& shared,
                                                          const RewindSettings& settings) {
  CO_TRY_ASSIGN(const auto files, co_await server.ask(&mysql::ServerControl::read_binary_logs));
  std::optional<TransactionSet> before_tail_log;
  for (auto at = files.size(); at-- > 0;) {
    const auto& file = (files)[at];
    CO_TRY_ASSIGN(const auto before, co_await server.ask(&mysql::ServerControl::read_logged_before, file));
    if (!before_tail_log && shared.contains(before)) {
      before_tail_log = before;
    }
    if (before_tail_log && (settings.is_durable || at == 0 || before != *before_tail_log)) {
      co_return file;
    }
  }
  co_return refusal("some of its extra transactions have been purged from its binary logs");
}

// A restored server names the transactions of its backup only in gtid_slave_pos. On a replica, that may be in the tail.
Result<TransactionSet> slave_position_before(const binlog::Tail& tail, const MariadbGtidPosition& present) {
  auto position = tail.state_before;
  for (const auto& gtid : gtids_of(present)) {
    const auto first = tail.first_sequences.find(gtid.domain);
    if (first == tail.first_sequences.end() || gtid.sequence < first->second) {
      position.add(gtid);
    }
  }
  for (const auto& [domain, first] : tail.first_sequences) {
    if (first > 1 && !position.domain(domain)) {
      return refusal("its earlier position in domain {} is not known", domain);
    }
  }
  return TransactionSet(position.united({}));
}

Result<void> check_tail(const RewindPlan& plan, const RewindSettings& settings) {
  if (plan.tail.has_crashed && !settings.is_durable) {
    return refusal(
        "it has crashed, and sync_binlog or innodb_flush_log_at_trx_commit is not 1, so its tables may differ from its "
        "binary logs");
  }
  for (const auto& change : plan.tail.changes) {
    if (mysql::replay_size(inverse_size(change)) > plan.packet_room) {
      return refusal("a row of {} is too large for max_allowed_packet", change.table->name);
    }
  }
  return {};
}

boost::asio::awaitable<Result<RewindPlan>> plan_undo(const Operation& operation, Server& server, const Server& master,
                                                     const RewindSettings& settings,
                                                     binlog::TailReader::Content content) {
  constexpr std::size_t other_statements_bytes = 1024;  // also the least max_allowed_packet
  RewindPlan plan;
  plan.shared = {shared_transactions(server.state, master.state), master.state.binlog_state,
                 outside_source_of(operation, master).has_value()};
  plan.packet_room = std::max(settings.max_packet, other_statements_bytes) - other_statements_bytes;
  CO_TRY_ASSIGN(const auto file, co_await find_tail_log(server, plan.shared.transactions, settings));
  plan.first_log = file;
  auto tail = co_await read_tail(operation, server, plan, content);
  CO_TRY_ASSIGN(const auto position, tail ? slave_position_before(*tail, settings.slave_position) : tail.error());
  plan.tail = std::move(*tail);
  plan.progress.logged = logged_gtids(server.state);
  plan.progress.transactions = plan.tail.transactions;
  plan.progress.target = server.state.version.is_mariadb() ? TransactionSet(plan.tail.state_before)
                                                           : plan.shared.transactions.subtracted(plan.tail.gtids);
  plan.progress.slave_position = position;
  const auto checked = check_tail(plan, settings);
  co_return checked ? Result<RewindPlan>(std::move(plan)) : checked.error();
}

// The logs have been deleted, and perhaps given their state.
bool has_begun_reset(const Server& server, const RewindProgress& earlier) {
  const auto logged = logged_gtids(server.state);
  return earlier.stage == RewindProgress::Stage::verified && (logged.empty() || logged == earlier.target);
}

// One further transaction that cancels all others is the undo. A tail that cancels itself is verified without one.
bool is_undone(const RewindPlan& plan, const RewindProgress& earlier) {
  return plan.progress.target == earlier.target && plan.tail.balance.empty() &&
         (plan.tail.transactions == earlier.transactions + 1 ||
          (plan.tail.transactions == earlier.transactions && earlier.stage == RewindProgress::Stage::verified));
}

RewindPlan continue_reset(const Server& server, RewindProgress& earlier) {
  earlier.stage = RewindProgress::Stage::verified;
  earlier.logged = logged_gtids(server.state);
  return {earlier};
}

// If a client has written since an earlier attempt, the rewind begins again.
boost::asio::awaitable<Result<RewindPlan>> plan_next_step(Operation& operation, Server& server, const Server& master,
                                                          std::optional<RewindProgress>& earlier) {
  using Content = binlog::TailReader::Content;
  if (earlier && has_begun_reset(server, *earlier)) {
    co_return continue_reset(server, *earlier);
  }
  CO_TRY(check_divergence(operation, server, master));
  const auto content = earlier ? Content::with_undo : Content::extra_transactions;
  CO_TRY_ASSIGN(const auto settings, co_await check_rewind_settings(server));
  auto plan = co_await plan_undo(operation, server, master, settings, content);
  // The grant is not advised if the binary logs already show that it would not help.
  if (!settings.missing_grant.empty() && (plan || plan.error().code != Errc::unsupported)) {
    co_return refusal("the topology account lacks privileges; run \"{}\" there",
                      mysql::operators_statements(server.state, settings.missing_grant));
  }
  if (!plan) {
    co_return plan;
  }
  const auto doubt = co_await describe_doubtful_restart(operation, server);
  if (!doubt.empty()) {
    co_return refusal("it {}", doubt);
  }
  if (earlier && is_undone(*plan, *earlier)) {
    co_return continue_reset(server, *earlier);
  }
  CO_TRY(co_await check_tables(server, plan->tail));
  co_return plan;
}

Done check_can_follow(const Operation& operation, const Server& server, Server& master, const RewindProgress& rewind) {
  auto rewound = as_rewound(server.state, rewind);
  if (is_standby_master(operation, server)) {
    rewound.outside_channels.clear();
  }
  if (auto obstacle = recovery::find_obstacle(rewound, master.state)) {
    co_return std::move(*obstacle);
  }
  if (const auto rest = recovery::find_extra_transactions(rewound, master.state); !rest.empty()) {
    co_return refusal("it would still have {}", join(rest.ranges, ", "));
  }
  co_await master.read_log_start();
  if (const auto gap = recovery::find_gap_in_log(master.state, rewound.executed); !gap.empty()) {
    co_return refusal("{} {}", master.key(), gap);
  }
  co_return co_await check_skipped_transactions(operation, server, master, rewound.executed);
}

TransactionSet logged_with(const binlog::Tail& tail, const binlog::SharedHistory& shared) {
  if (tail.gtids.mariadb() == nullptr) {
    return shared.transactions.united(tail.gtids);
  }
  auto state = tail.state_before;
  for (const auto& gtid : gtids_of(*tail.gtids.mariadb())) {
    state.add(gtid);
  }
  return TransactionSet(std::move(state));
}

}  // namespace

TransactionSet logged_gtids(const ServerState& server) {
  return server.version.is_mariadb() ? TransactionSet(server.binlog_state) : server.executed;
}

ServerState as_rewound(ServerState server, const RewindProgress& rewind) {
  server.executed = rewind.target.united(rewind.slave_position);
  server.binlog_state = recovery::mariadb_position(rewind.target);
  return server;
}

boost::asio::awaitable<Result<binlog::Tail>> read_tail(const Operation& operation, Server& server,
                                                       const RewindPlan& plan, binlog::TailReader::Content content) {
  const auto reader = std::make_shared<binlog::TailReader>(plan.shared, operation.options.decompress, content);
  auto login = server.connect_options();
  const auto streamed = co_await mysql::stream_binary_logs(std::move(login), plan.first_log, reader);
  const auto read = co_await server.read();  // tells a lost server from an unreadable log
  if (!read || !streamed) {
    co_return read ? streamed.error() : read.error();
  }
  auto tail = std::move(*reader).finish();
  if (tail && (tail->transactions == 0 || logged_with(*tail, plan.shared) != logged_gtids(server.state))) {
    co_return refusal(
        "its binary logs do not match its GTIDs; a transaction is tagged, missing or still being written");
  }
  if (!tail) {
    co_return tail;
  }
  const auto done = co_await leave_out_virtual_columns(server, *tail);
  co_return done ? std::move(tail) : done.error();
}

boost::asio::awaitable<Result<RewindPlan>> plan_rewind(Operation& operation, Server& server, Server& master,
                                                       std::optional<RewindProgress>& earlier) {
  if (earlier ? earlier->stage >= RewindProgress::Stage::failed : operation.options.is_incomplete) {
    co_return refusal("an earlier rebuild has left its data incomplete");
  }
  CO_TRY_ASSIGN(const auto data_id, co_await read_data_id(operation, server));
  if (earlier && earlier->data_id != data_id) {
    earlier.reset();
    co_return refusal("its data has been replaced since its rewind was interrupted");
  }
  master.state.executed = master.state.executed.united(master.state.committing);
  auto plan = co_await plan_next_step(operation, server, master, earlier);
  if (!plan) {
    co_return plan;
  }
  plan->progress.data_id = data_id;
  CO_TRY(co_await check_can_follow(operation, server, master, plan->progress));
  co_return plan;
}

}  // namespace topology::operations
