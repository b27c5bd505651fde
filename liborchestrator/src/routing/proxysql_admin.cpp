// Tried on ProxySQL 2.7: only the first statement of a packet runs, LOAD takes no comment before it, and every SQL
// error has the number 1045.
#include "routing/proxysql_admin.hpp"

#include <algorithm>

#include "net/as_result.hpp"
#include "net/tasks.hpp"
#include "net/try.hpp"

namespace orchestrator::proxysql {

namespace asio = boost::asio;
using kvstore::Deadline;
using kvstore::Errc;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds statement_timeout{3};

kvstore::Error store_error(const topology::Error& error, Errc otherwise) {
  const auto code = error.code == topology::Errc::timeout           ? Errc::timeout
                    : error.code == topology::Errc::connection_lost ? Errc::connection_lost
                    : error.code == topology::Errc::tls_failed      ? Errc::tls_failed
                                                                    : otherwise;
  return kvstore::make_error(code, "proxysql " + error.context);
}

Rows decode_rows(const topology::mysql::ResultSet& result) {
  Rows rows;
  for (std::size_t at = 0; at < result.size(); ++at) {
    const auto row = result.row(at);
    rows.push_back({row.number<int>("hostgroup_id").value_or(-1),
                    {std::string(row.text("hostname")), row.number<std::uint16_t>("port").value_or(0)},
                    std::string(row.text("status")),
                    row.number<int>("weight").value_or(1),
                    std::string(row.text("comment"))});
  }
  return rows;
}

std::string insertion_of(const topology::mysql::ResultSet& rows) {
  std::string statement = "INSERT OR IGNORE INTO mysql_servers VALUES ";
  for (std::size_t at = 0; at < rows.size(); ++at) {
    statement += at == 0 ? "(" : ", (";
    for (std::size_t column = 0; column < rows.column_count(); ++column) {
      statement += (column == 0 ? "" : ", ") + literal(rows.row(at).get(column).value_or(""));
    }
    statement += ")";
  }
  return statement;
}

std::string selection_of(const std::string& table) {
  return "SELECT hostgroup_id, hostname, port, UPPER(status) AS status, weight, comment FROM " + table +
         " ORDER BY hostgroup_id, hostname, port";
}

}  // namespace

// Whoever has the turn is done within the timeouts of its statements, so a caller's deadline is checked in between.
Admin::Outcome<std::shared_ptr<const void>> Admin::take_turn(Deadline deadline) {
  while (is_taken_) {
    if (steady_clock::now() >= deadline) {
      co_return kvstore::make_error(Errc::timeout, "proxysql " + address().to_string());
    }
    if (deadline < turn_ended_.expiry() || turn_ended_.expiry() <= steady_clock::now()) {
      turn_ended_.expires_at(deadline);  // the others wait again
    }
    [[maybe_unused]] const auto waited = co_await turn_ended_.async_wait(net::as_result);
  }
  is_taken_ = true;
  co_return net::on_release([this] {
    is_taken_ = false;
    turn_ended_.expires_at(Deadline::max());
  });
}

Admin::Outcome<topology::mysql::ResultSet> Admin::execute(std::string statement, Deadline deadline) {
  deadline = std::min(deadline, steady_clock::now() + statement_timeout);
  if (!session_ || !session_->is_alive()) {
    auto connected = co_await topology::mysql::Session::connect(turn_ended_.get_executor(), options_, deadline);
    if (!connected) {
      answers_ = false;
      auto error = connected.error();
      constexpr unsigned local_user = 1040;
      error.context += error.number == local_user ? "; add another user to admin-admin_credentials" : "";
      co_return store_error(error, is_from_server(error) ? Errc::access_denied : Errc::connection_failed);
    }
    session_ = std::move(*connected);
  }
  auto result = co_await session_->execute(std::move(statement), deadline);
  answers_ = session_->is_alive();
  if (!result) {
    auto error = store_error(result.error(), Errc::store_failed);
    // SQLite's message for any write after PROXYSQL READONLY.
    error.context += error.context.contains("readonly database") ? "; run PROXYSQL READWRITE" : "";
    co_return error;
  }
  co_return std::move(*result);
}

