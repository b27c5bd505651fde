// Compares the server with what the cluster's record has noted of its former process.
#include "engine/restart_checks.hpp"

#include "binlog/event.hpp"
#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"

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
  co_return co_await read_data_mark(**turn, deadline);
}

// A shutdown ends a file with a Stop event, and a rotation with a Rotate event that names the next file (tried on
// MariaDB 10.11 and MySQL 8.4). The size of a file that MySQL has encrypted includes a header.
boost::asio::awaitable<Result<bool>> is_closed(mysql::ServerControl& server, BinlogCoordinates end,
                                               std::string next_file, std::chrono::milliseconds timeout) {
  constexpr std::uint64_t encryption_header = 512;
  const std::array<std::uint64_t, 4> trailers{binlog::checksum_bytes, 0, binlog::checksum_bytes + encryption_header,
                                              encryption_header};
  const std::array<std::uint64_t, 2> bodies{sizeof(std::uint64_t) + next_file.size(), 0};
  for (const auto trailer : trailers) {
    for (const auto body : bodies) {
      const auto length = binlog::header_bytes + body + trailer;
      const mysql::LogRange range{{end.file, end.position - std::min(end.position, length)}, "", 1};
      const auto deadline = Clock::now() + timeout;
      const auto last = co_await server.read_log_events(range, deadline);
      if (!last &&
          (!server.is_alive() || last.error().code == Errc::access_denied || last.error().code == Errc::timeout)) {
        co_return last.error();
      }
      if (last && !last->empty() && last->front().type == (body == 0 ? "Stop" : "Rotate")) {
        co_return true;
      }
    }
  }
  co_return false;
}

// RestartFindings::logs_after_crashes since the file began. Each start begins a new one.
boost::asio::awaitable<Result<std::vector<std::string>>> find_crashes(mysql::ServerControl& server,
                                                                      std::string first_file,
                                                                      std::chrono::milliseconds timeout) {
  const std::string listing = "SHOW BINARY LOGS";
  const auto deadline = Clock::now() + timeout;
  CO_TRY_ASSIGN(const auto files, co_await server.select(listing, listing, deadline));
  std::vector<std::string> logs(files.size() < 2 ? 1 : 0);  // nothing is left of the former process
  for (auto next = files.size(); next-- > 1;) {
    const auto file = files.row(next - 1);
    const BinlogCoordinates end{std::string(file.text("Log_name")),
                                file.number<std::uint64_t>("File_size").value_or(0)};
    const std::string next_file(files.row(next).text("Log_name"));
    CO_TRY_ASSIGN(const auto closed, co_await is_closed(server, end, next_file, timeout));
    logs.insert(logs.end(), closed ? 0 : 1, next_file);
    if (end.file == first_file || (first_file.empty() && !logs.empty())) {
      break;
    }
  }
  co_return logs;
}

}  // namespace

// Each start begins a new file. The event is not found in an encrypted file, or without checksums.
boost::asio::awaitable<bool> has_log_ending_in_commit(Server& server) {
  constexpr std::uint64_t bytes = binlog::header_bytes + sizeof(std::uint64_t) + binlog::checksum_bytes;
  const std::string listing = "SHOW BINARY LOGS";
  const auto files = co_await server.ask(&mysql::ServerControl::select, listing, listing);
  for (auto at = files ? files->size() : 0; at-- > 0;) {
    const std::string name(files->row(at).text("Log_name"));
    const auto size = files->row(at).number<std::uint64_t>("File_size").value_or(bytes);
    const auto before = co_await server.ask(&mysql::ServerControl::read_logged_before, name);
    if (!before || !before->united(server.state.purged).contains(recovery::logged_by(server.state)) || at == 0) {
      const mysql::LogRange end{{name, size - bytes}, "", 1};
      const auto last = co_await server.ask(&mysql::ServerControl::read_log_events, end);
      co_return last && !last->empty() && last->front().type == "Xid";
    }
  }
  co_return false;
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
  CO_TRY_ASSIGN(const auto times, co_await server.select(file_times, file_times, deadline));
  if (!times.empty() && times.row(0).flag("has_tables")) {
    mark.table_created = times.row(0).number<std::int64_t>("created").value_or(0);
    mark.file_written = times.row(0).number<std::int64_t>("written").value_or(0);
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

boost::asio::awaitable<Result<RestartFindings>> examine_restart(mysql::ServerControl& control, ServerState state,
                                                                std::optional<recovery::UnflushedProcess> unflushed,
                                                                std::optional<recovery::DataMark> last_mark,
                                                                std::chrono::milliseconds statement_timeout) {
  using recovery::DataDoubt;
  RestartFindings found;
  if (unflushed && !is_same_start(unflushed->started, state.started)) {
    auto logs = Result<std::vector<std::string>>(std::vector<std::string>(1));
    if (state.log_bin) {
      logs = co_await find_crashes(control, unflushed->first_log, statement_timeout);
    }
    if (!logs) {
      co_return logs.error();
    }
    found.logs_after_crashes = std::move(*logs);
    if (!found.logs_after_crashes.empty() && !unflushed->keeps_rows) {
      found.doubt = {DataDoubt::Cause::crash,
                     format("has crashed while {}, so its rows may not match its GTIDs",
                            unflushed->setting.empty() ? "it did not flush each commit" : unflushed->setting)};
    }
  }
  if (found.doubt || !last_mark || !state.version.is_mariadb() || is_same_start(last_mark->process, state.started)) {
    co_return found;
  }
  const auto deadline = Clock::now() + statement_timeout;
  CO_TRY_ASSIGN(auto now, co_await read_data_mark(control, deadline));
  now.process = state.started;
  if (const auto change = recovery::describe_replaced_data(state, *last_mark, now); !change.empty()) {
    found.doubt = {DataDoubt::Cause::restore,
                   "seems to be restored from a backup beside its old binary logs: " + change,
                   recovery::originating_on(state, TransactionSet(state.binlog_state))};
  }
  co_return found;
}

boost::asio::awaitable<std::string> describe_doubtful_restart(Operation& operation, Server& server) {
  const auto& terms = operation.terms();
  if (const auto stored = terms.data_doubt(server.key());
      stored && stored->cause == recovery::DataDoubt::Cause::crash) {
    co_return stored->reason;
  }
  auto unflushed = terms.unflushed_process(server.key());
  auto last_mark = last_data_mark(operation, server);
  if (!unflushed && !last_mark) {
    co_return std::string();
  }
  const auto turn = co_await server.take_turn();
  auto found = turn ? Result<RestartFindings>() : turn.error();
  if (turn) {
    found = co_await examine_restart(**turn, server.state, std::move(unflushed), std::move(last_mark),
                                     operation.options.statement_timeout);
  }
  co_return !found ? format("has restarted, and its data cannot be checked ({})", text_of(found.error()))
  : found->doubt   ? found->doubt->reason
                   : "";
}

}  // namespace topology::operations
