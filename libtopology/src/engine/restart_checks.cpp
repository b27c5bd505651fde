// Compares the server with what the cluster's record has noted of its former process.
#include "engine/restart_checks.hpp"

#include "binlog/event.hpp"
#include "core/format.hpp"
#include "core/server_start.hpp"
#include "engine/write_terms.hpp"
#include "recovery/assessment.hpp"

namespace topology::operations {
namespace {

std::optional<recovery::DataMark> last_data_mark(const Operation& operation, const Server& server) {
  return server.state.version.is_mariadb() ? operation.terms().data_mark(server.key()) : std::nullopt;
}

boost::asio::awaitable<Result<recovery::DataMark>> read_present_mark(const Operation& operation, Server& server) {
  const auto turn = co_await server.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  const auto deadline = Clock::now() + operation.options.statement_timeout;
  auto mark = co_await read_data_mark(**turn, deadline);
  co_return mark;
}

boost::asio::awaitable<std::string> describe_restore(Operation& operation, Server& server) {
  const auto last = last_data_mark(operation, server);
  if (!last || has_run_since_it_was_master(operation, server)) {
    co_return std::string();
  }
  auto now = co_await read_present_mark(operation, server);
  if (!now) {
    co_return format("has restarted, and its data cannot be checked ({})", text_of(now.error()));
  }
  now->process = server.state.started;
  const auto change = recovery::describe_replaced_data(server.state, *last, *now);
  co_return change.empty() ? change
                           : format("seems to be restored from a backup beside its old binary logs: {}", change);
}

// Whether the binary log file with the server's last transaction ends with this event; false after an error. Each start
// begins a new file. The event is not found in an encrypted file, or without checksums.
boost::asio::awaitable<bool> ends_with_event(Server& server, std::string_view type, std::uint64_t bytes) {
  const std::string listing = "SHOW BINARY LOGS";
  const auto files = co_await server.ask(&mysql::ServerControl::select, listing, listing);
  for (auto at = files ? files->size() : 0; at-- > 0;) {
    const std::string name(files->row(at).text("Log_name"));
    const auto size = files->row(at).number<std::uint64_t>("File_size").value_or(bytes);
    const auto before = co_await server.ask(&mysql::ServerControl::read_logged_before, name);
    if (!before || !before->united(server.state.purged).contains(recovery::logged_by(server.state)) || at == 0) {
      const mysql::LogRange end{{name, size - bytes}, "", 1};
      const auto last = co_await server.ask(&mysql::ServerControl::read_log_events, end);
      co_return last && !last->empty() && last->front().type == type;
    }
  }
  co_return false;
}

// A shutdown ends the file with a Stop event (tried on MariaDB 10.11 and MySQL 8.4).
boost::asio::awaitable<bool> was_shut_down(Server& server) {
  return ends_with_event(server, "Stop", binlog::header_bytes + binlog::checksum_bytes);
}

}  // namespace

boost::asio::awaitable<bool> has_log_ending_in_commit(Server& server) {
  return ends_with_event(server, "Xid", binlog::header_bytes + sizeof(std::uint64_t) + binlog::checksum_bytes);
}

boost::asio::awaitable<Result<recovery::DataMark>> read_data_mark(mysql::ServerControl& server,
                                                                  mysql::Deadline deadline) {
  const auto text = co_await server.read_variable("gtid_slave_pos", deadline);
  const std::string question = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_lsn_flushed')";
  const auto status = co_await server.select(question, question, deadline);
  const auto position = text ? TransactionSet::parse(Flavour::mariadb, *text) : text.error();
  if (!status || !position) {
    co_return status ? position.error() : status.error();
  }
  const auto lsn = status->empty() ? std::nullopt : status->row(0).number<std::uint64_t>("Value");
  recovery::DataMark mark{{}, lsn.value_or(0), *position};
  const std::string file_times =
      "SELECT COUNT(*) AS has_tables, UNIX_TIMESTAMP(MAX(CREATE_TIME)) AS created, UNIX_TIMESTAMP(MAX(UPDATE_TIME)) AS "
      "written FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = 'help_category' AND "
      "ENGINE IN ('Aria', 'MyISAM')";
  const auto times = co_await server.select(file_times, file_times, deadline);
  if (!times) {
    co_return times.error();
  }
  if (!times->empty() && times->row(0).flag("has_tables")) {
    mark.table_created = times->row(0).number<std::int64_t>("created").value_or(0);
    mark.file_written = times->row(0).number<std::int64_t>("written").value_or(0);
  }
  co_return mark;
}

bool has_run_since_it_was_master(const Operation& operation, const Server& server) {
  const auto last = last_data_mark(operation, server);
  return last && is_same_start(last->process, server.state.started);
}

boost::asio::awaitable<bool> has_own_files(const Operation& operation, Server& server, const Server& successor) {
  const auto own = last_data_mark(operation, server);
  const auto other = last_data_mark(operation, successor);
  if (!own || !own->has_source || !other || own->file_written == 0 || other->file_written == 0 ||
      own->file_written == other->file_written) {
    co_return false;
  }
  const auto now = co_await read_present_mark(operation, server);
  co_return now.has_value() && now->file_written == own->file_written;
}

boost::asio::awaitable<std::string> describe_doubtful_restart(Operation& operation, Server& server) {
  const auto process = operation.terms().unflushed_process(server.key());
  if (process && !is_same_start(*process, server.state.started)) {
    const bool is_flushed = co_await was_shut_down(server);
    if (!is_flushed) {
      co_return "has crashed while innodb_flush_log_at_trx_commit or sync_binlog was not 1, so it may lack "
                "acknowledged commits";
    }
  }
  auto restore = co_await describe_restore(operation, server);
  co_return restore;
}

}  // namespace topology::operations
