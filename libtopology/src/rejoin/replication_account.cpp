// Reads accounts from the rows that servers send. Source of the table: MySQL Reference Manual, "Replication Metadata
// Repositories"; that it shows the password was tried on MySQL 9.7.
#include "rejoin/replication_account.hpp"

#include <boost/asio/this_coro.hpp>
#include <memory>
#include <utility>

#include "topology/mysql/session.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using mysql::ResultSet;

namespace {

// The rows of the statement; `name` stands for it in errors.
asio::awaitable<Result<ResultSet>> rows_of(mysql::ConnectOptions server, std::string statement, std::string name,
                                           mysql::Deadline deadline) {
  const auto executor = co_await asio::this_coro::executor;
  const auto place = server.server.to_string() + ": " + name;
  const auto session = co_await mysql::Session::connect(executor, std::move(server), deadline);
  if (!session) {
    co_return session.error();
  }
  auto answer = co_await (*session)->query(std::move(statement), deadline);
  if (!answer) {
    co_return answer.error();
  }
  if (answer->failure) {
    const auto code = answer->failure->error.code;
    co_return Error{code, place + " fails with error " + std::to_string(answer->failure->number),
                    answer->failure->number};
  }
  if (answer->results.empty() || answer->results.front().empty()) {
    co_return make_error(Errc::query_failed, place + " gives no row");
  }
  co_return std::move(answer->results.front());
}

// The default of MySQL 5.7; the variable was removed in 8.3.
asio::awaitable<bool> uses_file_repository(mysql::ConnectOptions server, mysql::Deadline deadline) {
  std::string name = "master_info_repository";
  std::string statement = "SELECT @@GLOBAL." + name;
  const auto rows = co_await rows_of(std::move(server), std::move(statement), std::move(name), deadline);
  co_return rows.has_value() && rows->row(0).text(std::size_t{0}) == "FILE";
}

}  // namespace

asio::awaitable<Result<ReplicationAccount>> ask_for_account(mysql::ConnectOptions server, std::string query,
                                                            mysql::Deadline deadline) {
  const auto place = server.server.to_string();
  std::string name = "ReplicationCredentialsQuery";
  const auto rows = co_await rows_of(std::move(server), std::move(query), std::move(name), deadline);
  if (!rows) {
    co_return rows.error();
  }
  const auto row = rows->row(0);
  const auto column = [&](std::size_t index) { return std::string(row.text(index)); };
  ReplicationAccount account;
  account.credentials = {column(0), column(1)};
  if (account.credentials.user.empty()) {
    co_return make_error(Errc::query_failed, place + ": ReplicationCredentialsQuery gives no user");
  }
  ReplicationTls tls;
  tls.ca_file = column(2);
  tls.certificate = column(3);
  tls.key = column(4);
  tls.allowed = !(tls.ca_file + tls.certificate + tls.key).empty();
  if (tls.allowed) {
    account.tls = std::move(tls);
  }
  co_return account;
}

asio::awaitable<Result<ReplicationAccount>> read_stored_account(mysql::ConnectOptions replica, std::string channel,
                                                                mysql::Deadline deadline) {
  const auto place = replica.server.to_string();
  std::string statement = "SELECT Channel_name, User_name, User_password FROM mysql.slave_master_info";
  std::string name = "reading mysql.slave_master_info";
  const auto rows = co_await rows_of(replica, std::move(statement), std::move(name), deadline);
  if (!rows && rows.error().number == 0) {
    const auto is_file = co_await uses_file_repository(std::move(replica), deadline);
    if (is_file) {
      co_return make_error(Errc::unsupported,
                           place + " keeps its account in a file that cannot be read (master_info_repository=FILE)");
    }
  }
  if (!rows) {
    co_return rows.error();
  }
  for (std::size_t index = 0; index < rows->size(); ++index) {
    const auto row = rows->row(index);
    if (row.text("Channel_name") == channel && !row.text("User_name").empty()) {
      ReplicationAccount account;
      account.credentials = {std::string(row.text("User_name")), std::string(row.text("User_password"))};
      co_return account;
    }
  }
  co_return make_error(Errc::query_failed, place + ": mysql.slave_master_info has no account of the channel");
}

// Tried on MySQL 9.7.
asio::awaitable<std::string> read_ciphersuites(mysql::ConnectOptions replica, std::string channel,
                                               mysql::Deadline deadline) {
  std::string table = "performance_schema.replication_connection_configuration";
  std::string statement = "SELECT CHANNEL_NAME, TLS_CIPHERSUITES FROM " + table;
  const auto rows = co_await rows_of(std::move(replica), std::move(statement), std::move(table), deadline);
  for (std::size_t index = 0; rows && index < rows->size(); ++index) {
    if (rows->row(index).text("CHANNEL_NAME") == channel) {
      co_return std::string(rows->row(index).text("TLS_CIPHERSUITES"));
    }
  }
  co_return "";
}

}  // namespace topology::recovery
