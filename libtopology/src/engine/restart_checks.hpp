// Checks that a server has kept its data through a restart.
#pragma once

#include "engine/operation.hpp"
#include "recovery/data_mark.hpp"
#include "recovery/doubt.hpp"

namespace topology::operations {

// MariaDB only. The caller sets DataMark::process and has_source. Errors: those of the session.
[[nodiscard]] boost::asio::awaitable<Result<recovery::DataMark>> read_data_mark(mysql::ServerControl& server,
                                                                                mysql::Deadline deadline);

// No shutdown has followed the server's last transaction. False also if that cannot be shown.
[[nodiscard]] boost::asio::awaitable<bool> has_log_ending_in_commit(Server& server);

// The server's present process has been seen as a master.
[[nodiscard]] bool has_run_since_it_was_master(const Operation& operation, const Server& server);

// For a former master that was given a source, so that gtid_slave_pos no longer tells it from a copy of its successor.
// True if its file times are unchanged, and are not those of the successor.
[[nodiscard]] boost::asio::awaitable<bool> has_own_files(const Operation& operation, Server& server,
                                                         const Server& successor);

struct RestartFindings {
  std::optional<recovery::DataDoubt> doubt{};
  // The binary log files that begin after a crash, the newest first; "" stands for one that is not known.
  std::vector<std::string> logs_after_crashes{};
};

// Compares a server that may have restarted with what is on record about its former process. Errors: those of the
// session.
[[nodiscard]] boost::asio::awaitable<Result<RestartFindings>> examine_restart(
    mysql::ServerControl& control, ServerState state, std::optional<recovery::UnflushedProcess> unflushed,
    std::optional<recovery::DataMark> last_mark, std::chrono::milliseconds statement_timeout);

// Why the tables and the binary log of the server may disagree; "" if they do not.
[[nodiscard]] boost::asio::awaitable<std::string> describe_doubtful_restart(Operation& operation, Server& server);

}  // namespace topology::operations
