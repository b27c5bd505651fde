// Copies a donor's data to a server.
#include "operations/rebuild/copy.hpp"

#include "control/copy_questions.hpp"
#include "control/rewind_statements.hpp"
#include "core/pause.hpp"
#include "engine/guards.hpp"
#include "engine/server_queries.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/moves.hpp"
#include "operations/rebuild/copy_checks.hpp"
#include "operations/rebuild/rewind_plan.hpp"
#include "operations/rejoin/skipped_transactions.hpp"
#include "recovery/doubt.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

using mysql::ServerControl;

// "" if it is not known.
boost::asio::awaitable<std::string> count_user_objects(Server& server) {
  auto question = mysql::grants_query();
  const auto grants = co_await select_rows(server, question);
  question = mysql::user_data_query();
  const auto data = co_await select_rows(server, question);
  co_return std::string(grants && mysql::sees_all_tables(*grants) && data && !data->empty() ? data->row(0).text("count")
                                                                                            : "");
}

// CLONE is refused under super_read_only. It ends the session when the server restarts. It checks the donor, then drops
// the old tables one by one, and only then copies.
boost::asio::awaitable<CopyOutcome> clone(Operation& operation, Server& server, const Server& donor) {
  const auto before = co_await count_user_objects(server);
  Changes access{mysql::SetWriteAccess{mysql::WriteAccess::read_only}};
  auto done = co_await operation.apply(server, std::move(access));
  if (done) {
    mysql::Change copy =
        mysql::CloneFrom{source_change(operation, "", donor).source, donor.connect_options().credentials};
    done = co_await operation.attempt(server, std::move(copy), Clock::now() + 7 * 24h);
  }
  if (done || done.error().code == Errc::connection_lost) {
    co_return CopyOutcome();
  }
  const auto after = co_await count_user_objects(server);
  co_return CopyOutcome{done, is_from_server(done.error()) && !before.empty() && after == before};
}

boost::asio::awaitable<CopyOutcome> run_rebuild_hooks(Operation& operation) {
  const auto ran = co_await operation.run_hooks(HookMoment::rebuild);
  co_return ran ? CopyOutcome() : CopyOutcome{ran.error(), ran.error().refusal == info(Refusal::precondition).name};
}

// A restored copy must not have the donor's auto.cnf, so it gets a new server_uuid (MySQL Reference Manual,
// "Replication and Binary Logging Options and Variables"). Its server_id comes from the option file, and stays.
boost::asio::awaitable<void> accept_new_uuid(Server& server) {
  auto connect = server.connect_options();
  auto identity = std::exchange(connect.expected_identity, std::nullopt).value_or(ServerIdentity());
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto deadline = Clock::now() + 2 * server.login_timeout;
  const auto session = co_await ServerControl::connect(executor, std::move(connect), deadline);
  if (session) {
    const auto state = co_await (*session)->read_state(deadline);
    if (state && state->server_id == identity.server_id) {
      identity.server_uuid = state->server_uuid;
      server.expect(std::move(identity));
      server.journaled.sessions.clear();
    }
  }
}

}  // namespace

Done check_donor(Operation& operation, Server& server, Server& master, Server& donor) {
  CO_TRY(co_await donor.read());
  if (&donor != &master && (&donor == &server || channel_from(operation, donor, master) == nullptr)) {
    co_return refusal("the donor {} is not another replica of {}", donor.key(), master.key());
  }
  if (const auto doubt = recovery::doubt_about_data(described(operation, donor)); !doubt.empty()) {
    CO_TRY(operation.refuse(Refusal::errant_transactions, "the donor {} {}", donor.key(), doubt));
  }
  if (&donor != &master) {
    const auto checked = co_await check_skipped_transactions(operation, server, master, transactions_of(donor));
    CO_TRY(explained(checked, "the donor {} is behind {}", donor.key(), master.key()));
  }
  CO_TRY(co_await check_commits_complete(donor));
  if (!operation.options.rebuilds_by_hook) {
    CO_TRY(co_await check_clone(server, donor));
    if (source_change(operation, "", donor).source.hostname.contains(':')) {
      co_return refusal("CLONE takes no IPv6 address; give {} a host name", donor.key());
    }
  }
  co_return Result<void>();
}

Error copy_hook_failure(const std::string& failure, std::string_view output) {
  auto error = refusal("{}", failure);
  if (output.ends_with("the old data is unchanged\n")) {
    error.refusal = info(Refusal::precondition).name;
  }
  return error;
}

boost::asio::awaitable<CopyOutcome> copy_data(Operation& operation, Server& server, const Server& donor) {
  const auto begun = Clock::now();
  const auto before = logged_gtids(server.state);
  operation.step(recovery::Step::apply, begun, server.key(), format("copying the data of {}", donor.key()));
  auto copy = operation.options.rebuilds_by_hook ? run_rebuild_hooks(operation) : clone(operation, server, donor);
  auto outcome = co_await std::move(copy);
  if (outcome.done) {
    operation.keep(server);
    operation.step(recovery::Step::apply, begun, server.key(),
                   "waiting for it to restart; start it if it has shut down");
  } else if (outcome.has_old_data) {
    const auto read = co_await server.read_or_retry();
    outcome.has_old_data = read && logged_gtids(server.state) == before;
  }
  co_return outcome;
}

// Until the old process has gone it still answers, with its old transactions.
Done await_restart(Operation& operation, Server& server) {
  const bool must_restart = !operation.options.rebuilds_by_hook && !server.connect_options().model;
  for (const auto deadline = Clock::now() + operation.options.restart_timeout;;) {
    const auto read = co_await server.read();
    if (read && (server.has_restarted() || !must_restart)) {
      co_return read;
    }
    if (Clock::now() >= deadline || !operation.check_canceled()) {
      co_return refusal("{} has not restarted after its data was replaced{}; start it with read_only", server.key(),
                        read ? "" : " (" + text_of(read.error()) + ")");
    }
    if (!read && read.error().code == Errc::wrong_server && operation.options.rebuilds_by_hook) {
      co_await accept_new_uuid(server);
    }
    co_await pause_for(250ms);
  }
}

}  // namespace topology::operations
