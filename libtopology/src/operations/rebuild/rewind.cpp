// The steps of a rewind: undo, verification and reset.
#include "operations/rebuild/rewind.hpp"

#include <span>

#include "control/rewind_statements.hpp"
#include "core/pause.hpp"
#include "engine/server_queries.hpp"
#include "net/try.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

// Without a key, each row may need a table scan.
constexpr std::chrono::seconds longest_undo{60};

Result<void> check_unchanged(const ServerState& server, const RewindProgress& progress) {
  return server.read_only && logged_gtids(server) == progress.logged
             ? Result<void>()
             : refusal("it has taken writes during the rewind, or is writable");
}

Done read_unchanged(Server& server, const RewindProgress& progress) {
  const auto read = co_await server.read();
  co_return read ? check_unchanged(server.state, progress) : read;
}

// Takes changes from the end, as many as fit into one request.
mysql::ReplayEvents take_inverses(std::span<const binlog::RowChange>& changes, const RewindPlan& plan,
                                  Flavour flavour) {
  constexpr std::size_t usual_bytes = 65'536;
  const binlog::Event description{plan.tail.format_description};
  mysql::ReplayEvents part;
  for (std::size_t bytes = 0; !changes.empty(); changes = changes.first(changes.size() - 1)) {
    bytes += mysql::replay_size(inverse_size(changes.back()));
    if (!part.statements.empty() && bytes > std::min(usual_bytes, plan.packet_room)) {
      break;
    }
    part.statements.push_back(inverse_events(changes.back(), description, flavour));
  }
  return part;
}

Done send_part(Operation& operation, mysql::ServerControl& session, mysql::Change part, Clock::time_point deadline) {
  CO_TRY(co_await operation.check_lease());
  co_return co_await session.apply(std::move(part), deadline);
}

// Operation::attempt() would continue on a new session, outside the transaction. So this holds the session.
Done send_undo(Operation& operation, Server& server, const RewindPlan& plan) {
  const auto turn = co_await server.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  auto deadline = Clock::now() + longest_undo;
  mysql::Change part = mysql::ReplayEvents{.format_description = plan.tail.format_description};
  auto done = co_await send_part(operation, **turn, part, deadline);
  for (std::span<const binlog::RowChange> rest = plan.tail.changes; done && !rest.empty();) {
    part = take_inverses(rest, plan, server.state.version.flavour);
    done = co_await send_part(operation, **turn, part, deadline);
  }
  if (!done && Clock::now() >= deadline) {
    co_return refusal("the undo takes more than {} s, and is rolled back", longest_undo.count());
  }
  if (!done && done.error().code == Errc::query_failed) {  // the server's text may quote a row
    co_return refusal("the undo has failed with error {}, and is rolled back", done.error().number);
  }
  CO_TRY(done);
  part = mysql::ReplayEvents{.commits = true};
  co_return co_await send_part(operation, **turn, part, Clock::now() + longest_undo);
}

// No replica would acknowledge the commit, and super_read_only would refuse it. The change of access also journals the
// session, so that the next leader ends it.
Done undo_rows(Operation& operation, Server& server, const RewindPlan& plan) {
  CO_TRY(co_await read_unchanged(server, plan.progress));
  if (server.state.semi_sync.master_enabled) {
    const mysql::Change no_source_role = mysql::SemiSyncSource();
    CO_TRY(co_await operation.attempt(server, no_source_role));
  }
  Changes access{mysql::SetWriteAccess{mysql::WriteAccess::read_only}};
  CO_TRY(co_await operation.apply(server, std::move(access)));
  auto done = co_await send_undo(operation, server, plan);
  server.renew_session();  // which rolls back what is not committed
  const auto fenced = co_await operation.settle(server);
  co_return done ? fenced : done;
}

// More than one new transaction means that a privileged client has written, which the progress must not cover.
Done verify_undo(Operation& operation, Server& server, RewindPlan& plan) {
  CO_TRY_ASSIGN(const auto tail, co_await read_tail(operation, server, plan, binlog::TailReader::Content::with_undo));
  if (tail.transactions > plan.progress.transactions + (plan.tail.balance.empty() ? 0 : 1)) {
    co_return refusal("it has taken writes during the rewind");
  }
  plan.progress.logged = logged_gtids(server.state);
  plan.progress.stage = tail.balance.empty() ? RewindProgress::Stage::verified : RewindProgress::Stage::failed;
  const auto recorded = co_await record_progress(operation, plan.progress);
  if (recorded && !tail.balance.empty()) {
    co_return refusal("after the undo, rows of {} are not as its binary logs say they were",
                      tail.balance.begin()->first.first);
  }
  co_return recorded;
}