Admin::Outcome<topology::mysql::ResultSet> Admin::query(std::string statement, Deadline deadline) {
  CO_TRY_ASSIGN([[maybe_unused]] const auto turn, co_await take_turn(deadline));
  co_return co_await execute(std::move(statement), deadline);
}

Admin::Outcome<void> Admin::read_tables(Deadline deadline) {
  auto statement = selection_of("runtime_mysql_servers");
  CO_TRY_ASSIGN(const auto runtime, co_await execute(std::move(statement), deadline));
  statement = selection_of("mysql_servers");
  CO_TRY_ASSIGN(const auto memory, co_await execute(std::move(statement), deadline));
  tables_ = {decode_rows(runtime), decode_rows(memory)};
  co_return kvstore::Result<void>();
}

Admin::Outcome<void> Admin::read(Deadline deadline) {
  CO_TRY_ASSIGN([[maybe_unused]] const auto turn, co_await take_turn(deadline));
  co_return co_await read_tables(deadline);
}

// The read_only monitor changes only the runtime table, so a LOAD would undo its moves in all hostgroups.
Admin::Outcome<void> Admin::keep_moves_of_monitor(Deadline deadline) {
  const auto monitored = co_await execute("SELECT writer_hostgroup FROM mysql_replication_hostgroups", deadline);
  if (!monitored || monitored->empty()) {
    co_return monitored ? kvstore::Result<void>() : monitored.error();
  }
  // The runtime table lacks the OFFLINE_HARD rows, so they are put back.
  CO_TRY_ASSIGN(const auto offline,
                co_await execute("SELECT * FROM mysql_servers WHERE UPPER(status) = 'OFFLINE_HARD'", deadline));
  auto copied = co_await execute("SAVE MYSQL SERVERS FROM RUNTIME", deadline);
  if (copied && !offline.empty()) {
    auto statement = insertion_of(offline);
    const auto limit = steady_clock::now() + statement_timeout;
    copied = co_await execute(std::move(statement), limit);
  }
  if (!copied) {
    co_return copied.error();
  }
  co_return co_await read_tables(deadline);
}

// It takes about 100 ms, so of several changes only the last one saves.
Admin::Outcome<void> Admin::save_if_idle(Deadline deadline) {
  if (!is_unsaved_ || waiting_changes_ > 0) {
    co_return kvstore::Result<void>();
  }
  const auto saved = co_await execute("SAVE MYSQL SERVERS TO DISK", deadline);
  is_unsaved_ = !saved;
  co_return saved ? kvstore::Result<void>() : saved.error();
}

Admin::Outcome<void> Admin::change(Plan plan, Saving saving, Deadline deadline) {
  ++waiting_changes_;
  auto waiting = net::on_release([this] { --waiting_changes_; });
  const auto turn = co_await take_turn(deadline);
  waiting.reset();
  if (!turn) {
    co_return turn.error();
  }
  auto done = co_await keep_moves_of_monitor(deadline);
  CO_TRY_ASSIGN(auto statements, done ? plan(tables_) : done.error());
  statements.emplace_back("LOAD MYSQL SERVERS TO RUNTIME");
  is_unsaved_ = is_unsaved_ || saving == Saving::to_disk;
  for (std::size_t at = 0; done && at < statements.size(); ++at) {
    const auto result = co_await execute((statements)[at], deadline);
    done = result ? done : result.error();
  }
  if (done) {
    done = co_await read_tables(deadline);
  }
  if (done && saving == Saving::to_disk) {
    done = co_await save_if_idle(deadline);
  }
  co_return done ? done : kvstore::make_error(Errc::outcome_unknown, done.error().message());
}

Admin::Outcome<void> Admin::save(Deadline deadline) {
  if (!is_unsaved_) {
    co_return kvstore::Result<void>();
  }
  CO_TRY_ASSIGN([[maybe_unused]] const auto turn, co_await take_turn(deadline));
  co_return co_await save_if_idle(deadline);
}

}  // namespace orchestrator::proxysql