// MariaDB refuses RESET MASTER while a log is being sent, even to a replica that has left (tried on 10.11).
Done end_dump_threads(Operation& operation, Server& server) {
  const auto question = mysql::dump_threads_query();
  for (const auto deadline = Clock::now() + operation.options.statement_timeout; Clock::now() < deadline;) {
    const auto threads = co_await select_rows(server, question);
    if (!threads || threads->empty()) {
      co_return threads ? Result<void>() : threads.error();
    }
    const mysql::Change end = mysql::EndSession{threads->row(0).number<std::uint64_t>("ID").value_or(0)};
    CO_TRY(co_await operation.attempt(server, end));
    co_await pause_for(std::chrono::milliseconds(10));
  }
  co_return refusal("a client keeps reading its binary logs");
}

// MariaDB's read_only admits privileged writers, and the reset would remove such a commit from the log but not from its
// table. The lock belongs to the session, and ResetGtids releases it once the logs have their new state.
Done reset_under_lock(Operation& operation, Server& server, const RewindProgress& progress) {
  const auto turn = co_await server.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  const auto deadline = Clock::now() + 2 * operation.options.statement_timeout;
  mysql::Change part = mysql::LockCommits();
  CO_TRY(co_await send_part(operation, **turn, part, deadline));
  const auto state = co_await (*turn)->read_state(deadline);
  CO_TRY(state ? check_unchanged(*state, progress) : state.error());
  part = mysql::ResetGtids{progress.target, progress.slave_position};
  co_return co_await send_part(operation, **turn, part, deadline);
}

Done try_reset(Operation& operation, Server& server, const RewindProgress& progress) {
  const bool is_mariadb = server.state.version.is_mariadb();
  CO_TRY(co_await (is_mariadb ? end_dump_threads(operation, server) : read_unchanged(server, progress)));
  if (!is_mariadb) {
    const mysql::Change reset = mysql::ResetGtids{progress.target, progress.slave_position};
    co_return co_await operation.attempt(server, reset);
  }
  const auto reset = co_await reset_under_lock(operation, server, progress);
  server.renew_session();  // which releases the lock after a failure
  const auto read = co_await server.read();
  co_return reset ? read : reset;
}

// A new reader of the logs may have come just before the statement.
Done reset_logs(Operation& operation, Server& server, const RewindProgress& progress) {
  auto done = co_await try_reset(operation, server, progress);
  for (int retries = 2; !done && done.error().code == Errc::query_failed && retries > 0; --retries) {
    done = co_await try_reset(operation, server, progress);
  }
  CO_TRY(done);
  CO_TRY(co_await server.read());
  if (logged_gtids(server.state) != progress.target) {
    co_return refusal("its GTIDs are not '{}' after the reset", progress.target);
  }
  co_return Result<void>();
}

}  // namespace

Done record_progress(Operation& operation, RewindProgress progress) {
  auto done = co_await operation.check_lease();
  if (done && operation.ports.record_rewind) {
    done = co_await operation.ports.record_rewind(std::move(progress));
  }
  co_return done ? done : make_error(Errc::canceled, "the progress cannot be stored: " + text_of(done.error()));
}

Done rewind_data(Operation& operation, Server& server, RewindPlan& plan) {
  operation.keep(server);
  if (!plan.tail.balance.empty()) {
    operation.step(recovery::Step::apply, Clock::now(), server.key(),
                   format("undoing {} in {}", recovery::count_of(plan.tail.changes.size(), "row change"),
                          recovery::count_of(plan.tail.transactions, "transaction")));
    CO_TRY(co_await undo_rows(operation, server, plan));
  }
  if (plan.progress.stage != RewindProgress::Stage::verified) {
    CO_TRY(co_await verify_undo(operation, server, plan));
  }
  operation.step(recovery::Step::apply, Clock::now(), server.key(), "the undo is verified; resetting its binary logs");
  co_return co_await reset_logs(operation, server, plan.progress);
}

}  // namespace topology::operations
